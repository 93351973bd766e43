# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Find problems of a running Ceph cluster."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence

from ...module_utils.ceph.health import counts
from ...module_utils.core.findings import Finding
from ...module_utils.health.ceph import faulty_osds
from .layout import Daemons
from .status import Ceph, active_managers, first_answer


def _monitors(ceph: Ceph, names: Mapping[str, str], mons: Sequence[str]) -> Iterator[Finding]:
    quorum = {mon["name"]: mon["in_quorum"] for mon in ceph["mons"]}
    wanted = {names[host]: host for host in mons if host in names}
    for name in dict.fromkeys([*wanted, *quorum]):
        if not quorum.get(name):
            problem = "the monitor is not in quorum" if name in quorum else "there is no monitor on this host"
            yield Finding("pve_ceph_mons", problem, host=wanted.get(name, name))


def _daemons(ceph: Ceph, kind: str, title: str, names: Mapping[str, str], wanted: Sequence[str]) -> Iterator[Finding]:
    found = {daemon["host"] or daemon["name"] for daemon in ceph[kind]}
    for host in wanted:
        if host in names and names[host] not in found:
            yield Finding(f"pve_ceph_{kind}", f"there is no {title} on this host", host=host)


def _satellites(ceph: Ceph, names: Mapping[str, str], wanted: Sequence[str]) -> Iterator[Finding]:
    """Object gateways outside of the cluster, whose host names are unknown here."""
    hosts = [host for host in wanted if host not in names]
    found = {gateway["host"] for gateway in ceph["rgw"]} - set(names.values())
    if len(found) < len(hosts):
        yield Finding(
            "pve_ceph_rgw", f"{len(found)} of {len(hosts)} object gateways run ({', '.join(hosts)})", host="Ceph"
        )


def _osds(ceph: Ceph) -> Iterator[Finding]:
    for osd, problem in faulty_osds(ceph):
        yield Finding("", problem, host=osd["host"] or osd["bucket"] or "Ceph")


def _cluster(ceph: Ceph, accept: Collection[str]) -> Iterator[Finding]:
    if not active_managers(ceph):
        yield Finding("", "no active manager", host="Ceph")
    for one in ceph["filesystems"]:
        if len(one["active"]) < one["max_mds"]:
            active = ", ".join(one["active"]) or "none"
            problem = f"expected {one['max_mds']} active metadata servers, found {active}"
            yield Finding(f"file system {one['name']}", problem, host="Ceph")
    if len(ceph["versions"]) > 1:
        yield Finding("", f"daemons run different versions: {', '.join(sorted(ceph['versions']))}", host="Ceph")
    for check in ceph["health"]["checks"]:
        if counts(check, accept):
            yield Finding(check["check"], check["summary"], host="Ceph")


def _unavailable(known: Mapping[str, Ceph], hosts: Sequence[str]) -> Iterator[Finding]:
    for host in dict.fromkeys(hosts):
        if host in known and not known[host]["installed"]:
            yield Finding("", "Ceph is not installed", host=host)
    for host, one in known.items():
        if one["installed"] and not one["answers"]:
            yield Finding("", f"Ceph does not answer: {one['error'] or 'it is not initialized'}", host=host)


def ceph_problems(
    cephs: Mapping[str, Ceph], names: Mapping[str, str], wanted: Daemons, accept: Collection[str]
) -> list[Finding]:
    """C(cephs) and C(names), the node names, are by host. C(accept): health checks that do not count."""
    known = {host: one for host, one in cephs.items() if one}
    findings = list(_unavailable(known, [*wanted.mons, *wanted.mgrs, *wanted.mds]))
    best = first_answer(known.values())
    if best:
        findings += _monitors(best, names, wanted.mons)
        findings += _daemons(best, "mgrs", "manager", names, wanted.mgrs)
        findings += _daemons(best, "mds", "metadata server", names, wanted.mds)
        findings += _daemons(best, "rgw", "running object gateway", names, wanted.rgw)
        findings += _satellites(best, names, wanted.rgw)
        findings += _osds(best)
        findings += _cluster(best, accept)
    elif not findings:
        findings.append(Finding("", "no node answers", host="Ceph"))
    return findings
