# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The options of C(node_iscsi)."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal

from ...definitions.option import option


@dataclass(frozen=True, kw_only=True)
class Target:
    target: str
    """Name of the target, such as V(iqn.2026-01.org.example:san)."""
    portals: list[str] | None = None
    """IP addresses of the target, each with an optional port. Required unless the login is absent."""
    username: str | None = None
    """CHAP user of this host. Without it, credentials that this module has not set are left alone."""
    password: str | None = option(None, no_log=True)
    """CHAP secret of this host. If omitted, the host keeps the secret that it has for that user."""
    target_username: str | None = None
    """CHAP user with which the target has to authenticate itself (mutual CHAP)."""
    target_password: str | None = option(None, no_log=True)
    """CHAP secret of the target. If omitted, the host keeps the secret that it has for that user."""
    state: Literal["present", "absent"] = "present"
    """V(absent) logs out of all portals and deletes their records, unless a storage or a disk is in use."""


@dataclass(frozen=True, kw_only=True)
class IscsiOptions:
    config: list[Target] = option(origin="pve_storage_iscsi_logins")
    """List of targets."""
    removed_storages: list[str] = option([])
    """Storages that an earlier task removes. Check mode ignores them."""
