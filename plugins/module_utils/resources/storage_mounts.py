# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Settings that Proxmox only uses when it mounts a storage (activate_storage of the NFS, CIFS and CephFS plugins)."""

from __future__ import annotations

from collections.abc import Iterator

from ..core.changes import Change
from ..core.findings import Finding, listed

_USED_FOR_MOUNTING = {
    "nfs": ("options",),
    "cifs": ("options", "smbversion", "subdir", "username", "domain", "password"),
    "cephfs": ("options", "subdir", "fs-name", "fuse", "monhost", "username", "keyring"),
    "glusterfs": ("server", "server2"),
}


def warn_of_old_mounts(change: Change) -> Iterator[Finding]:
    """Disabling a storage does not unmount it, so a disabled one counts, too."""
    if change.action != "update" or change.present is None:
        return
    changed = [
        name for name in _USED_FOR_MOUNTING.get(str(change.label), ()) if name in (*change.to_set, *change.to_unset)
    ]
    if changed:
        path = change.present.raw.get("path") or f"/mnt/pve/{change.key}"
        problem = f"the nodes keep the old {listed(changed)} until they mount {change.key} again"
        hint = f"On each node, stop what uses the storage and run 'umount {path}', or reboot. Proxmox then mounts it by itself"
        yield change.finding("", problem, hint, warning=True)
