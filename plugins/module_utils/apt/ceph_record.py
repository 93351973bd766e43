# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The record of an unfinished release upgrade, and the guard that keeps other installations from changing the release."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from ..core.errors import ProxmoxError
from ..machine.machine import Machine
from ..machine.stored import Stored
from . import ceph_releases as releases

PATH = "/etc/pve/priv/baremetal-proxmox-ceph-upgrade.json"


@dataclass
class Record:
    """C(noout): whether the flag was set before. C(filesystems): the settings to restore, by name.

    C(managers): the host of each manager, if Ceph may stop listing them until they are restarted.
    """

    release: str
    noout: bool
    filesystems: dict[str, dict[str, str]] = field(default_factory=dict)
    managers: dict[str, str] = field(default_factory=dict)

    @classmethod
    def read(cls, machine: Machine) -> Record | None:
        return _UPGRADE.find(machine)

    def save(self, machine: Machine) -> None:
        _UPGRADE.write(machine, self)


_HINT = "Check noout, max_mds and allow_standby_replay, then delete the file."
_UPGRADE = Stored(PATH, Record, _HINT, needs_number=False)


def in_cluster(machine: Machine) -> bool:
    """Whether this node has the daemons' packages, and its cluster has Ceph."""
    return bool(machine.lstat("/usr/bin/ceph-mon") and machine.lstat("/etc/pve/ceph.conf"))


def require_same_release(machine: Machine, packages: Iterable[Mapping[str, Any]]) -> None:
    """Refuse package changes (name, from, to) that would give the daemons of this node another release."""
    for one in packages:
        old, new = releases.number(one["from"]), releases.number(one["to"])
        if one["name"] == "ceph-base" and old and new and old != new and in_cluster(machine):
            raise ProxmoxError(
                f"{machine.hostname}: the repositories would change Ceph from {releases.name(old)} to {releases.name(new)}.",
                hint="To upgrade Ceph, set pve_ceph_release and run the playbook ceph_upgrade.yml. Otherwise, restore the"
                f" repository of {releases.name(old)}, for example with the playbook ceph.yml.",
            )


def require_finished(machine: Machine) -> None:
    """Refuse while a reboot would start daemons of the new release out of order."""
    if record := Record.read(machine):
        raise ProxmoxError(
            f"{machine.hostname}: the upgrade of Ceph to {record.release} is unfinished.",
            hint="Complete it with the playbook ceph_upgrade.yml.",
        )
