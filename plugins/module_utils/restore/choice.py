# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which backups the items of C(guest_restore) and C(guest_drill) mean."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Mapping, Sequence

from ..backups.catalog import Backup, Catalog
from ..backups.saved import Saved
from ..core import units
from ..core.findings import Finding, Invalid, listed, missing
from ..resources.cluster import KINDS
from .options import BackupChoice, RestoredGuest

# each backup that is read costs a call to the backup server
_SEARCHED = 10


def label(item: BackupChoice, number: int) -> str:
    return f"guests[{item.vmid or item.name or number}]"


def list_vmids(items: Sequence[BackupChoice]) -> list[int]:
    """Return the VMIDs whose backups have to be listed, or none if an item may mean any."""
    vmids = [item.vmid for item in items if item.vmid]
    return vmids if len(vmids) == len(items) else []


def vmid_of(item: BackupChoice, catalog: Catalog, names: Mapping[int, str]) -> int:
    """C(names): those of the guests that exist. Raises Invalid."""
    if item.vmid is not None:
        return item.vmid
    if item.backup:
        return _named(item.backup, catalog.everything).vmid
    if not (name := item.name):
        raise Invalid("vmid, name or backup is required")
    known = dict(names)
    for vmid in (one for one in catalog.vmids if one not in known) if name not in names.values() else ():
        with contextlib.suppress(Invalid):
            known[vmid] = catalog.saved(catalog.of(vmid)[0]).name
    found = sorted(vmid for vmid, one in known.items() if one == name)
    if not found:
        raise Invalid(missing("guest or readable backup with the name", name, known.values()), "Set vmid")
    if found[1:]:
        raise Invalid(f"the guests {listed(found)} have this name", "Set vmid")
    return found[0]


def _named(volume: str, backups: list[Backup]) -> Backup:
    for one in backups:
        if one.volume == volume:
            return one
    raise Invalid(missing("backup", volume, [one.volume for one in backups]), path="backup")


def read_limit(before: str | None) -> float | None:
    try:
        return None if before is None else units.read_moment(before)
    except Invalid as error:
        raise error.inside("before") from None


def choose(catalog: Catalog, vmid: int, item: BackupChoice, before: str | None = None) -> tuple[Backup, Saved]:
    """Never an older one in the place of one that is damaged or unreadable: that is for the user to decide. Raises Invalid."""
    backups, limit = catalog.of(vmid), read_limit(before)
    if item.backup is not None:
        if limit is not None:
            raise Invalid("cannot be combined with backup", path="before")
        backups = [_named(item.backup, [*backups, *catalog.future(vmid)])]
    if not backups and (ahead := catalog.future(vmid)):
        raise Invalid(f"the {ahead[0]} is dated in the future, and there is no other", _if_genuine(ahead[0]))
    if not backups:
        raise Invalid(f"no storage has a backup of the VMID {vmid}")
    if limit is not None:
        if backups[-1].time >= limit:
            raise Invalid(f"the oldest one is the {backups[-1]}", path="before")
        backups = [one for one in backups if one.time < limit]
    # a copy on another storage is as good
    backup = min((one for one in backups if one.time == backups[0].time), key=lambda one: one.damaged)
    if backup.damaged:
        older = [one for one in catalog.of(vmid) if one.time < backup.time and not one.damaged]
        hint = f"For the one before it, set backup: {older[0].volume}" if older else ""
        raise Invalid(f"the {backup} is damaged: it has failed its verification", hint)
    saved = catalog.saved(backup)
    if item.name and item.name != saved.name and item.backup is None:
        problem = f"the {backup} is of the {KINDS[backup.type]} {saved.name or 'without a name'}, not of {item.name}"
        hint = f"If that is the same guest, set backup: {backup.volume}"
        if own := next((one for one, name in _earlier(catalog, backup) if name == item.name), None):
            hint += f". For the latest backup of {item.name}, set backup: {own.volume}"
        raise Invalid(problem, hint)
    return backup, saved


def _if_genuine(backup: Backup) -> str:
    return f"Check the clock of this node. If the backup is genuine, set backup: {backup.volume}"


def passed_over(catalog: Catalog, vmid: int) -> Iterator[Finding]:
    for backup in catalog.future(vmid)[:1]:
        yield Finding(
            "", f"the {backup} is dated in the future, so it is not chosen", _if_genuine(backup), warning=True
        )


def _earlier(catalog: Catalog, backup: Backup) -> Iterator[tuple[Backup, str]]:
    """Yield the readable backups of its VMID before this one, the newest first, each with the name of its guest."""
    older = [one for one in catalog.of(backup.vmid) if one.time < backup.time and not one.damaged]
    for one in older[:_SEARCHED]:
        with contextlib.suppress(Invalid):
            yield one, catalog.saved(one).name


def doubts(catalog: Catalog, backup: Backup, item: RestoredGuest, replaced: Saved | None) -> Iterator[Finding]:
    """Yield the signs that the chosen backup may be of another guest than the user means."""
    yield from () if item.backup else passed_over(catalog, backup.vmid)
    saved = catalog.saved(backup)
    title = f"{KINDS[replaced.type]} {item.new_vmid or backup.vmid} {replaced.name}".strip() if replaced else ""
    if replaced and replaced.name != saved.name:
        yield Finding("", f"{title} is replaced by {saved.name or 'a guest without a name'}", warning=True)
    elif replaced and (mark := saved.differs(replaced)):
        problem = f"the {backup} has {mark} than {title}"
        earlier = () if item.backup else _earlier(catalog, backup)
        own = (one for one, name in earlier if name == replaced.name and not catalog.saved(one).differs(replaced))
        if found := next(own, None):
            hint = f"For the latest backup of this guest, set backup: {found.volume}. For that one, {backup.volume}"
            yield Finding("", problem, hint)
        else:
            yield Finding("", problem, "It is of an earlier guest with that name, or of another cluster", warning=True)
    elif not (replaced or item.name or item.backup):
        previous, name = next(_earlier(catalog, backup), (backup, saved.name))
        if name != saved.name:
            problem = f"the {backup} is of {saved.name or 'a guest without a name'}, and the one before it of {name}"
            yield Finding("", problem, f"For that guest, set backup: {previous.volume}", warning=True)
