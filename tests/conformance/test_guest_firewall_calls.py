"""Replays golden/guest-firewall-9.2.jsonl in order against the stand-in."""

from __future__ import annotations

from typing import Any

import compare
import golden
import pytest
import rig

CALLS = golden.api_calls(golden.shared(), "guest-firewall-9.2.jsonl")
# What the cluster had before the record began
FILES = {
    "firewall/cluster.fw": "[ALIASES]\noffice 198.51.100.0/24 # Büro\n[IPSET admins]\n192.0.2.5\n[group web]\n",
    "firewall/200.fw": "[RULES]\nGROUP web\n",
}

Answers = dict[int, tuple[int, dict[str, Any], str | None]]


@pytest.fixture(scope="module")
def answers(cluster_for_guests: rig.Rig) -> Answers:
    cluster, root = cluster_for_guests, cluster_for_guests.root_ticket()

    def made(method: str, path: str, params: dict[str, Any]) -> tuple[int, dict[str, Any], str | None]:
        status, _reason, body = cluster.call(method, path, params, headers=root)
        if not str(body.get("data")).startswith("UPID:"):
            return status, body, None
        return status, body, cluster.ended(f"/nodes/pve1/tasks/{body['data']}/status", root)[2]["data"]["exitstatus"]

    (cluster.pve / "firewall").mkdir(exist_ok=True)
    for name, text in FILES.items():
        (cluster.pve / name).write_text(text)
    assert made("POST", "/nodes/pve1/qemu", {"vmid": 202})[2] == "OK"
    return {call.number: made(call.method, call.path, call.params) for call in CALLS}


@pytest.mark.parametrize("call", CALLS, ids=lambda call: call.name)
def test_call(call: golden.Call, answers: Answers) -> None:
    status, body, ended = answers[call.number]
    assert (status, ended) == (call.status, call.ended), body
    if status >= 400 or call.path.endswith("/rules"):
        # the order of rules counts, and their digest is the same as there
        assert body == call.answer
    else:
        assert compare.differences(call.answer.get("data"), body.get("data")) == []
