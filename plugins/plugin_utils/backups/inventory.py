# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Read pve_backup_storages together with the variables of the backup servers."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import replace
from typing import Any

from ..common import aliases
from .key_files import Decrypt
from .storages import STORAGES, Server, Storage, storages


def read_storages(
    config: Iterable[object], hostvars: Mapping[str, Any], user: str, cluster: str = "", decrypt: Decrypt | None = None
) -> list[Storage]:
    """The filters pass variables as the user wrote them."""
    rows = aliases.of_variable(STORAGES, [one for one in config if isinstance(one, Mapping)])
    names = {str(one["host"]) for one in rows if one.get("host")}
    # hostvars has an undefined value, and no KeyError, for a host that there is not
    servers = {name: Server.read(name, hostvars[name] if name in hostvars else None) for name in names}
    return [replace(one, decrypt=decrypt) for one in storages(rows, servers, user, cluster)]
