# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A node with guests and firewall files that somebody else wrote, and the way from there to an inventory and back."""

import json

from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog.all import RESOURCES
from ansible_collections.baremetal.proxmox.plugins.module_utils.firewall import lockout
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules import test_inventory, test_resources
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.guest_entries import Node
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_cluster import BRIDGES
from validate_in_process import judge

MODULES = {one.variable: one.module for one in RESOURCES if "firewall" in one.module}


class Site(Node):
    def __init__(self, root, monkeypatch):
        super().__init__(root / "node", monkeypatch)
        self.api, self.monkeypatch, self.inventory = self, monkeypatch, root / "inventory"
        self.peers = set()
        self.write("../network/interfaces", BRIDGES)
        monkeypatch.setattr(lockout, "needed", lambda _api: (self.peers, {22}))

    def batch(self, config, **arguments):
        with self.monkeypatch.context() as patch:
            return test_resources.run(self, json.loads(json.dumps(config)), patch, **arguments)

    def converge(self, config):
        """The writes below a firewall. Check mode has to announce the same items, and a second run to change nothing."""
        self.predicted = self.batch(config, check=True)
        assert (self.predicted["failed"], self.writes) == (False, []), self.predicted["msg"]
        self.result = self.batch(config)
        assert not self.result["failed"], self.result["msg"]
        assert not [one for one in self.result["warnings"] if "still differs" in one]
        assert _items(self.predicted) == _items(self.result)
        writes = [
            (method, path.partition("/firewall/")[2], {key: value for key, value in form.items() if key != "digest"})
            for method, path, form in self.writes
            if "/firewall/" in path
        ]
        assert (self.batch(config)["changed"], self.writes) == (False, [])
        return writes

    def adopt(self):
        """The firewall variables of the gathered inventory, which has to be valid and to change nothing, and the notes."""
        found = test_inventory.Cluster.gathered(self)
        test_inventory.written(found, self.inventory)
        assert judge(self.inventory, arguments=["--skip-tags=cluster"]).errors == []
        variables = {
            key: one for key, one in test_inventory.read(self.inventory, "pve1", {}).items() if "firewall" in key
        }
        assert self.converge(options(variables)) == []
        return variables, [one["text"] for one in found["notes"] if "firewall" in one["text"]]


def options(variables, state="merged"):
    return {MODULES[name]: {"config": value, "state": state} for name, value in variables.items() if name in MODULES}


def _items(result):
    return {name: [one["item"] for one in part["changes"]] for name, part in result["modules"].items()}
