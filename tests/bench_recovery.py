# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Part of `make bench`: twelve guests of a dead node, against a script that moves, restores and starts them all at once.

Both use the stand-in's API in this process. Every task is reported as running for the same time.
"""

import contextlib
import tempfile
import time
from pathlib import Path

import pytest
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.lost_node import LossSite
from bench import row, timed
from bench_guests import SECONDS, script

SHARED, REPLICATED, SAVED = range(100, 104), range(104, 108), range(108, 112)


class Timed(LossSite):
    def __init__(self, base, monkeypatch):
        super().__init__(base, monkeypatch)
        self.ends = {}

    def send(self, method, path, params, timeout):
        if time.monotonic() < self.ends.get(path.partition("/tasks/")[2].removesuffix("/status"), 0):
            return {"status": "running"}
        answer = super().send(method, path, params, timeout)
        if str(answer).startswith("UPID:"):
            self.ends[answer] = time.monotonic() + SECONDS
        return answer


@contextlib.contextmanager
def after_the_loss():
    with tempfile.TemporaryDirectory() as directory, pytest.MonkeyPatch.context() as monkeypatch:
        site = Timed(Path(directory), monkeypatch)
        for vmid in (*SHARED, *REPLICATED, *SAVED):
            site.add_vm(vmid, f"guest{vmid}", "nas" if vmid in SHARED else "tank")
        for vmid in REPLICATED:
            site.replicate(f"{vmid}-0", node_for(vmid))
        for vmid in SAVED:
            site.back_up(vmid)
        site.kill("pve3")
        yield site
        assert all(map(site.runs, (*SHARED, *REPLICATED, *SAVED)))


def node_for(vmid):
    return f"pve{vmid % 2 + 1}"


def by_script(site):
    restores, starts = [], {}
    for vmid in (*SHARED, *REPLICATED, *SAVED):
        file = site.pve / f"nodes/pve3/qemu-server/{vmid}.conf"
        starts[vmid] = (f"/nodes/{node_for(vmid)}/qemu/{vmid}/status/start", {})
        if vmid in SAVED:
            file.unlink()
            (archive,) = site.base.glob(f"backup/dump/*-{vmid}-*.vma")
            restores.append(
                (f"/nodes/{node_for(vmid)}/qemu", {"vmid": vmid, "archive": f"backup:backup/{archive.name}"})
            )
        else:
            file.rename(site.pve / f"nodes/{node_for(vmid)}/qemu-server/{vmid}.conf")
    script(site, [*restores, *(starts[vmid] for vmid in (*SHARED, *REPLICATED))], 12)
    script(site, [starts[vmid] for vmid in SAVED], 12)


def main():
    with after_the_loss() as site:
        own = timed(site.recover)
    with after_the_loss() as site:
        other = timed(lambda: by_script(site))
    row("ratio recovery of 12 guests / script", f"{own / other:.2f}")


if __name__ == "__main__":
    main()
