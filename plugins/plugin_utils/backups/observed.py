# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the backup servers and the cluster report about the storages."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from .storages import Storage


@dataclass(frozen=True)
class Observed:
    """C(fingerprints) and C(tokens), with their comments, are by server.

    C(storages): from M(storage_pbs_info) by name, None if the cluster has not been asked yet.
    C(keys): by storage, those of the backups in its namespace, or None if they cannot be read. Only for some storages.
    """

    fingerprints: Mapping[str, str | None] = field(default_factory=dict)
    tokens: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    storages: Mapping[str, Any] | None = None
    keys: Mapping[str, Sequence[str] | None] = field(default_factory=dict)

    @classmethod
    def read(cls, servers: Sequence[Mapping[str, Any]], storages: Mapping[str, Any] | None) -> Observed:
        """C(servers): the results of a loop of M(pbs_info) over the servers."""
        return cls(
            fingerprints={str(one["item"]): one.get("fingerprint") for one in servers},
            tokens={str(one["item"]): one.get("tokens") or {} for one in servers},
            storages=storages,
        )

    def state(self, storage: Storage) -> Mapping[str, Any]:
        """Return what the cluster reports of a storage, empty if nothing."""
        found = (self.storages or {}).get(storage.name)
        return found if isinstance(found, Mapping) else {}
