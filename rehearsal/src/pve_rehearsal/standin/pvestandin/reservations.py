# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The VMID of a new guest is taken before its task starts (create_and_lock_config of PVE/AbstractConfig.pm)."""

from __future__ import annotations

from . import configs, guests, paths, pvefiles
from .errors import Failure

_LOCKED = "lock: create\n"
_KINDS = {"qmcreate": "qemu", "vzcreate": "lxc"}


def reserve(kind: str, node: str, vmid: str) -> None:
    with configs.exclusive(kind, vmid):
        if known := pvefiles.guests().get(vmid):
            new, old = (configs.SORTS[one].title for one in (kind, known["type"]))
            raise Failure(f"unable to create {new} {vmid} - {old} {vmid} already exists on node '{known['node']}'")
        name = guests.file(node, vmid, kind)
        paths.pve(name).parent.mkdir(parents=True, exist_ok=True)
        pvefiles.write(name, _LOCKED)


def release(task: str, node: str, vmid: str) -> None:
    """After a task of this type has failed."""
    name = guests.file(node, vmid, _KINDS[task])
    if paths.pve(name).exists() and paths.pve(name).read_text() == _LOCKED:
        pvefiles.remove(name)
