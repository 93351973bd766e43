# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The design warnings about pools that only the running Ceph cluster reveals: by the classes of its OSDs, and its other pools."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace

from ....module_utils.core.findings import Finding
from ....module_utils.machine.answer import CephInfo, CephPoolInfo
from ...inventory import design
from ...steps.context import Host
from .. import pool_fit
from ..pool_demands import Demand, list_demands
from ..pool_fit import Osd
from . import ceph_cluster


def list_findings(host: Host) -> Iterator[Finding]:
    """Leave out what the validation has reported."""
    members = ceph_cluster.state(host)
    ceph = next((one for one in members.ceph.values() if one.get("answers")), CephInfo())
    if not ceph.get("osds"):
        return
    declared = [
        osd
        for name in host.run.play
        for osd in pool_fit.list_declared_osds(
            members.names.get(name, name), host.run.host(name).values["pve_ceph_osds"]
        )
    ]
    demands = list_demands(host.values)
    reported = pool_fit.review(host.values, demands, declared)
    silent = set(host.values.get(design.VARIABLE, ()))
    silent |= {pool_fit.TOO_MANY_PGS} & {one.design for one in reported}
    existing = {pool["name"]: pool for pool in ceph["pools"]}
    demands = [_as_it_will_be(demand, existing.get(demand.name)) for demand in demands]
    # otherwise, Ceph has accepted them, perhaps with a limit that the inventory lacks
    if not any(_grows(demand, existing.get(demand.name)) for demand in demands):
        silent.add(pool_fit.TOO_MANY_PGS)
    names = {demand.name for demand in demands}
    demands += [
        Demand(name, "", one["size"], one["pg_num"], None) for name, one in existing.items() if name not in names
    ]
    release = ceph_cluster.release(host).name
    for finding in pool_fit.review(host.values, demands, list(_list_osds(declared, ceph)), release):
        is_reported = any((one.design, one.path) == (finding.design, finding.path) for one in reported)
        if finding.design not in silent and not is_reported:
            yield design.with_advice(finding)


def _as_it_will_be(demand: Demand, pool: CephPoolInfo | None) -> Demand:
    return replace(demand, pg_num=pool["pg_num"]) if pool and demand.is_scaled else demand


def _grows(demand: Demand, pool: CephPoolInfo | None) -> bool:
    return pool is None or demand.pg_num * demand.size > pool["pg_num"] * pool["size"]


def _list_osds(declared: Sequence[Osd], ceph: CephInfo) -> Iterator[Osd]:
    running: dict[str, list[str | None]] = {}
    for osd in ceph["osds"]:
        if not osd["destroyed"]:
            running.setdefault(osd["bucket"] or osd["host"] or "", []).append(osd["device_class"])
    for node in sorted({osd.host for osd in declared} | running.keys()):
        wanted = [osd.device_class for osd in declared if osd.host == node]
        yield from (Osd(node, one) for one in _merge_classes(wanted, running.get(node, ())))


def _merge_classes(wanted: Sequence[str | None], running: Sequence[str | None]) -> list[str | None]:
    """Which entry is which OSD is unknown. So a class stays, unless the entries name one for each OSD."""
    named = [one for one in wanted if one]
    if len(named) >= max(len(wanted), len(running)):
        return list(named)
    new = min(len(wanted) - len(named), max(len(wanted) - len(running), 0))
    counts = Counter(running)
    counts |= Counter[str | None](named)
    return [*counts.elements(), *[None] * new]
