# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the pools fit the OSDs. What is unknown counts in favor of the pools.

Facts: check_pg_num in src/mon/OSDMonitor.cc, and TOO_MANY_PGS in doc/rados/operations/health-checks.rst.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Mapping, Sequence
from fractions import Fraction
from typing import Any, NamedTuple

from ...module_utils.apt import ceph_releases
from ...module_utils.ceph.resources.config import normal
from ...module_utils.core.findings import Finding, listed
from .pool_demands import Demand, Variables, list_items, read_number

CLASS_SHORTAGE = "ceph-class-shortage"
TOO_MANY_PGS = "ceph-too-many-pgs"
_LIMIT = "mon_max_pg_per_osd"
# The default before Umbrella, and since
_OLD_LIMIT, _NEW_LIMIT = 250, 500
# Ceph assumes this many in a smaller cluster
_FEWEST_OSDS = 3


class Osd(NamedTuple):
    """C(device_class): None if it is unknown."""

    host: str
    device_class: str | None


def list_declared_osds(host: str, entries: Iterable[Mapping[str, Any]]) -> list[Osd]:
    """An entry may put its OSDs into another host bucket."""
    return [
        Osd(str((entry.get("crush_location") or {}).get("host", host)), entry.get("device_class"))
        for entry in entries
        for _number in range(read_number(entry.get("osds_per_device")) or 1)
    ]


def _of_class(osds: Sequence[Osd], device_class: str | None) -> list[Osd]:
    return [osd for osd in osds if device_class is None or osd.device_class in (None, device_class)]


def _count_domains(osds: Sequence[Osd], domain: str | None) -> int:
    """There are no more racks or rooms than hosts."""
    return len(osds) if domain in (None, "osd") else len({osd.host for osd in osds})


def list_class_shortages(demands: Iterable[Demand], osds: Sequence[Osd]) -> Iterator[Finding]:
    """Leave out a pool that is short whatever its class."""
    for pool in demands:
        fitting = _of_class(osds, pool.device_class)
        count = _count_domains(fitting, pool.domain)
        if count < min(pool.size, _count_domains(osds, pool.domain)):
            parts, homes = "chunks" if pool.is_coded else "copies", "OSDs" if pool.domain in (None, "osd") else "hosts"
            hosts = f" ({listed(sorted({osd.host for osd in fitting}))})" if fitting else ""
            problem = (
                f"{pool.size} {parts} need {pool.size} {homes} with the device class {pool.device_class}, found"
                f" {count}{hosts}. The other {parts} are missing, or stay on disks of another class"
            )
            hint = "Add OSDs of that class, or choose another class"
            yield Finding(pool.path, problem, hint, warning=True, design=CLASS_SHORTAGE)


def read_pg_limit(variables: Variables, release: str | None = None) -> int:
    """The setting for the monitors takes precedence over the global one. C(release): the installed one, if it is known."""
    release = (
        release or variables.get("pve_ceph_release") or ceph_releases.in_url(variables.get("pve_ceph_repository_url"))
    )
    is_old = release is None or ceph_releases.NUMBERS.get(str(release), math.inf) < ceph_releases.NUMBERS["umbrella"]
    usual = _OLD_LIMIT if is_old else _NEW_LIMIT
    settings = {
        str(item.get("who")): item.get("value")
        for item in list_items(variables, "pve_ceph_settings")
        if str(item["name"]).replace("-", "_").replace(" ", "_") == _LIMIT
    }
    try:
        return int(normal("uint", str(settings.get("mon", settings.get("global", usual)))))
    except ValueError:
        return usual


def _count_pgs_per_osd(pools: Iterable[Demand], osds: Sequence[Osd], device_class: str | None) -> int:
    """On the OSDs of a class, or else on average. A pool without a class spreads over all of them."""
    total = Fraction()
    for pool in pools:
        used = _of_class(osds, pool.device_class if device_class else None)
        total += Fraction(pool.pg_num * pool.size, max(len(used), _FEWEST_OSDS))
    return int(total)


def list_pg_excesses(demands: Sequence[Demand], osds: Sequence[Osd], limit: int) -> Iterator[Finding]:
    """Each finding is at the listed pool with the most placement groups."""
    reported = set()
    for device_class in (*sorted({pool.device_class for pool in demands if pool.device_class}), None):
        pools = [
            pool
            for pool in demands
            if device_class in (None, pool.device_class) or (pool.domain and not pool.device_class)
        ]
        pools.sort(key=lambda pool: pool.pg_num * pool.size, reverse=True)
        count = _count_pgs_per_osd(pools, osds, device_class)
        path = next((pool.path for pool in pools if pool.path), "")
        if count > limit and path not in reported:
            reported.add(path)
            kind = f" of the class {device_class}" if device_class else ""
            problem = (
                f"each OSD{kind} gets {count} placement groups of the pools {listed([pool.name for pool in pools])}. Above"
                f" {limit} ({_LIMIT}), Ceph can refuse to create or enlarge a pool"
            )
            yield Finding(path, problem, "Lower pg_num, or add OSDs", warning=True, design=TOO_MANY_PGS)


def review(
    variables: Variables, demands: Sequence[Demand], osds: Sequence[Osd], release: str | None = None
) -> list[Finding]:
    if not osds:
        return []
    return [*list_class_shortages(demands, osds), *list_pg_excesses(demands, osds, read_pg_limit(variables, release))]
