# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Predicts the whole of a guest: an existing one with its item applied, and a copy with what it inherits."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from copy import deepcopy
from dataclasses import dataclass, replace

from ...core.errors import ApiError
from ...core.findings import Finding, Invalid
from ...definitions.changes import Change, Present, Wanted
from ...guest_config.options import GuestOptions, parse_options
from ...guest_config.values import get_number, get_table
from ...view.cluster import ClusterView
from .. import foreign
from ..options import notes
from ..options.definition import GuestDefinition, Values
from ..reading.settings import GuestState, add_formats, parse_guest
from .clone_route import CloneRoute
from .merge import MergeRules, merge_item
from .plan import CloneSource, GuestPlan, plan_change
from .request import GuestRequest


@dataclass(frozen=True)
class Prediction:
    """A new guest. Without a C(plan), its source cannot be read yet, or does not fit its item (C(refusals)).

    The C(refusals) of a plan are what Proxmox would only reject once the copy exists.
    """

    plan: GuestPlan | None = None
    values: Values | None = None
    refusals: Sequence[Finding] = ()


def predict_existing_guest(request: GuestRequest, item: Wanted, guest: Present, view: ClusterView) -> GuestPlan | None:
    """Return None for an unfinished guest, and for an item that the planner refuses."""
    wanted, state = parse_options(item.values), GuestState.from_row(guest.raw)
    if notes.is_marked(state.notes, wanted.name):
        return None
    before = add_formats(request.definition, guest)
    try:
        after = _apply_item(request, item, before, view)
    except Invalid:
        return None
    plan = GuestPlan(item.key, request.definition.kind, "keep", item.where, existing=state)
    return _complete_plan(request, plan, item, before, after)


def predict_new_guests(
    request: GuestRequest, items: Mapping[str, Wanted], changes: Sequence[Change], view: ClusterView
) -> dict[str, Prediction]:
    """C(items) are by VMID, as they were given. A source comes before its clones in C(changes)."""
    planned = {change.key: change for change in changes}
    predictions: dict[str, Prediction] = {}
    for change in changes:
        if change.action != "create":
            continue
        plan, item = plan_change(request.definition.kind, change), items.get(change.key, change.goal)
        if not plan.wanted.is_copy:
            values = change.goal.values
            predictions[change.key] = Prediction(_complete_plan(request, plan, item, {}, values), values)
            continue
        if plan.wanted.source:
            inherited = _predict_import(request.definition, change.goal.values, view)
        else:
            source = predictions.get(plan.wanted.clone, Prediction()).values
            if source is None and _can_read(request.definition, plan.wanted.clone, view):
                source = read_planned_source(request.definition, plan.wanted.clone, planned, view)
            inherited, first_storages = predict_clone(request.definition, source or {}, plan.wanted, view)
            plan = replace(plan, first_storages=first_storages)
        predictions[change.key] = _predict_copy(request, plan, item, inherited, view)
    return predictions


def add_clone_source(
    definition: GuestDefinition, plan: GuestPlan, planned: Mapping[str, Change], view: ClusterView
) -> GuestPlan:
    source = view.guests.by_vmid.get(plan.wanted.clone)
    if source and source.kind is definition.kind and view.nodes.is_offline(source.node):
        return replace(plan, source=CloneSource(source.vmid, GuestOptions(node=source.node)))
    values = read_planned_source(definition, plan.wanted.clone, planned, view)
    return replace(plan, source=CloneSource(plan.wanted.clone, parse_options(values)))


def read_planned_source(
    definition: GuestDefinition, vmid: str, planned: Mapping[str, Change], view: ClusterView
) -> Values:
    """Return the options of a guest after its own change, with its C(node) if that is known.

    They only have C(running) if this run starts or stops it, and lack pending changes, which a clone does not get.
    """
    change, source = planned.get(vmid), view.guests.by_vmid.get(vmid)
    if source is None or source.kind is not definition.kind:
        if change and change.wanted:
            return change.wanted.values
        return {}
    config = view.guests.read_config(source, current=True)
    values = add_formats(definition, parse_guest(definition, vmid, config.settings))
    if change:
        values |= {**change.to_set, **dict.fromkeys(change.to_unset)}
    return {**values, "node": source.node}


