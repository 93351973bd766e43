# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""How a clone gets to its node (clone_vm in PVE/API2/Qemu.pm and PVE/API2/LXC.pm, PVE/QemuMigrate.pm).

Proxmox only clones to another node if all storages are shared. Any other clone takes a detour: it is made beside its source, and
migrated while it is off. That copies local volumes as they are, so it cannot take a linked clone or convert to or from ZFS.
The call that clones takes only one storage and one format.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, replace

from ...guest_config import storage_types
from ...guest_config.devices import Disk
from ...guest_config.guest import CONTAINER, GuestKind
from ...guest_config.options import GuestOptions
from ...view.cluster import ClusterView


@dataclass(frozen=True)
class CloneRoute:
    """C(source): the guest to copy, with its node. C(wanted): the item of the clone."""

    kind: GuestKind
    source: GuestOptions
    wanted: GuestOptions
    view: ClusterView

    @property
    def target(self) -> str:
        return self.wanted.node or self.source.node

    @property
    def disk_storages(self) -> dict[str, str]:
        """The storages of the source's disks, by slot."""
        return {slot: disk.storage for slot, disk in self.source.disks.items() if _is_copied(disk) and disk.holds_data}

    @property
    def volume_storages(self) -> dict[str, str]:
        """The same, with those of its cloud-init drives."""
        storages = self.disk_storages
        for slot in self.source.cloud_init_slots:
            if _is_copied(self.source.disks[slot]):
                storages[slot] = self.source.disks[slot].storage
        return storages

    @property
    def is_full(self) -> bool:
        """Whether the clone gets copies of the volumes."""
        return self._has_to_be_full or not self._proxmox_can_link()

    @property
    def is_linkable(self) -> bool:
        return self._storages_can_link and (self._has_to_be_full or self._proxmox_can_link())

    @property
    def needs_source(self) -> bool:
        """Whether the clone keeps its source from being removed."""
        return not self.is_full and any(abilities.needs_base for abilities in self._list_disk_abilities())

    @property
    def storage(self) -> str | None:
        """Where the volumes end up. None for the storages of the source."""
        if self.is_full and self.wanted.storage:
            return self.wanted.storage
        return None

    @property
    def moves_later(self) -> bool:
        if not self.storage or self.target == self.source.node:
            return False
        return not self.is_usable(self.storage, self.source.node)

    @property
    def takes_detour(self) -> bool:
        if self.target == self.source.node:
            return False
        involved = list(self.volume_storages.values())
        if self.storage and self.kind is CONTAINER:
            involved = [self.storage]
        elif self.storage:
            involved.append(self.storage)
        return bool(self.select_local(involved)) or self.moves_later

    @property
    def stranded_storages(self) -> list[str]:
        """The storages of the source that the target cannot use."""
        return sorted(name for name in set(self.volume_storages.values()) if not self.is_usable(name, self.target))

    @property
    def first_storage(self) -> str | None:
        """The storage for the call that clones."""
        if self.moves_later:
            return None
        return self.storage

    @property
    def first_format(self) -> str | None:
        """The format for the call that clones a VM, which applies to all its volumes."""
        if self._travels_raw:
            return "raw"
        if self._has_qcow2_devices(self.storage) and self.volume_storages != self.disk_storages:
            # Proxmox cannot copy a cloud-init drive to LVM as qcow2 (clone_disk in PVE/QemuServer.pm)
            return None
        return self._choose_format(self.storage, self.wanted.drives.values())

    @property
    def is_scattered(self) -> bool:
        """Whether some volumes have to move after the call that clones."""
        return any(self.find_final_storage(slot) != self._find_common_storage(slot) for slot in self.volume_storages)

    def find_final_storage(self, slot: str) -> str:
        own = self._select_enforced_keys(slot).storage
        if own and self.is_full and self._takes_volumes(own):
            return own
        return self._find_common_storage(slot)

    def find_moved_format(self, slot: str) -> str | None:
        """Return the format for a volume of a VM that moves to its storage after the call that clones."""
        if not self.is_full:
            return None
        storage, disk = self.find_final_storage(slot), self._select_enforced_keys(slot)
        if slot in self.source.cloud_init_slots and self._has_qcow2_devices(storage):
            return "raw"
        return disk.format or self._choose_format(storage, self.wanted.drives.values())

    def find_final_format(self, slot: str) -> str | None:
        """Return the format that a volume gets, or None for that of its original."""
        storage = self.find_final_storage(slot)
        if not self.view.storages.get(storage).preferred_format:
            return "raw"
        if not self.is_full:
            return "qcow2"
        if storage == (self.first_storage or self.volume_storages[slot]):
            return self.first_format
        return self.find_moved_format(slot)

    def select_local(self, storages: Iterable[str]) -> list[str]:
        """A storage that the same run has yet to define is not judged."""
        return [name for name in storages if self.view.storages.get(name).is_local]

    def is_usable(self, storage: str, node: str) -> bool:
        return self.view.storages.get(storage).is_defined_for(node) and not self.view.storages.is_only_elsewhere(
            node, storage
        )

    @property
    def _has_to_be_full(self) -> bool:
        if self.wanted.full or not self.source.template or not self._storages_can_link:
            return True
        return self.target != self.source.node and bool(self.select_local(self.disk_storages.values()))

    @property
    def _storages_can_link(self) -> bool:
        return all(self.kind.type in abilities.linked_clones for abilities in self._list_disk_abilities())

    def _proxmox_can_link(self) -> bool:
        """Proxmox also knows the storages of other vendors, but only answers for what is a template already.

        Its answer includes the TPM state, which is never linked.
        """
        template = self.view.guests.by_vmid.get(self.wanted.clone)
        if "tpmstate0" in self.disk_storages or not (template and template.is_template):
            return True
        return self.view.guests.has_feature(template.on(self.source.node), "clone")

    def _list_disk_abilities(self) -> list[storage_types.Abilities]:
        """Even a linked clone copies the TPM state."""
        found = []
        for slot, storage in self.disk_storages.items():
            abilities = self.view.storages.get(storage).abilities
            if abilities and slot != "tpmstate0":
                found.append(abilities)
        return found

    def _find_common_storage(self, slot: str) -> str:
        return self.storage or self.volume_storages[slot]

    def _select_enforced_keys(self, slot: str) -> Disk:
        """Return what the item says about a copied volume. The keys in C(create_only) are meant for an added one."""
        disk = self.wanted.disks.get(slot, Disk(slot))
        if f"{disk.option}.storage" in self.wanted.create_only:
            disk = replace(disk, storage="")
        if f"{disk.option}.format" in self.wanted.create_only:
            disk = replace(disk, format="")
        return disk

    def _takes_volumes(self, name: str) -> bool:
        storage = self.view.storages.get(name)
        if not storage.is_known:
            return True
        return storage.is_enabled_on(self.target) and storage.takes(self.kind) and self.is_usable(name, self.target)

    def _choose_format(self, storage: str | None, drives: Iterable[Disk]) -> str | None:
        formats = {drive.format for drive in drives if drive.format}
        if not storage or len(formats) > 1:
            return None
        if formats:
            return formats.pop()
        return self.view.storages.get(storage).preferred_format

    @property
    def _travels_raw(self) -> bool:
        """A migration copies qcow2 only from one directory to another."""
        if not (self.takes_detour and self.is_full):
            return False
        if self.moves_later and self.stranded_storages and not self._receives_qcow2(self.storage):
            return True
        first_storages = list(self.disk_storages.values())
        if self.first_storage:
            first_storages = [self.first_storage]
        return any(map(self._has_qcow2_devices, self.select_local(first_storages)))

    def _receives_qcow2(self, storage: str | None) -> bool:
        abilities = self.view.storages.get(storage or "").abilities
        return abilities is not None and storage_types.QCOW2 in abilities.streamed

    def _has_qcow2_devices(self, storage: str | None) -> bool:
        """Return whether a storage keeps qcow2 on block devices, as LVM with volume chains does."""
        abilities = self.view.storages.get(storage or "").abilities
        return abilities is not None and storage_types.QCOW2 in abilities.formats and not self._receives_qcow2(storage)


def _is_copied(disk: Disk) -> bool:
    return bool(disk.storage) and not disk.has_disc
