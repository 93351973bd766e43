# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What Ceph's maps and systemd say about daemons, for those who only read."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from . import conf

# ActiveState of a unit whose daemon runs or is starting
RUNNING = frozenset({"active", "activating", "reloading"})


def managers(dump: Mapping[str, Any]) -> dict[str, str]:
    """Return the states in C(mgr dump) by name."""
    found = {one["name"]: "standby" for one in dump.get("standbys", [])}
    return {**found, dump["active_name"]: "active"} if dump.get("active_name") else found


def metadata_servers(dump: Mapping[str, Any]) -> dict[str, str]:
    """Return the states in C(fs dump) by name."""
    ranked = [one for filesystem in dump["filesystems"] for one in filesystem["mdsmap"]["info"].values()]
    return {one["name"]: one["state"] for one in [*dump["standbys"], *ranked]}


def addresses_of(mon: Mapping[str, Any]) -> list[str]:
    """Of a monitor in C(quorum_status), without ports."""
    vector = mon.get("public_addrs", {}).get("addrvec") or [{"addr": mon.get("public_addr") or mon.get("addr", "")}]
    return list(dict.fromkeys(one for entry in vector for one in conf.addresses(str(entry["addr"]))))
