# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The storages of Proxmox VE, and replication between them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from ..check import OFTEN, SENT_BY_PROXMOX, Context, Fault, Faults, Quiet, Rows, Severity, Unknown
from .machine import with_reason

ROWS = Rows()
# A storage that hovers around the limit is one problem, not many
RELIEF_PERCENT = 3
# The cluster has no record of a backup server that reboots after an upgrade
_REBOOT_SECONDS = 600
_NEW_CERTIFICATE = "If the server has a new certificate, run site.yml, or set the fingerprint of the storage"


@dataclass
class Storage:
    """A storage as one node sees it."""

    storage: str
    enabled: bool
    active: bool
    type: str = ""
    error: str | None = None


@dataclass
class Capacity:
    """In bytes. The size is 0 if no node knows it."""

    storage: str
    nodes: Sequence[str]
    size: int
    used: int


@dataclass
class Replication:
    id: str
    error: str | None
    target: str = ""
    paused: bool = False


@dataclass
class Unmounted:
    storage: str
    mount: str


def is_filling(percent: float, names: Mapping[str, object], context: Context) -> bool:
    limit = context.policy.full_percent
    if context.is_open(names):
        limit -= RELIEF_PERCENT
    return percent > limit


@ROWS.add(
    "inactive/{storage}/{node}",
    Storage,
    title="A storage is inactive, or its mount hangs",
    advice="Check its server or disks. See 'pvesm status'",
    rounds=OFTEN,
    quiet=Quiet.RUN,
    explained_by=["ceph-key/{storage}"],
)
def inactive(reading: Storage, _context: Context) -> Faults:
    if reading.enabled and not reading.active:
        text = with_reason(f"storage {reading.storage} is inactive", reading.error)
        patience = _REBOOT_SECONDS if reading.type == "pbs" else None
        hint = _NEW_CERTIFICATE if reading.type == "pbs" and "fingerprint" in (reading.error or "") else ""
        yield Fault(text, {"storage": reading.storage}, hint, patience=patience, common=True)


@ROWS.add(
    "unmounted/{storage}/{node}",
    Unmounted,
    title="A directory storage without `is_mountpoint` lies on a file system that is not mounted",
    advice="Mount it, and set is_mountpoint",
    rounds=OFTEN,
    quiet=Quiet.RUN,
    lenient=True,
)
def unmounted(reading: Unmounted, _context: Context) -> Faults:
    text = f"{reading.mount} is not mounted, so that storage {reading.storage} fills the disk below it"
    hint = f"Move away what has landed there, run 'mount {reading.mount}', and set 'is_mountpoint: {reading.mount}'"
    yield Fault(text, {"storage": reading.storage}, hint)


@ROWS.add(
    "storage/{storage}/{node}",
    Capacity,
    title="A storage is above `pve_alerts_full_percent`. For a shared storage, the ID does not include a node",
    advice="Free some space, or extend it",
    severity=Severity.WARNING,
)
def filling(reading: Capacity, context: Context) -> Faults:
    names = {"storage": reading.storage, "node": ""}
    subject = f"Storage {reading.storage}"
    if len(reading.nodes) == 1:
        names["node"] = reading.nodes[0]
        subject += f" on {reading.nodes[0]}"
    if not reading.size:
        yield Unknown(names)
        return
    percent = 100 * reading.used / reading.size
    if is_filling(percent, names, context):
        yield Fault(f"{subject} is {round(percent)}% full", names)


@ROWS.add(
    "replication/{job}",
    Replication,
    title="A replication job has failed",
    advice="Check 'pvesr status'",
    explained_by=["node/{target}", "host-key/{target}", "volume/{vmid}"],
    left_out=SENT_BY_PROXMOX,
)
def replication(reading: Replication, _context: Context) -> Faults:
    if reading.error and not reading.paused:
        names = {"job": reading.id, "vmid": reading.id.partition("-")[0], "target": reading.target}
        text = f"replication job {reading.id} failed: {reading.error}"
        yield Fault(text, names, brief=f"replication job {reading.id} fails")
