# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The options of the module C(node_sdn)."""

from __future__ import annotations

from dataclasses import dataclass

from ..definitions.option import option


@dataclass(frozen=True, kw_only=True)
class NodeSdnOptions:
    dhcp: bool = False
    """Prepare for DHCP even if no applied zone has it yet."""
    verify: bool = False
    """Fail unless the node has all bridges, tunnels, DHCP servers and BGP sessions of SDN. Skipped in check mode."""
    known: dict[str, str] = option({})
    """Problems that O(verify) accepts, as a reason for each health ID."""
    timeout: int = 60
    """Seconds that O(verify) waits for the BGP sessions."""
