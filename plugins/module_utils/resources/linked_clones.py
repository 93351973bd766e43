# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The linked clones that keep a template from being removed or migrated (volume_is_base_and_used in PVE/Storage.pm)."""

from __future__ import annotations

from collections.abc import Iterable

from ..api.connection import Api
from ..core.errors import ApiError
from .volume_ids import VolumeId


def of_template(api: Api, node: str, settings: Iterable[str]) -> list[str]:
    """Return the VMIDs that depend on a guest. C(settings): its volume IDs, or the texts of its devices.

    Clones on LVM-thin and Btrfs do not depend on their template. A storage that cannot be listed is left to Proxmox.
    """
    bases: dict[str, list[str]] = {}
    for setting in settings:
        volume = VolumeId.in_setting(setting)
        if volume and volume.is_base:
            bases.setdefault(volume.storage, []).append(f"{volume.text}/")
    found = set()
    for storage, prefixes in sorted(bases.items()):
        try:
            rows = api.get(f"/nodes/{node}/storage/{storage}/content")
        except ApiError:
            continue
        found |= {str(row["vmid"]) for row in rows if row["volid"].startswith(tuple(prefixes))}
    return sorted(found, key=int)


def templates_of(settings: Iterable[str]) -> set[str]:
    """Return the VMIDs on which a guest with these devices depends."""
    volumes = map(VolumeId.in_setting, settings)
    return {volume.template for volume in volumes if volume and volume.template}
