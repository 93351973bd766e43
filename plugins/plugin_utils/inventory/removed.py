# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Variables that the collection has removed. Every playbook and role refuses them, so that none is silently ignored."""

from __future__ import annotations

from collections.abc import Container, Iterator

from ...module_utils.core.findings import Finding

# What to do instead, by variable
REMOVED = {
    "pve_ceph_config": "Rename it to `pve_ceph_settings`",
    "pve_ha_watchdog": "Rename it to `pve_host_watchdog`",
    "pve_mapping_config": "Rename it to `pve_mapping_resources`",
    "pve_storage_config": "Rename it to `pve_storage_definitions`",
}


def find_removed(host: str, variables: Container[str]) -> Iterator[Finding]:
    for variable, replacement in REMOVED.items():
        if variable in variables:
            yield Finding(variable, "this variable has been removed", replacement, host)
