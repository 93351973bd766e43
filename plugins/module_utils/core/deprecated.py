# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The names of earlier releases, and what they are called today. They are deprecated, and stay.

docs/deprecated.md lists them for users, together with the deprecated modules, filters and entry points.
"""

from __future__ import annotations

import re

from .findings import Finding

VARIABLES = {
    "pve_ceph_config": "pve_ceph_settings",
    "pve_mapping_config": "pve_mapping_resources",
    "pve_storage_config": "pve_storage_definitions",
}
# Their role defaults only exist so that an inventory can refer to them. Unless it sets one, it counts as not set.
ONLY_FOR_REFERENCES = (
    *VARIABLES,
    *VARIABLES.values(),
    *("pbs_server_packages", "pve_ceph_release", "pve_ha_watchdog", "pve_host_packages"),
    *("pve_base_guests", "pve_host_repository", "pbs_server_repository", "pve_ceph_repository"),
    *("pve_ceph_crush_rules", "pve_ceph_pools", "pve_ceph_filesystems", "pve_ceph_rgw_users", "pve_ceph_rgw_buckets"),
    *("pve_guests", "pve_guest_vms", "pve_guest_containers"),
    *("pve_guest_images", "pve_guest_snippets", "pve_guest_firewalls"),
)
# What a run leaves behind, as variables or as artifacts that AWX passes to the next job
RESULTS = {
    "pbs_server_tokens_made": "pbs_server_result",
    "pve_access_tokens_made": "pve_access_result",
    "pve_preflight": "proxmox_preflight",
}


def cluster_keys(unfinished: str | None) -> dict[str, object]:
    """Of C(node.cluster) of M(baremetal.proxmox.node_info)."""
    return {"half_joined": unfinished is not None, "half": unfinished}


def finding_keys(finding: Finding) -> dict[str, str]:
    """Of C(findings) of M(baremetal.proxmox.validate_inventory)."""
    parts = re.fullmatch(r"expected (.+?), found (.+)", finding.problem, re.DOTALL)
    expected, found = parts.groups() if parts else ("a valid value", finding.problem)
    return {"variable": finding.path, "expected": expected, "found": found, "advice": finding.hint}
