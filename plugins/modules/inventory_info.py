#!/usr/bin/python
# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: inventory_info
short_description: Gather the configuration of a machine as inventory variables
version_added: 0.1.0
description:
  - Reads a machine and its cluster, and returns variables for the roles of this collection. With these variables, the roles
    change nothing.
  - Defaults are omitted. RV(inventory.notes) lists settings that cannot be expressed without a change.
  - Secrets are neither read nor returned. RV(inventory.secrets) lists where they are needed.
  - The role C(baremetal.proxmox.pve_gather) writes the result to files.
extends_documentation_fragment:
  - baremetal.proxmox.connection
  - baremetal.proxmox.node.read_only
options:
  gather:
    description:
      - V(host) reads the machine's own settings, network and disks. It requires that the module runs on the node.
      - V(cluster) reads the settings of the whole Proxmox VE cluster from any of its nodes.
      - V(backup_server) reads a Proxmox Backup Server. With O(api_host), it cannot be combined with other values.
      - Products that are not installed are skipped.
    type: list
    elements: str
    choices: [host, cluster, backup_server]
    default: [host, cluster, backup_server]
  excluded_guests:
    description:
      - The guests that another tool manages. V(cluster) leaves them out, together with their firewalls, HA resources,
        replication jobs and ACL entries, and their membership in pools, backup jobs and HA rules.
      - RV(inventory.cluster) then has the variables that make the roles leave these guests alone.
    type: dict
    version_added: 0.6.0
    suboptions:
      tags:
        description: Exclude the guests that have one of these tags, in upper or lower case.
        type: list
        elements: str
        default: []
      pools:
        description: Exclude the guests in these pools and in their nested pools.
        type: list
        elements: str
        default: []
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
- name: Read a node and its cluster
  baremetal.proxmox.inventory_info:
  register: found

- name: Show the storages as inventory variables
  ansible.builtin.debug:
    var: found.inventory.cluster.pve_storage_definitions
"""

RETURN = r"""
inventory:
  description: The gathered variables.
  returned: success
  type: dict
  contains:
    name:
      description: C(hostname), C(domain), and the addresses of the host name (C(resolves_to)). Empty without V(host).
      type: dict
    products:
      description: Installed products, V(pve) and V(pbs).
      type: list
      elements: str
    host:
      description: Variables of this machine.
      type: dict
    cluster:
      description: Variables of the cluster. Node names replace inventory names.
      type: dict
    secrets:
      description:
        - Existing secrets, each with C(scope) (V(host) or V(cluster)), C(variable), C(index) of the item in a list or null,
          C(option), and the C(table) and C(item) that it belongs to.
      type: list
      elements: dict
    notes:
      description: Omitted settings, each with C(scope) and C(text).
      type: list
      elements: dict
