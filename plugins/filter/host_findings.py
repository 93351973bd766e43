# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: host_findings
short_description: Check whether a host can become a Proxmox VE node
version_added: 0.1.0
description:
  - Compares the result of M(baremetal.proxmox.node_info) with the inventory, before anything is changed.
options:
  _input:
    description: RV(baremetal.proxmox.node_info#module:node) of the host.
    type: dict
    required: true
  host:
    description: Inventory name for the messages.
    type: str
    required: true
  name:
    description: Node name (variable C(pve_host_name)).
    type: str
    required: true
  address:
    description: Address that the name has to resolve to (variable C(pve_host_address)).
    type: str
    required: true
  cluster_name:
    description: Name of the cluster (variable C(pve_host_cluster_name)), empty without one.
    type: str
    required: true
  repository_url:
    description: URI of the package repository.
    type: str
    required: true
  releases:
    description: Code names of the supported Debian releases.
    type: list
    elements: str
    required: true
  prefix:
    description: Prefix of the variables in the messages.
    type: str
    default: pve_host
  installed:
    description: Whether the product is already installed. The default is the state of Proxmox VE.
    type: bool
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
findings: >-
  {{ machine.node | baremetal.proxmox.host_findings(host=inventory_hostname, name='pve1', address='192.0.2.11',
     cluster_name='prod', repository_url='http://download.proxmox.com/debian/pve', releases=['bookworm', 'trixie']) }}
"""

RETURN = r"""
_value:
  description: All problems, each with host and variable.
  type: list
  elements: str
"""

from collections.abc import Callable, Sequence

from ..module_utils.node.answer import NodeInfo
from ..plugin_utils.common.filters import switch
from ..plugin_utils.host.findings import Candidate, host_problems


def host_findings(
    node: NodeInfo,
    host: str,
    name: str,
    address: str,
    cluster_name: str,
    repository_url: str,
    releases: Sequence[str],
    prefix: str = "pve_host",
    installed: bool | None = None,
) -> list[str]:
    wanted = Candidate(host, prefix, name, address, cluster_name, repository_url)
    present = node["proxmox"]["installed"] if installed is None else switch(installed, "installed")
    return [str(one) for one in host_problems(node, wanted, releases, installed=present)]


class FilterModule:
    def filters(self) -> dict[str, Callable[..., object]]:
        return {"host_findings": host_findings}
