# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The links of the running corosync."""

from __future__ import annotations

from ..cluster.membership import corosync_status
from ..machine.machine import Machine


def links(machine: Machine) -> dict[tuple[int, int], bool]:
    """Whether each link is connected, by the node ID of the peer and the number of the link."""
    found = corosync_status(machine)[0]
    return {(peer["nodeid"], link["number"]): peer["connected"] for link in found for peer in link["peers"]}
