# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a user can ask of the move of a node to another address."""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True, kw_only=True)
class AddressOptions:
    fqdn: str
    """Name of the node, with its domain if it has one."""
    address: str
    """The new address, which an interface of the node must have."""
    patience: int = 600
    """Time in seconds to wait for tasks, HA and quorum."""
