# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A stand-in cluster whose node pve3 can be lost. ZFS, the network and time are played by this file."""

import os
import signal
import time
import uuid
from dataclasses import replace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ProxmoxError
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.wait import Deadline
from ansible_collections.baremetal.proxmox.plugins.module_utils.gate import on_cluster
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.node_files import NodeFiles
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease import losses
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease.identity import VARIABLE, Run
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.recover.modules.node_recover import NodeRecover
from ansible_collections.baremetal.proxmox.plugins.module_utils.upgrade import answers
from ansible_collections.baremetal.proxmox.plugins.module_utils.view import answers as view_answers
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.cluster.world import conf
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_cluster import Cluster
from pvestandin import cluster as standin_commands
from pvestandin import peers
from pvestandin.storage import datasets, records

STORAGES = """\
dir: nas
\tpath /nas
\tcontent images,rootdir,iso
\tshared 1

dir: backup
\tpath /backup
\tcontent backup
\tshared 1

dir: local
\tpath /var/lib/vz
\tcontent images,rootdir,iso

zfspool: tank
\tpool tank
\tcontent images,rootdir
"""
HOUR = 3600


class LossSite(Cluster):
    """C(answering): addresses. C(replicated): by job, the time of its last run. C(zfs): the commands that changed a pool."""

    def __init__(self, base, monkeypatch, release="9.2"):
        super().__init__(base, monkeypatch, STORAGES, release=release)
        self.answering, self.replicated, self.zfs, self.has_zfs, self.ceph = set(), {}, [], True, None
        self.refused_verbs = set()
        self.machine = Machine(self.root)
        self.machine.hostname = "pve1"
        self.write("corosync.conf", conf(1, 1, 2, 3))
        for node in self.nodes:
            for folder in ("lxc", "qemu-server"):
                (self.pve / "nodes" / node / folder).mkdir(exist_ok=True)
            (base / node / "tank").mkdir()
            (base / node / "etc/network").mkdir(exist_ok=True)
            self.set_bridges(node, "vmbr0")
            for name in ("nas", "backup"):
                (base / name).mkdir(exist_ok=True)
                (base / node / name).symlink_to(base / name)
        self._play_the_world(monkeypatch)

    def _play_the_world(self, monkeypatch):
        # the stand-in's tasks run in the module's threads here, which cannot have signal handlers
        monkeypatch.setattr(signal, "signal", lambda *_arguments: None)
        monkeypatch.setattr(os, "geteuid", lambda: 0)
        monkeypatch.setattr(standin_commands, "run", lambda *_words: "")
        monkeypatch.setattr(NodeFiles, "command", lambda _self, node, *words: self._run_zfs(node, *words))
        monkeypatch.setattr(
            answers, "probe", lambda _machine, asked: dict.fromkeys(self.answering & set(asked), "answers")
        )
        for module in (on_cluster, view_answers):
            monkeypatch.setattr(module, "Machine", lambda: self.machine)

    def skip_waits(self, monkeypatch):
        """Each wait is a round of HA instead."""
        clock = [0.0]

        def sleep(seconds):
            clock[0] += max(seconds, 10)
            self.rounds()

        monkeypatch.setitem(Deadline.__init__.__kwdefaults__, "clock", lambda: clock[0])
        monkeypatch.setitem(Deadline.__init__.__kwdefaults__, "sleep", sleep)

    def _run_zfs(self, node, program, verb, *words):
        if not self.has_zfs or node in self.offline:
            raise ProxmoxError(f"{node}: {program}: no answer.")
        if verb == "list":
            volumes = datasets.read().snapshots.get(node, {})
            lines = (
                f"{volume}@__replicate_{job}_{self.replicated[job]}__" for volume in volumes for job in volumes[volume]
            )
            return "\n".join(line.replace(":", "/") for line in lines)
        if verb in self.refused_verbs:
            raise ProxmoxError(f"{node}: zfs {verb}: dataset is busy.")
        self.zfs.append((node, verb, *words))
        volume, _at, snapshot = words[0].replace("/", ":").partition("@")
        with datasets.edit() as ledger:
            if verb == "destroy":
                del ledger.snapshots[node][volume][snapshot.split("_")[3]]
            else:
                kept = words[1].replace("/", ":")
                if snapshots := ledger.snapshots.get(node, {}).pop(volume, None):
                    ledger.snapshots[node][kept] = snapshots
                records.put(replace(records.get(volume, node), volid=kept), node)
                records.drop(volume, node)
        return ""

    def set_bridges(self, node, *names):
        text = "".join(f"auto {name}\niface {name} inet manual\n\tbridge-ports none\n\n" for name in names)
        (self.base / node / "etc/network/interfaces").write_text(text)

    def add_vm(self, vmid, name, *storages, start=True, node="pve3", **settings):
        disks = {
            f"scsi{number}": storage if ":" in storage else f"{storage}:0.001"
            for number, storage in enumerate(storages)
        }
        given = {"name": name, "memory": 64, "net0": "virtio,bridge=vmbr0", **disks, **settings}
        self.task("POST", f"/nodes/{node}/qemu", vmid=vmid, **given)
        if start:
            self.task("POST", f"/nodes/{node}/qemu/{vmid}/status/start")

    def replicate(self, job, target, age=600):
        self.replicated[job] = int(time.time()) - age
        self.call("POST", "/cluster/replication", id=job, type="local", target=target)
        self.schedule()

    def schedule(self):
        """A round of the scheduler on each node."""
        for node in set(self.nodes) - set(self.offline):
            peers.forget()
            self.call("GET", f"/nodes/{node}/replication")

    def back_up(self, vmid, age=24 * HOUR):
        self.task("POST", f"/nodes/{self.node_of(vmid)}/vzdump", vmid=str(vmid), storage="backup")
        stamp = time.strftime("%Y_%m_%d-%H_%M_%S", time.localtime(time.time() - age))
        newest = max(self.base.glob(f"backup/dump/vzdump-*-{vmid}-*")).name.partition(".")[0]
        for file in self.base.glob(f"backup/dump/{newest}.*"):
            file.rename(file.with_name(file.name.replace(newest[-19:], stamp)))

    def job(self, name):
        return self.call("GET", f"/cluster/replication/{name}")

    def volumes(self, node, storage="tank"):
        return sorted(record.volid for record in records.of_storage(storage, node=node))

    def record(self):
        return losses.read(self.machine)

    def recover(self, **options):
        self._monkeypatch.setenv(VARIABLE, Run(uuid.uuid4().hex, "root@admin").encode())
        return self.run(
            lambda connect: NodeRecover(connect, lambda _module: self.ceph).run(), **{"nodes": ["pve3"], **options}
        )

    def preview(self, **options):
        """Return the guests by VMID. No file may change."""
        before = self.files()
        result = self.recover(check=True, **options)
        assert (result.get("msg"), self.writes, self.files()) == (None, [], before)
        return {guest["vmid"]: guest for guest in result["guests"]}

    def files(self):
        found = [*self.pve.glob("nodes/*/*/*.conf"), *self.pve.glob("priv/*.json"), *self.pve.glob("ha/*.cfg")]
        return {file: file.read_text() for file in found}


@pytest.fixture(name="site")
def fixture_site(tmp_path, monkeypatch):
    site = LossSite(tmp_path, monkeypatch)
    site.skip_waits(monkeypatch)
    return site
