"""Replays golden/backup-9.2.jsonl in order against the stand-in: backup and restore of a container, on a directory."""

from __future__ import annotations

import re
from typing import Any

import compare
import golden
import pytest
import rig

CALLS = golden.api_calls(golden.shared(), "backup-9.2.jsonl")
JOBS = """vzdump: 5c0b7e3f-9071-4dda-8bf0-a08c240b89fe
\tschedule sat 02:00
\tcompress zstd
\tenabled 1
\tmailto root
\tmode snapshot
\tnotes-template {{guestname}}
\tstorage backup
\tvmid 200,300,999

vzdump: 9171448a-ca7c-424d-85f4-26c8b7ba88c4
\tschedule mon,tue 03:00
\tall 1
\tcompress 1
\tdumpdir /srv/share
\tenabled 1
\tscript /var/lib/vz/snippets/hook.sh
"""
CRON = "0 4 * * 6 root vzdump 201 --compress lzo --mode snapshot --quiet 1 --storage backup\n"
PROTECTED = 20
"""Before this call, the container was protected; after it, no longer."""


def _prepare(cluster: rig.Rig) -> None:
    """The guests are made from what the record says of them. It only has the first 12."""
    files = {"jobs.cfg": JOBS, "vzdump.cron": CRON, "firewall/300.fw": "[RULES]\n\nIN ACCEPT -source dc/office\n"}
    files["firewall/cluster.fw"] = "[ALIASES]\n\noffice 192.0.2.0/24\n"
    files["storage.cfg"] = f"{(cluster.pve / 'storage.cfg').read_text()}\tprune-backups keep-daily=7,keep-weekly=4\n"
    files["nodes/pve1/lxc/300.conf"] = CALLS[7].answer["data"]
    for guest in CALLS[11].answer["data"]["children"][:12]:
        lines = [f"{'name' if guest['type'] == 'qemu' else 'hostname'}: {guest['name']}"] if guest["name"] else []
        for disk in guest["children"]:
            lines.append(f"{disk['id'].partition(':')[2]}: {disk['name']}{'' if disk['included'] else ',backup=0'}")
            lines += ["bios: ovmf"] if "efidisk" in disk["id"] else []
        directory = "pve1/qemu-server" if guest["type"] == "qemu" else "pve2/lxc"
        files[f"nodes/{directory}/{guest['id']}.conf"] = "\n".join(lines)
    for name, text in files.items():
        cluster.write(name, text)


@pytest.fixture(scope="module")
def answers(cluster_for_guests: rig.Rig) -> dict[int, tuple[int, dict[str, Any], str | None]]:
    cluster, root, found = cluster_for_guests, cluster_for_guests.root_ticket(), {}
    _prepare(cluster)
    for call in CALLS:
        if call.number in (PROTECTED, PROTECTED + 1):
            change = {"protection": int(call.number == PROTECTED)}
            cluster.call("PUT", "/nodes/pve1/lxc/310/config", change, headers=root)
        status, _reason, body = cluster.call(call.method, call.path, call.params, headers=root)
        upid, ended = str(body.get("data")), None
        if upid.startswith("UPID:"):
            ended = cluster.ended(f"/nodes/pve1/tasks/{upid}/status", root)[2]["data"]["exitstatus"]
        if call.number == 1:
            cluster.rename_backup("vzdump-lxc-300-2026_12_25-02_03_39")
        found[call.number] = status, body, ended
    return found


def _steady(data: Any) -> Any:
    """The stand-in's archives have another size, and the ID of a job in vzdump.cron is that file's digest."""
    if isinstance(data, list):
        return [_steady(one) for one in data]
    if isinstance(data, dict):
        return {
            key: type(value).__name__ if key in ("size", "ctime") else _steady(value) for key, value in data.items()
        }
    return re.sub(r"^[0-9a-f]{40}:", "digest:", data) if isinstance(data, str) else data


@pytest.mark.parametrize("call", CALLS, ids=lambda call: call.name)
def test_call(call: golden.Call, answers: dict[int, tuple[int, dict[str, Any], str | None]]) -> None:
    status, body, ended = answers[call.number]
    assert (status, ended) == (call.status, call.ended), body
    if status >= 400:
        assert body == call.answer
        return
    recorded, answered = _steady(call.answer["data"]), _steady(body["data"])
    if call.path.endswith("/included_volumes"):
        # the record has only the first 12 guests
        assert answered["children"].pop()["id"] == 300
    assert compare.differences(recorded, answered) == []
    if call.path.endswith(("/content", "/prunebackups")):
        assert recorded == answered
