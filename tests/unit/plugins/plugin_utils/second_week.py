# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A cluster that is in service, and the plans of changes to it."""

from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog.all import RESOURCES
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_cluster import Cluster
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_planned_changes import compared

STORAGES = "dir: local\n\tpath /var/lib/vz\n\tcontent images,rootdir,vztmpl,iso,import\n\nzfspool: tank\n\tpool tank\n"
SSH, WEB, DROP = (
    {"type": "in", **rule}
    for rule in (
        {"action": "ACCEPT", "proto": "tcp", "dport": "22"},
        {"action": "ACCEPT", "proto": "tcp", "dport": "443"},
        {"action": "DROP", "source": "10.9.0.0/16"},
    )
)
GUEST = {"node": "pve1", "memory": 1024, "networks": {"net0": {"bridge": "vmbr0"}}, "running": True}


def open_cluster(root, monkeypatch, **configs):
    """C(configs): what exists, by module."""
    api = Cluster(root, monkeypatch, STORAGES, ("pve1",))
    (root / "pve1/tank").mkdir()
    apply(api, **configs)
    return api


def apply(api, **configs):
    for name, config in configs.items():
        (definition,) = (one for one in RESOURCES if one.module == name)
        result = api.module(definition, config=config)
        assert not result["failed"], result["msg"]


def plan(api, monkeypatch, **modules):
    """C(modules): their lists, or all their options."""
    options = {name: one if isinstance(one, dict) else {"config": one} for name, one in modules.items()}
    result = compared(api, monkeypatch, {"step": "resources", "id": "resources.cluster", "modules": options})
    assert not result["failed"], result["msg"]
    return result["planned"]
