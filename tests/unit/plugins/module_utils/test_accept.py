# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The parts of the modules accept_* that work on a node. tests/acceptance runs them with the real programs."""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.accept import (
    background,
    bonds,
    disk_targets,
    link_faults,
    load,
    probes,
    scratch_pool,
    units,
)
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import InputError, ProxmoxError
from ansible_collections.baremetal.proxmox.plugins.module_utils.hardware.bonds import parse as parse_bond
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.commands import Job, Output
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.network.ping import Target

MIB = 1 << 20
# Linux 6.12, with the switch port of ens20 outside of the group. Lines that nothing reads are left out.
BOND = """Bonding Mode: IEEE 802.3ad Dynamic link aggregation
MII Status: up

802.3ad info
LACP rate: fast
Active Aggregator Info:
\tAggregator ID: 1
\tPartner Mac Address: 02:ac:0f:fe:e0:01

Slave Interface: ens19
MII Status: up
Aggregator ID: 1
details actor lacp pdu:
    system mac address: 02:11:22:33:44:55
    port state: 63
details partner lacp pdu:
    system mac address: 02:ac:0f:fe:e0:01
    oper key: 3
    port state: 63

Slave Interface: ens20
MII Status: up
Aggregator ID: 2
details actor lacp pdu:
    system mac address: 02:11:22:33:44:55
    port state: 71
details partner lacp pdu:
    system mac address: 00:00:00:00:00:00
    oper key: 1
    port state: 1
"""
WHOLE = BOND.partition("Slave Interface: ens20")[0]
WHOLE += WHOLE[WHOLE.index("Slave Interface") :].replace("ens19", "ens20")


class Node:
    """Its bond follows C(ip link), and a timer runs its program when its service is started."""

    def __init__(self, root, bond=WHOLE, flags=""):
        self.machine = Machine(root, SimpleNamespace(run=self.run))
        self.file, self.bond, self.flags = root / "proc/net/bonding/bond0", bond, flags
        self.file.parent.mkdir(parents=True)
        self.file.write_text(bond)
        self.commands, self.timer = [], None

    def run(self, command, **given):
        argv = command.argv({key: one for key, one in given.items() if key != "timeout"})
        if argv[0] == "ethtool":
            return Output(argv, 0, self.flags)
        if argv[1] == "list-units":
            return Output(argv, 0, json.dumps([{"unit": f"{units.PREFIX}-undo.timer"}] if self.timer else []))
        self.commands.append(" ".join(argv))
        if argv[0] == "systemd-run":
            self.timer = argv
        elif argv[1] == "stop":
            self.timer = None
        else:
            down = (self.timer if argv[1] == "start" else argv)[-1] == "down"
            self.file.write_text(
                self.bond.replace("ens19\nMII Status: up", "ens19\nMII Status: down") if down else self.bond
            )
        return Output(argv, 0, "")


def test_the_state_of_a_bond():
    assert bonds.describe(parse_bond(BOND))["members"] == {
        "ens19": {"up": True, "partner": "02:ac:0f:fe:e0:01 key 3", "works": True},
        "ens20": {"up": True, "partner": None, "works": False},
    }


@pytest.mark.slow
def test_the_timer_comes_before_the_fault(tmp_path, monkeypatch):
    monkeypatch.setattr(link_faults, "_SETTLE_SECONDS", 0)
    monkeypatch.setattr(probes, "_BASELINE_SECONDS", 2)
    node = Node(tmp_path)
    attempts = {"cluster": lambda: True, "traffic": lambda: "down" not in node.file.read_text(), "ceph": lambda: False}
    found = link_faults.test(node.machine, link_faults.of_member(node.machine, "ens19"), attempts, 3)
    assert node.commands == [
        "systemd-run --quiet --collect --timer-property=AccuracySec=100ms --unit baremetal-proxmox-accept-undo"
        " --on-active 13 --service-type=oneshot ip link set dev ens19 up",
        "env ip link set dev ens19 down",
        "systemctl start baremetal-proxmox-accept-undo.service",
        "systemctl stop baremetal-proxmox-accept-undo.timer",
    ]
    assert found["outages"]["cluster"] is not None and found["outages"]["traffic"] is None
    assert (found["unmeasured"], found["returned"]) == (["ceph"], True)


