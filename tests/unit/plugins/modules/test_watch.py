# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The rounds of the watch on three nodes that share /etc/pve."""

import json

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.alerts import readings, sending, watch
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ProxmoxError
from ansible_collections.baremetal.proxmox.plugins.module_utils.health import backups, capacity
from ansible_collections.baremetal.proxmox.plugins.module_utils.health import ceph as ceph_health
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.trouble import Trouble
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.site_machine import Box

NODES = ("pve1", "pve2", "pve3")
CONFIG = {"interval": 60, "heartbeat": "https://example.org/beat"}


class World:
    def __init__(self, directory, monkeypatch):
        self.now, self.off, self.osds_down, self.damaged, self.used, self.beats = 1e9, set(), set(), [], 10, 0
        self.checks, self.ceph_answers = [], True
        self.nodes = {name: Box(directory / name) for name in NODES}
        (directory / "pve/priv").mkdir(parents=True)
        for name, box in self.nodes.items():
            box.hostname = name
            box.path("/etc/pve").symlink_to(directory / "pve")
        monkeypatch.setattr(watch, "read_membership", lambda machine: machine.hostname)
        monkeypatch.setattr(watch, "corosync_status", lambda _machine: ())
        monkeypatch.setattr(watch, "cluster_info", self.cluster)
        monkeypatch.setattr(sending, "heartbeat", lambda *_arguments: setattr(self, "beats", self.beats + 1))
        monkeypatch.setattr(readings.Reader, "areas", lambda reader: self.areas(reader))

    def cluster(self, _name):
        quorate = len(self.off) < 2
        nodes = [{"name": name, "nodeid": number, "online": name not in self.off} for number, name in enumerate(NODES)]
        peers = [{"nodeid": one["nodeid"], "connected": one["online"]} for one in nodes]
        return {
            **dict.fromkeys(("quorate", "writable"), quorate),
            **{"member": True, "name": "rack", "nodes": nodes, "qdevice": None},
            "votes": {"expected": 3, "total": 3 - len(self.off)},
            "links": [{"number": 0, "address": "192.0.2.1", "peers": peers}],
        }

    def ceph(self):
        if not self.ceph_answers:
            raise ProxmoxError("no monitor answers")
        down = self.osds_down | {number for number, name in enumerate(NODES) if name in self.off}
        osds = [
            {"id": number, "host": name, "up": number not in down, "in": True, "destroyed": False}
            for number, name in enumerate(NODES)
        ]
        names = [*self.checks, *(["OSD_DOWN", "PG_DEGRADED"] if down else [])]
        checks = [
            {"check": one, "severity": "HEALTH_WARN", "summary": "", "detail": [], "muted": False} for one in names
        ]
        mons = [{"name": name, "in_quorum": name not in self.off} for name in NODES]
        return ceph_health.troubles({"osds": osds, "mons": mons, "health": {"checks": checks}}, [])

    def areas(self, reader):
        storage = {"storage": "nas", "nodes": NODES, "size": 100, "used": self.used}
        return [
            readings.Area("members", reader._members),
            readings.Area("ceph", self.ceph),
            readings.Area("storages", lambda: capacity.filling([storage], known=reader.known)),
            readings.Area("backups", lambda: backups.damaged(backups.Backups(damaged=self.damaged), ["pbs"])),
        ]

    def titles(self, rounds=6):
        for _round in range(rounds):
            for name, box in self.nodes.items():
                self.now += 20
                if name not in self.off:
                    watch.Round(box, CONFIG, lambda: self.now).run()
        found = [json.loads(text)["title"] for box in self.nodes.values() for text in box.cli.secrets]
        for box in self.nodes.values():
            box.cli.secrets = []
        return found


@pytest.fixture
def world(tmp_path, monkeypatch):
    return World(tmp_path, monkeypatch)


def test_a_healthy_rack_sends_only_one_heartbeat_in_each_round(world):
    assert (world.titles(10), world.beats) == ([], 10)


