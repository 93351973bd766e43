# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Cloud-init settings that Proxmox stores, but that do not reach the VM, or that make it a new one (PVE/QemuServer/Cloudinit.pm).

The instance ID is a hash of the user data and the network data, unless a snippet has the metadata.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from ...core.findings import Finding
from ...guest_config.options import GuestOptions
from ...view.cluster import ClusterView
from ..options.cloud_init import NEW_INSTANCE
from ..planning.plan import GuestPlan

_USER = ("ciuser", "cipassword", "sshkeys", "ciupgrade")
_NETWORK = ("ipconfig", "nameserver")
_ALL = (*_USER, *_NETWORK, "searchdomain", "citype", "cicustom")
_IN_INSTANCE_ID = {
    "user": {"name", "searchdomain", *_USER},
    "network": {"searchdomain", "networks", "citype", *_NETWORK},
}


def check_cloud_init(plan: GuestPlan, _view: ClusterView) -> Iterator[Finding]:
    if not plan.after.cloud_init_slots:
        hint = "Add one with disks: {scsi30: {media: cloudinit}}, or configure this inside the VM"
        for path in _list_paths(plan.wanted, _ALL):
            # Proxmox stores it for a drive that is added later
            yield from plan.warn_of_own_unused(path, "the VM has no cloud-init drive", hint, is_harmless=True)
        return
    yield from _check_second_drive(plan)
    yield from _check_snippets(plan)
    yield from _check_interfaces(plan)
    yield from _check_format(plan)


def _list_paths(wanted: GuestOptions, options: Iterable[str]) -> Iterator[str]:
    """Yield those of these options that the item sets."""
    for option in options:
        if option == "ipconfig":
            yield from _list_address_paths(wanted)
        elif option in wanted.stated:
            yield option


def _list_address_paths(wanted: GuestOptions) -> Iterator[str]:
    for slot, addresses in wanted.ipconfig.items():
        for key, value in addresses.keys.items():
            if value is not None:
                yield f"ipconfig.{slot}.{key}"


def _check_second_drive(plan: GuestPlan) -> Iterator[Finding]:
    """Proxmox refuses it even in the call that removes the first one (create_disks in PVE/API2/Qemu.pm)."""
    old_slots = plan.before.cloud_init_slots
    first = (old_slots or plan.after.cloud_init_slots)[0]
    whom = "the VM"
    if old_slots and plan.is_new:
        whom = "the source of the clone"
    for slot in plan.after.cloud_init_slots:
        if slot != first and slot not in old_slots:
            problem = f"{whom} has a cloud-init drive in {first}, and Proxmox allows only one"
            yield plan.refuse(f"disks.{slot}", problem, f"Use {first}, or remove that drive in an earlier run")


def _check_snippets(plan: GuestPlan) -> Iterator[Finding]:
    if plan.after.citype == "opennebula":
        return
    replaced: dict[str, tuple[str, ...]] = {"user": _USER, "network": _NETWORK}
    if _has_cloudbase(plan.after):
        # Cloudbase-Init finds them in the metadata
        replaced |= {"user": ("ciuser", "ciupgrade"), "meta": ("cipassword", "sshkeys")}
    hints = {"user": "Put the setting into the snippet, or pass the snippet as vendor data"}
    for data in plan.after.snippets:
        for path in _list_paths(plan.wanted, replaced.get(data, ())):
            if path != "ciuser" or not plan.only_describes(path):
                reason = f"the snippet in cicustom replaces the {data} data"
                yield from plan.warn_of_unused(path, reason, hints.get(data, ""))


def _has_cloudbase(guest: GuestOptions) -> bool:
    return guest.is_windows and guest.citype in ("", "configdrive2")