@pytest.mark.parametrize(
    ("bond", "flags", "nic", "why"),
    [
        (WHOLE, "", "ens18", "not a member"),
        (BOND, "", "ens19", "ens20 does not work"),
        (BOND.partition("Slave Interface: ens20")[0], "", "ens19", "no other member"),
        (WHOLE.replace("fast", "slow"), "link-down-on-close     : off", "ens19", "keeps its link"),
    ],
    ids=["no member", "degraded", "alone", "link stays"],
)
def test_a_member_that_cannot_be_spared(tmp_path, bond, flags, nic, why):
    node = Node(tmp_path, bond, flags)
    with pytest.raises(InputError, match=why):
        link_faults.of_member(node.machine, nic)
    assert node.commands == []


@pytest.mark.parametrize(
    ("own", "connected", "why"),
    [
        ({0: "192.0.2.1"}, True, "no other link"),
        ({0: "192.0.2.1", 1: "192.0.2.65"}, False, "down already"),
        ({}, True, "no link 0"),
    ],
)
def test_a_link_of_corosync_that_cannot_be_spared(monkeypatch, own, connected, why):
    conf = SimpleNamespace(nodes={"pve1": SimpleNamespace(links=own)})
    monkeypatch.setattr(link_faults, "read_membership", lambda _machine: SimpleNamespace(conf=conf))
    monkeypatch.setattr(link_faults, "links", lambda _machine: {(2, 0): True, (2, 1): connected})
    with pytest.raises(InputError, match=why):
        link_faults.of_corosync(SimpleNamespace(hostname="pve1"), 0)


@pytest.mark.parametrize(
    ("connected", "answers", "why"),
    [([True, True, False], [1, 1], "lost link 0"), ([True] * 9, [1, 500, 1, 500, None], "more than 100 ms")],
)
def test_load_stops_when_corosync_suffers(monkeypatch, connected, answers, why):
    connected, answers, started = iter(connected), iter(answers), []

    def start(command, **given):
        process = subprocess.Popen([sys.executable, "-c", "import signal; signal.pause()"], start_new_session=True)
        started.append((command.argv(given), process))
        return Job([], process, tempfile.TemporaryFile())

    monkeypatch.setattr(load, "_ROUND_SECONDS", 0.01)
    monkeypatch.setattr(load, "links", lambda _machine: {(2, 0): next(connected)})
    monkeypatch.setattr(load, "_neighbours", lambda _machine: [(Target("192.0.2.1", "192.0.2.2"), 0)])
    monkeypatch.setattr(load, "ping", lambda *_arguments: [next(answers)])
    with pytest.raises(load.Suffering, match=why):
        load.Guard(Machine(cli=SimpleNamespace(start=start)), 100).run(["iperf3"], 60)
    ((argv, process),) = started
    assert (argv, process.wait(10), list(answers)) == (["setpriv", "--pdeathsig", "KILL", "--", "iperf3"], -9, [])


EMPTY = {
    **{"name": "sdb", "device": "/dev/sdb", "size": 128 * MIB, "model": "X", "rotational": False, "transport": "sata"},
    **{"removable": False, "read_only": False, "empty": True, "blank": True, "reason": None, "contents": []},
}


def targets(root, monkeypatch, **changes):
    monkeypatch.setattr(disk_targets.disks, "disks", lambda *_arguments, smart: [EMPTY | changes])
    machine = Machine(root)
    machine.hostname = "pve1"
    return disk_targets.find(machine, [])


