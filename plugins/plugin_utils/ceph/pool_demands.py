# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The pools that an inventory creates, and what each needs of the OSDs."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from typing import Any, Protocol

from ...module_utils.ceph.options import POOL_SIZES
from ...module_utils.ceph.resources.pool_defaults import completed
from ...module_utils.ceph.resources.pools import CODING
from ...module_utils.definitions.kinds import INT

POOLS = "pve_ceph_pools"
_DEFAULT_RULE = "replicated_rule"
# PVE/API2/Ceph/Pool.pm and FS.pm
_USUAL_PG_NUM = 128
_PG_NUM_OF_METADATA = 32
_LEAST_PG_NUM_OF_CEPHFS = 8


class Variables(Protocol):
    def get(self, variable: str, /) -> Any:
        pass


@dataclass(frozen=True)
class Demand:
    """One pool of Ceph. C(path): its item in the inventory. C(size): its copies or chunks.

    C(domain): its failure domain, None if the inventory lacks its rule. C(is_scaled): C(pg_num) is only its first number.
    """

    name: str
    path: str
    size: int
    pg_num: int
    domain: str | None = "host"
    device_class: str | None = None
    is_scaled: bool = True
    is_coded: bool = False


def read_number(value: object) -> int | None:
    """Return None for a wrong value, which another rule reports."""
    try:
        return None if value is None else int(INT.read(value))
    except ValueError:
        return None


def list_items(variables: Variables, variable: str) -> list[Mapping[str, Any]]:
    if variables.get(f"{variable}_state") == "deleted":
        return []
    return [item for item in variables.get(variable) or () if isinstance(item, Mapping) and item.get("name")]


def list_demands(variables: Variables) -> list[Demand]:
    """An item of pve_ceph_pools may also describe a pool that Ceph creates by itself."""
    size = read_number(variables.get("pve_ceph_size")) or POOL_SIZES["size"]
    rules = {str(rule["name"]): rule for rule in list_items(variables, "pve_ceph_crush_rules")}
    found = {demand.name: demand for demand in _of_daemons(variables, size)}
    for item in list_items(variables, POOLS):
        name = str(item["name"])
        pool = _of_item(item, size, rules)
        if name in found and item.get("pg_num") is None:
            pool = replace(pool, pg_num=found[name].pg_num)
        parts = _coded_parts(pool, item["erasure_coding"]) if item.get("erasure_coding") else [pool]
        found |= {part.name: part for part in parts}
    return list(found.values())


def _of_daemons(variables: Variables, size: int) -> Iterator[Demand]:
    yield Demand(".mgr", POOLS, size, 1)
    for item in list_items(variables, "pve_ceph_filesystems"):
        name, pg_num = item["name"], read_number(item.get("pg_num")) or _USUAL_PG_NUM
        path = f"pve_ceph_filesystems[{name}]"
        yield Demand(f"{name}_data", path, size, pg_num)
        yield Demand(f"{name}_metadata", path, size, max(pg_num // 4, _LEAST_PG_NUM_OF_CEPHFS))


def _of_item(item: Mapping[str, Any], size: int, rules: Mapping[str, Mapping[str, Any]]) -> Demand:
    numbers = {name: read_number(item.get(name)) for name in ("pg_num", "pg_num_min")}
    # YAML reads a bare `off` as false
    mode = {"pg_autoscale_mode": "off"} if item.get("pg_autoscale_mode") is False else {}
    form = completed({name: str(value) for name, value in {**item, **numbers, **mode}.items() if value}, {})
    rule_name = str(item.get("crush_rule") or _DEFAULT_RULE)
    rule = rules.get(rule_name, {})
    is_known = rule_name == _DEFAULT_RULE or bool(rule and not rule.get("profile"))
    return Demand(
        name=str(item["name"]),
        path=f"{POOLS}[{item['name']}]",
        size=read_number(item.get("size")) or size,
        pg_num=int(form.get("pg_num", _USUAL_PG_NUM)),
        domain=str(rule.get("failure_domain") or "host") if is_known else None,
        device_class=str(rule.get("device_class") or "") or None,
        is_scaled=form["pg_autoscale_mode"] not in ("off", "warn"),
    )


def _coded_parts(pool: Demand, given: object) -> Iterator[Demand]:
    """The size and the rule of the item are those of the metadata."""
    yield replace(pool, name=f"{pool.name}-metadata", pg_num=_PG_NUM_OF_METADATA, is_scaled=True)
    try:
        coding = CODING.read(given) or {}
    except ValueError:
        return
    if coding.get("k") and coding.get("m"):
        yield replace(
            pool,
            name=f"{pool.name}-data",
            size=coding["k"] + coding["m"],
            domain=coding.get("failure_domain") or (None if coding.get("profile") else "host"),
            device_class=coding.get("device_class"),
            is_coded=True,
        )
