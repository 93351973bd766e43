# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Combines the item of a guest with what the guest has, so that the engine can compare option by option."""

from __future__ import annotations

from collections.abc import Collection
from copy import deepcopy
from dataclasses import dataclass

from ...core.findings import Invalid
from ...guest_config.devices import Disk
from ...guest_config.values import get_list, get_table
from ...view.cluster import ClusterView
from ..fields import Part
from ..options.definition import GuestDefinition, Keys, Values, is_copy
from ..options.tags import select_maintenance_tags
from ..slots import merged
from . import create_only, defaults, mount_backups, volume_sizes


@dataclass(frozen=True)
class MergeRules:
    """C(resets_omitted): the state is V(replaced) or V(overridden). C(view) tells how the storages round sizes."""

    resets_omitted: bool = False
    view: ClusterView | None = None


def merge_item(definition: GuestDefinition, given: Values, present: Values | None, rules: MergeRules) -> Values:
    """Return the item with the devices and keys that stay as they are. Raises C(Invalid)."""
    values = deepcopy(given)
    for option in ("running", "template"):
        if values.get(option) is None:
            values.pop(option, None)
    if present is None and is_copy(values):
        # what its source has is only known when the copy exists, so the rest is merged then
        return defaults.fill_in(definition.kind, values, None)
    create_only.drop_unused_cloud_init(values, present or {})
    if present is not None:
        create_only.adapt_to_existing_guest(definition, values, present)
        mount_backups.add_defaults(values, present)
    values = defaults.fill_in(definition.kind, values, present)
    if present:
        _merge_state(values, present)
    _merge_compound_settings(definition, values, present or {}, rules)
    for part in definition.parts:
        if values.get(part.option) is not None:
            _merge_devices(definition, part, values, present or {}, rules)
    if present is not None and rules.resets_omitted:
        return {**_select_protected_options(values, present), **values}
    return values


def _merge_state(values: Values, present: Values) -> None:
    if present.get("template"):
        if values.get("template") is False:
            raise Invalid("a template cannot be converted back", "Clone it", "template")
        # it never runs
        values.pop("running", None)
    if present["running"] and values.get("template") and values.get("running") is not False:
        raise Invalid("the guest is running", "Set running: false", "template")
    maintenance_tags = select_maintenance_tags(get_list(present, "tags"))
    if "tags" in values and maintenance_tags:
        values["tags"] = sorted({*get_list(values, "tags"), *maintenance_tags})


def _select_protected_options(values: Values, present: Values) -> Values:
    """Return what no state resets: all options of a copy, those in C(create_only), and the tags of a maintenance."""
    protected: Values = {}
    if maintenance_tags := select_maintenance_tags(get_list(present, "tags")):
        protected["tags"] = maintenance_tags
    options: Collection[str] = get_list(values, "create_only")
    if is_copy(values):
        options = present
    for option in options:
        if option in present and option != "running":
            protected[option] = present[option]
    return protected


def _merge_compound_settings(definition: GuestDefinition, values: Values, present: Values, rules: MergeRules) -> None:
    for option in definition.compound:
        if values.get(option) is None:
            continue
        kept = get_table(present, option)
        if rules.resets_omitted and not is_copy(values) and not definition.field(option).generated:
            kept = {}
        values[option] = merged(get_table(values, option), kept)


def _merge_devices(definition: GuestDefinition, part: Part, values: Values, present: Values, rules: MergeRules) -> None:
    given, existing = part.by_slot(values[part.option]), part.by_slot(present.get(part.option))
    kept = {}
    for slot, keys in existing.items():
        kept[slot] = _select_kept_keys(definition, part, slot, given.get(slot), keys)
    if part.single:
        values[part.option] = merged(get_table(values, part.option), kept.get(part.slot, {}))
    else:
        values[part.option] = merged(given, kept)
    if not part.volume:
        return
    for slot, keys in part.by_slot(values[part.option]).items():
        if slot in existing and kept[slot] == existing[slot]:
            _keep_storage(keys, existing[slot], may_move=bool(values.get("move_volumes")))
            volume_sizes.complete_existing_volume(definition.kind, slot, keys, existing[slot], rules.view)
        else:
            volume_sizes.complete_new_volume(definition, slot, keys)


def _keep_storage(keys: Keys, existing: Keys, *, may_move: bool) -> None:
    if "storage" in existing and not (may_move and "storage" in keys):
        keys["storage"] = existing["storage"]


def _select_kept_keys(definition: GuestDefinition, part: Part, slot: str, given: Keys | None, existing: Keys) -> Keys:
    """Return the keys of a device that still apply with the given ones. Raises C(Invalid) rather than detach a volume."""
    if not given:
        return existing
    dropped: Collection[str] = ()
    disk, old = Disk.from_keys(slot, given), Disk.from_keys(slot, existing)
    if part.volume and disk.replaces(old):
        if old.holds_data and not (old.source and disk.holds_data):
            problem = f"the {definition.name} has a disk in this slot"
            raise Invalid(problem, "Choose a free slot, or remove the disk first", part.place(slot))
        dropped = existing.keys() - {"mp"}
    elif given.get("host") or given.get("mapping"):
        dropped = ("host", "mapping")
    return {key: existing[key] for key in existing if key not in dropped}
