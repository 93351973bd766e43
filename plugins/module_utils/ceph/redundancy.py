# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which pools have too few hosts left once some nodes are gone.

Device classes and further roots only lower the number of hosts that a pool can use, so no pool is named by mistake.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ..core.findings import listed
from .connection import Ceph

# pg_pool_t::TYPE_ERASURE in src/osd/osd_types.h
_ERASURE = 3


@dataclass(frozen=True)
class ShortPool:
    """A pool with more copies or chunks than C(hosts). C(needed): how many of them make up its data."""

    name: str
    size: int
    min_size: int
    needed: int
    hosts: int


def list_short_pools(ceph: Ceph, leaving_osds: Collection[int]) -> list[ShortPool]:
    """Only pools whose CRUSH rule puts each copy on another host."""
    buckets = [row["children"] for row in ceph.command("osd tree")["nodes"] if row["type"] == "host"]
    hosts = sum(1 for osds in buckets if set(osds).difference(leaving_osds))
    pools = [pool for pool in ceph.command("osd dump").get("pools", ()) if pool["size"] > hosts]
    if not pools:
        return []
    by_host = {rule["rule_id"] for rule in ceph.command("osd crush rule dump") if _separates_hosts(rule)}
    return [
        ShortPool(pool["pool_name"], pool["size"], pool["min_size"], _count_needed(ceph, pool), hosts)
        for pool in pools
        if pool["crush_rule"] in by_host
    ]


def _separates_hosts(rule: Mapping[str, Any]) -> bool:
    domains = [step["type"] for step in rule["steps"] if step["op"].startswith("choose")]
    return bool(domains) and "osd" not in domains


def _count_needed(ceph: Ceph, pool: Mapping[str, Any]) -> int:
    if pool["type"] != _ERASURE:
        return 1
    return int(ceph.command("osd erasure-code-profile get", name=pool["erasure_code_profile"])["k"])


def describe_shortage(pools: Sequence[ShortPool]) -> str:
    names, wanted = listed(pool.name for pool in pools), max(pool.size for pool in pools)
    return f"the pools {names} cannot regain their copies until {wanted} nodes have OSDs again, instead of {pools[0].hosts}"


def advise_on_inactive(pools: Sequence[ShortPool]) -> str:
    """Return how pools that are below their min_size can serve their data again."""
    blocked = [pool for pool in pools if pool.min_size > pool.hosts]
    commands = [f"ceph osd pool set {pool.name} min_size {pool.hosts}" for pool in blocked if pool.needed <= pool.hosts]
    sentences = []
    if commands:
        sentences.append(f"To go on with the copies that are left, run: {'; '.join(commands)}")
    for pool in blocked:
        if pool.needed > pool.hosts:
            sentences.append(f"The pool {pool.name} needs the OSDs of {pool.needed} nodes, whatever its min_size")
    fallback = "If a whole copy is left, run 'ceph osd pool set POOL min_size 1' for the pools in 'ceph pg ls peered'"
    return ". ".join(sentences) or fallback
