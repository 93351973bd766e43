# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a replica holds data that the guest's own node lacks, as after a failover to a node without a replica.

The removal of a job deletes its replica. So does each run, for the replicas that the guest no longer has (prepare_local_job in
PVE/CLI/pvesr.pm). Neither asks whether the original exists.
"""

from __future__ import annotations

from collections.abc import Iterator

from ...api.connection import Api
from ...control import volumes
from ...core.findings import Finding, listed
from ...definitions.changes import Change
from ...lease.lost_node import advice
from ...view.cluster import ClusterView
from ...view.replication import guest_of
from ...view.volume_users import list_owned_volumes
from .. import gaps
from . import copies
from .copies import may_hold

RESCUE = f"If a node was lost: {advice('NODE')}"


def find_reason_to_keep(api: Api, job_id: str, target: str) -> str:
    """Return why the replica has to outlast its job, or an empty text if the guest's node has all of its data."""
    vmid, view = int(guest_of(job_id)), ClusterView(api)
    guest = view.guests.by_vmid.get(str(vmid))
    if guest is None:
        return "the guest no longer exists"
    home = guest.node
    if home not in view.nodes.online:
        return "the guest's node is offline"
    configured = copies.replicated(gaps.in_force(view, guest)).values()
    listings = view.replication.find_replicas(target, vmid)
    on_target = set().union(*listings.values())
    # a target that cannot be asked now carries out the removal when it is back
    suspects = {*on_target, *(volume for volume in configured if may_hold(view, target, volume))}
    may_have_replica = on_target or any(volume.partition(":")[0] not in listings for volume in suspects)
    if hold := volumes.find_hold(view, target, sorted(suspects)):
        return hold.problem
    if lacking := sorted(suspects.difference(view.replication.find_replica_volumes(home, vmid))):
        return f"{home} does not have {listed(lacking)}"
    for job in view.replication.list_job_states(home, vmid):
        is_first_run = job.running and not job.failures
        if job.id == job_id and may_have_replica and not (job.synced or is_first_run):
            return f"the job has never succeeded from {home}, so the data may differ"
    return ""


def list_at_risk(view: ClusterView, node: str, vmid: int | str) -> list[str]:
    """Return the volumes that a job may delete. Those that a recovery has set aside have no snapshots of a job."""
    return [volume for volume in view.replication.find_replica_volumes(node, vmid) if "-kept-" not in volume]


def check_start(api: Api, change: Change, target: str) -> Iterator[Finding]:
    """Refuse to create or enable a job if only its target has some volumes of the guest."""
    vmid, view = int(guest_of(change.key)), ClusterView(api)
    guest = view.guests.by_vmid.get(str(vmid))
    if guest is None or guest.node not in view.nodes.online:
        return
    home = guest.node
    at_risk, originals = set(list_at_risk(view, target, vmid)), set(view.replication.find_replica_volumes(home, vmid))
    # a stray volume of the same name is another one. A snapshot may use volumes that the configuration does not show.
    if at_risk and "parent" not in view.guests.read_config(guest).settings:
        originals.intersection_update(list_owned_volumes(view, guest))
    if unique := sorted(at_risk - originals):
        problem = f"the job may delete {listed(unique)} on {target}, which {home} does not have"
        if not set(unique).isdisjoint(view.replication.find_replica_volumes(home, vmid)):
            problem = f"the job may delete {listed(unique)} on {target}, which the guest does not use"
        hint = volumes.advise_freeing(view, target, unique, "Set disable: true. If the data is not needed,")
        yield change.finding("", problem, f"{hint}. {RESCUE}")