"""

import os
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.api import session
from ..module_utils.api.client import CONNECTION_SPEC, Client, asking
from ..module_utils.api.connection import Api
from ..module_utils.api.product import BACKUP_SERVER, VIRTUAL_ENVIRONMENT, Product
from ..module_utils.ceph.connection import Ceph
from ..module_utils.ceph.osd.disks import Disks
from ..module_utils.cluster.membership import read_membership
from ..module_utils.core import errors
from ..module_utils.core.secrecy.masking import Module
from ..module_utils.gather import backup_server as gather_backup_server
from ..module_utils.gather import ceph as gather_ceph
from ..module_utils.gather import datasets as gather_datasets
from ..module_utils.gather import datastore_places, resources
from ..module_utils.gather import host as gather_host
from ..module_utils.gather import iscsi as gather_iscsi
from ..module_utils.gather import sdn as gather_sdn
from ..module_utils.gather import site as gather_site
from ..module_utils.gather import storage as gather_storage
from ..module_utils.gather.resources import Found
from ..module_utils.hardware.devices import Devices
from ..module_utils.machine.machine import Machine, require_root
from ..module_utils.network.node import INTERFACES, NodeNetwork
from ..module_utils.resources import exclusion


def connect(module: AnsibleModule, product: Product) -> Client:
    """Read-only, so it also works without the HTTP library."""
    return Client.from_options(module.params, product, check_mode=True)


@contextmanager
def opened(module: AnsibleModule, product: Product, ceph: Ceph | None = None) -> Iterator[Api]:
    api = Api(connect(module, product), ceph)
    api.only_compares = True
    api.user = asking(module.params)
    api.host = module.params["api_host"]
    try:
        yield api
    finally:
        api.client.close()


def _server_itself(machine: Machine, found: Found) -> None:
    """Proxmox VE writes the interfaces of its containers, and the role would replace another network manager."""
    guest = (machine.read("/run/systemd/container") or "").strip() == "lxc"
    if not guest and machine.lstat(INTERFACES) and machine.packages(["ifupdown2"])["ifupdown2"]:
        gather_host.network(NodeNetwork(machine), found, "pbs_server_interfaces")
    gather_host.settings(machine, found, "pbs_server")
    gather_host.leave_out_removed(machine, found, "pbs_server")


def own(machine: Machine, ceph: Ceph | None, found: Found) -> dict[str, Any]:
    """Adds everything that does not need an API. Returns the name of the machine."""
    about = machine.host()
    if machine.has_proxmox:
        gather_host.network(NodeNetwork(machine), found)
        gather_host.settings(machine, found)
        gather_host.leave_out_removed(machine, found)
        gather_sdn.packages(machine, found)
        gather_host.repositories(machine, about, found)
        gather_host.membership(read_membership(machine), found)
        gather_host.certificate(machine, found)
        gather_datasets.gather(machine, found)
        gather_iscsi.gather(machine, found)
        if session.HttpSession.missing_library():
            found.notes.append(
                "pve_host: python3-proxmoxer or python3-requests is missing, and comes with the first change"
            )
    if any(map(os.path.exists, BACKUP_SERVER.installed)):
        gather_host.backup_repository(machine, about, found)
        if not machine.has_proxmox:
            _server_itself(machine, found)
    gather_site.gather(machine, found)
    if ceph is not None:
        gather_ceph.osds(machine, ceph, found)
    return gather_host.who(about, found)


def _exclude_guests(module: AnsibleModule, api: Api, found: Found) -> None:
    options = module.params["excluded_guests"]
    if not (options and any(options.values())):
        return
    api.exclusion = exclusion.Exclusion.read(api, options)
    found.add(exclusion.TAGS, api.exclusion.tags)
    found.add(exclusion.POOLS, api.exclusion.pools)
    for text in api.exclusion.describe_unmatched():
        module.warn(text)


def gather(module: AnsibleModule, ceph: Ceph | None) -> dict[str, Any]:
    asked, here = set(module.params["gather"]), not module.params["api_host"]
    machine, host, cluster = Machine(), Found(), Found()
    name = own(machine, ceph, host) if "host" in asked and here else {}
    products = []
    if not here and "backup_server" in asked and len(asked) > 1:
        raise errors.InputError("gather: backup_server cannot be combined with other values if api_host is set.")
    with opened(module, VIRTUAL_ENVIRONMENT, ceph) as api:
        if api.installed and asked != {"backup_server"}:
            products.append("pve")
            if "host" in asked:
                resources.read(api, "node", host)
                if here:
                    gather_storage.local(api, Disks(machine), host)
            if "cluster" in asked:
                _exclude_guests(module, api, cluster)
                resources.cluster(api, cluster)
                if here:
                    gather_storage.shared(api, machine, Devices(machine), cluster)
                if ceph is not None:
                    gather_ceph.cluster(machine, api, ceph, cluster)
    if "backup_server" in asked:
        with opened(module, BACKUP_SERVER) as api:
            if api.installed:
                products.append("pbs")
                resources.read(api, "backup_server", host)
                host.notes += gather_backup_server.unmanaged(api)
                if here:
                    datastore_places.gather(api, Disks(machine), host)
    secrets = [
        {"scope": scope, **one} for scope, part in (("host", host), ("cluster", cluster)) for one in part.secrets
    ]
    return {
        "name": name,
        "products": products,
        "host": host.variables,
        "cluster": cluster.variables,
        "secrets": secrets,
        "notes": [
            {"scope": scope, "text": text}
            for scope, part in (("host", host), ("cluster", cluster))
            for text in part.notes
        ],
    }


def _main(module: AnsibleModule) -> dict[str, Any]:
    here = not module.params["api_host"]
    if here:
        require_root()
    # first, because Ansible may restart the module with another Python for this
    ceph = Ceph.from_module(module) if here else None
    try:
        return {"changed": False, "inventory": gather(module, ceph)}
    finally:
        if ceph is not None:
            ceph.close()


def main() -> None:
    choices = ["host", "cluster", "backup_server"]
    module = Module(
        argument_spec={
            "gather": {"type": "list", "elements": "str", "choices": choices, "default": choices},
            "excluded_guests": {"type": "dict", "options": exclusion.OPTIONS},
            **CONNECTION_SPEC,
        },
        supports_check_mode=True,
        no_log=True,
    )
    errors.run(module, _main)


if __name__ == "__main__":
    main()
