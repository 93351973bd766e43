# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""One stand-in cluster for every module that puts a guest on a node. Unless something speaks against it, they choose pve1."""

import uuid

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.client import Client
from ansible_collections.baremetal.proxmox.plugins.module_utils.drain import ha
from ansible_collections.baremetal.proxmox.plugins.module_utils.drain.modules.node_maintenance import NodeMaintenance
from ansible_collections.baremetal.proxmox.plugins.module_utils.gate import checks
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.modules.guest_migrate import GuestMigrate
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease.identity import VARIABLE, Run
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.commands import Output
from ansible_collections.baremetal.proxmox.plugins.module_utils.recover.leaving import removal
from ansible_collections.baremetal.proxmox.plugins.module_utils.restore.modules.guest_restore import GuestRestore
from ansible_collections.baremetal.proxmox.plugins.module_utils.shutdown.modules import cluster_power
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.lost_node import STORAGES, LossSite
from pvestandin import guests, maintenance, peers

GIB = 1 << 30
TEMPLATE = "nas:vztmpl/debian.tar.zst"


class Rack(LossSite):
    """C(rows): what the lists say about a node. C(edits): by path, what changes an answer, or raises. C(asked): all paths."""

    def __init__(self, base, monkeypatch, release="9.2"):
        super().__init__(base, monkeypatch, release)
        self.skip_waits(monkeypatch)
        self.edits, self.asked = {}, []
        self.rows = {node: {"maxmem": 64 * GIB, "mem": GIB} for node in self.nodes}
        self.rows["pve1"]["maxmem"] *= 2
        self.set_storages()
        for node in ("pve2", "pve3"):
            self.write(f"nodes/{node}/qemu-server/90{node[-1]}.conf", "name: ballast\nmemory: 8192\nonboot: 1\n")
        self.put("pve1", "nas/template/cache/debian.tar.zst")
        monkeypatch.setattr(self.machine.cli, "run", self._run_command)
        monkeypatch.setattr(checks, "corosync_status", lambda _machine: ([], None))
        monkeypatch.setattr(removal, "corosync_status", lambda _machine: ([], {"quorate": True, "qdevice": None}))
        monkeypatch.setenv(VARIABLE, Run(uuid.uuid4().hex, "root@admin").encode())

    def _run_command(self, command, **given):
        if command is ha.MAINTENANCE:
            maintenance.ask(given["verb"], given["node"])
        return Output([], 0, "")

    def send(self, method, path, params, timeout):
        self.asked.append(path)
        answer = super().send(method, path, params, timeout)
        for row in answer if path in ("/nodes", "/cluster/resources") else ():
            if row["type"] == "node" and row["status"] == "online":
                row |= self.rows[row["node"]]
        return self.edits[path](answer) if path in self.edits else answer

    def set_storages(self, nas=""):
        """C(nas): further lines of that storage."""
        text = STORAGES.replace(",iso", ",iso,snippets,vztmpl").replace("path /nas\n", f"path /nas\n{nas}")
        self.write("storage.cfg", text + "\tsparse 1\n")

    def put(self, node, path, text="#!/bin/sh\n"):
        file = self.base / node / path
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
        file.chmod(0o755)

    def configure(self, vmid, lines):
        name = f"nodes/{self.node_of(vmid)}/{self.kind_of(vmid).replace('qemu', 'qemu-server')}/{vmid}.conf"
        self.write(name, self.read(name) + lines + "\n")

    def add_container(self, vmid, storage="nas", **settings):
        self.task("POST", "/nodes/pve3/lxc", vmid=vmid, ostemplate=TEMPLATE, rootfs=f"{storage}:0.001", **settings)
        self.switch(vmid, is_on=True)

    def switch(self, vmid, *, is_on):
        with self.on(self.node_of(vmid)):
            guests.switch(str(vmid), is_on)
        peers.forget()

    def operate(self, operation, **options):
        return self.run(lambda connect: operation(connect).run(), **options)

    def migrate(self, **options):
        return self.operate(GuestMigrate, **options)

    def restore(self, *items):
        return self.operate(GuestRestore, guests=list(items))

    def drain(self, **options):
        """The maintenance of pve3."""
        with self._monkeypatch.context() as there:
            there.setattr(self.machine, "hostname", "pve3")
            return self.run(lambda connect: NodeMaintenance(connect, lambda _module: None).run(), **options)

    def power(self, state, **options):
        self.put("pve1", "usr/bin/pveversion")
        self._monkeypatch.setattr(Client, "local", lambda **_options: Client(self))
        self._monkeypatch.setattr(Client, "installed", True)
        self._monkeypatch.setattr(cluster_power, "Machine", lambda: self.machine)
        return self.run(lambda _connect: cluster_power.ClusterPower().run(), state=state, confirm="rack", **options)


@pytest.fixture(name="rack")
def fixture_rack(tmp_path, monkeypatch):
    return Rack(tmp_path, monkeypatch)