@pytest.mark.parametrize(
    ("changes", "methods"),
    [
        ({}, ["raw"]),
        ({"empty": False}, ["read"]),
        ({"empty": None}, ["read"]),
        ({"blank": False}, ["read"]),
        ({"reason": "wipefs is missing"}, ["read"]),
        ({"read_only": True}, ["read"]),
        ({"size": 32 * MIB}, ["read"]),
        *(({"transport": one}, []) for one in ("iscsi", "fc", "usb", "nvme-tcp")),
        ({"empty": False, "contents": [{"what": "lvm", "volume_group": "ceph-1"}]}, []),
    ],
)
def test_only_a_disk_that_is_proven_empty_is_written_to(tmp_path, monkeypatch, changes, methods):
    assert [one.method for one in targets(tmp_path, monkeypatch, **changes)] == methods


@pytest.mark.parametrize("prefix", ["disk/by-id/wwn-0x", "disk/by-id/dm-uuid-mpath-3", "mapper/3"])
def test_a_lun_of_a_guest_on_another_node_is_only_read(tmp_path, monkeypatch, prefix):
    folder, digits = tmp_path / "etc/pve/nodes/far/qemu-server", "600c0ff000aabbcc000000000000000"
    folder.mkdir(parents=True)
    (folder / "300.conf").write_text(f"scsi1: /dev/{prefix}{digits}7,size=1T\n")
    assert [targets(tmp_path, monkeypatch, wwn=f"0x{digits}{lun}")[0].method for lun in (7, 8)] == ["read", "raw"]


def test_an_empty_disk_of_a_guest_is_only_read(tmp_path, monkeypatch):
    for name in ("etc/pve/nodes/pve1/qemu-server", "dev/disk/by-id"):
        (tmp_path / name).mkdir(parents=True)
    (tmp_path / "dev/sdb").touch()
    (tmp_path / "dev/disk/by-id/ata-X").symlink_to("../../sdb")
    (tmp_path / "etc/pve/nodes/pve1/qemu-server/100.conf").write_text("scsi1: /dev/disk/by-id/ata-X,size=1T\n")
    assert [one.method for one in targets(tmp_path, monkeypatch)] == ["read"]


@pytest.mark.parametrize(("place", "method"), [("/srv", "file"), ("/var/lib/lxc/100/rootfs", "read")])
def test_a_mounted_disk_gets_a_file_unless_a_guest_has_it(tmp_path, monkeypatch, place, method):
    (tmp_path / "proc/self").mkdir(parents=True)
    (tmp_path / place[1:]).mkdir(parents=True)
    (tmp_path / "proc/self/mounts").write_text(f"/dev/sdb {place} ext4 rw 0 0\n")
    mounted = [{"what": "mounted", "places": [place]}]
    assert [one.method for one in targets(tmp_path, monkeypatch, empty=False, contents=mounted)] == [method]


@pytest.mark.parametrize(("size", "data"), [(128 * MIB, b"LABELONE"), (256 * MIB, b"")])
def test_a_disk_that_has_changed_since_its_inspection_is_not_written_to(tmp_path, monkeypatch, size, data):
    (target,) = targets(tmp_path, monkeypatch)
    (tmp_path / "dev").mkdir()
    (tmp_path / "dev/sdb").write_bytes(data)
    os.truncate(tmp_path / "dev/sdb", size)
    with pytest.raises(ProxmoxError, match="no longer empty"), disk_targets.reserved(Machine(tmp_path), target):
        pass


class Ceph:
    def __init__(self, removable="true", scratch=None):
        pools = {
            ".mgr": ("mgr", 0, 3),
            "vms": ("rbd", 1, 4),
            **({scratch_pool.NAME: (scratch, 0, 3)} if scratch else {}),
        }
        self.writes = []
        self.answers = {
            "osd dump": {
                "pools": [
                    {
                        "pool_name": name,
                        "application_metadata": {use: {}},
                        "crush_rule": rule,
                        "size": size,
                        "min_size": 2,
                        "type": 1,
                    }
                    for name, (use, rule, size) in pools.items()
                ]
            },
            "quorum_status": {"quorum_names": ["pve1"]},
            "config show": f"{removable}\n",
            "osd crush rule dump": [{"rule_id": 0, "rule_name": "replicated_rule"}, {"rule_id": 1, "rule_name": "ssd"}],
            "pg ls-by-pool": {"pg_stats": [{"state": "active+clean"}] * 32},
        }

    def command(self, prefix, **arguments):
        if prefix not in self.answers:
            self.writes.append((prefix, arguments))
        return self.answers.get(prefix)


