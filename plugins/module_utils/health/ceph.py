# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The health checks of Ceph that only report our own settings."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from ..machine.answer import CephInfo


def own(ceph: CephInfo, flags: Mapping[str, bool], maintenance: Collection[str]) -> list[str]:
    """Return the checks that only report the flags of the inventory, or those of the nodes in maintenance."""
    declared = {name for name, value in flags.items() if value}
    declared |= {"pauserd", "pausewr"} if "pause" in declared else set()
    buckets = {*maintenance, *(osd["bucket"] for osd in ceph.get("osds", ()) if osd["host"] in maintenance)}
    found = []
    for check in (ceph.get("health") or {}).get("checks", ()):
        if check["check"] == "OSDMAP_FLAGS" and set(check["summary"].split()[0].split(",")) <= declared:
            found.append(check["check"])
        elif check["check"] == "OSD_FLAGS" and check["detail"]:
            hosts = (re.fullmatch(r"host (\S+) has flags noout", line) for line in check["detail"])
            found += [check["check"]] if all(one and one[1] in buckets for one in hosts) else []
    return found
