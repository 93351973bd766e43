# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The data of a guest that its backups leave out.

vzdump ends OK without them: get_backup_volumes in PVE/QemuConfig.pm, and mountpoint_backup_enabled in PVE/LXC/Config.pm.
"""

from __future__ import annotations

from collections.abc import Iterable

from ..core.findings import listed
from ..core.grouping import Sentence
from ..guest_config.guest import Guest
from ..view.cluster import ClusterView
from .saved import Saved, Volume

# a running container takes no change of a mount point (vmconfig_hotplug_pending in PVE/LXC/Config.pm)
DECIDE = "Set backup: true, or backup: false to leave it out on purpose, and restart the container"


def in_force(view: ClusterView, guest: Guest) -> Saved:
    """Return the configuration that a backup would go by: the one without pending changes."""
    return Saved.of(guest.kind.type, view.guests.read_config(guest, current=True).settings)


def _with_data(guest: Saved) -> list[Volume]:
    unused_efi = guest.settings.get("bios") != "ovmf"
    return [
        one for one in guest.volumes if not (one.cdrom or one.cloud_init or (unused_efi and one.slot == "efidisk0"))
    ]


def _included(guest: Saved, volume: Volume) -> bool:
    if guest.type == "qemu":
        return volume.backup is not False
    return volume.slot == "rootfs" or bool(volume.storage and volume.backup)


def left_out(guest: Saved) -> list[Volume]:
    """Return the volumes and bind mounts that a backup of this configuration lacks."""
    return [one for one in _with_data(guest) if not _included(guest, one)]


def undecided(guest: Saved) -> list[Volume]:
    """Return the volumes that are only left out because that is Proxmox's default for mount points."""
    return [one for one in left_out(guest) if one.storage and one.backup is None]


def missing(guest: Saved, backup: Saved) -> list[Volume]:
    """Return the volumes that a new backup of the guest would have, and this one lacks."""
    held = {one.slot for one in _with_data(backup) if _included(backup, one)}
    return [one for one in _with_data(guest) if _included(guest, one) and one.slot not in held]


def lost(guest: Saved, backup: Saved) -> list[Volume]:
    """Return the volumes that the removal of the guest destroys, and this backup lacks."""
    return [one for one in (*left_out(guest), *missing(guest, backup)) if one.storage]


def sentence(title: str, volumes: Iterable[object]) -> str:
    return f"Backups of {title} leave out {listed(map(str, volumes))}"


def warning(vmid: int, title: str, volumes: Iterable[object], ending: str = "") -> Sentence:
    general = sentence("each of the guests {}", ["some of its volumes"])
    return Sentence(sentence(title, volumes) + ending, str(vmid), general + ending)
