# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Where Proxmox keeps the secrets that its API never returns, for C(Field.stored). Only root on that host can read them."""

from __future__ import annotations

import base64
import json
import re

from ...machine.machine import Machine
from .applied import Place, Read, Row


def to_base64(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def in_file(path: str) -> Read:
    """C(path) has C({}) for the identifier."""
    return lambda machine, name, _row: machine.read(path.format(name))


def in_json(path: str) -> Read:
    return lambda machine, name, _row: json.loads(machine.read(path) or "{}").get(name)


def in_section(path: str, key: str) -> Read:
    """For the files of proxmox-section-config. A key that is repeated gives one line for each value."""

    def read(machine: Machine, name: str, _row: Row) -> str | None:
        section = re.search(rf"(?m)^[\w-]+: *{re.escape(name)} *\n((?:[ \t].*\n?)*)", machine.read(path) or "")
        values = re.findall(rf"(?m)^[ \t]+{re.escape(key)}[ \t]+(.*)$", section[1]) if section else []
        return "\n".join(sorted(values)) or None

    return read


def read_user_hash(machine: Machine, userid: str, _row: Row) -> str | None:
    """See PVE/Auth/PVE.pm and PAM.pm of pve-access-control, and src/auth.rs of proxmox-backup."""
    name, _at, realm = userid.rpartition("@")
    if realm == "pbs":
        return in_json("/etc/proxmox-backup/shadow.json")(machine, name, {})
    text = machine.read("/etc/shadow" if realm == "pam" else "/etc/pve/priv/shadow.cfg") or ""
    found = re.search(rf"(?m)^{re.escape(name)}:([^:\n]*)", text)
    return found[1] if found else None


def read_storage_password(machine: Machine, storage: str, row: Row) -> str | None:
    """See CIFSPlugin.pm, ESXiPlugin.pm and PBSPlugin.pm of pve-storage."""
    text = machine.read(f"/etc/pve/priv/storage/{storage}.pw")
    return text.removeprefix("password=") if text and row.get("type") == "cifs" else text


def read_keyring(machine: Machine, storage: str, row: Row) -> str | None:
    """See ceph_create_keyfile in PVE/CephConfig.pm of pve-storage."""
    return machine.read(f"/etc/pve/priv/ceph/{storage}.{'secret' if row.get('type') == 'cephfs' else 'keyring'}")


def read_cloud_init_password(machine: Machine, vmid: str, row: Row) -> str | None:
    """A pending value counts, and that of a snapshot does not."""
    text = machine.read(f"/etc/pve/nodes/{row.get('location')}/qemu-server/{vmid}.conf") or ""
    current, *sections = re.split(r"(?m)^(?=\[)", text)
    pending = [section for section in sections if section.upper().startswith("[PENDING]")]
    values = re.findall(r"(?m)^cipassword: *(.*)$", "".join([current, *pending]))
    return values[-1] if values else None


def read_fingerprint(machine: Machine, storage: str, row: Row) -> str | None:
    """The API shows the fingerprint of an encryption key, or 1 for a key without one."""
    if str(row.get("encryption-key")) != "1":
        return row.get("encryption-key")
    return identify_key(machine.read(f"/etc/pve/priv/storage/{storage}.enc") or "")


def identify_key(text: str) -> str:
    try:
        key = json.loads(text)
        return str(key.get("fingerprint") or json.dumps(key, sort_keys=True))
    except (ValueError, AttributeError):
        return text


USER_PASSWORD = Place(read_user_hash, hashed=True, personal=True)
