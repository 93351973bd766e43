"""Replays golden/guests-9.2.jsonl in order against the stand-in: calls about guests, and how the tasks ended."""

from __future__ import annotations

import json
from typing import Any
from urllib.parse import quote

import compare
import golden
import pytest
import rig

SHARED = golden.shared()
CALLS = golden.api_calls(SHARED, "guests-9.2.jsonl")
NOT_IMPLEMENTED = golden.listed("not_implemented_guests.txt")
# The record was made in containers, and with a first version of its own script. By number of the call:
FAILED_THERE = {
    **dict.fromkeys((6, 8), "QEMU did not start yet"),
    **dict.fromkeys((12, 13, 16, 167), "archives could not be extracted by other user IDs"),
    **dict.fromkeys((90, 92), "qemu-img did not copy yet"),
    149: "no system ran in the guest, so it did not shut down",
    176: "the kernel allowed no BPF program",
    217: "QEMU had no backup command",
}
"""Tasks that end here with the same error, because it is injected."""
NOT_MADE = {
    28: "the SSH key was no key",
    144: "QEMU and qemu-img locked each other out",
    **dict.fromkeys((201, 202, 203), "LXC's command socket was closed"),
}
OTHERWISE = {
    2: "QEMU warned of the machine",
    42: "the resolver had other words",
    **dict.fromkeys((145, 146), "no system in the guest let go of the interface"),
    219: "a backup job included all guests",
    216: "guests were started in the meantime, and LXC did not say how its containers are",
}
"""Calls that are made, but whose answer is another one."""
BACKUP = 228
MANAGED = 20
"""Before this call, the guests were no HA resources yet."""
KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ2x admin@example.org"

Answers = dict[int, tuple[int, str, dict[str, Any], str | None]]


def _made(cluster: rig.Rig, call: golden.Call, root: dict[str, str]) -> tuple[int, str, dict[str, Any], str | None]:
    """The answer, and how the task ended that it names."""
    if call.number in FAILED_THERE:
        rule = {"match": "", "times": 1, "action": "task-fail", "message": call.ended}
        (cluster.root(call.path.split("/")[2]) / "run/pve-standin/faults.json").write_text(json.dumps([rule]))
    params = {**call.params, **({"sshkeys": quote(KEY, safe="")} if "sshkeys" in call.params else {})}
    status, reason, body = cluster.call(call.method, call.path, params, headers=root)
    upid = body.get("data")
    if status == 200 and call.method == "POST" and "/lxc/" in call.path and call.path.endswith("/template"):
        # its task is not named, and the next call would overtake it
        tasks = f"/nodes/{call.path.split('/')[2]}/tasks"
        (task,) = cluster.call("GET", tasks, {"source": "all", "typefilter": "vztemplate"}, headers=root)[2]["data"]
        cluster.ended(f"{tasks}/{task['upid']}/status", root)
    if not isinstance(upid, str) or not upid.startswith("UPID:"):
        return status, reason, body, None
    path = f"/nodes/{upid.split(':')[1]}/tasks/{upid}/status"
    return status, reason, body, cluster.ended(path, root)[2]["data"]["exitstatus"]


@pytest.fixture(scope="module")
def answers(cluster_for_guests: rig.Rig) -> Answers:
    """Every call is made once, in the order of the record, and waited for."""
    root = cluster_for_guests.root_ticket()
    found = {}
    resources = cluster_for_guests.pve / "ha/resources.cfg"
    managed = resources.read_text()
    resources.write_text("")
    for call in CALLS:
        if call.number == MANAGED:
            resources.write_text(managed)
        if call.number not in NOT_MADE:
            found[call.number] = _made(cluster_for_guests, call, root)
        if call.number == BACKUP:
            cluster_for_guests.rename_backup("vzdump-lxc-120-2026_12_17-08_41_25")
    return found


@pytest.mark.parametrize("call", CALLS, ids=lambda call: call.name)
def test_call(call: golden.Call, answers: Answers) -> None:
    if call.number in NOT_MADE:
        pytest.skip(NOT_MADE[call.number])
    status, reason, body, ended = answers[call.number]
    if call.name in NOT_IMPLEMENTED:
        assert status == 501, f"{call.name} works now: take it off not_implemented_guests.txt"
        pytest.skip("not implemented yet")
    if call.number in OTHERWISE:
        pytest.skip(OTHERWISE[call.number])
    assert status == call.status, f"{status} {reason}: {body}"
    if status >= 400:
        assert body == call.answer
        return
    assert ended == call.ended
    recorded, answered = call.answer.get("data"), body.get("data")
    if call.path.endswith("/pending"):
        recorded, answered = _by_key(recorded), _by_key(answered)
        # the record has only the first 12 entries
        answered = {key: value for key, value in answered.items() if key in recorded}
    assert compare.differences(recorded, answered) == []


def _by_key(rows: list[dict[str, Any]]) -> dict[str, Any]:
    """Settings, and what is pending of them."""
    return {f"{row['key']} {what}".removesuffix(" value"): row[what] for row in rows for what in row if what != "key"}


def test_list_of_missing_calls_names_recorded_ones() -> None:
    assert {call.name for call in CALLS} >= NOT_IMPLEMENTED
