# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the removal of OSDs has to know of the other nodes. No other comparison of OSDs gets this file."""

from __future__ import annotations

from ...api.client import Client
from ...api.connection import Api
from ...machine.machine import Machine
from ...view.cluster import ClusterView


def list_in_maintenance(client: Client, machine: Machine) -> list[str]:
    return sorted(ClusterView(Api(client), machine).maintenance.keys() - {machine.hostname})
