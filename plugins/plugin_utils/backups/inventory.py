# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Read pve_backup_storages together with the variables of the backup servers."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from .key_files import Decrypt
from .storages import Server, Storage, storages


def read_storages(
    config: Sequence[Mapping[str, Any]],
    hostvars: Mapping[str, Any],
    user: str,
    cluster: str = "",
    decrypt: Decrypt | None = None,
) -> list[Storage]:
    """C(hostvars): the values of those backup servers that the inventory has."""
    servers = {name: Server.read(name, values) for name, values in hostvars.items()}
    return [replace(one, decrypt=decrypt) for one in storages(config, servers, user, cluster)]
