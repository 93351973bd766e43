"""Replays golden/api-9.2.jsonl in order against the stand-in, and compares what it leaves behind with golden/etc-pve."""

from __future__ import annotations

import json
import re
from pathlib import Path
from typing import Any

import compare
import effects
import golden
import pytest
import rig
from pvestandin import corosyncconf

SHARED = golden.shared()
CALLS = golden.api_calls(SHARED)
NOT_IMPLEMENTED = golden.listed("not_implemented.txt")
NEEDS_CEPH = golden.listed("needs_ceph.txt")
WITHOUT_CEPH = re.compile(
    "binary not installed: /usr/bin/ceph-m.*|Ceph Nautilus required - please run 'pveceph install'"
)
# By number of the call: list entries that parts of Proxmox make which the stand-in does not have yet.
IGNORED = {133: {"sdn", "network", "rbdpool", "vmpool"}, 151: {"rbdpool", "vmpool"}}

Answers = dict[int, tuple[int, str, dict[str, Any]]]


@pytest.fixture(scope="module")
def answers(cluster: rig.Rig) -> Answers:
    """Every call is made once, in the order of the record."""
    found: Answers = {}
    upid = ""
    for call in CALLS:
        path = call.path.replace("{upid}", upid or "none")
        found[call.number] = cluster.call(call.method, path, call.params)
        if upid and upid in path:
            found[call.number] = cluster.ended(path)
        data = found[call.number][2].get("data")
        upid = data if isinstance(data, str) and data.startswith("UPID:") else ""
        if call.number in effects.AFTER:
            effects.AFTER[call.number](cluster.pve)
    return found


@pytest.mark.parametrize("call", CALLS, ids=lambda call: call.name)
def test_call(call: golden.Call, answers: Answers) -> None:
    status, reason, body = answers[call.number]
    missing = status == 501 or (body.get("errors") or {}).get("upid") == "unable to parse worker upid"
    if call.name in NOT_IMPLEMENTED:
        assert missing, f"{call.name} works now: take it off not_implemented.txt"
        pytest.skip("not implemented yet")
    if call.name in NEEDS_CEPH:
        assert missing or (status == 500 and WITHOUT_CEPH.fullmatch(reason)), f"{status} {reason}"
        pytest.skip("needs Ceph: rehearsal/long_tests")
    assert status == call.status, f"{status} {reason}: {body}"
    if status >= 400:
        assert body == call.answer
        assert reason == call.answer["message"].split("\n")[0]
        return
    ignored = frozenset(IGNORED.get(call.number, ()))
    assert compare.differences(call.answer.get("data"), body.get("data"), ignored=ignored) == []
    assert body.keys() == call.answer.keys()


def test_list_of_missing_calls_names_recorded_ones() -> None:
    assert {call.name for call in CALLS} >= NOT_IMPLEMENTED | NEEDS_CEPH


def _same_order(text: str) -> str:
    """Comma lists that Proxmox prints from unordered hashes, sorted."""
    return re.sub(
        r"^(\t(?:content|nodes) )(.*)$",
        lambda match: match[1] + ",".join(sorted(match[2].split(","))),
        text,
        flags=re.MULTILINE,
    )


def _sections(text: str) -> list[str]:
    return sorted(part for part in _same_order(text).split("\n\n") if part.strip())


@pytest.mark.parametrize(
    "name",
    [
        "user.cfg",
        "storage.cfg",
        "datacenter.cfg",
        "ha/resources.cfg",
        "ha/rules.cfg",
        "jobs.cfg",
        "sdn/zones.cfg",
        "sdn/vnets.cfg",
        "sdn/subnets.cfg",
        "priv/storage/smb.pw",
        "priv/storage/pbs1.pw",
        "priv/ceph/ext-rbd.conf",
        "priv/ceph/ext-rbd.keyring",
    ],
)
def test_file(name: str, answers: Answers, cluster: rig.Rig) -> None:
    recorded = (SHARED / "golden" / "etc-pve" / name).read_text()
    assert _same_order((cluster.pve / name).read_text()) == _same_order(recorded)


@pytest.mark.parametrize("name", ["domains.cfg", "notifications.cfg", "priv/notifications.cfg"])
def test_file_with_sections_of_a_hash(name: str, answers: Answers, cluster: rig.Rig) -> None:
    recorded = (SHARED / "golden" / "etc-pve" / name).read_text()
    assert _sections((cluster.pve / name).read_text()) == _sections(recorded)


def test_corosync_conf_is_written_as_it_was_read() -> None:
    recorded = (SHARED / "golden/etc-pve/corosync.conf").read_text()
    assert corosyncconf.dump(corosyncconf.parse(recorded)) == recorded


def test_running_networks(answers: Answers, cluster: rig.Rig) -> None:
    recorded = json.loads((SHARED / "golden/etc-pve/sdn/.running-config").read_text())
    assert json.loads((cluster.pve / "sdn/.running-config").read_text()) == recorded


def test_secrets_files(answers: Answers, cluster: rig.Rig) -> None:
    token = re.sub(r" \S+$", " <uuid>", (cluster.pve / "priv/token.cfg").read_text(), flags=re.MULTILINE)
    assert token == (SHARED / "golden/etc-pve/priv/token.cfg").read_text()
    assert re.fullmatch(r"alice:\$5\$[^:]+:\n", (cluster.pve / "priv/shadow.cfg").read_text())


def test_private_files_are_private(answers: Answers, cluster: rig.Rig) -> None:
    files: list[Path] = [path for path in (cluster.pve / "priv").rglob("*") if path.is_file()]
    made_here = [path for path in files if path.name not in ("token.cfg.orig", "ceph.client.admin.keyring")]
    assert [path for path in made_here if path.stat().st_mode & 0o077] == []
