# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check whether a host can become a Proxmox VE node."""

from __future__ import annotations

import ipaddress
from collections.abc import Sequence
from dataclasses import dataclass, replace

from ...module_utils.apt import architectures
from ...module_utils.core import identifiers
from ...module_utils.core.findings import Finding
from ...module_utils.machine.answer import NodeInfo


@dataclass(frozen=True)
class Candidate:
    """What the inventory says of a host. C(role): the prefix of its variables. C(cluster_name) is empty without a cluster."""

    host: str
    role: str
    name: str
    address: str
    cluster_name: str
    repository_url: str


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


def foreign_member(node: NodeInfo, cluster_name: str) -> Finding | None:
    found = node["cluster"]["name"]
    if cluster_name and found and found != cluster_name:
        return Finding("pve_cluster_name", f"this node is in the cluster '{found}', not '{cluster_name}'")
    return None


def host_problems(node: NodeInfo, wanted: Candidate, releases: Sequence[str], *, installed: bool) -> list[Finding]:
    """C(node): from node_info. C(releases): the supported ones of Debian. C(installed): the product of the role is."""
    role, name, address = wanted.role, wanted.name, wanted.address
    findings = [foreign_member(node, wanted.cluster_name)]
    if "://enterprise.proxmox.com/" in wanted.repository_url and not installed:
        problem = "'enterprise' requires a subscription, which can only be set after the installation"
        findings.append(Finding(f"{role}_repository", problem, "Use 'no-subscription' until then"))
    release = node["debian"]["release"]
    if release not in releases:
        findings.append(Finding("", f"expected Debian {' or '.join(releases)}, found {release or 'no Debian'}"))
    if unsupported := architectures.problem(node["architecture"], release):
        findings.append(Finding("", unsupported))
    if not identifiers.NODE.fullmatch(name):
        findings.append(Finding(f"{role}_name", f"expected {identifiers.NODE_MEANING}, found '{name}'"))
    elif node["proxmox"]["installed"] and node["hostname"] != name:
        problem = f"expected '{node['hostname']}', found '{name}'"
        hint = (
            f"Proxmox VE nodes cannot be renamed. To keep the node's name, set {role}_name: {node['hostname']}."
            " For a new name, see 'Rename a node' in docs/hardware.md"
        )
        findings.append(Finding(f"{role}_name", problem, hint))
    # an installed host also works with an outdated entry in /etc/hosts, but cannot join a cluster with it
    kept = node.get("resolves_to", []) if installed and (node["cluster"]["name"] or not wanted.cluster_name) else []
    owned = node.get("addresses") or []
    findings.append(_address_finding(f"{role}_address", address, [address] if address in kept else owned))
    return [replace(finding, host=wanted.host) for finding in findings if finding]
