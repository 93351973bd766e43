# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Variables that the collection has removed. Every playbook and role refuses them, so that none is silently ignored."""

from __future__ import annotations

from collections.abc import Container, Iterator

from ...module_utils.core.findings import Finding

# What to do instead, by variable, such as "Rename it to `pve_new_name`"
REMOVED: dict[str, str] = {}


def find_removed(host: str, variables: Container[str]) -> Iterator[Finding]:
    for variable, replacement in REMOVED.items():
        if variable in variables:
            yield Finding(variable, "this variable has been removed", replacement, host)
