# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Rules between the options of one item. They need no cluster, so the validation of an inventory runs them, too."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator

from ...core.findings import Finding, Invalid, expected, missing
from ...definitions.kinds import option_name
from ...guest_config.guest import VM
from ...guest_config.options import GuestOptions, ImportSource
from ...storage.resources.storage import Storage
from ..options.definition import GuestDefinition
from ..options.vm_devices import MODELS
from ..planning.arm import LOST_EFI_SETTINGS


def check_item(definition: GuestDefinition, item: GuestOptions, given: Collection[str]) -> Iterator[Finding]:
    """C(given): the names of all its options, including those that are null."""
    for disk in item.disks.values():
        if disk.source and disk.storage:
            yield Finding(f"{disk.option}.storage", "cannot be combined with source")
        if disk.source and disk.size:
            yield Finding(f"{disk.option}.size", "cannot be combined with source")
    if item.template and item.running:
        yield Finding("running", "a template cannot run")
    yield from _check_create_only(definition, item, given)
    if definition.kind is VM:
        yield from _check_vm(item)
    elif not item.is_copy:
        yield from _check_container(item)


def advise_on_item(item: GuestOptions) -> Iterator[Finding]:
    if item.bios == "ovmf" and "efidisk0" not in item.disks and not item.is_copy:
        yield Finding("efidisk", LOST_EFI_SETTINGS, warning=True)


def check_balloon(item: GuestOptions) -> Iterator[Finding]:
    """VFIO locks all memory of a VM, because its device may write anywhere."""
    has_pci_device = any(device.option == "pci" for device in item.passthrough.values())
    if has_pci_device and item.balloon and item.balloon != item.memory:
        problem = "a PCI device locks all memory of the VM, so the node gets none back, while the guest may lose some"
        yield Finding("balloon", problem, "Remove balloon, or set it to 0", warning=True)


def _check_create_only(definition: GuestDefinition, item: GuestOptions, given: Collection[str]) -> Iterator[Finding]:
    """A mistyped path would leave its option enforced."""
    options = [field.option for field in definition.fields]
    patterns = list(options)
    for part in definition.parts:
        keys = "|".join(map(option_name, part.entry.keys))
        if part.single:
            patterns.append(rf"{part.option}(\.({keys}))?")
        else:
            patterns.append(rf"{part.option}\.{part.slot}(\.({keys}))?")
    for path in item.create_only:
        option = path.partition(".")[0]
        is_unused = option in options and option not in given
        if not is_unused and not re.fullmatch("|".join(patterns), path):
            yield Finding("create_only", missing("option", path, options))


def _check_vm(item: GuestOptions) -> Iterator[Finding]:
    if item.source:
        yield from _check_import_source(item.source)
    for drive in item.drives.values():
        if not (drive.holds_data or drive.is_cd_drive or drive.is_cloud_init):
            yield Finding(f"{drive.option}.media", "expected cdrom or cloudinit")
        if drive.file and not drive.is_cd_drive:
            yield Finding(
                f"{drive.option}.file", "only valid with media cdrom", "For an image to copy, use import_from"
            )
    for nic in item.nics.values():
        if nic.model and nic.model not in MODELS:
            yield Finding(f"networks.{nic.slot}.model", f"expected one of {', '.join(MODELS)}")
    if not item.is_copy:
        yield from _check_required_vm_keys(item)
    # 486 is a type
    if item.cpu.isdecimal() and item.cpu != "486":
        problem = f"expected a CPU type such as host, found '{item.cpu}'"
        yield Finding("cpu", problem, "For the number of CPUs, use cores")


def _check_required_vm_keys(item: GuestOptions) -> Iterator[Finding]:
    for device in item.passthrough.values():
        if device.option == "virtiofs" and not device.mapping:
            yield Finding(f"virtiofs.{device.slot}.dirid", "required")
    for slot, cpus in item.numa_cpus.items():
        if not cpus:
            yield Finding(f"numa_nodes.{slot}.cpus", "required")


def _check_import_source(source: ImportSource) -> Iterator[Finding]:
    """The storage of the volume becomes part of an API path."""
    if not source.volume:
        yield Finding("source.volume", "required")
    if not source.storage:
        yield Finding("source.storage", "required")
    if source.volume and not re.fullmatch(rf"(?:{Storage.key.pattern}):.+", source.volume):
        yield expected("a volume such as local:import/erp.ova", source.volume).inside("source.volume").finding
    for key, storage in (("storage", source.storage), ("working_storage", source.working_storage)):
        try:
            if storage:
                Storage.key.read(storage)
        except Invalid as error:
            yield error.inside(f"source.{key}").finding


def _check_container(item: GuestOptions) -> Iterator[Finding]:
    for disk in item.disks.values():
        if disk.slot != "rootfs" and not disk.mount_path:
            yield Finding(f"{disk.option}.mp", "required")
    for nic in item.nics.values():
        if not nic.name:
            yield Finding(f"networks.{nic.slot}.name", "required")
    for device in item.passthrough.values():
        if not device.path:
            yield Finding(f"devices.{device.slot}.path", "required")
