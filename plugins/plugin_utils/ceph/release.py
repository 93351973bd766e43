# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Chooses the Ceph release whose repository the nodes get. The choice never upgrades a cluster."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

from ...module_utils.apt import architectures
from ...module_utils.apt import ceph_releases as releases
from ...module_utils.core.findings import Finding, listed
from ...module_utils.machine.answer import NodeInfo

# The Proxmox VE that a new machine gets
_CURRENT = {"bookworm": "8.4", "trixie": "9.3"}
OFFERED = {debian: releases.offered(version) for debian, version in _CURRENT.items()}


@dataclass(frozen=True)
class Choice:
    """C(certain): neither a silent member nor an update of Proxmox VE can change it. Without a C(name), the repositories stay."""

    name: str
    certain: bool
    problem: Finding | None = None


def choose(nodes: Mapping[str, NodeInfo], release: str | None, url: str | None) -> Choice:
    """C(nodes) are the results of node_info by host, empty for those that did not answer."""
    read = {host: node for host, node in nodes.items() if node and node.get("ceph")}
    complete = len(read) == len(nodes)
    asked = {"pve_ceph_release": release, "pve_ceph_repository_url": releases.in_url(url)}
    named = next(filter(None, asked.values()), None)
    if having := {host: node for host, node in read.items() if node["ceph"].get("version")}:
        return _installed(having, asked, named, [host for host in read if host not in having])
    if named:
        return Choice(named, complete)
    joining = any(node["ceph"]["initialized"] and node["ceph"].get("installed") is False for node in read.values())
    if joining and not complete:
        return Choice("squid", False, Finding("pve_ceph_release", "required, because no node with Ceph answers"))
    current = [_CURRENT.get(node["debian"]["release"] or "", _CURRENT["trixie"]) for node in read.values()]
    present = [version for node in read.values() if (version := node.get("proxmox", {}).get("version"))]
    name = _default(current + present)
    return Choice(name, complete and name == _default(current))


def _default(versions: list[str]) -> str:
    """The newest release that suits all. 'pveceph install' on 8 would take Quincy, from which 9 cannot be reached."""
    return min(map(releases.default, versions or [_CURRENT["trixie"]]), key=releases.CHOICES.index)


def _installed(
    having: Mapping[str, NodeInfo], asked: Mapping[str, str | None], named: str | None, lacking: list[str]
) -> Choice:
    found = {host: releases.name(releases.number(node["ceph"]["version"])) for host, node in having.items()}
    host, node = next(iter(having.items()))
    name = found[host]
    if len(set(found.values())) > 1:
        problem = f"the nodes have different releases: {listed(f'{one} on {host}' for host, one in found.items())}"
        return Choice(name, False, Finding("pve_ceph_release", problem, "Run the playbook ceph_upgrade.yml"))
    offered = OFFERED.get(node["debian"]["release"] or "", releases.CHOICES)
    newer_than_known = releases.number(node["ceph"]["version"]) > releases.NUMBERS[offered[-1]]
    if name not in offered and node["debian"]["release"] in OFFERED and not newer_than_known:
        # Debian's own packages: Proxmox has no repository of that release
        usual = releases.FOR_ARM[0] if node.get("architecture") == architectures.ARM else "squid"
        return Choice(named or node["ceph"].get("repository_release") or usual, True)
    for variable, other in asked.items():
        if other and other != name:
            newer = releases.NUMBERS.get(other, 0) > releases.number(node["ceph"]["version"])
            hint = "To upgrade, run the playbook ceph_upgrade.yml" if newer else "Ceph cannot be downgraded"
            return Choice(name, False, Finding(variable, f"names {other}, but {name} is installed", hint, host))
    if newer_than_known and lacking:
        problem = f"Ceph {name} is installed on {host}, and this collection knows no repository of it"
        hint = "Add that repository yourself, and set pve_ceph_repository: manual"
        return Choice("", False, Finding("pve_ceph_release", problem, hint, lacking[0]))
    return Choice("" if newer_than_known else name, True)
