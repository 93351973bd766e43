# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Plan which Ceph daemons are created and removed on which hosts."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from ...module_utils.core.findings import Finding
from ...module_utils.machine.answer import DaemonKind
from . import obstacles
from .layout import KINDS, TITLES, Daemons, Layout, Networks
from .members import Members


@dataclass(frozen=True)
class CephPlan:
    """What a run does on its hosts, by their inventory names.

    new          whether Ceph has to be initialized
    first        the host that administers Ceph, or initializes it
    create       the daemons to create or complete, with the monitor of C(first) first; for gateways, see C(gateways)
    gateways     the node name of each host that is to have an object gateway, whether it runs or not
    remove_osds  devices by host
    silent       the members that did not answer
    """

    new: bool
    first: str | None
    networks: Networks
    create: Daemons
    gateways: dict[str, str]
    remove: Daemons
    remove_osds: dict[str, list[str]]
    silent: list[str]
    findings: list[Finding]
    notes: list[Finding]


def plan_ceph(members: Members, layout: Layout, hosts: Sequence[str], *, early: bool) -> CephPlan:
    """C(hosts): those of this run. C(early): their networks may not be configured yet, so addresses are not checked."""
    present = members.answering(hosts)
    first = _first(members, layout.daemons.mons, present)
    findings = obstacles.of_cluster(members, layout, first, hosts)
    if not early:
        findings += obstacles.of_addresses(members, layout, hosts)
    return CephPlan(
        new=not members.initialized,
        first=first,
        networks=layout.networks,
        create=_to_create(members, layout.daemons, present, first),
        gateways={host: members.names[host] for host in layout.daemons.rgw if host in present},
        remove=_to_remove(members, layout.leaving, present),
        remove_osds={host: list(layout.leaving_osds.get(host) or ()) for host in present},
        silent=members.silent,
        findings=findings,
        notes=list(_notes(members, layout)),
    )


def _first(members: Members, mons: Sequence[str], present: Sequence[str]) -> str | None:
    """A host whose monitor is in quorum; else one with a complete or incomplete monitor; else that of the first monitor."""
    for candidates in (members.in_quorum(), members.with_daemon("mons"), members.incomplete):
        ordered = sorted(
            candidates, key=lambda host: (host not in present, host in members.read_only, host not in mons)
        )
        if ordered:
            return ordered[0]
    known = [host for host in mons if host in members.initialized]
    return next(iter([host for host in known if host in present] or known or mons), None)


def _to_create(members: Members, wanted: Daemons, present: Sequence[str], first: str | None) -> Daemons:
    complete = [host for host in members.in_quorum() if host not in members.incomplete]
    mons = [host for host in wanted.mons if host in present and host not in complete]
    return Daemons(
        mons=sorted(mons, key=lambda host: host != first),
        mgrs=[host for host in members.unsettled("mgrs", wanted.mgrs) if host in present],
        mds=[host for host in members.unsettled("mds", wanted.mds) if host in present],
    )


def _to_remove(members: Members, leaving: Daemons, present: Sequence[str]) -> Daemons:
    def existing(kind: DaemonKind) -> list[str]:
        return [host for host in leaving.of(kind) if host in present and host in members.with_daemon(kind)]

    # Ceph does not list a gateway that is stopped
    gateways = [host for host in leaving.rgw if host in present]
    return Daemons(existing("mons"), existing("mgrs"), existing("mds"), gateways)


def _notes(members: Members, layout: Layout) -> Iterator[Finding]:
    for host in members.silent:
        yield Finding("", "no answer, so the run does not wait for a healthy Ceph", host=host, warning=True)
    for kind in KINDS:
        variable, wanted = f"pve_ceph_{kind}", layout.daemons.of(kind)
        for host in members.with_daemon(kind) if wanted else ():
            if host not in wanted and host not in layout.leaving.of(kind):
                hint = f"To remove it, add the host to {variable}_remove"
                yield Finding(variable, f"the host has a {TITLES[kind]} but is not listed", hint, host, warning=True)