def test_the_scratch_pool_is_like_that_of_the_guests():
    ceph, pool = Ceph(), scratch_pool.NAME
    scratch_pool.create(ceph)
    assert ceph.writes == [
        (
            "osd pool create",
            {"pool": pool, "pg_num": 32, "pool_type": "replicated", "autoscale_mode": "off", "rule": "ssd", "size": 4},
        ),
        ("osd pool application enable", {"pool": pool, "app": pool}),
        ("osd pool set", {"pool": pool, "var": "min_size", "val": "2"}),
    ]


def test_no_pool_that_could_not_be_removed_and_none_that_is_in_use():
    ceph = Ceph(removable="false")
    with pytest.raises(ProxmoxError, match="mon_allow_pool_delete"):
        scratch_pool.create(ceph)
    assert ceph.writes == []
    assert scratch_pool.exists(Ceph(scratch=scratch_pool.APPLICATION))
    with pytest.raises(ProxmoxError, match="in use"):
        scratch_pool.exists(Ceph(scratch="rbd"))


def until_ended(ready, ended):
    ready()
    ended.wait()
    return ["heard"]


# The workers of pytest-xdist have a thread
@pytest.mark.filterwarnings("ignore:.*multi-threaded.*:DeprecationWarning")
class TestBackground:
    def test_it_outlives_the_call_and_leaves_nothing(self, tmp_path):
        machine = Machine(tmp_path)
        background.Background(machine, "listener").start(until_ended, 60)
        assert background.names(machine) == ["listener"]
        assert background.Background(machine, "listener").end() == ["heard"]
        assert not machine.path(background.DIRECTORY).exists()

    def test_it_ends_by_itself(self, tmp_path):
        work = background.Background(Machine(tmp_path), "listener")
        work.start(until_ended, 1)
        with pytest.raises(ProxmoxError, match="time limit"):
            work.result(30)

    def test_an_error_before_it_is_ready(self, tmp_path):
        def fail(_ready, _ended):
            raise InputError("no such node")

        with pytest.raises(ProxmoxError, match="no such node"):
            background.Background(Machine(tmp_path), "watch").start(fail, 60)

    def test_a_pid_from_before_a_reboot_is_not_signalled(self, tmp_path):
        work = background.Background(Machine(tmp_path), "watch")
        work.directory.mkdir(parents=True)
        (work.directory / "watch.pid").write_text(str(os.getpid()))
        work.discard()
        assert not work.directory.exists()


@pytest.mark.parametrize(
    ("file", "line"),
    [
        ("pve/nodes/pve1/qemu-server/300.conf", "scsi0: /dev/sdb,size=128M"),
        ("pve/nodes/pve1/lxc/300.conf", "mp0: /dev/disk/by-id/ata-X,mp=/srv"),
        ("crypttab", "data /dev/sdb none"),
        ("fstab", "/dev/sdb /srv ext4 noauto 0 0"),
    ],
)
def test_an_empty_disk_that_a_configuration_names_is_only_read(tmp_path, monkeypatch, file, line):
    path, link = tmp_path / "etc" / file, tmp_path / "dev/disk/by-id/ata-X"
    for folder in (path.parent, link.parent):
        folder.mkdir(parents=True)
    link.symlink_to("../../sdb")
    path.write_text(f"{line}\n")
    assert [one.method for one in targets(tmp_path, monkeypatch)] == ["read"]


def test_no_link_is_cut_without_a_controller(tmp_path, monkeypatch, lose_controller):
    monkeypatch.setattr(probes, "_BASELINE_SECONDS", 0)
    node = Node(tmp_path)
    lose_controller()
    with pytest.raises(ProxmoxError, match="no longer connected"):
        link_faults.test(node.machine, link_faults.of_member(node.machine, "ens19"), {"cluster": lambda: True}, 3)
    assert node.commands == []