def _check_interfaces(plan: GuestPlan) -> Iterator[Finding]:
    interfaces = set(plan.after.nics)
    if plan.existing:
        # a device that cannot be read still occupies its slot
        interfaces.update(plan.existing.omitted)
    for path in _list_address_paths(plan.wanted):
        slot = path.split(".")[1]
        interface = slot.replace("ipconfig", "net")
        if slot in plan.after.ipconfig and interface not in interfaces:
            yield from plan.warn_of_own_unused(path, f"the VM has no interface {interface}")


def _check_format(plan: GuestPlan) -> Iterator[Finding]:
    if plan.after.citype == "opennebula":
        for path in _list_paths(plan.wanted, ["cicustom", "ciupgrade"]):
            yield from plan.warn_of_unused(path, "the format opennebula has no place for it")
    # only a fixed address has a prefix
    has_fixed_address = any("/" in nic.ip + nic.ip6 for nic in plan.after.ipconfig.values())
    if _has_cloudbase(plan.after) and not has_fixed_address:
        for path in _list_paths(plan.wanted, ["nameserver"]):
            yield from plan.warn_of_own_unused(path, "Windows only gets it together with a fixed address")


def check_instance_id(plan: GuestPlan, _view: ClusterView) -> Iterator[Finding]:
    before, after = plan.before, plan.after
    if plan.action != "update" or plan.is_unfinished or not before.cloud_init_slots:
        return
    if before.template or before.is_windows:
        return
    snippets = _select_instance_snippets(after)
    causes: set[str] = set()
    for data, options in _IN_INSTANCE_ID.items():
        if data not in snippets and "meta" not in snippets:
            causes |= options & plan.changed
    if _list_configured_macs(before) == _list_configured_macs(after):
        causes.discard("networks")
    if snippets != _select_instance_snippets(before):
        causes.add("cicustom")
    if causes:
        yield plan.warn("", f"{NEW_INSTANCE}, because of the change to {', '.join(sorted(causes))}")


def _select_instance_snippets(guest: GuestOptions) -> dict[str, str]:
    snippets = guest.snippets
    if "meta" in snippets:
        return {"meta": snippets["meta"]}
    snippets.pop("vendor", None)
    return snippets


def _list_configured_macs(guest: GuestOptions) -> dict[str, str | None]:
    addresses = guest.list_mac_addresses()
    return {slot: addresses.get(slot.replace("ipconfig", "net")) for slot in guest.ipconfig}


def check_drive_bus(plan: GuestPlan, _view: ClusterView) -> Iterator[Finding]:
    """The check of a new clone does this with its source."""
    if not (plan.is_removal or (plan.is_new and plan.wanted.clone)):
        yield from warn_of_hidden_drives(plan, plan.before)


def warn_of_hidden_drives(plan: GuestPlan, original: GuestOptions) -> Iterator[Finding]:
    """Warn of a drive on an AHCI controller. C(original): the existing VM, or the source of a clone."""
    known = []
    result = plan.after
    if plan.existing:
        known = _list_drives_on_ahci(original)
    else:
        drives = {**original.drives}
        for slot, drive in plan.to_set.drives.items():
            if drive.media or slot not in drives:
                drives[slot] = drive
        for slot in plan.to_set.removed_slots:
            drives.pop(slot, None)
        ostype, machine = plan.to_set.ostype or original.ostype, plan.to_set.machine or original.machine
        result = GuestOptions(ostype=ostype, machine=machine, disks=drives)
    for slot in _list_drives_on_ahci(result):
        if slot not in known:
            problem = "cloud kernels may have no driver for this bus, and then get no address or keys"
            yield plan.warn(f"disks.{slot}", problem, "Put the cloud-init drive in scsi30")


def _list_drives_on_ahci(guest: GuestOptions) -> list[str]:
    """On q35, that controller also has the IDE slots."""
    slots = []
    for slot in sorted(guest.cloud_init_slots):
        is_on_ahci = slot.startswith("sata") or (slot.startswith("ide") and "q35" in guest.machine)
        if is_on_ahci and not guest.is_windows:
            slots.append(slot)
    return slots
