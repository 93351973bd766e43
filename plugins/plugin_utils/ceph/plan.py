# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Plan which Ceph daemons are created on which hosts. The filter ceph_plan documents the arguments."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ...module_utils.core.findings import Finding
from ..common.filters import switch
from . import networks as ceph_networks
from . import release as ceph_release

VARIABLES = {"mons": "pve_ceph_mons", "mgrs": "pve_ceph_mgrs", "mds": "pve_ceph_mds", "rgw": "pve_ceph_rgw"}
# As node_info names incomplete ones
KINDS = {"mons": "mon", "mgrs": "mgr", "mds": "mds", "rgw": "rgw"}
TITLES = {"mons": "monitor", "mgrs": "manager", "mds": "metadata server", "rgw": "RADOS gateway"}


class _Members:
    """What the members report of Ceph, by inventory names."""

    def __init__(self, nodes: Mapping[str, Any], ceph: Mapping[str, Any]) -> None:
        self.hosts = list(nodes)
        read = {host: node["hostname"] for host, node in nodes.items() if node and ceph.get(host)}
        # without /etc/pve, a node cannot tell whether there is a Ceph cluster
        self.unmounted = [host for host in read if ceph[host]["initialized"] is None]
        self.names = {host: name for host, name in read.items() if host not in self.unmounted}
        self.ceph = {host: ceph[host] for host in self.names}
        self.silent = [host for host in nodes if host not in read]
        self.initialized = [host for host, one in self.ceph.items() if one["initialized"]]
        self.incomplete = self._incomplete("mons")

    def _incomplete(self, kind: str) -> list[str]:
        return [host for host, one in self.ceph.items() if (one.get("incomplete") or {}).get(KINDS[kind])]

    def unsettled(self, kind: str, hosts: Sequence[str]) -> list[str]:
        """Those hosts whose daemon does not run yet, or is incomplete."""
        settled = set(self.with_daemon(kind)) - set(self._incomplete(kind))
        return [host for host in hosts if host not in settled]

    def daemons(self, kind: str) -> dict[str, dict[str, Any]]:
        """{node name: daemon}, as the best informed member reports them."""
        known = max(self.ceph.values(), key=lambda ceph: (ceph["answers"], len(ceph[kind])), default={kind: []})
        return {entry.get("host") or entry["name"]: entry for entry in known[kind]}

    def with_daemon(self, kind: str) -> list[str]:
        known = self.daemons(kind)
        return [host for host, name in self.names.items() if name in known]

    def in_quorum(self) -> list[str]:
        known = self.daemons("mons")
        return [host for host, name in self.names.items() if known.get(name, {}).get("in_quorum")]


def _first(members: _Members, mons: Sequence[str], present: Sequence[str]) -> str | None:
    """A host whose monitor is in quorum; else one with a complete or incomplete monitor; else that of the first monitor."""
    for candidates in (members.in_quorum(), members.with_daemon("mons"), members.incomplete):
        ordered = sorted(candidates, key=lambda host: (host not in present, host not in mons))
        if ordered:
            return ordered[0]
    known = [host for host in mons if host in members.initialized]
    return next(iter([host for host in known if host in present] or known or mons), None)


def _clusters(members: _Members) -> Iterator[Finding]:
    owners: dict[str, list[str]] = {}
    for host in members.initialized:
        owners.setdefault(str(members.ceph[host]["fsid"]), []).append(host)
    if len(owners) > 1:
        groups = " and ".join(f"{fsid} on {', '.join(hosts)}" for fsid, hosts in owners.items())
        yield Finding("pve_ceph_mons", f"the hosts belong to {len(owners)} Ceph clusters: {groups}")


def _initialization(
    members: _Members, first: str | None, mons: Sequence[str], present: Sequence[str]
) -> Iterator[Finding]:
    """What prevents a new cluster."""
    if members.silent:
        problem = f"no answer from {', '.join(members.silent)}"
        yield Finding("pve_ceph_mons", problem, "All members must be reachable when Ceph is initialized")
    if first not in present:
        problem = f"Ceph has to be initialized on {first}, but this run has only {', '.join(present)}"
        yield Finding("pve_ceph_mons", problem, "See --limit")
    for host in mons:
        if host not in members.hosts:
            yield Finding("pve_ceph_mons", f"{host} is not a host of the cluster's group")


def _releases(nodes: Mapping[str, Any], hosts: Sequence[str], release: str) -> Iterator[Finding]:
    for host in hosts:
        debian = nodes[host]["debian"]["release"]
        offered = ceph_release.OFFERED.get(debian, (release,))
        if release not in offered:
            problem = f"expected one of {', '.join(offered)} for Debian {debian}, found {release}"
            yield Finding("pve_ceph_release", problem, host=host)


