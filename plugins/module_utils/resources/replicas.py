# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which nodes have the disks of replicated guests.

When a guest moves to the target of one of its jobs, Proxmox points that job at the node that the guest has left: at once after a
migration, and with the next run of the scheduler after a failover (PVE/ReplicationConfig.pm, PVE/ReplicationState.pm).
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from ..api.connection import Api
from .cluster import Guest


def guest_of(job: str) -> str:
    """Return the VMID in the ID of a job."""
    return job.partition("-")[0]


@dataclass(frozen=True)
class Replicas:
    """C(jobs): the rows of the API by ID, with the targets that the scheduler will use. C(homes): nodes by VMID."""

    jobs: dict[str, dict[str, Any]]
    homes: dict[str, str]

    @classmethod
    def read(cls, api: Api) -> Replicas:
        jobs = {str(row["id"]): dict(row) for row in api.get("/cluster/replication") if not row.get("remove_job")}
        if not jobs:
            return cls({}, {})
        homes = {str(row["vmid"]): str(row["node"]) for row in api.get("/cluster/resources", type="vm")}
        for name, job in jobs.items():
            if job.get("source") and job.get("target") == homes.get(guest_of(name)):
                job["target"] = job["source"]
        return cls(jobs, homes)

    def holders(self, vmid: str) -> set[str]:
        """Return the node of a guest and the targets of its jobs. Moving among them does not change the set."""
        nodes = {str(job.get("target")) for name, job in self.jobs.items() if guest_of(name) == vmid}
        if vmid in self.homes:
            nodes.add(self.homes[vmid])
        return nodes


def choose_new_target(api: Api, job: str, target: str) -> str:
    """Return where a new job leads. If its guest has moved to the target, that is the node on which the run declares it."""
    vmid, declared = guest_of(job), ""
    for part in api.forecast.parts if getattr(api, "forecast", None) else ():
        for resource, items in part.listings:
            if isinstance(resource, Guest):
                declared = next((str(item.values.get("node") or "") for item in items if item.key == vmid), declared)
    if not declared:
        return target
    rows = api.get("/cluster/resources", type="vm")
    return declared if any(str(row["vmid"]) == vmid and row["node"] == target for row in rows) else target
