# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a replica holds data that the guest's own node lacks, as after a failover to a node without a replica.

The removal of a job deletes its replica. So does each run, for the volumes that the guest no longer has (prepare_local_job in
PVE/CLI/pvesr.pm). Neither asks whether the original exists.
"""

from __future__ import annotations

from ...api.connection import Api
from ...core.findings import listed
from ..backups import gaps
from . import copies, runs

RESCUE = "See 'Rescue a guest from its replica' in docs/replication.md"


def find_reason_to_keep(api: Api, job_id: str, target: str) -> str:
    """Return why the replica has to outlast its job, or an empty text if the guest's node has all of its data."""
    vmid = int(job_id.partition("-")[0])
    pools = copies.Pools(api)
    for guest in api.get("/cluster/resources", type="vm"):
        if guest["vmid"] == vmid:
            break
    else:
        return "the guest no longer exists"
    home = guest["node"]
    if home not in pools.online:
        return "the guest's node is offline"
    configured = copies.replicated(gaps.in_force(api, guest["type"], home, vmid)).values()
    on_target = pools.all_volumes(target, vmid)
    # a target that cannot be asked now carries out the removal when it is back
    suspects = {*on_target, *(volume for volume in configured if pools.may_hold(target, volume))}
    if lacking := sorted(suspects.difference(pools.all_volumes(home, vmid))):
        return f"{home} does not have {listed(lacking)}"
    for job in runs.of_guest(api, home, vmid):
        is_first_run = job.running and not job.failures
        if job.id == job_id and on_target and not (job.synced or is_first_run):
            return f"the job has never succeeded from {home}, so the data may differ"
    return ""


def find_unique_volumes(api: Api, vmid: int, home: str, target: str) -> list[str]:
    """Return the volumes of a guest that only the target has. Without an answer from its node, there are none."""
    pools = copies.Pools(api)
    on_target = pools.all_volumes(target, vmid)
    if not on_target or home not in pools.online:
        return []
    return sorted(set(on_target).difference(pools.all_volumes(home, vmid)))
