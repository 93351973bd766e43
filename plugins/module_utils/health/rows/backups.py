# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Backups and drills of the guests."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from ...core import units
from ...core.findings import first_of
from ..check import NEEDS_INVENTORY, SELDOM, Consumer, Context, Data, Fault, Faults, Rows, Severity, typed

ROWS = Rows()


@dataclass
class Guest:
    """Times are 0 for never. C(foreign): the recent backups of its VMID are unreadable, or of another guest."""

    vmid: int
    name: str
    scheduled: bool
    node: str = ""
    template: bool = False
    backup_time: float = 0
    damaged: bool = False
    foreign: bool = False
    drill_time: float = 0
    drill_error: str | None = None

    @classmethod
    def of(cls, guest: Data) -> Guest:
        """Read one of RV(baremetal.proxmox.usage_info#module:guests)."""
        backup, drill = guest["backup"] or {}, guest.get("drill") or {}
        return typed(
            cls,
            guest,
            backup_time=backup.get("time", 0),
            damaged=backup.get("verified") is False,
            foreign=guest.get("recent_backup") is False,
            drill_time=drill.get("passed") or 0,
            drill_error=drill.get("error"),
        )

    @property
    def names(self) -> dict[str, object]:
        return {"vmid": self.vmid, "node": self.node}

    def __str__(self) -> str:
        return f"{self.vmid} {self.name}".strip()


@dataclass
class Guests:
    all: Sequence[Guest]

    @property
    def scheduled(self) -> list[Guest]:
        return [one for one in self.all if one.scheduled]


@dataclass
class Gap:
    """Sentences about the volumes that a guest's backups leave out: C(all), and those that nobody has excluded."""

    guest: Guest
    all: str
    undecided: str


@dataclass
class DamagedBackup:
    """C(announced): its server has sent a message about it."""

    volume: str
    announced: bool


@dataclass
class FutureBackups:
    """C(kind): V(storage) or V(datastore)."""

    kind: str
    name: str
    backups: Sequence[str]


@dataclass
class JobConflict:
    """Backup jobs that lose backups. C(job): the first of them."""

    job: str
    problem: str
    hint: str


@dataclass
class PinnedStorage:
    """A storage that pins a certificate which its server renews by itself."""

    storage: str
    problem: str
    hint: str


@ROWS.add(
    "no-job/{vmid}",
    Guests,
    title="A guest is not included in any backup job",
    advice="Add it to pve_backup_jobs",
    severity=Severity.WARNING,
    left_out={Consumer.WATCH: "This is a setting, not an event"},
)
def no_job(reading: Guests, _context: Context) -> Faults:
    for guest in reading.all:
        if not guest.scheduled and not guest.template:
            yield Fault("No backup job includes", guest.names, item=guest.name)


@ROWS.add(
    "backup-job/{job}",
    JobConflict,
    title="A backup job removes backups that another job keeps, or cannot back up some of its guests",
    advice="Give the jobs one retention, and a storage and node that suit their guests",
    left_out={Consumer.WATCH: "This is a setting, not an event"},
    lenient=True,
)
def job_conflict(reading: JobConflict, _context: Context) -> Faults:
    yield Fault(reading.problem, {"job": reading.job}, reading.hint)


@ROWS.add(
    "pin/{storage}",
    PinnedStorage,
    title="A storage pins an ACME certificate, although the inventory does not say `pin: true`",
    advice="Set its 'server' to a domain of the certificate",
    left_out=NEEDS_INVENTORY,
    lenient=True,
)
def pinned(reading: PinnedStorage, _context: Context) -> Faults:
    yield Fault(f"storage {reading.storage}: {reading.problem}", {"storage": reading.storage}, reading.hint)


@ROWS.add(
    "backup/{vmid}",
    Guests,
    title="A guest in a backup job has no backup within `pve_alerts_backup_max_age`",
    advice="Check the log of the job",
    severity=Severity.WARNING,
    rounds=SELDOM,
    # its backups may be on the disk of its node
    explained_by=["node/{node}"],
)
def late(reading: Guests, context: Context) -> Faults:
    age = context.policy.backup_age
    seconds = units.read_age(age)
    for guest in reading.scheduled:
        if guest.template or guest.backup_time >= context.now - seconds:
            continue
        # a guest without any backup may be new, so its time counts from when that is first seen
        patience = 0 if guest.backup_time else seconds
        yield Fault(f"No backup within {age} of", guest.names, item=str(guest), patience=patience)


