# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The SSH host key with which the other nodes recognize this one (PVE/SSHInfo.pm, PVE/Cluster/Setup.pm)."""

from __future__ import annotations

import re

from ..machine.machine import Machine

_KEY = re.compile(r"\b(?:ssh|ecdsa)-\S+ (AAAA\S+)")


def find_outdated_file(machine: Machine) -> str | None:
    """Return the file in which the cluster has the key of this node, if it has none of its present keys."""
    if machine.read("/etc/pve/corosync.conf") is None:
        return None
    path = f"/etc/pve/nodes/{machine.hostname}/ssh_known_hosts"
    published = set(_KEY.findall(machine.read(path) or ""))
    present: set[str] = set()
    for name in machine.listdir("/etc/ssh"):
        if re.fullmatch(r"ssh_host_\w+_key\.pub", name):
            present.update(_KEY.findall(machine.read(f"/etc/ssh/{name}") or ""))
    if published and present and not published & present:
        return path
    return None
