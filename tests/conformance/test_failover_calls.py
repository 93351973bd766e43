"""Compares the stand-in with golden/failover-9.2.jsonl: three nodes with replicated HA containers, of which pve3 dies.

Not compared: commands, logs of jobs, the node's return, removal and new installation, and the manager's status in its first round
after the loss, in which Proxmox still has the node as online. Of the failed tasks, only the starts count: the stand-in tries no
relocation.
"""

from __future__ import annotations

import re
import time
from typing import Any

import compare
import golden
import pytest
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_cluster import Cluster
from pvestandin import certificates, dispatch, peers

CALLS = {call.number: call for call in golden.api_calls(golden.shared(), "failover-9.2.jsonl")}
STORAGES = (
    "zfspool: tank\n\tpool tank\n\tcontent images,rootdir\n\n"
    "dir: nas\n\tpath /srv/nas\n\tcontent backup,vztmpl\n\tshared 1\n"
)
HEALTHY, JUST_DEAD, FENCING = range(1, 9), (11, 12, 14, 16, 17, 18), range(21, 29)
FENCED = (*range(31, 39), *range(41, 48), 49, 53, 54, 56)
WITHOUT_REPLICA, EXPIRED = (84, 87, 89, 90, 91, 92, 93), (115, 116)
ONLY = {
    84: {"service:ct:110", "lrm:pve3"},
    115: {"lxc/105", "node/pve3", "storage/pve3/tank", "network/pve3/zone/localnetwork"},
}
"""These answers are from other runs, with other guests."""
TIMES = ("timestamp", "duration", "last_sync", "last_try", "next_sync")


def _container(cluster: Cluster, node: str, vmid: int, name: str) -> None:
    settings = f"cores: 2\nhostname: {name}\nmemory: 128\nrootfs: tank:subvol-{vmid}-disk-0,size=1G\nswap: 512\n"
    cluster.write(f"nodes/{node}/lxc/{vmid}.conf", settings)
    cluster.task("POST", f"/nodes/{node}/lxc/{vmid}/status/start")


def _replicate(cluster: Cluster) -> None:
    for node in cluster.nodes:
        if node not in cluster.offline:
            cluster.call("GET", f"/nodes/{node}/replication")


def _build(cluster: Cluster) -> None:
    for node in cluster.nodes:
        (cluster.base / node / "tank").mkdir()
    for row in CALLS[3].answer["data"]:
        if row["type"] == "lxc":
            _container(cluster, row["node"], row["vmid"], row["name"])
    for job in CALLS[6].answer["data"]:
        cluster.call("POST", "/cluster/replication", **{key: job[key] for key in ("id", "type", "target", "schedule")})
    _replicate(cluster)
    cluster.write("ha/resources.cfg", "".join(f"ct: {vmid}\n\n" for vmid in range(101, 105)))
    for rule in CALLS[52].answer["data"]:
        cluster.call("POST", "/cluster/ha/rules", **{key: rule[key] for key in rule if key not in ("digest", "order")})
    cluster.start_ha()
    cluster.rounds(3)


def _lose_a_guest_without_replica(cluster: Cluster) -> None:
    cluster.set_offline()
    _container(cluster, "pve3", 110, "shop")
    cluster.call("POST", "/cluster/replication", id="110-0", type="local", target="pve2", schedule="*/5")
    _replicate(cluster)
    cluster.write("ha/resources.cfg", cluster.read("ha/resources.cfg") + "ct: 110\n")
    cluster.call(
        "POST", "/cluster/ha/rules", rule="shop", type="node-affinity", resources="ct:110", nodes="pve3:2,pve1:1"
    )
    cluster.kill("pve3", 200)
    cluster.rounds(3)
    _replicate(cluster)


@pytest.fixture(scope="module")
def answers(tmp_path_factory: pytest.TempPathFactory) -> dict[int, dispatch.Answer]:
    found = {}

    def ask(numbers: Any) -> None:
        for call in map(CALLS.__getitem__, numbers):
            peers.forget()
            found[call.number] = dispatch.answer(dispatch.Call(call.method, call.path, call.params, "root@pam"))

    with pytest.MonkeyPatch.context() as monkeypatch:
        # no job becomes due during the test
        clock, behind = time.time, time.time() % 300
        monkeypatch.setattr(time, "time", lambda: clock() - behind + 1)
        monkeypatch.setattr(certificates, "node_fingerprint", lambda _node: "00")
        cluster = Cluster(tmp_path_factory.mktemp("failover"), monkeypatch, STORAGES)
        _build(cluster)
        ask(HEALTHY)
        for seconds, numbers in ((10, JUST_DEAD), (70, FENCING), (200, FENCED)):
            cluster.kill("pve3", seconds)
            cluster.rounds(3)
            _replicate(cluster)
            ask(numbers)
        _lose_a_guest_without_replica(cluster)
        ask(WITHOUT_REPLICA)
        cluster.write("nodes/pve3/lxc/105.conf", cluster.read("nodes/pve3/lxc/105.conf") + "tags: later\n")
        cluster.kill("pve3", 310)
        ask(EXPIRED)
    return found


def _steady(value: Any, key: str = "") -> Any:
    """Without what depends on the run: times, except whether they are 0, random IDs, and the cluster's name and addresses."""
    if key == "results":
        return sorted(f"{one['sid']} {one['state']} {one['exit_code']}" for one in value.values())
    if isinstance(value, dict):
        left_out = ("name", "version") if value.get("type") == "cluster" else ("uid",)
        return {name: _steady(one, name) for name, one in value.items() if name not in left_out}
    if isinstance(value, list):
        return [_steady(one) for one in value]
    if key in TIMES:
        return bool(value)
    return re.sub(r"\w{3} \w{3} +\d+ [\d:]{8} \d{4}|192\.0\.2\.\d+", "", value) if isinstance(value, str) else value


@pytest.mark.parametrize(
    "number", [*HEALTHY, *JUST_DEAD, *FENCING, *FENCED, *WITHOUT_REPLICA, *EXPIRED], ids=lambda one: CALLS[one].name
)
def test_call(answers: dict[int, dispatch.Answer], number: int) -> None:
    call, answer = CALLS[number], answers[number]
    assert answer.status == call.status, answer
    if call.status != 200:
        assert answer.message == call.reason
        return
    recorded, answered = _steady(call.answer["data"]), _steady(answer.data)
    if number in ONLY:
        recorded, answered = ([row for row in rows if row["id"] in ONLY[number]] for rows in (recorded, answered))
    if call.path.endswith("/tasks"):
        recorded, answered = (
            {row["status"] for row in rows if row["type"] == "vzstart"} for rows in (recorded, answered)
        )
        assert recorded == answered
        return
    assert compare.differences(recorded, answered) == []
