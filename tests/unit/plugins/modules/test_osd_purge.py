# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Over drawn states of Ceph, the removal of a node purges its OSDs if that loses nothing, and never otherwise."""

import errno
import random
from collections import Counter
from dataclasses import dataclass

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.connection import CephError
from ansible_collections.baremetal.proxmox.plugins.module_utils.recover.leaving import removal
from ansible_collections.baremetal.proxmox.plugins.module_utils.recover.modules.node_remove import NodeRemove
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.ceph.fake_ceph import FakeCeph
from pvestandin import cluster

from .lost_node import fixture_site  # noqa: F401

NODES, SEEDS = ("pve1", "pve2", "pve3"), range(40)


@dataclass
class Osd:
    machine: str
    bucket: str
    is_up: bool


@dataclass
class Group:
    """C(current): the OSDs that have its latest writes. C(needed): how many of them make up its data."""

    osds: list[int]
    current: list[int]
    min_size: int
    needed: int


class CephState:
    """pve3 is off, unless Ceph still hears from one of its daemons."""

    def __init__(self, seed):
        chance = random.Random(seed)
        self.osds = {}
        for node in NODES:
            bucket = chance.choice([node] * 5 + [f"{node}-ssd"])
            for _disk in range(chance.randint(1, 2)):
                is_up = chance.random() < (0.04 if node == "pve3" else 0.92)
                self.osds[len(self.osds)] = Osd(node, bucket, is_up)
        if chance.random() < 0.2:
            # a disk that was taken to another machine, and has kept its place in the CRUSH map
            self.osds[len(self.osds)] = Osd("pve2", "pve3", chance.random() < 0.3)
        self.groups = [self._draw_group(chance) for _number in range(chance.randint(1, 2))]
        self.monitors = chance.choice([NODES] * 4 + [NODES[:2], (*NODES, "pve4", "pve5")])
        self.quorum = [name for name in self.monitors if name in NODES[:2] or (name == "pve4")]
        if chance.random() < 0.1:
            self.quorum = ["pve1", "pve3", *self.quorum[2:]] if "pve3" in self.monitors else self.quorum
        self.has_manager = chance.random() < 0.88
        self.before, self.writes = dict(self.osds), []

    def _draw_group(self, chance):
        size, min_size, needed = chance.choice([(3, 2, 1)] * 4 + [(2, 1, 1), (1, 1, 1), (3, 2, 2)])
        by_osd = chance.random() < 0.2
        hosts = chance.sample(NODES, size)
        osds = [chance.choice([number for number, osd in self.osds.items() if osd.machine == host]) for host in hosts]
        osds = chance.sample(sorted(self.osds), size) if by_osd else osds
        # the others were down during the last writes
        current = [number for number in osds if self.osds[number].machine == "pve3"] if chance.random() < 0.15 else []
        return Group(osds, current or osds, min_size, needed)

    def _describe(self, group):
        serving = [number for number in group.osds if self.before[number].is_up]
        if not serving:
            return "stale+active+clean"
        if len(set(serving) & set(group.current)) < group.needed:
            return "active+recovery_unfound+degraded" if len(serving) >= group.min_size else "down"
        if len(serving) < group.min_size:
            return "undersized+degraded+peered"
        return "active+clean" if serving == group.osds else "active+undersized+degraded"

    def _status(self, _given):
        # without a manager, the monitors repeat its last report
        states = Counter(self._describe(group) if self.has_manager else "active+clean" for group in self.groups)
        rows = [{"state_name": name, "count": count} for name, count in states.items()]
        return {"mgrmap": {"available": self.has_manager}, "pgmap": {"num_pgs": len(self.groups), "pgs_by_state": rows}}

    def _tree(self, _given):
        buckets = sorted({osd.bucket for osd in self.osds.values()})
        children = {name: [number for number, osd in self.osds.items() if osd.bucket == name] for name in buckets}
        return {"nodes": [{"type": "host", "name": name, "children": children[name]} for name in buckets]}

    def _purge(self, given):
        if self.osds[given["id"]].is_up:
            raise CephError("osd purge-actual", errno.EBUSY, "not down")
        self.writes.append(self.osds.pop(given["id"]))

    def _remove_bucket(self, given):
        if any(osd.bucket == given["name"] for osd in self.osds.values()):
            raise CephError("osd crush rm", errno.ENOTEMPTY, "not empty")

    def connect(self):
        monitors = [{"name": name, "public_addr": f"192.0.2.{name[-1]}:6789/0"} for name in self.monitors]
        return FakeCeph(
            {
                "osd tree": self._tree,
                "osd metadata": lambda _given: [{"id": key, "hostname": osd.machine} for key, osd in self.osds.items()],
                "osd dump": lambda _given: {
                    "osds": [{"osd": key, "up": int(osd.is_up)} for key, osd in self.osds.items()]
                },
                "mon dump": {"mons": monitors},
                "quorum_status": {"quorum_names": self.quorum, "monmap": {"mons": monitors}},
                "status": self._status,
                "osd purge-actual *": self._purge,
                "osd crush rm *": self._remove_bucket,
                "mon remove *": self.writes.append,
                "auth rm *": self.writes.append,
            }
        )

    def list_dangers(self):
        """Judge by the disks, and not by what Ceph reports."""
        leaving = {number for number, osd in self.before.items() if osd.machine == "pve3"}
        for group in self.groups:
            surviving = [number for number in group.current if number not in leaving and self.before[number].is_up]
            if len(surviving) < group.needed:
                yield "last copy"
            elif "active" not in self._describe(group):
                yield "blocked"
        if any(self.before[number].is_up for number in leaving):
            yield "running"
        if any(osd.bucket == "pve3" and osd.machine != "pve3" for osd in self.before.values()):
            yield "foreign"
        rest = [name for name in self.monitors if name != "pve3"]
        if "pve3" in self.monitors and 2 * len(set(self.quorum) - {"pve3"}) <= len(rest):
            yield "monitors"
        if not self.has_manager:
            yield "unknown"


def remove_node(site, **options):
    return site.run(
        lambda connect: NodeRemove(connect, lambda _module: site.ceph).run(), name="pve3", ceph=True, **options
    )


def recover(site, **options):
    return site.recover(remove=["pve3"], **options)


def test_seeds_draw_each_danger_alone():
    alone = {tuple(set(CephState(seed).list_dangers())) for seed in SEEDS}
    assert alone >= {(), ("last copy",), ("blocked",), ("running",), ("foreign",), ("monitors",), ("unknown",)}


@pytest.mark.slow
@pytest.mark.parametrize("operation", [remove_node, recover])
@pytest.mark.parametrize("seed", SEEDS)
def test_purge(site, monkeypatch, seed, operation):
    monkeypatch.setattr(removal, "corosync_status", lambda _machine: ([], {"quorate": True, "qdevice": None}))
    monkeypatch.setattr(cluster, "run", lambda *_words: "")
    site.write("ceph.conf", "[global]\n\tfsid = a\n\tmon_host = 192.0.2.1 192.0.2.2 192.0.2.3\n")
    site.kill("pve3")
    state = CephState(seed)
    site.ceph = state.connect()
    operation(site, check=True)
    assert state.writes == []
    result = operation(site)
    # a recovery also refuses while the monitor is alive, because the node's guests may be, too
    if list(state.list_dangers()) or (operation is recover and "pve3" in state.quorum):
        assert result["failed"] and state.writes == [] and (site.pve / "nodes/pve3").exists()
    else:
        assert result.get("msg") is None
        assert state.osds == {number: osd for number, osd in state.before.items() if osd.machine != "pve3"}
