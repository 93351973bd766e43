# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Content types of storages that stand for a part of another one (content_allows in PVE/Storage/Common.pm)."""

from __future__ import annotations

from ..core.parsers import read_list

SINCE = (9, 2, 29)
GENERIC = {"vm-vol": "images", "vm-state": "images", "ct-vol": "rootdir"}
_DISKS = {"images": "vm-vol", "rootdir": "ct-vol"}


def takes(content: object, wanted: str) -> bool:
    """Whether a storage can hold a new volume. V(images) means disks here, which V(vm-state) does not allow."""
    return not {wanted, _DISKS.get(wanted, wanted)}.isdisjoint(read_list(content or ""))


def generic(content: object) -> set[str]:
    """Return the content types under which a storage lists its volumes."""
    return {GENERIC.get(str(one), str(one)) for one in read_list(content or "")}


def is_for_guests(content: object) -> bool:
    return not generic(content).isdisjoint(("images", "rootdir"))
