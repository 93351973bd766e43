# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Takes the declared readings of the stand-in's nodes, and judges them as verify.yml does."""

from __future__ import annotations

from ansible_collections.baremetal.proxmox.plugins.module_utils.api.client import Client
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.check import Consumer
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.sources import guests
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.sources.probe import Probe
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.table import Examination
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine


def problems(cluster):
    """Return the sentences about guests by their IDs."""
    examination = Examination(Consumer.VERIFY)
    for node in (one for one in cluster.nodes if one not in cluster.offline):
        machine = Machine(cluster.base / node)
        machine.hostname = node
        machine.services = lambda names: dict.fromkeys(names, "active")
        probe = Probe(machine)
        probe.connect = lambda: Client(cluster)
        for source in guests.SOURCES:
            for reading in source.parse({"readings": list(source.export(probe))}):
                examination.judge(reading, node)
    return {one.id: str(one) for one in examination.problems}
