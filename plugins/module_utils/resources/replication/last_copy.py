# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a replica holds data that the guest's own node lacks, as after a failover to a node without a replica.

The removal of a job deletes its replica. So does each run, for the replicas that the guest no longer has (prepare_local_job in
PVE/CLI/pvesr.pm). Neither asks whether the original exists.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ...api.connection import Api
from ...core.changes import Change
from ...core.findings import Finding, listed
from ...core.lost_node import advice
from ..backups import gaps
from ..replicas import guest_of
from . import copies, runs

RESCUE = f"If a node was lost: {advice('NODE')}"


def find_reason_to_keep(api: Api, job_id: str, target: str) -> str:
    """Return why the replica has to outlast its job, or an empty text if the guest's node has all of its data."""
    vmid, pools = int(guest_of(job_id)), copies.Pools(api)
    guest = _find_guest(api, vmid)
    if guest is None:
        return "the guest no longer exists"
    home = guest["node"]
    if home not in pools.online:
        return "the guest's node is offline"
    configured = copies.replicated(gaps.in_force(api, guest["type"], home, vmid)).values()
    listings = pools.volumes(target, vmid)
    on_target = set().union(*listings.values())
    # a target that cannot be asked now carries out the removal when it is back
    suspects = {*on_target, *(volume for volume in configured if pools.may_hold(target, volume))}
    may_have_replica = on_target or any(volume.partition(":")[0] not in listings for volume in suspects)
    if lacking := sorted(suspects.difference(pools.all_volumes(home, vmid))):
        return f"{home} does not have {listed(lacking)}"
    for job in runs.of_guest(api, home, vmid):
        is_first_run = job.running and not job.failures
        if job.id == job_id and may_have_replica and not (job.synced or is_first_run):
            return f"the job has never succeeded from {home}, so the data may differ"
    return ""


def check_start(api: Api, change: Change, target: str) -> Iterator[Finding]:
    """Refuse to create or enable a job if only its target has some volumes of the guest."""
    vmid, pools = int(guest_of(change.key)), copies.Pools(api)
    guest = _find_guest(api, vmid)
    if guest is None or guest["node"] not in pools.online:
        return
    home = guest["node"]
    if unique := sorted(set(pools.all_volumes(target, vmid)).difference(pools.all_volumes(home, vmid))):
        problem = f"the job may delete {listed(unique)} on {target}, which {home} does not have"
        hint = f"Set disable: true, or remove the data there with 'pvesm free' if it is not needed. {RESCUE}"
        yield change.finding("", problem, hint)


def _find_guest(api: Api, vmid: int) -> Mapping[str, Any] | None:
    for row in api.get("/cluster/resources", type="vm"):
        if row["vmid"] == vmid:
            return dict(row)
    return None