def predict_clone(
    definition: GuestDefinition, source: Values, wanted: GuestOptions, view: ClusterView
) -> tuple[Values, tuple[str, ...]]:
    """Return the options that a clone starts with, and where the call that clones puts its volumes."""
    if not source:
        return {}, ()
    route = CloneRoute(definition.kind, parse_options(source), wanted, view)
    clone = deepcopy(_drop_unset_options(source))
    for _part, slot, keys in definition.list_devices(clone):
        keys.pop("import_from", None)
        if slot in route.volume_storages:
            keys["storage"] = route.find_final_storage(slot)
            keys["format"] = route.find_final_format(slot) or keys.get("format", "qcow2")
    clone["node"] = route.target
    if route.first_storage:
        return clone, (route.first_storage,)
    return clone, tuple(route.volume_storages.values())


def _can_read(definition: GuestDefinition, vmid: str, view: ClusterView) -> bool:
    guest = view.guests.by_vmid.get(vmid)
    return guest is not None and guest.kind is definition.kind and not view.nodes.is_offline(guest.node)


def _predict_import(definition: GuestDefinition, values: Values, view: ClusterView) -> Values:
    wanted, source = parse_options(values), get_table(values, "source")
    try:
        description = view.storages.describe_import(wanted.node, str(source["volume"]))
    except ApiError:
        # the check of imports reports it
        return {}
    copy = parse_guest(definition, "0", foreign.settings(description, ())).values
    disks, copy["networks"] = foreign.devices(description, source, values)
    described_disks = get_table(description, "disks")
    for slot in described_disks:
        if size := get_number(get_table(described_disks, slot), "size"):
            disks[slot]["size"] = f"{size // 1024}K"
    copy["disks"] = {**copy.get("disks", {}), **disks}
    if "efidisk0" in described_disks:
        copy["efidisk"] = {"storage": source["storage"], **get_table(values, "efidisk")}
    return {**copy, "node": wanted.node}


def _predict_copy(
    request: GuestRequest, plan: GuestPlan, item: Wanted, inherited: Values, view: ClusterView
) -> Prediction:
    if not inherited:
        return Prediction()
    before = dict(inherited)
    for field in request.definition.fields:
        if field.transient and field.option != "node":
            before.pop(field.option, None)
    before.update(template=False, running=False, description=notes.mark_unfinished(None, plan.wanted.name))
    try:
        after = _apply_item(request, item, before, view)
    except Invalid as error:
        return Prediction(refusals=[error.finding.inside(item.where)])
    # the item of a copy may leave out required keys, but only those that its source has
    whole = _drop_unset_options({**after, "clone": None, "source": None})
    faults_of_source = set(request.definition.check(before))
    refusals = []
    for finding in request.definition.check(whole):
        if finding not in faults_of_source:
            refusals.append(finding.inside(item.where))
    return Prediction(_complete_plan(request, plan, item, before, after), after, refusals)


def _drop_unset_options(values: Values) -> Values:
    return {option: value for option, value in values.items() if value is not None}


def _apply_item(request: GuestRequest, item: Wanted, before: Values, view: ClusterView) -> Values:
    """Raises C(Invalid)."""
    return {**before, **merge_item(request.definition, item.values, before, MergeRules(request.resets_omitted, view))}


def _complete_plan(request: GuestRequest, plan: GuestPlan, item: Wanted, before: Values, after: Values) -> GuestPlan:
    wanted = parse_options(item.values)
    return replace(
        plan,
        wanted=wanted,
        before=parse_options(before),
        after=parse_options(after),
        written=request.get_written(item.key, wanted),
    )
