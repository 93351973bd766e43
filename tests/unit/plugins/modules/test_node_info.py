# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import json
import sys
from pathlib import Path

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.api import direct, status
from ansible_collections.baremetal.proxmox.plugins.module_utils.cluster import membership
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError, ConnectionLost
from ansible_collections.baremetal.proxmox.plugins.modules import node_info

from ..module_utils.cluster.world import FINGERPRINT, Call, World
from ..module_utils.fake_api import FakeClient, FakeTransport
from .cluster_modules import run


@pytest.fixture
def world(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> World:
    return World(tmp_path / "root", monkeypatch)


def bare(world: World) -> None:
    world.unmount()
    world.remove("etc/pve/.vmlist")
    world.remove("usr/bin/pveversion")
    world.remove("var/lib/pve-cluster/config.db")


def test_a_bare_machine_needs_no_library(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    bare(world)
    for name in ("proxmoxer", "requests"):
        monkeypatch.setitem(sys.modules, name, None)
    node = run(monkeypatch, node_info, world, {"gather": ["host", "packages", "cluster", "storage", "api"]})["node"]
    assert node["proxmox"] == {"installed": False, "version": None, "release": None}
    assert (node["cluster"]["member"], node["cluster"]["name"], node["guests"]) == (False, None, 0)
    assert node["storage"] == []
    assert node["api"] == {
        "backup_fingerprint": None,
        "fingerprint": None,
        "answers": False,
        "error": "no Proxmox VE",
        "certificates": {},
    }


def test_a_node_without_the_library_is_read_through_pvesh(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    paths = []
    monkeypatch.setitem(sys.modules, "proxmoxer", None)
    monkeypatch.setattr(direct.PveshReader, "send", lambda _self, _method, path, *_more: paths.append(path) or [])
    api = run(monkeypatch, node_info, world, {"gather": ["api"]})["node"]["api"]
    assert (api["answers"], api["error"], paths[0]) == (True, None, "/nodes/pve2/certificates/info")


def test_guests_are_not_known_without_the_cluster_file_system(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    """Else pve_host takes a node whose pve-cluster is stopped for a fresh one, and reboots it."""
    world.unmount()
    world.remove("etc/pve/.vmlist")
    assert run(monkeypatch, node_info, world, {"gather": ["host"]})["node"]["guests"] is None


def test_memory_that_is_promised_to_guests(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    world.write("proc/meminfo", "MemTotal:        8388608 kB\nMemFree:         1 kB\n")
    configs = {
        110: ("qemu-server", "memory: 2048\n[before]\nmemory: 64\n"),
        120: ("lxc", "hostname: dns\n"),
        900: ("lxc", "memory: 4096\ntemplate: 1\n"),
    }
    listed = {str(vmid): {"node": "pve2", "type": kind, "version": 1} for vmid, (kind, _text) in configs.items()}
    world.write("etc/pve/.vmlist", json.dumps({"version": 1, "ids": {**listed, "121": {"node": "pve1"}}}))
    for vmid, (kind, text) in configs.items():
        world.write(f"etc/pve/local/{kind}/{vmid}.conf", text)
    node = run(monkeypatch, node_info, world, {"gather": ["host"]})["node"]
    assert node["memory"] == {"total": 8192, "promised": 2560}


def test_only_what_was_asked_for(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    bare(world)
    node = run(monkeypatch, node_info, world, {"gather": [], "python": ["json"]})["node"]
    assert set(node) == {"hostname", "proxmox", "python"}
    assert node["python"] == {"json": True}


def test_a_member(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    world.join()
    world.expect(
        Call(
            "corosync-cfgtool -s", stdout="LINK ID 0 udp\n\taddr\t= 10.98.0.12\n\tstatus:\n\t\tnodeid:  1:\tconnected\n"
        ),
        Call("corosync-quorumtool -s", stdout="Quorate:          Yes\nExpected votes:   2\nTotal votes:      2\n"),
    )
    node = run(monkeypatch, node_info, world, {"gather": ["cluster"]})["node"]
    assert node["proxmox"]["version"] == "9.2.11"
    assert (node["cluster"]["member"], node["cluster"]["quorate"], node["cluster"]["unfinished"]) == (
        True,
        True,
        None,
    )
    assert node["cluster"]["votes"] == {"expected": 2, "total": 2}
    assert node["cluster"]["links"] == [
        {"number": 0, "address": "10.98.0.12", "peers": [{"nodeid": 1, "connected": True}]}
    ]


def test_quorum_is_waited_for(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    world.join()
    world.connect("prod", quorate=False, online="2")
    waits: list[float] = []

    def sleep(seconds: float) -> None:
        waits.append(seconds)
        if len(waits) == 3:
            world.connect("prod")

    monkeypatch.setattr(membership.time, "sleep", sleep)
    for timeout, quorate in ((0, False), (60, True), (60, True)):
        world.expect(Call("corosync-cfgtool -s"), Call("corosync-quorumtool -s"))
        arguments = {"gather": ["cluster"], "quorum_timeout": timeout}
        assert run(monkeypatch, node_info, world, arguments)["node"]["cluster"]["quorate"] == quorate
    assert len(waits) == 3


VERSION = ("GET", "/version", {}, {"version": "9.2.11"})
NOW = 1_797_000_000
CERTIFICATES = (
    "GET",
    "/nodes/pve2/certificates/info",
    {},
    [{"filename": "pve-ssl.pem", "notafter": NOW - 60}, {"filename": "pve-root-ca.pem", "notafter": NOW + 86400 * 9}],
)
UNREADABLE = (*CERTIFICATES[:3], ApiError(500, *CERTIFICATES[:2], "broken"))
API = {
    "fingerprint": FINGERPRINT,
    "backup_fingerprint": None,
    "answers": True,
    "error": None,
    "certificates": {"pve-ssl.pem": -1, "pve-root-ca.pem": 9},
}
# the directory is on every machine that runs this test
DEFINED = ("GET", "/storage", {}, [{"storage": "local", "path": "/"}, {"storage": "nas", "encryption-key": "aa:bb"}])
STORAGE = (
    "GET",
    "/nodes/pve2/storage",
    {},
    [
        {"storage": "nas", "type": "nfs", "enabled": 1, "active": 0},
        {"storage": "local", "type": "dir", "enabled": 1, "active": 1},
        {"storage": "old", "type": "dir", "enabled": 0},
    ],
)
# as PVE/API2/HA/Status.pm of 5.2 and of 4.0 (LRM of pve3) writes it
HA = (
    "GET",
    "/cluster/ha/status/current",
    {},
    [
        {"id": "quorum", "type": "quorum", "node": "pve1", "status": "OK", "quorate": 1},
        {"id": "master", "type": "master", "node": "pve1", "status": "pve1 (active, Thu Dec 17 08:00:00 2026)"},
        {"id": "fencing", "type": "fencing", "node": "pve1", "status": "armed (CRM watchdog active)"},
        {
            "id": "lrm:pve1",
            "type": "lrm",
            "node": "pve1",
            "status": "pve1 (old timestamp - dead?, watchdog standby, Thu Dec 17 08:00:00 2026)",
        },
        {"id": "lrm:pve2", "type": "lrm", "node": "pve2", "status": "pve2 (unable to read lrm status)"},
        {"id": "lrm:pve3", "type": "lrm", "node": "pve3", "status": "pve3 (idle, Thu Dec 17 08:00:00 2026)"},
        {"id": "service:vm:110", "type": "service", "sid": "vm:110", "node": "pve1", "state": "freeze"},
    ],
)


@pytest.mark.parametrize(
    ("gather", "calls", "expected"),
    [
        (
            ["storage", "api"],
            [CERTIFICATES, DEFINED, STORAGE],
            {
                "api": API,
                "storage": [
                    {
                        "storage": "local",
                        "type": "dir",
                        "enabled": True,
                        "active": True,
                        "error": None,
                        "encryption_key": None,
                    },
                    {
                        "storage": "nas",
                        "type": "nfs",
                        "enabled": True,
                        "active": False,
                        "error": "not active on this node",
                        "encryption_key": "aa:bb",
                    },
                    {
                        "storage": "old",
                        "type": "dir",
                        "enabled": False,
                        "active": False,
                        "error": None,
                        "encryption_key": None,
                    },
                ],
            },
        ),
        (
            ["ha"],
            [VERSION, HA],
            {
                "ha": [{"sid": "vm:110", "node": "pve1", "state": "freeze"}],
                "ha_managers": [
                    {"role": "master", "node": "pve1", "state": "active"},
                    {"role": "lrm", "node": "pve1", "state": "old timestamp - dead?"},
                    {"role": "lrm", "node": "pve2", "state": "unable to read lrm status"},
                    {"role": "lrm", "node": "pve3", "state": "idle"},
                ],
            },
        ),
        (
            ["sdn"],
            [
                VERSION,
                (
                    "GET",
                    "/nodes/pve2/sdn/zones",
                    {},
                    [{"zone": "fine", "status": "available"}, {"zone": "lab", "status": "error"}],
                ),
                (
                    "GET",
                    "/nodes/pve2/sdn/zones/lab/content",
                    {},
                    [{"vnet": "a", "status": "available", "statusmsg": None}, {"vnet": "b", "statusmsg": "missing"}],
                ),
            ],
            {
                "sdn": [
                    {"zone": "fine", "status": "available", "error": None},
                    {"zone": "lab", "status": "error", "error": "b: missing"},
                ]
            },
        ),
        (
            ["sdn", "api"],
            [
                CERTIFICATES,
                ("GET", "/nodes/pve2/sdn/zones", {}, ApiError(501, "GET", "/nodes/pve2/sdn/zones", "not implemented")),
            ],
            {"api": API, "sdn": []},
        ),
        (
            ["replication"],
            [
                VERSION,
                (
                    "GET",
                    "/nodes/pve2/replication",
                    {},
                    [{"id": "110-0", "guest": 110, "fail_count": 0}, {"id": "111-0", "error": "no route to host"}],
                ),
            ],
            {"replication": [{"id": "110-0", "error": None}, {"id": "111-0", "error": "no route to host"}]},
        ),
        (
            ["api", "ha"],
            [
                CERTIFICATES,
                ("GET", "/cluster/ha/status/current", {}, ApiError(500, "GET", "/cluster/ha/status/current", "broken")),
            ],
            {
                "api": {**API, "error": "GET /cluster/ha/status/current: broken (HTTP 500)"},
                "ha": [],
                "ha_managers": [],
            },
        ),
        (
            ["api", "storage"],
            [(*CERTIFICATES[:3], ConnectionLost(*CERTIFICATES[:2], "refused", maybe_done=True))],
            {
                "api": {
                    "fingerprint": FINGERPRINT,
                    "backup_fingerprint": None,
                    "answers": False,
                    "error": "GET /nodes/pve2/certificates/info: no answer from the API (refused);"
                    " the call may have been carried out all the same",
                    "certificates": {},
                },
                "storage": [],
            },
        ),
        (
            ["storage"],
            [("GET", "/version", {}, ConnectionLost("GET", "/version", "refused", maybe_done=True))],
            {"storage": []},
        ),
        (
            ["api"],
            [UNREADABLE, VERSION, UNREADABLE],
            {"api": {**API, "certificates": {}, "error": f"GET {CERTIFICATES[1]}: broken (HTTP 500)"}},
        ),
    ],
)
def test_the_api_is_asked_only_for_what_is_wanted(
    world: World, monkeypatch: pytest.MonkeyPatch, gather: list, calls: list, expected: dict
) -> None:
    transport = FakeTransport(calls)
    world.write("etc/pve/sdn/.running-config", '{"version": 1}')
    world.write("etc/pve/replication.cfg", "local: 100-0\n\ttarget pve1\n")
    monkeypatch.setattr(status, "local_session", lambda: None)
    monkeypatch.setattr(status, "Client", lambda _session, **options: FakeClient(transport, **options))
    monkeypatch.setattr(status.time, "time", lambda: NOW)
    node = run(monkeypatch, node_info, world, {"gather": gather})["node"]
    assert {
        name: node[name] for name in node if name in ("api", "ha", "ha_managers", "replication", "sdn", "storage")
    } == expected
    transport.finished()


def test_the_health_of_disks(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    """Without the kernel module of ZFS, zpool is not run: it would load it."""
    lvs = "lvs --reportformat json --select segtype=thin-pool -o vg_name,lv_name,data_percent,metadata_percent"
    row = {"vg_name": "pve", "lv_name": "data", "data_percent": "91.50", "metadata_percent": ""}
    answer = {"name": "tank", "state": "ONLINE", "errors": "No known data errors", "children": [{"name": "tank"}]}
    calls = [VERSION]
    for pools in ([], [{"pool": "tank", "state": "ONLINE", "scan": None, "errors": None, "disks": []}]):
        transport = FakeTransport(calls)
        world.cli.expected = [Call(lvs, stdout=json.dumps({"report": [{"lv": [row]}]}))]
        monkeypatch.setattr(status, "local_session", lambda: None)
        monkeypatch.setattr(status, "Client", lambda _session, _to=transport, **options: FakeClient(_to, **options))
        node = run(monkeypatch, node_info, world, {"gather": ["disks"]})["node"]
        thin = {"pool": "pve/data", "data_percent": 91.5, "metadata_percent": 0}
        assert (node["zfs"], node["thin_pools"], node["failing_disks"]) == (pools, [thin], [])
        transport.finished()
        world.write("dev/zfs", "")
        world.write("usr/sbin/zpool", "")
        zfs = "/nodes/pve2/disks/zfs"
        calls = [VERSION, ("GET", zfs, {}, [{"name": "tank"}]), ("GET", f"{zfs}/tank", {}, answer)]


def test_a_storage_that_hangs_is_named_and_not_asked_for(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    """PVE/Storage.pm (storage_info) activates all storages for one answer, and would hang as well."""

    def call(_self: object, _function: object, path: str) -> None:
        if path == "/mnt/pve/cephfs":
            raise TimeoutError
        raise FileNotFoundError(path)

    defined = [
        {"storage": "cephfs", "type": "cephfs", "path": "/mnt/pve/cephfs"},
        {"storage": "nas", "type": "nfs", "path": "/mnt/pve/nas"},
        {"storage": "off", "type": "cephfs", "path": "/mnt/pve/cephfs", "disable": 1},
        {"storage": "far", "type": "cephfs", "path": "/mnt/pve/cephfs", "nodes": "pve1,pve3"},
    ]
    transport = FakeTransport([VERSION, ("GET", "/storage", {}, defined)])
    monkeypatch.setattr(status, "local_session", lambda: None)
    monkeypatch.setattr(status, "Client", lambda _session, **options: FakeClient(transport, **options))
    monkeypatch.setattr(status.TimedCalls, "call", call)
    assert run(monkeypatch, node_info, world, {"gather": ["storage"]})["node"]["storage"] == [
        {
            "storage": "cephfs",
            "type": "cephfs",
            "enabled": True,
            "active": False,
            "error": "/mnt/pve/cephfs does not respond",
        }
    ]
    transport.finished()


def test_host_keys_of_the_running_guests(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    file, key = "/etc/ssh/ssh_host_ed25519_key.pub", "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ2x"
    agent = "/nodes/pve2/qemu/{}/agent/file-read"
    transport = FakeTransport(
        [
            VERSION,
            ("GET", "/nodes/pve2/lxc", {}, [guest(120), guest(121, "stopped"), guest(122), guest(123), guest(130)]),
            ("GET", "/nodes/pve2/qemu", {}, [guest(140), guest(141), guest(150)]),
            ("GET", agent.format(140), {"file": file}, {"content": f"{key} root@web\n", "bytes-read": 60}),
            ("GET", agent.format(141), {"file": file}, ApiError(500, "GET", "", "QEMU guest agent is not running")),
        ]
    )
    monkeypatch.setattr(status, "local_session", lambda: None)
    monkeypatch.setattr(status, "Client", lambda _session, **options: FakeClient(transport, **options))
    attach = "lxc-attach --clear-env --name {} -- cat " + file
    world.expect(
        Call(attach.format(120), stdout=f"{key} root@dns1\n"),
        Call(attach.format(122), stdout="ssh-rsa AAAA\n"),
        Call(attach.format(123), rc=1, stdout="cat: No such file or directory"),
    )
    asked = {"gather": ["guest_keys"], "guests": [120, 121, 122, 123, 140, 141]}
    result = run(monkeypatch, node_info, world, asked)
    assert result["node"]["guest_keys"] == [
        {"vmid": vmid, "host_key": found}
        for vmid, found in ((120, key), (122, None), (123, None), (140, key), (141, None))
    ]
    container, vm = result["warnings"]
    assert "guest 123 is unknown" in container and "No such file" in container
    assert "guest 141 is unknown" in vm and "guest agent is not running" in vm
    transport.finished()


def test_only_the_kinds_of_the_wanted_guests_are_listed(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    ids = {"120": {"node": "pve2", "type": "lxc"}, "140": {"node": "pve1", "type": "qemu"}}
    world.write("etc/pve/.vmlist", json.dumps({"ids": ids}))
    transport = FakeTransport([VERSION, ("GET", "/nodes/pve2/lxc", {}, [guest(120, "stopped")])])
    monkeypatch.setattr(status, "local_session", lambda: None)
    monkeypatch.setattr(status, "Client", lambda _session, **options: FakeClient(transport, **options))
    result = run(monkeypatch, node_info, world, {"gather": ["guest_keys"], "guests": [120, 140]})
    assert result["node"]["guest_keys"] == []
    transport.finished()


def guest(vmid: int, state: str = "running") -> dict[str, object]:
    return {"vmid": str(vmid), "status": state}


def test_a_disabled_network_needs_a_repair(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    arguments = {"gather": ["services"], "services": ["networking"]}
    bare(world)
    assert "networking_repairs" not in run(monkeypatch, node_info, world, arguments)["node"]
    world.cli.networking = "disabled"
    assert run(monkeypatch, node_info, world, arguments)["node"]["networking_repairs"] == ["enable"]


def test_names_on_a_san_are_read_for_the_storages_of_the_node(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    world.write("etc/nvme/hostnqn", "nqn.new\n")
    world.write("etc/pve/storage.cfg", "nvmeof: fast\n\nnvmeof: off\n\tdisable\n\niscsi: far\n\tnodes pve1\n")
    node = run(monkeypatch, node_info, world, {"gather": ["initiators"]})["node"]
    assert node["initiators"] == [{"type": "nvmeof", "name": "nqn.new", "storages": ["fast"]}]
