# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The calls of cluster_gate. They belong to the change that they guard, and are no lines of their own."""

from __future__ import annotations

from .context import Data, Host
from .model import Call


def call(host: Host, state: str, **options: object) -> Call:
    ceph = host.values.pick(accept="pve_ceph_health_accept", patience="pve_ceph_health_timeout")
    return Call({"state": state, **(ceph if state in ("entered", "left") else {}), **options}, ())


def reboot(seconds: int) -> Data:
    """Options of ansible.builtin.reboot. /etc/pve/local is writable only with quorum."""
    return {"reboot_timeout": seconds, "test_command": "stat -c %A /etc/pve/local | grep -q '^.rw'"}
