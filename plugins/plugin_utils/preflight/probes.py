# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""List addresses and names to test from a machine. The filter preflight_targets documents the arguments."""

from __future__ import annotations

from typing import Any

from .network import targets


def preflight_targets(hostvars: Any, host: str, members: list[str], facts: str, networks: dict) -> dict[str, Any]:
    known = {name: (hostvars[name].get(facts) or {}).get("facts") or {} for name in members}
    main = {name: hostvars[name].get("ansible_host", name) for name in members}
    links = {name: hostvars[name].get("pve_cluster_links") or [] for name in members}
    wanted = targets(host, known, networks, links, main)
    return {
        "targets": wanted,
        "names": [hostvars[name].get("pve_host_name") or name.partition(".")[0] for name in members if known[name]],
        "addresses": sorted({target["address"] for target in wanted}),
    }