def _addresses(nodes: Mapping[str, Any], hosts: Sequence[str], variable: str, cidr: str | None) -> Iterator[Finding]:
    """Every host with a daemon needs an address in Ceph's networks."""
    for host in hosts if cidr else ():
        own = nodes[host]["addresses"]
        if not ceph_networks.inside(own, cidr):
            yield Finding(variable, f"expected an address in {cidr}, found {', '.join(own) or 'none'}", host=host)


def _notes(
    members: _Members, wanted: Mapping[str, Sequence[str]], remove: Mapping[str, Sequence[str]]
) -> Iterator[Finding]:
    for host in members.silent:
        yield Finding("", "no answer, so the run does not wait for a healthy Ceph", host=host, warning=True)
    for kind, variable in VARIABLES.items():
        for host in members.with_daemon(kind) if wanted[kind] else ():
            if host not in wanted[kind] and host not in remove[kind]:
                hint = f"To remove it, add the host to {variable}_remove"
                yield Finding(variable, f"the host has a {TITLES[kind]} but is not listed", hint, host, warning=True)


def ceph_plan(
    nodes: dict,
    ceph: dict,
    mons: list[str],
    mgrs: list[str] | None = None,
    mds: list[str] | None = None,
    rgw: list[str] | None = None,
    osds: dict | None = None,
    osds_remove: dict | None = None,
    remove: dict | None = None,
    hosts: list[str] | None = None,
    network: str | None = None,
    cluster_network: str | None = None,
    networks: dict | None = None,
    release: str | None = None,
    repository: str | None = None,
    early: bool = False,
    url: str | None = None,
) -> dict:
    members = _Members(nodes, ceph)
    wanted = {"mons": mons, "mgrs": mgrs or [], "mds": mds or [], "rgw": rgw or []}
    leaving = {kind: (remove or {}).get(kind) or [] for kind in VARIABLES}
    present = [host for host in (nodes if hosts is None else hosts) if host in members.names]
    public = ceph_networks.chosen(network, networks or {}, ceph_networks.PUBLIC[1])
    private = ceph_networks.chosen(cluster_network, networks or {}, ceph_networks.CLUSTER[1])
    private = None if private == public else private
    first = _first(members, mons, present)
    new = not members.initialized
    findings = [
        Finding(
            "",
            "/etc/pve is not mounted, so an existing Ceph cluster cannot be detected",
            "Start pve-cluster on this node, or run the playbook cluster.yml",
            host,
        )
        for host in members.unmounted
        if new or hosts is None or host in hosts
    ]
    findings += _clusters(members)
    if new:
        findings += _initialization(members, first, mons, present)
    elif first is None or first in members.silent:
        findings.append(Finding("pve_ceph_mons", f"no answer from {', '.join(members.silent)}, which administer Ceph"))
    if public is None:
        purpose = ceph_networks.PUBLIC[1]
        findings.append(
            Finding("pve_ceph_network", f"required, unless a network in pve_networks has the purpose {purpose}")
        )
    if release and repository != "manual":
        findings += _releases(nodes, present, release)
    known = {host: node and {**node, "ceph": ceph.get(host)} for host, node in nodes.items()}
    if repository != "manual" and not findings and (problem := ceph_release.choose(known, release, url).problem):
        findings.append(problem)
    if not switch(early, "early"):
        with_osds = [host for host in present if (osds or {}).get(host)]
        with_daemons = [host for host in present if host in (*mons, *wanted["mds"])]
        findings += _addresses(nodes, list(dict.fromkeys([*with_daemons, *with_osds])), ceph_networks.PUBLIC[0], public)
        findings += _addresses(nodes, with_osds, ceph_networks.CLUSTER[0], private)
    complete = [host for host in members.in_quorum() if host not in members.incomplete]
    return {
        "new": new,
        "first": first,
        "network": public,
        "cluster_network": private,
        "mons": sorted(
            [host for host in mons if host in present and host not in complete], key=lambda host: host != first
        ),
        "mgrs": [host for host in members.unsettled("mgrs", wanted["mgrs"]) if host in present],
        "mds": [host for host in members.unsettled("mds", wanted["mds"]) if host in present],
        "rgw": {host: members.names[host] for host in wanted["rgw"] if host in present},
        "remove": {
            # Ceph does not list a gateway that is stopped
            kind: [
                host
                for host in leaving[kind]
                if host in present and (kind == "rgw" or host in members.with_daemon(kind))
            ]
            for kind in VARIABLES
        },
        "osds_remove": {
            host: [{"device": device} for device in (osds_remove or {}).get(host) or []] for host in present
        },
        "silent": members.silent,
        "findings": [str(finding) for finding in findings],
        "notes": [str(note) for note in _notes(members, wanted, leaving)],
    }
