# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Part of `make bench`: many guests, against a script that keeps the same number of tasks running.

Both use the stand-in's API in this process. Every task is reported as running for the same time.
"""

import contextlib
import tempfile
import time
import tracemalloc
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.client import Client
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.connection import Api
from ansible_collections.baremetal.proxmox.plugins.module_utils.drain.drain import Drain
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_cluster import Cluster
from bench import row, timed

SECONDS = 15
NODES = ("pve1", "pve2", "pve3")


class Timed(Cluster):
    def __init__(self, base, monkeypatch, seconds):
        super().__init__(base, monkeypatch, "dir: nas\n\tpath /nas\n\tcontent images\n\tshared 1\n\n")
        self.seconds, self.ends, self.calls = seconds, {}, 0

    def send(self, method, path, params, timeout):
        self.calls += 1
        if time.monotonic() < self.ends.get(path.partition("/tasks/")[2].removesuffix("/status"), 0):
            return {"status": "running"}
        answer = super().send(method, path, params, timeout)
        if str(answer).startswith("UPID:"):
            self.ends[answer] = time.monotonic() + self.seconds
        return answer


@contextlib.contextmanager
def cluster_with(running=0, seconds=SECONDS):
    with tempfile.TemporaryDirectory() as directory, pytest.MonkeyPatch.context() as monkeypatch:
        cluster = Timed(Path(directory), monkeypatch, seconds)
        cluster.write("datacenter.cfg", "max_workers: 4\n")
        for vmid in range(100, 100 + running):
            cluster.task("POST", "/nodes/pve1/qemu", vmid=vmid, memory=16, scsi0="nas:1", start=1)
        yield cluster


def script(cluster, calls, at_once):
    """Tasks of one length end together, so no script is faster than one that works in waves."""
    for first in range(0, len(calls), at_once):
        for upid in [cluster.send("POST", path, params, 60) for path, params in calls[first : first + at_once]]:
            while (
                cluster.send("GET", f"/nodes/{upid.split(':')[1]}/tasks/{upid}/status", {}, 60)["status"] == "running"
            ):
                time.sleep(0.1)


def create(cluster, number):
    disks = {"scsi0": {"storage": "nas", "size": "1G"}}
    result = cluster.module(VirtualMachine, config=[{"vmid": 100 + one, "disks": disks} for one in range(number)])
    assert len(result["created"]) == number


def drain(cluster):
    Drain(
        Api(Client(cluster)), SimpleNamespace(hostname="pve1", cli=None, read=Machine(cluster.root).read), {}
    ).carry_out(600, 600)
    assert cluster.call("GET", "/nodes/pve1/qemu") == []


def compare(what, ours, calls, at_once, running=0):
    with cluster_with(running) as cluster:
        own = timed(lambda: ours(cluster))
    with cluster_with(running) as cluster:
        other = timed(lambda: script(cluster, calls, at_once))
    row(f"ratio {what} / script", f"{own / other:.2f}")


def per_guest(number):
    with cluster_with(seconds=0) as cluster:
        tracemalloc.start()
        create(cluster, number)
        peak = tracemalloc.get_traced_memory()[1]
        tracemalloc.stop()
    row(
        f"API calls and KiB per guest, for {number} new guests",
        f"{cluster.calls / number:.1f}, {peak / number / 1024:.0f}",
    )


def main():
    calls = [(f"/nodes/{NODES[one % 3]}/qemu", {"vmid": str(100 + one), "scsi0": "nas:1"}) for one in range(30)]
    compare("30 new guests on three nodes", lambda cluster: create(cluster, 30), calls, 6)
    calls = [
        (f"/nodes/pve1/qemu/{100 + one}/migrate", {"target": NODES[1 + one % 2], "online": "1"}) for one in range(12)
    ]
    compare("drain of 12 guests", drain, calls, 4, running=12)
    per_guest(30)
    per_guest(300)


if __name__ == "__main__":
    main()