@ROWS.add(
    "latest-backup/{vmid}",
    Guests,
    title="The latest backup of a guest is damaged",
    advice="Make a new backup",
    severity=Severity.WARNING,
    left_out={Consumer.WATCH: "The monitor reports each backup as `damaged`"},
)
def latest(reading: Guests, _context: Context) -> Faults:
    for guest in reading.all:
        if guest.damaged and not guest.template:
            yield Fault("The latest backup is damaged of", guest.names, item=guest.name)


@ROWS.add(
    "damaged/{volume}",
    DamagedBackup,
    title="A backup has failed its verification",
    advice="Make a new backup, remove this one, and check the server's disks",
    severity=Severity.CRITICAL,
    rounds=SELDOM,
    left_out=dict.fromkeys((Consumer.VERIFY, Consumer.REPORT), "Both report `datastore-damage` instead"),
)
def damaged(reading: DamagedBackup, _context: Context) -> Faults:
    text = f"The backup {reading.volume} is damaged"
    yield Fault(text, {"volume": reading.volume}, patience=0, announced=reading.announced)


@ROWS.add(
    "future/{storage}",
    FutureBackups,
    title="Backups on a storage or datastore are dated in the future",
    advice="Stop prune and sync jobs, check the clocks, and find out who made them before you remove them",
    severity=Severity.CRITICAL,
    rounds=SELDOM,
)
def future(reading: FutureBackups, context: Context) -> Faults:
    if reading.backups:
        text = (
            f"{reading.kind} {reading.name} has backups that are dated in the future: {first_of(reading.backups, 3)}."
            " Before Proxmox Backup Server 4.2.9, pruning keeps them in place of real ones"
        )
        yield Fault(text, {"storage": reading.name}, context.check.advice)


@ROWS.add(
    "intact-backup/{vmid}",
    Guests,
    title="A guest in a backup job has no intact backup of its own within `pve_verify_backup_max_age`",
    advice="Make a new backup",
    explained_by=["backup/{vmid}"],
    left_out={Consumer.WATCH: "The check has to open a backup of each guest"},
)
def intact(reading: Guests, context: Context) -> Faults:
    age = context.policy.intact_backup_age
    if not age:
        return
    for guest in reading.scheduled:
        if guest.damaged or guest.foreign or guest.backup_time < context.now - units.read_age(age):
            yield Fault(f"pve_verify_backup_max_age: no intact backup within {age} of", guest.names, item=str(guest))


@ROWS.add(
    "left-out/{vmid}",
    Gap,
    title="A volume is not included in backups. With `pve_verify_backup_max_age`, this is a failure unless the volume is"
    " explicitly excluded",
    advice="Set 'backup' on the volume",
    severity=Severity.WARNING,
    left_out={Consumer.WATCH: "This is a setting, not an event"},
)
def gap(reading: Gap, context: Context) -> Faults:
    guest = reading.guest
    if reading.undecided and guest.scheduled and context.policy.intact_backup_age:
        yield Fault(f"pve_verify_backup_max_age: {reading.undecided}", guest.names, severity=Severity.FAILURE)
    if guest.scheduled or guest.backup_time:
        yield Fault(reading.all, guest.names)


@ROWS.add(
    "drill/{vmid}",
    Guests,
    title="The last drill has failed, or none has passed within `pve_verify_drill_max_age`. Only a warning if that variable is"
    " not set",
    advice="Run a drill, and read its error",
    left_out=NEEDS_INVENTORY,
)
def drills(reading: Guests, context: Context) -> Faults:
    age = context.policy.drill_age
    for guest in reading.scheduled:
        if age and guest.drill_time < context.now - units.read_age(age):
            yield Fault(f"pve_verify_drill_max_age: no successful drill within {age} of", guest.names, item=str(guest))
    for guest in reading.all:
        if guest.drill_error:
            severity = Severity.FAILURE if age and guest.scheduled else Severity.WARNING
            yield Fault(f"The last drill of {guest} failed: {guest.drill_error}", guest.names, severity=severity)
