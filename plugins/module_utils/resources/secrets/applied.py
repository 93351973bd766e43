# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tells whether a secret that the API never returns has to be written.

A stored secret is compared directly. For a hash, for a password that its owner may change, and for a run through C(api_host), a
record has a salted, slow hash of the value that was last applied.
"""

from __future__ import annotations

import ctypes
import hashlib
import os
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from functools import cache, cached_property
from typing import Any
from urllib.parse import quote

from ...api.connection import Api
from ...core.errors import ProxmoxError
from ...core.grouping import some
from ...definitions.changes import Change, Present
from ...definitions.resource import Field, Resource
from ...machine.machine import MARKS, Machine
from ..records import Records

# Several times the cost of the SHA-256 crypt hashes that Proxmox keeps in the same directory
_ROUNDS = 50_000
# In place of a digest
_UNKNOWN = ""
_SERVER_CONFIG = "/etc/proxmox-backup"
Row = Mapping[str, Any]
# From the identifier of an item and its row in the API, the stored text. None: no secret is set.
Read = Callable[[Machine, str, Row], "str | None"]


@dataclass(frozen=True)
class Place:
    """C(encode): returns the text that C(read) finds for a value.

    C(hashed): that may also be its crypt(3) hash. C(personal): its owner may choose another one, which then stays.
    C(precious): why only C(update_password: always) replaces it.
    """

    read: Read
    encode: Callable[[Any], str] = str
    hashed: bool = False
    personal: bool = False
    precious: str = ""

    @staticmethod
    def open_record(resource: Resource, api: Api, warn: Callable[[str], None]) -> AppliedSecrets:
        """Through its fields, so that only a module with such secrets gets this file."""
        return AppliedSecrets(resource, api, warn)


class _Record(Records):
    """On the host that runs the module, which is the controller if there is an C(api_host)."""

    def __init__(self, api: Api, resource: Resource) -> None:
        super().__init__(api, "secrets")
        self._is_of_server = resource.module.startswith("pbs_")
        if api.host:
            state = os.environ.get("XDG_STATE_HOME") or os.path.expanduser("~/.local/state")
            self._directory = f"{state}/baremetal-proxmox/secrets/{quote(api.host, safe='')}"
        elif self._is_of_server:
            self._directory = f"{MARKS}/secrets"

    @cached_property
    def available(self) -> bool:
        if self._api.host:
            return True
        return self.machine.lstat(_SERVER_CONFIG) is not None if self._is_of_server else super().available


@cache
def _stretch(text: str, salt: str) -> bytes:
    """Many guests may have the same password."""
    return hashlib.pbkdf2_hmac("sha256", text.encode(), salt.encode(), _ROUNDS)


def _has_hash(password: str, hashed: str) -> bool:
    """Python has no module for crypt(3) any more."""
    crypt = ctypes.CDLL("libcrypt.so.1").crypt
    crypt.restype = ctypes.c_char_p
    return hashed.startswith("$") and crypt(password.encode(), hashed.encode()) == hashed.encode()


class AppliedSecrets:
    """Those of one module. Only C(announce) and C(save) write."""

    def __init__(self, resource: Resource, api: Api, warn: Callable[[str], None]) -> None:
        self._resource, self._api, self._warn = resource, api, warn
        self._record = _Record(api, resource)
        self._is_changed = False
        self._unproven: dict[str, None] = {}

    @cached_property
    def _data(self) -> dict[str, Any]:
        return {"salt": os.urandom(16).hex(), "applied": {}, **self._record.read(self._resource.module)}

    def has(self, secret: Field, present: Present) -> bool:
        """Return whether a value was recorded."""
        return self._name(secret, present.key) in self._data["applied"]

    def is_set(self, secret: Field, present: Present) -> bool:
        return self._record.available and self._read(secret, present) is not None

    def differs(self, secret: Field, value: Any, present: Present) -> bool:
        if not self._record.available:
            return False
        place: Place = secret.stored
        text, stored = place.encode(value), self._read(secret, present)
        if stored is not None and stored.strip() == text.strip():
            return False
        recorded = self._data["applied"].get(self._name(secret, present.key))
        if recorded == self._digest(place, text, stored):
            return False
        if place.hashed and stored and _has_hash(text, stored):
            self.remember(secret, value, present)
            return False
        if place.precious and stored is None:
            # the marker of the API is all that a controller has
            return str(present.raw.get(secret.name)) != "1"
        may_have_one = bool(stored or self._api.host)
        if place.personal and recorded is None and may_have_one:
            # nobody knows which side is newer
            self.remember(secret, value, present)
            self._unproven[present.key] = None
            return False
        return True

    def _read(self, secret: Field, present: Present) -> str | None:
        if self._api.host:
            return None
        place: Place = secret.stored
        return place.read(self._record.machine, self._resource.place(present.key)[1], present.raw)

    def _name(self, secret: Field, identity: str) -> str:
        """Each node has its own Linux accounts."""
        is_local = identity.endswith("@pam") and not self._api.host
        return f"{identity} {secret.option}" + (f" {self._api.client.node}" if is_local else "")

    def _digest(self, place: Place, text: str, stored: str | None) -> str:
        """It covers the stored text, so that a change by hand is drift."""
        covered = "" if place.personal else stored or ""
        return hashlib.sha256(_stretch(text, self._data["salt"]) + covered.encode(errors="replace")).hexdigest()[:32]

    def remember(self, secret: Field, value: Any, present: Present) -> None:
        place: Place = secret.stored
        text, stored = place.encode(value), self._read(secret, present)
        if stored is None or stored.strip() != text.strip():
            self._data["applied"][self._name(secret, present.key)] = self._digest(place, text, stored)
            self._is_changed = True

    def announce(self, changes: Iterable[Change]) -> None:
        """Save that these secrets are about to change, or what a killed run has written would pass for its owner's choice."""
        for change in changes if self._record.available else ():
            for secret in map(self._resource.field, change.to_set):
                if secret.stored and (secret.stored.personal or self._api.host):
                    self._data["applied"][self._name(secret, change.key)] = _UNKNOWN
                    self._is_changed = True
        self.save()

    def note(self, changes: Iterable[Change], after: Mapping[str, Present]) -> None:
        """Remember the secrets that these changes have written, and forget those of removed items."""
        for change in changes if self._record.available else ():
            if change.action == "delete":
                self._forget(change.key)
            for secret in map(self._resource.field, change.to_set):
                if secret.stored and change.key in after:
                    self.remember(secret, change.to_set[secret.name], after[change.key])

    def _forget(self, identity: str) -> None:
        applied = self._data["applied"]
        for name in [name for name in applied if name.startswith(f"{identity} ")]:
            del applied[name]
            self._is_changed = True

    def warn_of_unproven(self) -> None:
        if self._unproven:
            self._warn(
                f"The password of {some(list(self._unproven))} is not known to be the given one, and stays, because its owner may"
                " have chosen it. To set the given one, run once with update_password: always. A later change of it is applied."
            )
            self._unproven.clear()

    def save(self) -> None:
        if not self._is_changed:
            return
        try:
            self._record.write(self._resource.module, self._data)
        except (ProxmoxError, OSError) as error:
            self._warn(f"Cannot record which secrets were applied: {error}")
        self._is_changed = False
