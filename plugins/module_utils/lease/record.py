# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What runs tell each other: one JSON file in the cluster file system, which exists only while it has content.

Times are seconds since the epoch, by the clock of the node that wrote them.
"""

from __future__ import annotations

import contextlib
import time
from dataclasses import dataclass, field

from ..machine.machine import Machine
from ..machine.stored import Stored

PATH = "/etc/pve/priv/baremetal-proxmox.json"


def moment(seconds: float) -> str:
    return time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime(seconds))


@dataclass
class Holder:
    """The run that holds the cluster.

    C(holds): the reasons for which it has locked it. C(workers): its running modules, each with its last sign of life.
    """

    id: str
    owner: str
    reason: str
    since: float
    renewed: float
    controller: str = ""
    process: str = ""
    holds: list[str] = field(default_factory=list)
    workers: dict[str, float] = field(default_factory=dict)


@dataclass
class Maintenance:
    """C(temporary): a run has begun it for its own work. C(found): V(ha) and V(noout), if somebody else had set them."""

    owner: str
    reason: str
    since: float
    temporary: bool = False
    found: list[str] = field(default_factory=list)

    def __str__(self) -> str:
        return f"{self.owner} since {moment(self.since)}: {self.reason}"


@dataclass
class Disruption:
    """A disruptive step on a node, with the C(members) and C(links) ([node ID, link]) that have to be back afterwards."""

    kind: str
    run: str
    until: float
    members: list[str] = field(default_factory=list)
    links: list[list[int]] = field(default_factory=list)


@dataclass
class Disarmed:
    """C(services): [node, service] that were stopped instead of using the HA manager's command.

    C(run): the run that has seen all of them stop. C(arming): it is being undone.
    """

    services: list[list[str]] = field(default_factory=list)
    arming: bool = False
    run: str = ""


@dataclass
class State:
    holder: Holder | None = None
    nodes: dict[str, Maintenance] = field(default_factory=dict)
    steps: dict[str, Disruption] = field(default_factory=dict)
    ha: Disarmed | None = None


_RECORD = Stored(
    PATH,
    State,
    hint="Remove it if no run is at work, no node is in maintenance, and HA is armed.",
    lock="baremetal-proxmox",
)


class Record:
    def __init__(self, machine: Machine) -> None:
        self.machine = machine

    @property
    def writable(self) -> bool:
        """Whether pmxcfs is mounted and has quorum."""
        local = self.machine.lstat("/etc/pve/local")
        return local is not None and bool(local.st_mode & 0o200)

    def read(self) -> State:
        return _RECORD.read(self.machine)

    def edit(self, timeout: float = 150.0) -> contextlib.AbstractContextManager[State]:
        return _RECORD.edit(self.machine, timeout)
