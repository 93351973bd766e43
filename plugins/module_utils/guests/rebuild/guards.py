# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What stands against destroying the old guest. Other checks ask whether it can be replaced."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence

from ...backups.replication.copies import Replica
from ...control.volumes import advise_freeing
from ...core import variables
from ...core.findings import Finding, listed
from ...definitions.changes import Present, Wanted
from ...guest_config.guest import BACKUP_LOCK
from ...guest_config.options import parse_options
from ...resources.new_vmids import NewVmids
from ...view import volume_users
from ...view.cluster import ClusterView
from ..checks.locks import find_stale_lock
from ..options.consent import explain_stale_consent
from ..options.rebuild_time import OPTION
from ..reading.settings import GuestState
from .journal import Rebuild


def check_old_guest(rebuild: Rebuild, old: Present, allowed: Collection[str], view: ClusterView) -> Iterator[Finding]:
    """C(allowed): the option C(allow_rebuild)."""
    item, guest, wanted = rebuild.item, rebuild.guest, rebuild.wanted
    options, lock = parse_options(old.values), GuestState.from_row(old.raw).lock
    consent = f"{guest.vmid} {guest.name}".strip()
    if guest.name and wanted.name not in ("", guest.name) and not wanted.rename:
        yield item.finding("vmid", f"belongs to the {guest.kind.noun} {guest.name}", "Correct the VMID or the name")
    elif consent not in allowed:
        if reason := explain_stale_consent(guest.vmid, options.name, allowed):
            yield item.finding(OPTION, f"not rebuilt, because {reason}")
        else:
            problem = f"not rebuilt, because {listed(rebuild.volumes) or 'its configuration'} would be lost"
            yield item.finding(OPTION, problem, f"To rebuild it, {variables.advise_consent('allow_rebuild', consent)}")
    if options.protection:
        hint = "First run with protection: false and without rebuild"
        yield item.finding(OPTION, f"the {guest.kind.noun} is protected", hint)
    if lock == BACKUP_LOCK:
        for stale in find_stale_lock(guest, lock, view, f"the {guest.kind.noun}"):
            yield item.finding(OPTION, stale.problem, stale.hint)
    elif lock not in ("", "suspended"):
        yield item.finding(OPTION, f"the {guest.kind.noun} is locked ({lock})", guest.advise_on_lock())


def check_source(rebuild: Rebuild) -> Iterator[Finding]:
    item, wanted = rebuild.item, rebuild.wanted
    has_disc = any(drive.has_disc for drive in wanted.drives.values())
    boots_from_network = any(device.startswith("net") for device in wanted.boot)
    if not (wanted.list_origins() or has_disc or boots_from_network):
        yield item.finding(OPTION, "the new guest would be empty", "Name an image, an ISO image, a clone or a source")
    if wanted.clone == item.key:
        yield item.finding("clone", "the rebuild would destroy its own source")


def check_dependents(
    rebuild: Rebuild, view: ClusterView, doomed: Collection[str], replicas: Sequence[Replica]
) -> Iterator[Finding]:
    """C(doomed): the VMIDs of all guests that this run destroys for a rebuild."""
    item = rebuild.item
    if clones := [vmid for vmid in rebuild.clones if vmid not in doomed]:
        hint = "Create the new template under another VMID, or rebuild these guests too"
        yield item.finding(OPTION, f"the template has linked clones: {listed(clones)}", hint)
    if rebuild.entry.ties.ha and rebuild.wanted.template:
        yield item.finding("template", "a template cannot be an HA resource", "Remove the guest from HA first")
    for replica in replicas:
        if replica.hold:
            yield item.finding(OPTION, replica.hold.problem, replica.hold.hint)
        elif replica.kept and replica.volumes:
            problem = f"its replica on {replica.job.target} cannot be deleted, because {replica.kept}"
            hint = f"Repair or remove the replication job {replica.job.id} first"
            if replica.unique:
                # the removal of the job would delete it, too
                hint = advise_freeing(view, replica.job.target, replica.volumes, "If its data is no longer needed,")
            yield item.finding(OPTION, problem, hint)
    if NewVmids.read(view).unique:
        problem = "the datacenter option next-id does not allow a VMID that was used before"
        yield item.finding(OPTION, problem, "Turn enforce off first")


def check_listed_users(rebuild: Rebuild, view: ClusterView, items: Sequence[Wanted]) -> Iterator[Finding]:
    """Find the items that attach or copy a volume of the old guest."""
    doomed = volume_users.DoomedVolumes(rebuild.entry.node, rebuild.volumes)
    for item in items:
        for disk in parse_options(item.values).disks.values():
            for key, location in (("source", disk.source), ("file", disk.file), ("import_from", disk.import_from)):
                if volume := doomed.find_volume_at(view, location):
                    problem = f"the rebuild of {rebuild.item.key} would destroy {volume}"
                    yield item.finding(f"{disk.option}.{key}", problem)


def check_existing_users(rebuild: Rebuild, view: ClusterView) -> Iterator[Finding]:
    """C(view) is without the guests that this run removes or rebuilds."""
    if not rebuild.volumes:
        return
    doomed = volume_users.DoomedVolumes(rebuild.entry.node, rebuild.volumes)
    for loss in doomed.describe_losses(view, volume_users.list_volume_uses(view)):
        yield rebuild.item.finding(OPTION, f"it {loss}", volume_users.DETACH_HINT)
