# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Gives the new volumes of a VM the format that their storages prefer."""

from __future__ import annotations

from copy import deepcopy
from dataclasses import replace

from ...api.connection import Api
from ...definitions.changes import Change
from ...guest_config.devices import Disk
from ...view.cluster import ClusterView
from ..options.definition import GuestDefinition, Keys
from ..planning.plan import plan_change

# Version of pve-manager from which a TPM state may be other than raw
_TPM_FORMATS_SINCE = (9, 0, 13)


def add_format(view: ClusterView, node: str, slot: str, keys: Keys) -> Keys:
    disk = Disk.from_keys(slot, keys)
    if disk.format or not disk.storage or not disk.holds_data:
        return keys
    preferred = view.storages.get(disk.storage).preferred_format
    if preferred is None or (slot == "tpmstate0" and view.nodes.read_version(node) < _TPM_FORMATS_SINCE):
        return keys
    return {**keys, "format": preferred}


def add_formats(api: Api, definition: GuestDefinition, change: Change) -> Change:
    """Return the change with a format for each volume that it adds."""
    plan, view = plan_change(definition.kind, change), ClusterView(api)
    to_set = deepcopy(change.to_set)
    for _part, slot, keys in definition.list_devices(to_set):
        disk, old = plan.to_set.disks.get(slot), plan.before.disks.get(slot)
        if disk and (old is None or disk.replaces(old)):
            keys.update(add_format(view, plan.guest.node, slot, keys))
    return replace(change, to_set=to_set)
