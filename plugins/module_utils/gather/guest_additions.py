# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""How a guest differs from the one that its item would create, in the settings that the item does not enforce."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from copy import deepcopy
from dataclasses import dataclass

from ..api.connection import Api
from ..core.findings import Invalid
from ..definitions.changes import Present, Wanted
from ..definitions.resource import Item
from ..guest_config.options import parse_options
from ..guests.common import ManagedGuest
from ..guests.options.definition import is_copy
from ..guests.options.notes import mark_unfinished
from ..guests.options.tags import select_own_tags
from ..guests.planning.merge import MergeRules, merge_item
from ..guests.slots import given, is_rounded, number_of_bytes
from ..resources.records import Records
from ..view.cluster import ClusterView

Keys = tuple[str, ...]

# Proxmox chooses them: create_vm in PVE/API2/Qemu.pm, create_efidisk in PVE/QemuServer/OVMF.pm, PVE/LXC/Setup.pm
_CHOSEN = {
    "qemu": re.compile(r"vmgenid|smbios1\.uuid|(efidisk|tpmstate)\.size|efidisk\.ms_cert|.*\.(macaddr|format)"),
    "lxc": re.compile(r"ostype|arch|.*\.hwaddr"),
}
# Proxmox derives them from an OCI image (PVE/LXC/Create.pm)
_OF_OCI_IMAGE = re.compile(r"entrypoint|env|cmode|lxc|networks\.\w+\.host_managed")
# They are not in a guest's configuration. A pool lists its own guests.
_NO_SETTINGS = re.compile(r"running|pool|.*\.import_from")
_DEFAULT_NAME = re.compile(r"CT\d+|Copy-of-VM-.*")
_MACHINE_VERSION = re.compile(r"^pc-(q35|i440fx)-\d[^,]*")
_BUSES = ("ide", "scsi", "virtio", "sata")


def settings(present: Present) -> Item:
    """Return the values without the tags that the maintenance of a node gives its guests."""
    if "tags" in present.values:
        return {**present.values, "tags": select_own_tags(present.values["tags"]) or None}
    return present.values


