# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The SSH keys of the nodes' root accounts, as lines of type, data and comment."""

from __future__ import annotations

from collections.abc import Collection

from ..machine.machine import Machine

OWN_KEY = "/root/.ssh/id_rsa.pub"
# Every node adds its key. Proxmox VE removes none, so those of earlier installations stay (PVE/Cluster/Setup.pm).
_OF_CLUSTER = "/etc/pve/priv/authorized_keys"


def list_root_keys(machine: Machine, nodes: Collection[str]) -> list[str]:
    """The file of the cluster also has the keys of people, which their comments tell apart."""
    keys = (machine.read(OWN_KEY) or "").splitlines()[:1]
    comments = [[f"root@{node}"] for node in nodes]
    if nodes:
        keys += [line for line in (machine.read(_OF_CLUSTER) or "").splitlines() if line.split()[2:] in comments]
    return sorted({" ".join(line.split()) for line in keys})
