# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Proxmox builds no LVM storage on a LUN that a guest could get as its disk (on_add_hook in PVE/Storage/LVMPlugin.pm)."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from ...api.connection import Api
from ...core.findings import Finding
from ...definitions.changes import Change
from ...definitions.resource import Item, Resource
from ...guest_config import content_types
from ...resources.relations import prediction

# The first pve-manager that requires pve-storage 9.1.16
SINCE = (9, 2, 29)
_HINT = "If no guest uses its LUNs directly, set content: [none] for it"


def problems(resource: Resource, api: Api, changes: Sequence[Change]) -> Iterator[Finding]:
    new = [change for change in changes if change.action in ("create", "recreate") and change.goal.values.get("base")]
    if not new:
        return
    after = prediction.apply_changes(resource, prediction.read_items(api, resource), changes)
    for change in new:
        base_name = change.goal.values["base"].partition(":")[0]
        base = after.get(base_name, {})
        rivals = list(_list_rivals(base, after))
        offers_namespaces = base.get("type") == "nvmeof" and _offers_disks(base)
        if not (rivals or offers_namespaces) or api.client.version < SINCE:
            continue
        if offers_namespaces:
            yield change.finding("base", f"the storage {base_name} offers its namespaces as disks of guests", _HINT)
        # a volume group that exists may still get a storage
        if rivals and not _has_volume_group(api, change.goal.values.get("vgname")):
            problem = (
                f"Proxmox creates no volume group on a target that the storage {rivals[0]} uses for disks of guests"
            )
            hint = _HINT if after[rivals[0]]["type"] == "iscsi" else "Use another target"
            hint += ". If the LUN has the volume group already, leave out base, or define this storage in a later run"
            yield change.finding("base", problem, hint, warning=bool(api.memory and api.memory.repairs))


def warn_of_shared_bases(storages: Mapping[str, Item]) -> Iterator[Finding]:
    """For an inventory, which tells neither the release nor whether the volume group exists."""
    for name, storage in storages.items():
        base_name = str(storage.get("base") or "").partition(":")[0]
        if (base := storages.get(base_name)) and base["type"] in ("iscsi", "nvmeof") and _offers_disks(base):
            problem = (
                f"the storage {base_name} also offers this LUN as a disk of guests, so Proxmox VE 9.3 creates no volume"
                " group on it"
            )
            yield Finding(f"[{name}].base", problem, _HINT, warning=True)


def _list_rivals(base: Item, storages: Mapping[str, Item]) -> Iterator[str]:
    """Also those that are disabled, or for other nodes."""
    for name, storage in sorted(storages.items()):
        if base.get("target") and storage.get("target") == base["target"] and _offers_disks(storage):
            yield name


def _offers_disks(storage: Item) -> bool:
    return storage["type"] in ("iscsidirect", "zfs") or "images" in content_types.generic(
        storage.get("content") or "images"
    )


def _has_volume_group(api: Api, name: object) -> bool:
    return any(row["name"] == name for row in api.get("/nodes/{node}/disks/lvm")["children"])
