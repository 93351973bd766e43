# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Turns the answer of usage_info into readings for the table of health: space, backups and drills."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ....module_utils.backups import gaps
from ....module_utils.health.backups import by_storage
from ....module_utils.health.check import Data, typed
from ....module_utils.health.rows.backups import FutureBackups, Gap, Guest, Guests, JobConflict
from ....module_utils.health.rows.machine import Unread
from ....module_utils.health.rows.storages import Capacity


def readings(usage: Data) -> Iterator[object]:
    for one in usage.get("storages", ()):
        yield typed(Capacity, one)
    for storage, volumes in by_storage(usage.get("future_backups", ())).items():
        yield FutureBackups("storage", storage, volumes)
    guests = usage.get("guests", ())
    yield Guests([Guest.of(one) for one in guests])
    for one in guests:
        if left_out := one.get("left_out"):
            guest = Guest.of(one)
            undecided = [volume for volume in left_out if not volume["intended"]]
            yield Gap(guest, _sentence(guest, left_out), _sentence(guest, undecided))
    for conflict in usage.get("job_conflicts", ()):
        yield typed(JobConflict, conflict)
    for error in usage.get("errors", ()):
        yield Unread("backups", f"Cannot list backups: {error}")


def _sentence(guest: Guest, volumes: Sequence[Data]) -> str:
    if not volumes:
        return ""
    names = [f"{one['slot']} ({one['path']})" if one["path"] else one["slot"] for one in volumes]
    text = gaps.sentence(str(guest), names)
    if all(one["intended"] for one in volumes):
        return text
    return f"{text}. {gaps.DECIDE}"