def test_a_node_that_is_off_is_one_message_and_its_end_waits_for_ceph(world):
    world.off = {"pve1"}
    assert world.titles() == ["rack: pve1 is offline"]
    world.off, world.checks = set(), ["PG_DEGRADED"]
    assert world.titles() == []
    world.checks = []
    assert world.titles() == ["rack: Resolved: pve1 is offline"]


def test_the_end_of_an_outage_does_not_wait_for_an_older_problem(world, monkeypatch):
    new_guest = Trouble("backup/100/", "No backup of 100", after=("node/pve1/",), patience=86400)
    areas = world.areas
    monkeypatch.setattr(
        world, "areas", lambda reader: [*areas(reader)[:-1], readings.Area("backups", lambda: [new_guest])]
    )
    assert world.titles() == []
    world.off = {"pve1"}
    assert world.titles() == ["rack: pve1 is offline"]
    world.off = set()
    assert world.titles() == ["rack: Resolved: pve1 is offline"]


def test_a_problem_that_outlasts_its_cause_is_told(world):
    world.osds_down = {1}
    (begun,) = world.titles()
    assert "pve2: osd.1 is down" in begun
    world.osds_down, world.checks = set(), ["PG_DEGRADED"]
    assert [title.split(": ")[1] for title in sorted(world.titles(40))] == ["Ceph", "Resolved"]


def test_a_short_problem_is_not_told(world):
    world.osds_down = {1}
    assert world.titles(1) == []
    world.osds_down = set()
    assert world.titles() == []


def test_nothing_ends_while_it_cannot_be_read(world):
    world.osds_down = {1}
    world.titles()
    world.ceph_answers = False
    (title,) = world.titles()
    assert "cannot read ceph" in title


def test_the_last_node_reports_the_lost_quorum(world):
    world.off = {"pve1", "pve2"}
    assert world.titles() == ["rack: pve3: no quorum (1 of 3 votes); pve1 is offline; pve2 is offline"]
    assert world.beats == 0
    world.off = set()
    assert [title.split(": ")[1] for title in world.titles()] == ["Resolved"]


def test_a_storage_that_hovers_around_the_limit_is_one_problem(world):
    found = []
    for world.used in (90, 84, 86, 84):
        found += world.titles()
    assert found == ["rack: Storage nas is 90% full"]


@pytest.mark.parametrize(
    ("task", "messages"), [("UPID:pbs1:verificationjob:store1", 0), ("UPID:pbs1:verify:store1", 1)]
)
def test_damage_is_told_unless_the_server_has(world, task, messages):
    world.damaged = [{"storage": "pbs", "backup": "pbs:backup/vm/100", "task": task}]
    assert len(world.titles()) == messages
    world.damaged = []
    assert world.titles() == ["rack: Resolved: The backup pbs:backup/vm/100 is damaged"]


def test_a_message_that_no_target_took_is_sent_again(world):
    world.off = {"pve2", "pve3"}
    world.nodes["pve1"].cli.answers["perl"] = "ERROR: could not notify via target `mail`: no route"
    with pytest.raises(ProxmoxError, match="no route"):
        world.titles()
    world.nodes["pve1"].cli.answers, world.nodes["pve1"].cli.secrets = {}, []
    assert len(world.titles()) == 1


def test_a_degraded_bond(world):
    box = world.nodes["pve2"]
    box.put("/sys/class/net/bond0/bonding/slaves", "eno1 eno2\n")
    box.put("/sys/class/net/eno1/bonding_slave/mii_status", "up\n")
    box.put("/sys/class/net/eno2/bonding_slave/mii_status", "down\n")
    assert world.titles() == ["rack: pve2: bond bond0 has 1 of 2 links: eno2 is down"]


def test_the_name_of_a_guest_stays_one_line_of_data(world):
    (trouble,) = backups.old([{"vmid": 1, "name": "a\r\nBcc: b {{x}}"}], backups.Backups(), 1e9, "1d")
    sending.send(box := world.nodes["pve1"], sending.message("rack", "pve1", [trouble], ended=False))
    assert json.loads(box.cli.secrets[0])["title"] == "rack: No backup within 1d of 1 a  Bcc: b {{x}}"
    assert "Bcc" not in box.cli.calls[0]
