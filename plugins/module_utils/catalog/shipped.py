# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""All that batch.py imports by name. Ansible ships only files that an import statement names."""

from __future__ import annotations

from ..access.pool_run import PoolModule
from ..access.syncing import RealmModule
from ..backups.retention_run import RetentionModule
from ..backups.storage_run import StorageModule
from ..firewall.guest_run import GuestFirewallModule
from ..guests.image_files.run import ImageModule
from ..guests.run import GuestModule
from ..ha.expansion import Expansion
from ..ha.run import HaModule
from ..sdn.run import SdnModule
from .all import RESOURCES

__all__ = [
    "RESOURCES",
    "Expansion",
    "GuestFirewallModule",
    "GuestModule",
    "HaModule",
    "ImageModule",
    "PoolModule",
    "RealmModule",
    "RetentionModule",
    "SdnModule",
    "StorageModule",
]
