# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Storages that a guest names and that do not exist, with those that would do instead."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import replace

from ...core.findings import Finding, listed, missing
from ...guest_config.devices import SINGLE_DISKS
from ...guest_config.guest import GuestKind
from ...guest_config.options import GuestOptions
from ...view.cluster import ClusterView
from ..planning.plan import GuestPlan

# Without a storage.cfg, it takes all content types (PVE/Storage/Plugin.pm, parse_config)
_ON_DEBIAN = "local"


def list_named_storages(plan: GuestPlan) -> dict[str, str]:
    """Return the storages that a change needs, by option. The storage of a volume that stays may no longer exist."""
    storages = plan.to_set.list_storages()
    for slot, disk in plan.to_set.disks.items():
        option = f"{disk.option}.storage"
        # a clone only needs such a storage for a volume that its source lacks
        is_for_added_volume = plan.is_new and plan.wanted.clone and option in plan.wanted.create_only
        if is_for_added_volume or (slot not in SINGLE_DISKS and disk == plan.before.disks.get(slot)):
            storages.pop(option, None)
    return storages


def check_storage_names(plan: GuestPlan, view: ClusterView) -> Iterator[Finding]:
    for option, storage in list_named_storages(plan).items():
        yield from _check_name(plan, view, option, storage)


def check_added_volumes(plan: GuestPlan, view: ClusterView) -> Iterator[Finding]:
    """Check the storages of the volumes that a new clone gets in addition to those of its source."""
    checked = list_named_storages(replace(plan, before=GuestOptions())).values()
    inherited = plan.before.list_storages()
    for option, storage in plan.after.list_storages().items():
        if option not in inherited and storage not in checked:
            yield from _check_name(plan, view, option, storage)


def check_storages_on_debian(plan: GuestPlan, view: ClusterView) -> Iterator[Finding]:
    """Only Proxmox's installer creates local-lvm or local-zfs."""
    known = {_ON_DEBIAN, *view.planned.storages}
    for option, storage in list_named_storages(plan).items():
        if storage not in known:
            hint = _advise_storages(plan.kind, [_ON_DEBIAN])
            yield plan.refuse_for_now(option, missing("storage", storage, known), hint, absent=f"storage {storage}")


def _check_name(plan: GuestPlan, view: ClusterView, option: str, name: str) -> Iterator[Finding]:
    known = {*view.storages.by_name, *view.planned.storages}
    if name in known:
        return
    suitable = []
    for storage in view.storages.by_name.values():
        if storage.takes(plan.kind) and not storage.is_disabled:
            suitable.append(storage.name)
    hint = _advise_storages(plan.kind, suitable)
    yield plan.refuse_for_now(option, missing("storage", name, known), hint, absent=f"storage {name}")


def _advise_storages(kind: GuestKind, names: Collection[str]) -> str:
    if names:
        return f"Storages that take {kind.noun}s: {listed(sorted(names))}"
    return f"No storage has the content type {kind.content}. Add one"
