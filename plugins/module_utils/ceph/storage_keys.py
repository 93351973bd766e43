# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The copies of Ceph's keys that the cluster's storages use (ceph_connect_option in PVE/CephConfig.pm).

Proxmox copies a key once, when the storage is created. While a new key is staged, Ceph accepts both (pveceph.adoc).
"""

from __future__ import annotations

import errno
from collections.abc import Iterator
from dataclasses import dataclass

from ..machine.files import write
from ..machine.machine import Machine
from ..machine.storage_file import STORAGES, read_sections
from . import conf
from .connection import Ceph, CephError

ADMIN = "client.admin"
_ADMIN_KEYRING = "/etc/pve/priv/ceph.client.admin.keyring"
_SUFFIXES = {"rbd": "keyring", "cephfs": "secret"}


@dataclass(frozen=True)
class KeyCopy:
    """C(is_managed): the storage names no monitors, so Proxmox has made the copy, unless somebody gave it a key."""

    storage: str
    path: str
    user: str
    is_managed: bool

    @property
    def is_keyring(self) -> bool:
        """CephFS has the bare key."""
        return self.path.endswith(".keyring")

    @property
    def is_renewable(self) -> bool:
        return self.is_managed and self.user == ADMIN

    def read_key(self, machine: Machine) -> str:
        text = machine.read(self.path) or ""
        return _find_key(text, self.user) if self.is_keyring else text.strip()

    def renew(self, machine: Machine) -> None:
        """As ceph_create_keyfile, from the keyring with which this node has reached Ceph."""
        keyring = machine.read(_ADMIN_KEYRING) or ""
        write(machine.path(self.path), keyring if self.is_keyring else f"{_find_key(keyring, ADMIN)}\n", 0o600)


def _find_key(keyring: str, user: str) -> str:
    return conf.parse(keyring).get(user, {}).get("key", "")


def list_copies(machine: Machine) -> Iterator[KeyCopy]:
    """Yield the existing files of the storages on the cluster's own Ceph. Without cephx, they do not matter."""
    common = conf.parse(machine.read(conf.PATH) or "").get("global", {})
    if common.get("auth_client_required") == "none":
        return
    own_monitors = set(conf.addresses(common.get("mon_host", "")))
    for storage in read_sections(machine, STORAGES):
        monitors = storage.options.get("monhost")
        if storage.kind not in _SUFFIXES or (monitors and own_monitors.isdisjoint(conf.addresses(monitors))):
            continue
        path = f"/etc/pve/priv/ceph/{storage.name}.{_SUFFIXES[storage.kind]}"
        if machine.lstat(path) is not None:
            yield KeyCopy(storage.name, path, f"client.{storage.options.get('username', 'admin')}", not monitors)


def list_stale(machine: Machine, ceph: Ceph) -> list[KeyCopy]:
    copies = list(list_copies(machine))
    valid = {user: _read_valid_keys(ceph, user) for user in sorted({copy.user for copy in copies})}
    return [copy for copy in copies if copy.read_key(machine) not in valid[copy.user]]


def has_valid_admin_keyring(machine: Machine, ceph: Ceph) -> bool:
    """ceph.conf may name another keyring, so a working connection does not tell."""
    return _find_key(machine.read(_ADMIN_KEYRING) or "", ADMIN) in _read_valid_keys(ceph, ADMIN)


def _read_valid_keys(ceph: Ceph, user: str) -> set[str]:
    try:
        entries = ceph.command("auth get", entity=user)
    except CephError as error:
        if error.errno != errno.ENOENT:
            raise
        return set()
    return {entry[name] for entry in entries for name in ("key", "pending_key") if entry.get(name)}
