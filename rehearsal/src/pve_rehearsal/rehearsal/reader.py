# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Writes the hosts of an inventory to a JSON file. It runs in the sandbox, because plugins and lookups can do anything."""

from __future__ import annotations

import json
import sys
from dataclasses import asdict, replace
from pathlib import Path
from typing import Any

from ansible import constants, context
from ansible.cli import CLI
from ansible.errors import AnsibleError
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.plugins.loader import init_plugin_loader
from ansible.utils.context_objects import CLIArgs
from ansible.vars.hostvars import HostVars
from ansible.vars.manager import VariableManager

from pve_rehearsal.rehearsal.model import QDEVICE, Host


def _host(name: str, group: str | None, variables: dict[str, Any], loader: DataLoader) -> Host:
    # Only Ansible's loader finds the collection
    from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory import presence
    from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.values import SPECS, Shared, Values

    if group is None:
        return Host(name, None)
    values = Values(name, variables, loader, Shared())
    ours = {one: values.read(one) for one in SPECS.options}
    rest = {one: values.read(one).value for one in variables if one not in ours and one not in ("hostvars", "vars")}
    return Host(
        name,
        group,
        # a twin is new, so it has nothing to remove
        given={
            one: presence.split(one, read.source)[0]
            for one, read in ours.items()
            if one in variables and read.value is not None
        },
        values={one: read.value for one, read in ours.items() if read.value is not None},
        others={one: str(value) for one, value in rest.items() if isinstance(value, (str, int))},
        secrets=sorted(values.secrets()),
    )


def read(source: str, *extra: str) -> list[Host]:
    """`extra`: as after -e."""
    context.CLIARGS = CLIArgs({"extra_vars": extra})
    init_plugin_loader()
    loader = DataLoader()
    CLI.setup_vault_secrets(loader, list(constants.DEFAULT_VAULT_IDENTITY_LIST), auto_prompt=False)
    inventory = InventoryManager(loader, [source])
    manager = VariableManager(loader, inventory)
    hostvars = HostVars(inventory, manager, loader)
    patterns = {group: manager.extra_vars.get(f"{group}_hosts", group) for group in ("pve", "pbs")} | {"all": "all"}
    members = {
        group: [one.name for one in inventory.get_hosts(pattern)]
        for group, pattern in patterns.items()
        if pattern != "pbs" or pattern in inventory.groups
    }

    def host(name: str, group: str | None) -> Host:
        found = _host(name, group, {**hostvars.raw_get(name), "hostvars": hostvars}, loader)
        both = group == "pve" and name in members.get("pbs", ())
        return replace(found, extra=list(manager.extra_vars), also_server=both)

    hosts = {name: host(name, group) for group in ("pbs", "pve") for name in members.get(group, ())}
    voters = {one.values.get("pve_cluster_qdevice"): one.given.get(QDEVICE) for one in hosts.values()}
    names = dict.fromkeys([*members.get("pve", ()), *members.get("pbs", ()), *members["all"]])
    found = [hosts.get(name) or host(name, "debian" if name in voters else None) for name in names]
    for one in found:
        if address := voters.get(one.name):
            one.others[QDEVICE] = address
    return found


if __name__ == "__main__":
    try:
        Path(sys.argv[1]).write_text(json.dumps([asdict(one) for one in read(*sys.argv[2:])], default=str))
    except AnsibleError as error:
        sys.exit(str(error))
