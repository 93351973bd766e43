# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Creates a guest. What its first call cannot set follows in a second step, before its first start."""

from __future__ import annotations

from dataclasses import replace

from ...control import power
from ...definitions.changes import Change
from ...guest_config.guest import VM, Guest
from ...guest_config.options import GuestOptions, parse_options
from ...guest_config.values import get_table, get_text
from ...view.cluster import ClusterView
from .. import foreign
from ..options import cloud_init, notes
from ..options.definition import Values
from ..options.device_text import format_device
from ..options.vm_devices import DRIVE, EFI, NETWORK
from ..planning.defaults import NEW_VM
from .clone import create_clone
from .devices import format_new_devices
from .formats import add_format, add_formats
from .session import Form, Session, prepare_first_start, write_text
from .template import convert_to_template
from .update import complete_guest


def create_guest(session: Session, change: Change, form: Form) -> None:
    wanted = parse_options(change.goal.values)
    session.new_vmids.add(change.key)
    if not wanted.node and (wanted.source or not wanted.clone):
        # somebody has removed the guest since its update was planned
        values = {**change.goal.values, "node": session.api.client.node}
        change = replace(change, wanted=replace(change.goal, values=values))
    if wanted.source:
        _import_vm(session, change.key, change.goal.values)
    elif wanted.clone:
        create_clone(session, change)
    else:
        later = _list_later_options(wanted, form)
        if session.kind is VM:
            change = add_formats(session.api, session.definition, change)
        _create_from_options(session, change, {name: form[name] for name in form if name not in later})
        if not later:
            return
    complete_guest(session, change)
    prepare_first_start(session.api, change.key)


def _list_later_options(wanted: GuestOptions, form: Form) -> set[str]:
    """A VM has to find its hashed password and its whole disk at the first start.

    An OCI image overwrites some settings of the first call (PVE/LXC/Create.pm).
    """
    if cloud_init.is_clear_text(wanted.cipassword):
        return {"running", "template", cloud_init.PASSWORD}
    if any(drive.import_from for drive in wanted.drives.values()):
        return {"running", "template"}
    if wanted.ostemplate.endswith(".tar") or wanted.lxc or "env" in form:
        return {"running", "template", "env"}
    return set()


def _create_from_options(session: Session, change: Change, form: Form) -> None:
    api, wanted = session.api, parse_options(change.goal.values)
    guest = Guest(change.key, session.kind, wanted.node)
    settings = {name: form[name] for name in session.definition.select_plain_settings(form)}
    mark = _mark_if_unfinished(wanted, get_text(form, "description"))
    devices = format_new_devices(session.definition, change.to_set)
    api.post(
        f"/nodes/{guest.node}/{guest.kind.type}", vmid=guest.vmid, pool=form.get("pool"), **(settings | mark), **devices
    )
    prepare_first_start(api, guest.vmid)
    if "running" in form and wanted.running:
        guest_after_start = power.start_stopped(api, guest)
        if mark:
            write_text(api, guest_after_start, "description", get_text(form, "description"))
    if "template" in form and wanted.template:
        convert_to_template(api, guest)


def _mark_if_unfinished(wanted: GuestOptions, description: str) -> Form:
    """Return the parameter that marks a new guest, if later calls apply options of C(create_only)."""
    if wanted.create_only and (wanted.is_copy or _has_later_initial_option(wanted)):
        return {"description": notes.mark_unfinished(description, wanted.name)}
    return {}


def _has_later_initial_option(wanted: GuestOptions) -> bool:
    paths = wanted.create_only
    if "running" in paths and wanted.running:
        return True
    if cloud_init.is_clear_text(wanted.cipassword) and (cloud_init.PASSWORD in paths or "template" in paths):
        return True
    return any(disk.import_from and f"{disk.option}.size" in paths for disk in wanted.disks.values())


def _import_vm(session: Session, vmid: str, values: Values) -> None:
    api, wanted, source = session.api, parse_options(values), get_table(values, "source")
    view, parts = ClusterView(api), {part.option: part for part in session.definition.parts}
    description = view.storages.describe_import(wanted.node, str(source["volume"]))
    disks, networks = foreign.devices(description, source, values)
    form: Form = {}
    for slot, keys in disks.items():
        form[slot] = format_device(VM, parts["disks"], add_format(view, wanted.node, slot, DRIVE.read(keys)))
    for slot, keys in networks.items():
        form[slot] = format_device(VM, parts["networks"], NETWORK.read(keys))
    if "efidisk0" in get_table(description, "disks"):
        keys = EFI.read({"storage": source["storage"], "efitype": "4m", **get_table(values, "efidisk")})
        form["efidisk0"] = format_device(VM, parts["efidisk"], add_format(view, wanted.node, "efidisk0", keys))
    form |= foreign.missing_hardware(description, {**NEW_VM, **values})
    form["import-working-storage"] = source.get("working_storage")
    if wanted.name:
        form["name"] = wanted.name
    form |= _mark_if_unfinished(wanted, get_text(foreign.settings(description, ()), "description"))
    api.post(f"/nodes/{wanted.node}/qemu", vmid=vmid, **foreign.settings(description, form), **form)
