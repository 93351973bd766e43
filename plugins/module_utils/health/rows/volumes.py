# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Volumes that guests have lost, and volumes without a guest."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from ...core.findings import first_of
from ..check import HOURLY, Consumer, Context, Fault, Faults, Quiet, Rows, Severity, Unknown
from .guests import MOST_GUESTS

ROWS = Rows()


@dataclass
class Lost:
    """C(volumes): by slot. None if those of the guest cannot be judged now.

    C(template): its VMID, if the guest is a linked clone that still has its own volumes, and only lacks their bases.
    """

    vmid: str
    title: str = ""
    volumes: Mapping[str, str] | None = None
    template: str = ""
    is_running: bool = False


@dataclass
class LostMedium:
    """An ISO image, a device or the directory of a bind mount. C(guests): their titles by VMID."""

    guests: Mapping[str, str]
    location: str


@dataclass
class LostSnippet:
    """A hook script or a file in C(cicustom). C(state): what is wrong with it, or None if that cannot be judged now."""

    vmid: str
    title: str
    volume: str
    state: str | None


@dataclass
class Orphans:
    storage: str
    shared: bool
    volumes: Sequence[str]


@ROWS.add(
    "volume/{vmid}",
    Lost,
    title="A volume of a guest, or the base of a linked clone, does not exist",
    advice="Look for a copy on the other nodes, or restore the guest",
    severity=Severity.CRITICAL,
    rounds=HOURLY,
    lenient=True,
)
def lost(reading: Lost, _context: Context) -> Faults:
    if not reading.volumes:
        yield Unknown({"vmid": reading.vmid})
        return
    volumes = ", ".join(f"{volume} ({slot})" for slot, volume in reading.volumes.items())
    # a running guest keeps a deleted file open
    caution = "Do not stop it before you have copied its data from inside. " if reading.is_running else ""
    if reading.template:
        hint = f"{caution}Its own volumes still exist. Bring back the same base, or restore the guest"
        text = f"{reading.title} is a linked clone of {reading.template}, and lacks its base {volumes}"
        yield Fault(text, {"vmid": reading.vmid}, hint)
        return
    storage = min(reading.volumes.values()).partition(":")[0]
    hint = (
        f"Look for a copy with 'pvesm list {storage} --vmid {reading.vmid}' on the other nodes. Without one, run restore.yml"
        f" with '-e pve_restore_guests={reading.vmid}', which says how to confirm the replacement"
    )
    yield Fault(f"{reading.title} has lost {volumes}", {"vmid": reading.vmid}, caution + hint)


@ROWS.add(
    "medium/{vmid}",
    LostMedium,
    title="An ISO image, a device or the directory of a bind mount does not exist, so that a guest cannot start",
    advice="Bring it back, or detach it",
    severity=Severity.WARNING,
    rounds=HOURLY,
    quiet=Quiet.RUN,
)
def medium(reading: LostMedium, context: Context) -> Faults:
    for vmid, title in reading.guests.items():
        text = f"{reading.location} does not exist, which prevents the start of"
        yield Fault(text, {"vmid": vmid}, context.check.advice, item=title)


@ROWS.add(
    "snippet/{vmid}",
    LostSnippet,
    title="A hook script or a cloud-init snippet does not exist, or the script is not executable, so that a guest cannot start",
    advice="Provide the file on the guest's node, or remove it from the guest's configuration",
    severity=Severity.WARNING,
    rounds=HOURLY,
    quiet=Quiet.RUN,
)
def snippet(reading: LostSnippet, context: Context) -> Faults:
    if reading.state is None:
        yield Unknown({"vmid": reading.vmid})
        return
    text = f"{reading.volume} {reading.state}, which prevents the start of"
    yield Fault(text, {"vmid": reading.vmid}, context.check.advice, item=reading.title)


@ROWS.add(
    "orphans/{storage}/{node}",
    Orphans,
    title="No guest owns a volume. For a shared storage, the ID does not include a node",
    advice="It may be the only copy of something. Attach it with 'qm rescan' or 'pct rescan', or remove it with 'pvesm free'",
    severity=Severity.NOTE,
    left_out={Consumer.WATCH: "This is not an event"},
)
def orphans(reading: Orphans, _context: Context) -> Faults:
    names = {"storage": reading.storage, **({"node": ""} if reading.shared else {})}
    text = f"no guest owns {first_of(reading.volumes, MOST_GUESTS)}"
    yield Fault(text, names, "Look at the data before you remove it", host="" if reading.shared else None, common=True)
