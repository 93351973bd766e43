# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The guests of an inventory as a restore needs them."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ...module_utils.ha.placement import AVOIDING
from .vmids import UNKNOWN

Item = Mapping[str, Any]
_TYPES = {"container": ("lxc", "hostname"), "vm": ("qemu", "name")}


@dataclass(frozen=True)
class Listed:
    vmid: int
    type: str
    name: str
    item: Item

    @property
    def absent(self) -> bool:
        return self.item.get("state") == "absent"


def listed(items: Mapping[str, Sequence[Item]]) -> Iterator[Listed]:
    """C(items): options of the modules C(vm) and C(container). Without guests whose VMID waits for NetBox."""
    for module, (kind, title) in _TYPES.items():
        for item in (
            one for one in items[module] if int(one["vmid"]) < UNKNOWN - len(items["vm"]) - len(items["container"])
        ):
            yield Listed(int(item["vmid"]), kind, str(item.get(title) or item.get("name") or ""), item)


def as_restored(
    guests: Sequence[Listed],
    nodes: Sequence[str],
    ha: Sequence[Item] = (),
    rules: Sequence[Item] = (),
    jobs: Sequence[Item] = (),
) -> dict[int, dict[str, Any]]:
    """Items for M(baremetal.proxmox.guest_restore) by VMID, such that HA and replication need not stop or move a guest."""
    found: dict[int, dict[str, Any]] = {
        one.vmid: {
            "vmid": one.vmid,
            "name": one.name or None,
            "node": one.item.get("node"),
            "apart_from": one.item.get("apart_from"),
            "start": one.item.get("running"),
        }
        for one in guests
    }

    def extend(vmid: int, option: str, values: Sequence[object]) -> None:
        if vmid in found and values:
            found[vmid][option] = [*(found[vmid].get(option) or ()), *values]

    for resource in ha:
        for vmid in _vmids([resource.get("sid")]):
            found.setdefault(vmid, {"vmid": vmid})
            if resource.get("state") in ("stopped", "disabled"):
                found[vmid]["start"] = False
    for rule in rules:
        vmids, named = _vmids(rule["guests"]), {one.partition(":")[0] for one in rule.get("nodes") or ()}
        avoided = [one for one in nodes if named and (one in named) == (rule["how"] in AVOIDING)]
        for vmid in vmids:
            extend(vmid, "apart_from", [one for one in vmids if one != vmid and rule["how"] == "apart"])
            extend(vmid, "avoid_nodes", avoided)
    for job in (one for one in jobs if one.get("target")):
        for vmid in _vmids([str(job.get("id")).partition("-")[0]]):
            extend(vmid, "avoid_nodes", [job["target"]])
    return found


def _vmids(sids: Sequence[object]) -> list[int]:
    return [int(number) for number in (str(one).rpartition(":")[2] for one in sids) if number.isdecimal()]
