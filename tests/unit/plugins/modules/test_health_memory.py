# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""When a machine counts as short of memory, and which kills are reported."""

from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.health import memory
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.rows import memory as rows
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.sources import machine as sources

ARC = "/proc/spl/kstat/zfs/arcstats"


def box(available=50, huge=0, stalled=0, container=None, **more):
    files = {
        "/proc/meminfo": f"MemTotal:  1000 kB\nMemFree: 1 kB\nMemAvailable:  {available * 10} kB\nHugetlb: {huge * 10} kB\n",
        "/proc/pressure/memory": f"some avg10=99.00 avg60=99.00 avg300={stalled}.00 total=1\nfull avg300=0.00 total=1\n",
    }
    return SimpleNamespace(read=(files | more).get, container=lambda: container)


@pytest.mark.parametrize(
    ("machine", "words"),
    [
        (box(4), "only 4.0% is free"),
        (box(20, stalled=12), "waited for it for 12%"),
        (box(4, **{ARC: "c_max  4  0\nsize   4   409600\nl2_size 4 0\n"}), None),
        (box(4, huge=80), None),
        (box(20, stalled=9), None),
        (box(50, stalled=90), None),
        (box(20, stalled=90, container="lxc"), None),
        (box(**{"/proc/meminfo": None, "/proc/pressure/memory": None}), None),
    ],
    ids=["full", "stalling", "cache of ZFS", "huge pages", "a peak", "limit of a guest", "container", "unknown"],
)
def test_lasting_shortage(machine, words):
    (reading,) = sources.free_memory(SimpleNamespace(machine=machine))
    faults = list(rows.memory.judge(reading, SimpleNamespace(check=rows.memory)))
    assert [(words in fault.text, fault.patience) for fault in faults] == [(True, 600)] * bool(words)


def test_kills_by_their_cause(monkeypatch):
    journal = (
        "Out of memory: Killed process 7 (kvm) total-vm:9kB, anon-rss:8kB\n"
        "I/O error, dev sda\n"
        "Memory cgroup out of memory: Killed process 8 (Web (main)) total-vm:9kB, anon-rss:8kB\n"
    )
    monkeypatch.setattr(memory.hangs, "output", lambda _machine, _command: journal)
    assert memory.list_kills(box(**{"/proc/vmstat": "oom_kill 2\n"})) == {"host": ["kvm"], "limit": ["Web (main)"]}
    assert memory.list_kills(box(**{"/proc/vmstat": "oom_kill 0\n"})) == {}
