# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The variables that fill options of the resource modules. Their messages name these."""

from __future__ import annotations

from typing import Any

from ...module_utils.catalog.index import DEFINITIONS
from ...module_utils.core import variables
from .model import Call

# The variable for allow_remove, by module
REMOVALS = {
    "acme_account": "pve_certificate_allow_remove",
    "ceph_fs": "pve_ceph_filesystems_remove",
    "ceph_pool": "pve_ceph_pools_remove",
    "container": "pve_guest_remove",
    "guest_image": "pve_guest_files_remove",
    "guest_snippet": "pve_guest_files_remove",
    "pbs_acme_account": "pbs_server_acme_accounts_remove",
    "pbs_datastore": "pbs_server_datastores_remove",
    "pbs_encryption_key": "pbs_server_encryption_keys_remove",
    "vm": "pve_guest_remove",
}
VARIABLES = {
    "allow_disconnect": "pve_firewall_allow_disconnect",
    "allow_lockout": "pve_firewall_allow_lockout",
    "allow_rebuild": "pve_guest_rebuild",
    "apply_pending": "pve_sdn_apply_pending",
    "ignore_volumes": "pve_guest_ignore_volumes",
    "require_backup": "pve_guest_remove_backup_max_age",
    **{f"{module}.allow_remove": variable for module, variable in REMOVALS.items()},
}


def with_variables(module: str, call: Call) -> dict[str, Any]:
    """Return the options of a call, and the variables that have filled them."""
    if module in DEFINITIONS or module in ("resources", "planned_changes"):
        return {**call.arguments, variables.KEY: VARIABLES}
    return call.with_variables
