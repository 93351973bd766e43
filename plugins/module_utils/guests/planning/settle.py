# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Rewrites the items in view of the cluster, before they are compared with their guests."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from ...definitions.changes import Present, Wanted
from ...definitions.kinds import TAGS
from ...guest_config.guest import RESTARTING_LOCKS, VM, GuestKind
from ...guest_config.options import parse_options
from ...guest_config.values import get_list, get_switch, get_table, get_text
from ...view.cluster import ClusterView
from ..options import lxc_lines, notes
from ..options.definition import GuestDefinition
from ..options.tags import select_own_tags
from ..options.vm_options import BOOT
from ..reading.settings import GuestState


@dataclass(frozen=True)
class SettledItems:
    """C(items) are by VMID, and so are the reasons why guests are C(not_started)."""

    items: dict[str, Wanted]
    not_started: dict[str, str]


def settle_items(
    definition: GuestDefinition, items: Sequence[Wanted], present: Mapping[str, Present], view: ClusterView
) -> SettledItems:
    settled = SettledItems({}, {})
    templates: dict[str, str] = {}
    filtered = _list_filtered_guests(view)
    if any(isinstance(item.values.get("clone"), str) for item in items):
        templates = list_template_names(definition.kind, items, view)
    for item in items:
        guest = present.get(item.key)
        if definition.kind is VM:
            item = _settle_vm(item, guest)
        elif guest:
            item = _settle_environment(item, guest)
        item = _resolve_clone_name(item, templates)
        if guest and item.key in filtered:
            item = _flag_new_interfaces(item, guest)
        if guest and (reason := _find_reason_not_to_start(item, guest, view)):
            settled.not_started[item.key] = reason
            item = _set_option(item, "running", None)
        settled.items[item.key] = _settle_tags(item, guest, view)
    return settled


def list_template_names(kind: GuestKind, items: Sequence[Wanted], view: ClusterView) -> dict[str, str]:
    """Return by VMID the templates of one kind, in the cluster or among the items."""
    names = {}
    for vmid in sorted(view.guests.by_vmid):
        guest = view.guests.by_vmid[vmid]
        if guest.kind is not kind:
            continue
        if guest.name and guest.is_template:
            names[vmid] = guest.name
        elif not guest.name and not view.nodes.is_offline(guest.node):
            config = view.guests.read_config(guest)
            if config.name and config.is_template:
                names[vmid] = config.name
    for item in items:
        wanted = parse_options(item.values)
        if item.values.get("state") == "absent":
            names.pop(item.key, None)
        elif wanted.template and wanted.name:
            names[item.key] = wanted.name
    return names


def find_templates(name: str, clone: str, templates: Mapping[str, str]) -> list[str]:
    return sorted(vmid for vmid in templates if templates[vmid] == name and vmid != clone)


def _set_option(item: Wanted, option: str, value: object) -> Wanted:
    return replace(item, values={**item.values, option: value})


def _settle_vm(item: Wanted, guest: Present | None) -> Wanted:
    wanted = parse_options(item.values)
    if wanted.is_copy and (guest is None or notes.is_unfinished(wanted, get_text(guest.raw, "description"))):
        # the password of a new clone is that of its source
        item = replace(item, always=True)
    if guest is None or guest.raw["stored_boot"] == guest.raw.get("boot"):
        return item
    values = dict(item.values)
    if values.get("boot") == BOOT.read(guest.raw["stored_boot"]):
        # a boot order in the old form is no change for a VM that has it
        values.pop("boot", None)
    return replace(item, values=values)


def _settle_environment(item: Wanted, container: Present) -> Wanted:
    """A container without variables has none to remove."""
    variables = item.values.get("env")
    if variables is not None and not lxc_lines.merge_environment(variables, container.raw.get("env")):
        return _set_option(item, "env", None)
    return item


def _list_filtered_guests(view: ClusterView) -> set[str]:
    """Return those for which this call has an enabled firewall."""
    for part in view.api.forecast.parts if view.api.forecast else ():
        if part.name == "guest_firewall" and not part.removes:
            return {item.key for item in part.wanted if item.values.get("enable", item.values.get("rules"))}
    return set()


def _flag_new_interfaces(item: Wanted, guest: Present) -> Wanted:
    """Proxmox filters no interface without its flag."""
    interfaces, existing = get_table(item.values, "networks"), get_table(guest.values, "networks")
    added = {slot: {"firewall": True, **get_table(interfaces, slot)} for slot in interfaces if interfaces[slot]}
    added = {slot: keys for slot, keys in added.items() if slot not in existing}
    return _set_option(item, "networks", {**interfaces, **added}) if added else item


def _resolve_clone_name(item: Wanted, templates: Mapping[str, str]) -> Wanted:
    """A name that is not unique stays, because an existing clone does not need its source."""
    vmids = find_templates(get_text(item.values, "clone"), item.key, templates)
    if isinstance(item.values.get("clone"), str) and len(vmids) == 1:
        return _set_option(item, "clone", int(vmids[0]))
    return item


def _find_reason_not_to_start(item: Wanted, guest: Present, view: ClusterView) -> str | None:
    is_enforced = item.values.get("running") and "running" not in get_list(item.values, "create_only")
    state = GuestState.from_row(guest.raw)
    if not is_enforced or state.running or guest.raw.get("template"):
        return None
    if state.lock in RESTARTING_LOCKS:
        return f"it is locked ({state.lock})"
    return view.describe_maintenance(state.node)


def _settle_tags(item: Wanted, guest: Present | None, view: ClusterView) -> Wanted:
    """Proxmox stores tags in lower case, unless the datacenter options say otherwise."""
    tags = list(get_list(item.values, "tags"))
    lower_case = list(map(str.lower, tags))
    if tags == lower_case or get_switch(view.datacenter.read_option("tag-style"), "case-sensitive"):
        return item
    if guest and tags == select_own_tags(TAGS.read(guest.raw.get("tags", "")) or []):
        # a guest that has the tags as they are written keeps them
        return item
    return _set_option(item, "tags", TAGS.read(lower_case))
