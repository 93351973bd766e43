# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The guests for which Proxmox refuses a new replication job (create in PVE/API2/ReplicationConfig.pm)."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ...api.connection import Api
from ...core.changes import Change
from ...core.errors import ApiError, ConnectionLost
from ...core.findings import Finding
from ...guests import storage_types
from ...guests.volume_id import VolumeId
from ..backups.saved import Saved
from ..cluster import Guest
from .copies import Pools, replicated


def findings(api: Api, new_jobs: Sequence[Change]) -> Iterator[Finding]:
    """A guest that the same run has yet to create or change is not judged."""
    if not new_jobs:
        return
    unfit = {row["storage"] for row in api.get("/storage") if storage_types.breaks_replication(row)}
    online = Pools(api).online
    guests = {str(row["vmid"]): row for row in api.get("/cluster/resources", type="vm") if row["node"] in online}
    for change in new_jobs:
        vmid = change.key.partition("-")[0]
        if vmid not in guests or vmid in api.expected(Guest):
            continue
        row = guests[vmid]
        try:
            settings = api.get(f"/nodes/{row['node']}/{row['type']}/{vmid}/config", current=True)
        except (ApiError, ConnectionLost):
            continue
        guest = Saved.of(row["type"], settings)
        for one in guest.volumes:
            if one.source.startswith("/") and not one.cdrom and "replicate=0" not in settings[one.slot].split(","):
                problem = f"{one.slot} of guest {vmid} is the path {one.source}, which cannot be replicated"
                yield change.finding("", problem, "Set replicate: false for it")
        for slot, text in sorted(replicated(guest).items()):
            volume = VolumeId.parse(text)
            if volume and volume.owner == vmid and volume.storage in unfit:
                problem = f"{slot} of guest {vmid} is on {volume.storage}"
                hint = "Only volumes on ZFS can be replicated. Move it there, or set replicate: false for it"
                yield change.finding("", problem, hint)
