# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A node with one guest that somebody else has configured."""

from ansible_collections.baremetal.proxmox.plugins.module_utils.api.connection import Api
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.changes import read_present
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather.resources import Found
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather.resources import _items as items_of
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather.screening import Screen
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests import node_files
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.container import Container
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.contract_guests import FILES
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import StandIn


class Adopted(StandIn):
    def __init__(self, root, monkeypatch):
        super().__init__(root, monkeypatch, "9.2")
        for name, text in FILES.items():
            self.write(name, text)
        self.write("storage.cfg", FILES["storage.cfg"].replace("backup,", "backup,images,rootdir,snippets,"))
        monkeypatch.setattr(node_files, "Machine", lambda: Machine(root))

    def has(self, resource, text):
        self.resource = resource
        self.file = f"nodes/pve1/{'lxc' if resource is Container else 'qemu-server'}/100.conf"
        self.write(self.file, text)
        return self

    def get(self, path, **params):
        return self.send("GET", path, params, 1)

    def runs_on(self, node):
        return node == "pve1"

    def gather(self):
        """The entry for an inventory, and the notes."""
        resource, api = self.resource(), Api(self, on_ceph=True)
        found = Found()
        present = read_present(resource, resource.rows(api))
        items = items_of(resource, present, found, Screen(api, found.notes))
        (item,) = resource.inventory_value(items)
        return item, [*found.notes, *resource.unreadable(api), *resource.describe_omissions(items, present)]

    def attempt(self, item, **arguments):
        return self.module(self.resource, config=[{"vmid": "100", **item}], **arguments)

    def apply(self, item, **arguments):
        """The parameters of the writes. Check mode has to agree, and a second run to change nothing."""
        before = self.read(self.file)
        predicted = self.attempt(item, check=True, **arguments)
        assert self.read(self.file) == before
        self.result = self.attempt(item, **arguments)
        assert not self.result["failed"], self.result["msg"]
        writes = [{key: value for key, value in form.items() if key != "digest"} for _, _, form in self.writes]
        assert self.result["changes"] == predicted["changes"]
        assert self.attempt(item, **arguments)["changes"] == []
        return writes
