# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What stands against destroying the old guest. The checks of every new guest and C(supplies) ask whether it can be replaced."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence

from ....api import guest_locks
from ....core.changes import Change, Present, Wanted
from ....core.findings import Finding, listed
from ...backups.guards import unsaved
from ...new_vmids import NewVmids
from .. import origins
from ..goal import GuestGoal
from ..owned_volumes import HINT, OtherUsers, Owner
from ..slots import given
from .journal import Rebuild
from .request import OPTION
from .ties import TiedGuest


def obstacles(guest: GuestGoal, tied: TiedGuest, rebuild: Rebuild, doomed: Collection[str]) -> Iterator[Finding]:
    """C(doomed): the VMIDs of all guests that this run destroys for a rebuild."""
    item, old = rebuild.item, rebuild.old
    if old is None:
        return
    for finding in (
        *_of_old_guest(guest, tied, rebuild, old),
        *_of_source(rebuild),
        *_of_others(tied, rebuild, doomed),
    ):
        yield finding.inside(item.where)
    if (age := tied.api.options.get("require_backup")) is not None:
        yield from unsaved(tied.api, guest.type, [Change("delete", item.key, item, old)], age)


def listed_users(guest: GuestGoal, users: OtherUsers, rebuild: Rebuild, wanted: Sequence[Wanted]) -> Iterator[Finding]:
    """Find the items that attach or copy a volume of the old guest."""
    owner = Owner(rebuild.entry.node, rebuild.volumes)
    for item in wanted:
        for place, entry in guest.volumes(item.values):
            for key in ("source", "file", "import_from"):
                volume = users.volume_at(owner, entry.get(key, ""))
                if volume:
                    problem = f"the rebuild of {rebuild.item.key} would destroy {volume}"
                    yield item.finding(f"{place}.{key}", problem)


def existing_users(users: OtherUsers, rebuild: Rebuild, leaving: Collection[str]) -> Iterator[Finding]:
    """C(leaving): the VMIDs that this run removes or rebuilds."""
    if not rebuild.volumes:
        return
    staying = [use for use in users.uses if use.vmid not in leaving]
    for loss in users.losses(Owner(rebuild.entry.node, rebuild.volumes), staying):
        yield rebuild.item.finding(OPTION, f"it {loss}", HINT)


def _of_old_guest(guest: GuestGoal, tied: TiedGuest, rebuild: Rebuild, old: Present) -> Iterator[Finding]:
    values, name = rebuild.item.values, rebuild.entry.name
    consent = f"{old.key} {name}".strip()
    allowed = tied.api.options.get("allow_rebuild") or ()
    if name and values.get(guest.title) not in (None, name) and not values.get("rename"):
        yield Finding("vmid", f"belongs to the {guest.name} {name}", "Correct the VMID or the name")
    elif consent not in allowed:
        if reason := guest.explain_stale_consent(old.key, old.raw, allowed):
            yield Finding(OPTION, f"not rebuilt, because {reason}")
        else:
            problem = f"not rebuilt, because {listed(rebuild.volumes) or 'its configuration'} would be lost"
            yield Finding(OPTION, problem, f"To rebuild it, set allow_rebuild: ['{consent}']")
    if old.values.get("protection"):
        yield Finding(OPTION, f"the {guest.name} is protected", "First run with protection: false and without rebuild")
    if old.raw["lock"] not in (None, "suspended", guest_locks.BACKUP):
        hint = guest.explain({"vmid": old.key}, "is locked") or ""
        yield Finding(OPTION, f"the {guest.name} is locked ({old.raw['lock']})", hint.removesuffix("."))


def _of_source(rebuild: Rebuild) -> Iterator[Finding]:
    values = rebuild.item.values
    sources = origins.sources(values)
    has_iso = any(disk.get("file", "none") != "none" for disk in given(values.get("disks")).values())
    boots_from_network = any(device.startswith("net") for device in values.get("boot") or ())
    if not (sources or has_iso or boots_from_network):
        yield Finding(OPTION, "the new guest would be empty", "Name an image, an ISO image, a clone or a source")
    if sources.get("clone") == rebuild.item.key:
        yield Finding("clone", "the rebuild would destroy its own source")


def _of_others(tied: TiedGuest, rebuild: Rebuild, doomed: Collection[str]) -> Iterator[Finding]:
    if clones := [vmid for vmid in rebuild.clones if vmid not in doomed]:
        hint = "Create the new template under another VMID, or rebuild these guests too"
        yield Finding(OPTION, f"the template has linked clones: {listed(clones)}", hint)
    if rebuild.entry.ties.ha and rebuild.item.values.get("template"):
        yield Finding("template", "a template cannot be an HA resource", "Remove the guest from HA first")
    for replica in tied.replicas(rebuild.entry.node):
        if replica.kept and replica.volumes:
            problem = f"its replica on {replica.job.target} cannot be deleted, because {replica.kept}"
            yield Finding(OPTION, problem, f"Repair or remove the replication job {replica.job.id} first")
    if NewVmids.read(tied.api, tied.machine).unique:
        problem = "the datacenter option next-id does not allow a VMID that was used before"
        yield Finding(OPTION, problem, "Turn enforce off first")
