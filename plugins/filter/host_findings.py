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

import ipaddress
from dataclasses import replace

from ..module_utils.core import identifiers
from ..module_utils.core.findings import Finding
from .switch import switch


def _address_finding(variable: str, address: str, owned: list[str]) -> Finding | None:
    try:
        wanted = ipaddress.ip_address(address)
    except ValueError:
        return Finding(variable, f"expected an IP address of this host, found '{address}'")
    if str(wanted) != address:
        return Finding(variable, f"expected the canonical form {wanted}, found {address}")
    if wanted.is_loopback or wanted.is_unspecified:
        return Finding(variable, f"other nodes cannot reach {address}")
    if address not in owned:
        return Finding(
            variable, f"this host does not have the address {address}", f"It has {', '.join(owned) or 'none'}"
        )
    return None


def host_findings(
    node: dict,
    host: str,
    name: str,
    address: str,
    cluster_name: str,
    repository_url: str,
    releases: list[str],
    prefix: str = "pve_host",
    installed: bool | None = None,
) -> list[str]:
    findings = []
    installed = node["proxmox"]["installed"] if installed is None else switch(installed, "installed")
    found = node["cluster"]["name"]
    if cluster_name and found and found != cluster_name:
        findings.append(Finding("pve_cluster_name", f"this node is in the cluster '{found}', not '{cluster_name}'"))
    if "://enterprise.proxmox.com/" in repository_url and not installed:
        problem = "'enterprise' requires a subscription, which can only be set after the installation"
        findings.append(Finding(f"{prefix}_repository", problem, "Use 'no-subscription' until then"))
    release = node["debian"]["release"]
    if release not in releases:
        findings.append(Finding("", f"expected Debian {' or '.join(releases)}, found {release or 'no Debian'}"))
    if node["architecture"] != "x86_64":
        findings.append(Finding("", f"expected the architecture x86_64, found {node['architecture']}"))
    if not identifiers.NODE.fullmatch(name):
        findings.append(Finding(f"{prefix}_name", f"expected {identifiers.NODE_MEANING}, found '{name}'"))
    elif node["proxmox"]["installed"] and node["hostname"] != name:
        problem = f"expected '{node['hostname']}', found '{name}'"
        findings.append(Finding(f"{prefix}_name", problem, "Proxmox VE nodes cannot be renamed"))
    findings.append(_address_finding(f"{prefix}_address", address, node.get("addresses") or []))
    return [str(replace(finding, host=host)) for finding in findings if finding]


class FilterModule:
    def filters(self) -> dict:
        return {"host_findings": host_findings}
