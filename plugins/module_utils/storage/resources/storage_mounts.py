# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Settings that Proxmox only uses when it mounts a storage (activate_storage of the NFS, CIFS and CephFS plugins)."""

from __future__ import annotations

from collections.abc import Iterator

from ...core.findings import Finding, listed
from ...definitions.changes import Change

_USED_FOR_MOUNTING = {
    "nfs": ("options",),
    "cifs": ("options", "smbversion", "subdir", "username", "domain", "password"),
    "cephfs": ("options", "subdir", "fs-name", "fuse", "monhost", "username", "keyring"),
    "glusterfs": ("server", "server2"),
}
# Only a new definition has other values for these. Proxmox unmounts nothing when it deletes the old one.
_SOURCE = ("server", "export", "share", "volume", "path")


def warn_of_old_mounts(change: Change) -> Iterator[Finding]:
    """Disabling a storage does not unmount it, so a disabled one counts, too."""
    if change.present is None or change.present.label not in _USED_FOR_MOUNTING:
        return
    path = change.present.raw.get("path") or f"/mnt/pve/{change.key}"
    hint = (
        f"On each node, stop what uses the storage and run 'umount {path}', or reboot. Proxmox then mounts it by itself"
    )
    options = _USED_FOR_MOUNTING[change.present.label]
    if change.action == "update":
        changed = [name for name in options if name in (*change.to_set, *change.to_unset)]
        if changed:
            problem = f"the nodes keep the old {listed(changed)} until they mount {change.key} again"
            yield change.finding("", problem, hint, warning=True)
    elif change.action == "recreate":
        before, after = change.present.values, change.to_set
        changed = [name for name in _SOURCE if name in after and after[name] != before.get(name)]
        what = listed(changed) if changed and change.label == change.present.label else "mount"
        problem = f"the nodes keep the old {what} until they mount {change.key} again"
        problem += ", and running guests keep their files open there"
        yield change.finding("", problem, f"{hint}. If it has mounted the new share on top, unmount both", warning=True)
