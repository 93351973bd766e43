# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What Proxmox does not know about a guest or an image: where it came from. One small file for each, in the cluster file system.

Unlike the notes of a guest, these files are not changed by a restore, a rollback or a clone. The API cannot reach them.
"""

from __future__ import annotations

import json
from dataclasses import asdict, dataclass, field
from functools import cached_property
from typing import Any

from ..api.connection import Api
from ..core.errors import writing
from ..core.formats import Format
from ..machine.files import write
from ..machine.machine import Machine

_PRIVATE = "/etc/pve/priv"
_FORMATS = {subject: Format() for subject in ("guests", "images", "rebuilds", "tokens", "secrets", "replication")}


class Records:
    """C(subject): V(guests), V(images), V(rebuilds), V(tokens), V(secrets) or V(replication)."""

    def __init__(self, api: Api, subject: str) -> None:
        self.machine = Machine()
        self._api = api
        self._directory = f"{_PRIVATE}/baremetal-proxmox-{subject}"
        self._format = _FORMATS[subject]

    @cached_property
    def available(self) -> bool:
        return not self._api.host and self._api.installed and self.machine.lstat(_PRIVATE) is not None

    def names(self) -> set[str]:
        if not self.available:
            return set()
        return {name.removesuffix(".json") for name in self.machine.listdir(self._directory)}

    def path(self, name: str) -> str:
        return f"{self._directory}/{name}.json"

    def read(self, name: str) -> dict[str, Any]:
        """Return nothing for a file that is missing or damaged. Raise C(NewerFormat) for that of a later release."""
        if not self.available:
            return {}
        try:
            data = json.loads(self.machine.read(self.path(name)) or "{}")
            return self._format.migrate(data, self.path(name)) if data else {}
        except ValueError:
            return {}

    def write(self, name: str, data: dict[str, Any]) -> None:
        """Do nothing without the cluster file system, whose mount point has to stay empty."""
        if not self.available:
            return
        # a file of a later release stays
        self.read(name)
        file = self.machine.path(self.path(name))
        with writing(file):
            file.parent.mkdir(parents=True, exist_ok=True)
        write(file, json.dumps(self._format.stamp(data)) + "\n", 0o600)

    def drop(self, name: str) -> None:
        file = self.machine.path(self.path(name))
        with writing(file):
            file.unlink(missing_ok=True)


@dataclass
class Build:
    """How a guest was created, at C(time). C(request): its option C(rebuild) then. Both are seconds since the epoch.

    C(sources): by the option that named them. C(versions): of those that are downloaded images.
    C(marks): what tells this guest from a later one with its VMID. C(disks): the slots that a VM had.
    C(keys): a digest of the SSH keys of a container.
    """

    time: int = 0
    request: int = 0
    sources: dict[str, str] = field(default_factory=dict)
    versions: dict[str, str] = field(default_factory=dict)
    marks: list[str] = field(default_factory=list)
    disks: list[str] = field(default_factory=list)
    keys: str = ""

    @classmethod
    def read(cls, records: Records, vmid: str) -> Build:
        """Return an empty one if the record is lost."""
        data = records.read(vmid)
        empty = asdict(cls())
        known = {name: data[name] for name in empty.keys() & data.keys()}
        if not all(isinstance(value, type(empty[name])) for name, value in known.items()):
            return cls()
        return cls(**known)

    def write(self, records: Records, vmid: str) -> None:
        records.write(vmid, asdict(self))
