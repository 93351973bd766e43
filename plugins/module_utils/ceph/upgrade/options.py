# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The options of C(ceph_upgrade)."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal

from ...apt.ceph_releases import CHOICES
from ...definitions.option import option

Stage = Literal["check", "download", "begin", "packages", "mon", "mgr", "osd", "mds", "rgw", "finish"]


@dataclass(frozen=True, kw_only=True)
class CephUpgradeOptions:
    release: str = option(choices=CHOICES)
    """Ceph release to upgrade to."""
    step: Stage = "check"
    """V(check) fails if the upgrade is not possible, and changes nothing.

    V(download) downloads the packages, and V(packages) installs them. Run both on every host.

    V(begin) records the upgrade in the cluster, sets C(noout), and reduces each file system to one metadata server. Run it on
    one node.

    V(mon), V(mgr), V(osd), V(mds) and V(rgw) restart the daemons of this host and wait for them. See RV(turns).

    V(finish) sets C(require-osd-release), and restores C(noout), C(max_mds) and C(allow_standby_replay). Run it on one
    node."""
    hosts: dict[str, str] | None = None
    """Inventory names of the hosts that take part, by their short host names.

    An old daemon on any other host is an error, or a warning if it is an object gateway."""
    repository_url: str | None = None
    """URL of the repository that will be used. It is refused if it names another release."""
    accept: list[str] = option([])
    """Health checks that do not stop the upgrade."""
    timeout: int = 600
    """Time limit in seconds for each wait. Check mode does not wait."""
