# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The lists without a resource module whose objects the record tracks, too, so that a dropped one counts as drift."""

from __future__ import annotations

from dataclasses import dataclass

from ...module_utils.catalog.tracking.existing import INTERFACE
from ...module_utils.catalog.tracking.run import CLUSTER
from ...module_utils.resources.tracking.record import SERVER
from .values import Values

NODE = "node"


@dataclass(frozen=True)
class PlainList:
    """C(key) identifies an item. C(tag): that of its phase. C(consent): the variable that has to confirm a removal.

    C(state): the variable that can have all unlisted objects removed.
    """

    scope: str
    variable: str
    tag: str
    key: str = "name"
    consent: str = ""
    state: str = ""

    def list_names(self, values: Values, *, absent: bool) -> list[str]:
        items = [*values.get(self.variable, ()), *values.absent(self.variable)]
        return [str(item.get(self.key)) for item in items if (item.get("state") == "absent") == absent]


PLAIN_LISTS = {
    INTERFACE: PlainList(NODE, "pve_network_interfaces", "network", state="pve_network_state"),
    "dataset": PlainList(NODE, "pve_storage_datasets", "storage", consent="pve_storage_datasets_remove"),
    "iscsi_login": PlainList(NODE, "pve_storage_iscsi_logins", "storage", "target"),
    "file_backup": PlainList(CLUSTER, "pve_backup_files", "backup"),
    f"pbs_{INTERFACE}": PlainList(SERVER, "pbs_server_interfaces", "backup_server", state="pbs_server_network_state"),
    "pbs_dataset": PlainList(SERVER, "pbs_server_datasets", "backup_server", consent="pbs_server_datasets_remove"),
}
