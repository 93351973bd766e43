# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Settings that an existing pool or OSD lacks. They hold up no other work, so a run with a verification only fails there."""

from __future__ import annotations

from typing import Literal

from ...module_utils.health.rows.disks import MISMATCH
from . import health_policy
from .context import Host
from .recovering import is_recovering


def choose(host: Host) -> Literal["fail", "warn"]:
    """Return C(on_mismatch) of ceph_osd, node_storage and pbs_disk for this run."""
    is_verified_later = host.run.planning or host.run.variables.get("__pve_site")
    is_waived = any(name.partition("/")[0] == MISMATCH for name in health_policy.known(host))
    return "warn" if is_verified_later or is_waived or is_recovering(host) else "fail"
