# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Part of `make bench`: what 1,000 guests add to the health checks.

The stand-in answers in this process. Its own time is taken out, because it says nothing about Proxmox's.
"""

from __future__ import annotations

import tempfile
import time
from pathlib import Path

import pytest
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_cluster import Cluster
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_health import problems
from bench import row, timed

GUESTS = 1000


class Timed(Cluster):
    seconds, calls = 0.0, 0

    def send(self, method, path, params, timeout):
        began = time.monotonic()
        answer = super().send(method, path, params, timeout)
        self.seconds, self.calls = self.seconds + time.monotonic() - began, self.calls + 1
        return answer


def measure(cluster):
    cluster.seconds, cluster.calls, found = 0.0, 0, {}
    seconds = timed(lambda: found.update(problems(cluster)))
    assert not found, found
    return seconds - cluster.seconds, cluster.calls


def add_guests(cluster, vmids):
    for vmid in vmids:
        node = cluster.nodes[vmid % len(cluster.nodes)]
        cluster.task("POST", f"/nodes/{node}/qemu", vmid=vmid, scsi0="nas:0.001", scsi1="tank:0.001", start=vmid % 2)


def main():
    storages = "dir: nas\n\tpath /nas\n\tcontent images\n\tshared 1\n\nzfspool: tank\n\tpool tank\n\tcontent images\n"
    with tempfile.TemporaryDirectory() as directory, pytest.MonkeyPatch.context() as monkeypatch:
        cluster = Timed(Path(directory), monkeypatch, storages)
        for node in cluster.nodes:
            Path(directory, node, "tank").mkdir()
        add_guests(cluster, range(100, 106))
        few_seconds, few_calls = measure(cluster)
        add_guests(cluster, range(106, 106 + GUESTS))
        seconds, calls = measure(cluster)
    row(f"health checks: {GUESTS} more guests, three nodes in turn", f"+{seconds - few_seconds:.2f} s")
    row("  API calls with them, and with 6 guests", f"{calls}, {few_calls}")


if __name__ == "__main__":
    main()
