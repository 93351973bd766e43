# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Changes an existing guest (PVE/API2/Qemu.pm, PVE/API2/LXC/Config.pm).

The asynchronous change of a VM (POST) has no time limit, unlike PUT, which allocates volumes while the client waits.
"""

from __future__ import annotations

import re
from dataclasses import replace

from ...api.connection import Api
from ...backups.replication import runs
from ...control import power
from ...core.reader import require_reader
from ...definitions.changes import Change
from ...guest_config.guest import CONTAINER, VM, Guest, GuestKind
from ...guest_config.options import parse_options
from ...guest_config.values import get_text
from ..options import lxc_lines, notes
from ..options.definition import GuestDefinition
from ..options.device_text import append_unknown_keys
from ..planning.plan import GuestPlan, plan_change
from .clone import deliver_clone
from .devices import compare_devices
from .formats import add_formats
from .lxc_lines import write_lines
from .session import Form, Session, get_present, get_state, prepare_first_start, write_text
from .template import convert_to_template

# STORAGE:GIBIBYTES
_NEW_VOLUME = re.compile(r"[^:,=]+:[\d.e-]+(,|$)")


def complete_guest(session: Session, change: Change) -> None:
    """Plan the item again, and add what a clone or an imported image does not have yet."""
    rest = session.planner.item(change.goal, session.read_guest(change.key))
    if rest:
        form: Form = {name: session.definition.field(name).kind.write(value) for name, value in rest.to_set.items()}
        update_guest(session, rest, form)


def update_guest(session: Session, change: Change, form: Form) -> None:
    if session.kind is CONTAINER:
        _apply_change(session, *_merge_environment(change, form))
        return
    change = add_formats(session.api, session.definition, change)
    if not _needs_second_pass(change):
        _apply_change(session, change, form)
        return
    # the disks of a template cannot grow
    to_set = dict(change.to_set)
    to_set.pop("template", None)
    _apply_change(session, replace(change, to_set=to_set), form)
    complete_guest(session, replace(change, wanted=replace(change.goal, always=False)))


def _needs_second_pass(change: Change) -> bool:
    """An imported image has the size of its source, and Proxmox adds a CD drive to the boot order when it changes."""
    for drive in parse_options(change.to_set).drives.values():
        if drive.import_from or (drive.is_cd_drive and "boot" in change.goal.values):
            return True
    return False


def _merge_environment(change: Change, form: Form) -> tuple[Change, Form]:
    if "env" not in form:
        return change, form
    form = {**form, "env": lxc_lines.merge_environment(change.to_set["env"], get_present(change).raw.get("env"))}
    if form["env"]:
        return change, form
    del form["env"]
    return replace(change, to_unset=(*change.to_unset, "env")), form


def _apply_change(session: Session, change: Change, form: Form) -> None:
    api, plan, state = session.api, plan_change(session.kind, change), get_state(change)
    # a clone that somebody has started stays where it is
    if plan.wanted.clone and not state.running and notes.is_in_transit(state.notes, plan.wanted.name):
        _finish_transit(session, change)
        return
    if plan.moves:
        _move_volumes(session, change, plan)
        return
    _write_settings(session, change, plan, form)
    _write_pool(api, plan)
    if "lxc" in plan.changed:
        require_reader()
        write_lines(api, plan.guest, plan.before.lxc, plan.to_set.lxc)
    if plan.is_unfinished or plan.vmid in session.new_vmids:
        prepare_first_start(api, plan.vmid)
    guest = _apply_power_state(api, plan, is_outdated="lxc" in plan.changed)
    if plan.is_unfinished:
        write_text(api, guest, "description", get_text(form, "description"))
    if plan.to_set.template:
        convert_to_template(api, guest)


def _finish_transit(session: Session, change: Change) -> None:
    """A planned update has the storages on which the volumes are now, not those that the item names."""
    given = session.items.get(change.key, change.goal).values
    item = replace(change.goal, values={**given, "node": change.goal.values.get("node")})
    deliver_clone(session, replace(change, wanted=item))
    complete_guest(session, replace(change, wanted=item))


def _move_volumes(session: Session, change: Change, plan: GuestPlan) -> None:
    """The originals stay as unused disks. The rest of the change is planned again after the move."""
    api, guest = session.api, plan.guest
    if plan.to_set.running is False:
        guest = power.stop(api, guest, plan.after.startup.down)
    for slot, storage in plan.moves.items():
        if guest.kind is CONTAINER:
            api.post(f"{guest.path}/move_volume", storage=storage, volume=slot)
        else:
            api.post(f"{guest.path}/move_disk", storage=storage, disk=slot)
    rest = replace(change.goal, values={**change.goal.values, "move_volumes": False})
    complete_guest(session, replace(change, wanted=rest))
    for warning in runs.catch_up(api, guest.node, int(guest.vmid)):
        session.warn(warning)


def _write_settings(session: Session, change: Change, plan: GuestPlan, form: Form) -> None:
    api, path, digest = session.api, plan.guest.path, change.digest
    devices = compare_devices(session.definition, change)
    settings, unset = _select_plain_settings(session.definition, change, form, is_unfinished=plan.is_unfinished)
    # first, because a change that waits for a restart has the size that the volume has now
    for slot, size in devices.sizes.items():
        api.put(f"{path}/resize", disk=slot, size=size, **digest)
        digest = {}
    separate = _take_further_volumes(session.kind, devices.texts)
    parameters = {**settings, **devices.texts, **session.definition.unset([*devices.removed_slots, *unset])}
    if parameters and session.kind is VM:
        api.post(f"{path}/config", **parameters, **digest)
    elif parameters:
        api.put(f"{path}/config", **parameters, **digest)
    for slot, text in separate.items():
        api.put(f"{path}/config", **{slot: text})


def _select_plain_settings(
    definition: GuestDefinition, change: Change, form: Form, *, is_unfinished: bool
) -> tuple[Form, list[str]]:
    """Return the settings to write, and those to unset. The mark of an unfinished guest goes last, in a call of its own."""
    unknown_keys = get_state(change).unknown_keys
    settings: Form = {}
    for name in definition.select_plain_settings(form):
        settings[name] = form[name]
        if name in unknown_keys:
            settings[name] = append_unknown_keys(str(form[name]), unknown_keys[name])
    unset = definition.select_plain_settings(change.to_unset)
    if is_unfinished:
        settings.pop("description", None)
        unset = [name for name in unset if name != "description"]
    return settings, unset


def _take_further_volumes(kind: GuestKind, texts: dict[str, str]) -> dict[str, str]:
    """Take the slots that need a call of their own out of C(texts).

    If a container fails to get one new volume, Proxmox forgets the others of that call (PVE/API2/LXC/Config.pm).
    """
    if kind is not CONTAINER:
        return {}
    new_slots = sorted(slot for slot, text in texts.items() if _NEW_VOLUME.match(text))
    return {slot: texts.pop(slot) for slot in new_slots[1:]}


def _write_pool(api: Api, plan: GuestPlan) -> None:
    """Proxmox keeps it with the pool, not in the guest's configuration (PVE/API2/Pool.pm)."""
    if plan.to_set.pool:
        api.put("/pools", poolid=plan.to_set.pool, vms=plan.vmid, **{"allow-move": True})
    elif plan.left_pool:
        api.put("/pools", poolid=plan.left_pool, vms=plan.vmid, delete=True)


def _apply_power_state(api: Api, plan: GuestPlan, *, is_outdated: bool) -> Guest:
    """C(is_outdated): the guest needs a restart for a change that Proxmox does not list as pending."""
    guest, seconds = plan.guest, plan.after.startup.down
    if plan.to_set.running:
        return power.start_stopped(api, guest)
    if plan.to_set.running is False:
        return power.stop(api, guest, seconds)
    may_restart = plan.existing and plan.existing.running and plan.wanted.restart
    if may_restart and (is_outdated or _has_pending_changes(api, guest)):
        # the next run could not tell that a restart for such a change is still due
        if not is_outdated:
            require_reader()
        return power.restart(api, guest, seconds)
    return guest


def _has_pending_changes(api: Api, guest: Guest) -> bool:
    return any("pending" in row or row.get("delete") for row in api.get(f"{guest.path}/pending"))