@dataclass(frozen=True)
class GuestComparison:
    """C(source): the guest that C(item) clones, if it exists."""

    api: Api
    guest: ManagedGuest
    item: Wanted
    present: Present
    source: Present | None

    @property
    def lacks_source(self) -> bool:
        """Whether any setting may come from a source that cannot be read."""
        return is_copy(self.item.values) and self.source is None

    def paths(self) -> Iterator[Keys]:
        """Yield the keys that lead to each differing value."""
        expected, found = self._predict_new_guest(), settings(self.present)
        _align_cloud_init(expected, found)
        devices = {part.option for part in self.guest.parts if not part.single}
        for one in self.guest.fields:
            if one.transient or one.once or one.secret:
                continue
            default = {} if one.option in (*devices, "smbios1") else one.default
            wanted, actual = (_get_or_default(side, one.option, default) for side in (expected, found))
            for path, new, old in compare_leaves((one.option,), wanted, actual):
                if self._is_difference(path, new, old, expected):
                    yield _widen_to_drive(path, found)

    def is_from_image(self, option: str) -> bool:
        is_oci = str(self.item.values.get("ostemplate")).endswith(".tar")
        return is_oci and bool(_OF_OCI_IMAGE.fullmatch(option))

    def _predict_new_guest(self) -> Item:
        values, inherited = self.item.values, {}
        if self.source:
            notes = mark_unfinished(None, values.get(self.guest.kind.name_setting))
            inherited = {**settings(self.source), "template": False, "running": False, "description": notes}
            inherited.pop(self.guest.kind.name_setting, None)
        try:
            prepared = merge_item(
                self.guest, values, deepcopy(inherited) or None, MergeRules(view=ClusterView(self.api))
            )
        except Invalid:
            # the item only describes a guest that exists
            prepared = values
        return {**inherited, "description": None, **prepared}

    def _is_difference(self, path: Keys, new: object, old: object, expected: Item) -> bool:
        """C(new): the value of a new guest. C(old): that of the existing one."""
        place = ".".join(path)
        if _CHOSEN[self.guest.kind.type].fullmatch(place) or _NO_SETTINGS.fullmatch(place) or self.is_from_image(place):
            return False
        if path[-1] == "storage" and new and old:
            # without move_volumes, a run leaves a volume where it is
            return not (self.source and old == self.item.values.get("storage"))
        if self._is_enforced(path):
            return False
        if old is None:
            return new != "disk" and self._was_created_here()
        if path[-1] == "size":
            return self._was_resized(path, new, str(old), expected)
        return not self._is_filled_in(place, new, old, expected)

    def _is_enforced(self, path: Keys) -> bool:
        """The plan compares these."""
        initial = self.item.values.get("create_only") or ()
        value: object = self.item.values
        for length, key in enumerate(path, 1):
            if ".".join(path[:length]) in initial or not isinstance(value, Mapping) or key not in value:
                return False
            value = value[key]
            if value is None:
                return True
        # a run keeps the other entries of some lists
        return not isinstance(value, list) or len(value) >= len(self.present.values.get(path[0]) or ())

    def _was_created_here(self) -> bool:
        """An adopted guest has never had the built-in defaults, so nobody has removed them."""
        return (
            bool(parse_options(self.item.values).list_origins()) or self.item.key in Records(self.api, "guests").names()
        )

    def _was_resized(self, path: Keys, new: object, old: str, expected: Item) -> bool:
        image = given(expected.get("disks")).get(path[-2], {}).get("import_from")
        if new is None and image:
            new = self._read_size(image)
            if new and number_of_bytes(old) < number_of_bytes(new):
                # the image has been replaced since
                return False
        return new is not None and not is_rounded(old, str(new))

    def _read_size(self, volume: str) -> str | None:
        stored = ClusterView(self.api).storages.find_volume(self.present.raw["location"], volume)
        return f"{stored.size // 1024}K" if stored and stored.size else None

    def _is_filled_in(self, place: str, new: object, old: object, expected: Item) -> bool:
        if place == self.guest.kind.name_setting:
            return bool(_DEFAULT_NAME.fullmatch(str(old)))
        if place == "description" and self.source:
            return old == self.source.values.get(place)
        if place == "machine" and str(expected.get("ostype")).startswith("w"):
            # check_and_pin_machine_string in PVE/QemuServer/Machine.pm
            return _MACHINE_VERSION.sub(r"\1", str(old)).replace("i440fx", "pc") == (new or "pc")
        if place == "boot" and isinstance(old, list):
            orders = [new] if isinstance(new, list) else map(_default_boot_order, (expected, self.present.values))
            # Proxmox appends the CD drives that are added later
            return any(old[:1] == order[:1] and set(order) <= set(old) for order in orders)
        return False


def _align_cloud_init(expected: Item, found: Item) -> None:
    """Move the expected cloud-init drive to the actual slot. The module chooses it, by settings that may have changed."""
    new, old = _find_cloud_init(expected), _find_cloud_init(found)
    if new and old and old not in expected["disks"]:
        expected["disks"] = {old if slot == new else slot: drive for slot, drive in expected["disks"].items()}


def _find_cloud_init(values: Item) -> str | None:
    for slot, drive in given(values.get("disks")).items():
        if drive.get("media") == "cloudinit":
            return slot
    return None


def _get_or_default(values: Item, option: str, default: object) -> object:
    value = values.get(option)
    return default if value is None else value


def compare_leaves(path: Keys, new: object, old: object) -> Iterator[tuple[Keys, object, object]]:
    if isinstance(new, Mapping) and isinstance(old, Mapping):
        for key in {**new, **old}:
            yield from compare_leaves((*path, key), new.get(key), old.get(key))
    elif new != old:
        yield path, new, old


def _widen_to_drive(path: Keys, found: Item) -> Keys:
    """An entry that gives only one key of a CD or cloud-init drive describes a disk."""
    if path[0] == "disks" and "media" in given(found.get("disks")).get(path[1], ()):
        return path[:2]
    return path


def _default_boot_order(values: Item) -> list[str]:
    """Return the first disk, CD drive and interface (get_default_bootdevices in PVE/QemuServer.pm)."""
    disks, drives = [], []
    described = given(values.get("disks"))
    for slot in sorted(described, key=_rank_slot):
        if described[slot].get("media") in ("cdrom", "cloudinit"):
            drives.append(slot)
        else:
            disks.append(slot)
    networks = sorted(given(values.get("networks")), key=_rank_slot)
    return [*disks[:1], *drives[:1], *networks[:1]]


def _rank_slot(slot: str) -> tuple[int, int]:
    bus = slot.rstrip("0123456789")
    return (*_BUSES, "net").index(bus), int(slot.removeprefix(bus))
