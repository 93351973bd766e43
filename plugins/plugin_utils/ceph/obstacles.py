# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What keeps a run from deploying Ceph as the inventory describes it."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from ...module_utils.apt import architectures, ceph_releases
from ...module_utils.core.findings import Finding
from ...module_utils.machine.answer import NodeInfo
from ..network import ceph_networks
from .layout import Layout
from .members import Members
from .release import OFFERED, choose


def of_cluster(members: Members, layout: Layout, first: str | None, hosts: Sequence[str]) -> list[Finding]:
    """C(first): the host that administers Ceph. C(hosts): those of this run."""
    present, source = members.answering(hosts), layout.source
    findings = [*_unmounted(members, hosts), *_clusters(members)]
    if not members.initialized:
        findings += _initialization(members, first, layout.daemons.mons, present)
    elif first is None or first in members.silent:
        findings.append(Finding("pve_ceph_mons", f"no answer from {', '.join(members.silent)}, which administer Ceph"))
    if layout.networks.public is None:
        variable, purpose = ceph_networks.PUBLIC
        findings.append(Finding(variable, f"required, unless a network in pve_networks has the purpose {purpose}"))
    if source.repository != "manual":
        if source.release:
            findings += _releases(members.nodes, present, source.release)
        if not findings and (problem := choose(members.nodes, source.release, source.url).problem):
            findings.append(problem)
    return findings


def of_addresses(members: Members, layout: Layout, hosts: Sequence[str]) -> Iterator[Finding]:
    """Every host with a daemon needs an address in Ceph's networks."""
    present = members.answering(hosts)
    with_osds = [host for host in present if layout.osds.get(host)]
    with_daemons = [host for host in present if host in (*layout.daemons.mons, *layout.daemons.mds)]
    with_either = list(dict.fromkeys([*with_daemons, *with_osds]))
    yield from _addresses(members.nodes, with_either, ceph_networks.PUBLIC[0], layout.networks.public)
    yield from _addresses(members.nodes, with_osds, ceph_networks.CLUSTER[0], layout.networks.cluster)


def _unmounted(members: Members, hosts: Sequence[str]) -> Iterator[Finding]:
    for host in members.unmounted:
        if host in hosts or not members.initialized:
            problem = "/etc/pve is not mounted, so an existing Ceph cluster cannot be detected"
            yield Finding("", problem, "Start pve-cluster on this node, or run the playbook cluster.yml", host)


def _clusters(members: Members) -> Iterator[Finding]:
    owners: dict[str, list[str]] = {}
    for host in members.initialized:
        owners.setdefault(str(members.ceph[host]["fsid"]), []).append(host)
    if len(owners) > 1:
        groups = " and ".join(f"{fsid} on {', '.join(hosts)}" for fsid, hosts in owners.items())
        yield Finding("pve_ceph_mons", f"the hosts belong to {len(owners)} Ceph clusters: {groups}")


def _initialization(
    members: Members, first: str | None, mons: Sequence[str], present: Sequence[str]
) -> Iterator[Finding]:
    """What prevents a new cluster."""
    if members.silent:
        problem = f"no answer from {', '.join(members.silent)}"
        yield Finding("pve_ceph_mons", problem, "All members must be reachable when Ceph is initialized")
    if first not in present:
        problem = f"Ceph has to be initialized on {first}, but this run has only {', '.join(present)}"
        yield Finding("pve_ceph_mons", problem, "See --limit")
    for host in mons:
        if host not in members.nodes:
            yield Finding("pve_ceph_mons", f"{host} is not a host of the cluster's group")


def _releases(nodes: Mapping[str, NodeInfo], hosts: Sequence[str], release: str) -> Iterator[Finding]:
    for host in hosts:
        debian = nodes[host]["debian"]["release"]
        offered = OFFERED.get(debian or "", (release,))
        if release not in offered:
            problem = f"expected one of {', '.join(offered)} for Debian {debian}, found {release}"
            yield Finding("pve_ceph_release", problem, host=host)
        elif nodes[host].get("architecture") == architectures.ARM and release not in ceph_releases.FOR_ARM:
            problem = f"expected {ceph_releases.FOR_ARM[0]} or later on arm64, found {release}"
            yield Finding("pve_ceph_release", problem, host=host)


def _addresses(
    nodes: Mapping[str, NodeInfo], hosts: Sequence[str], variable: str, cidr: str | None
) -> Iterator[Finding]:
    if not cidr:
        return
    for host in hosts:
        own = nodes[host]["addresses"]
        if not ceph_networks.inside(own, cidr):
            yield Finding(variable, f"expected an address in {cidr}, found {', '.join(own) or 'none'}", host=host)
