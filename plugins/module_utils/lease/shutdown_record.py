# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a shutdown of the whole cluster has changed. The file exists until the startup has undone all of it."""

from __future__ import annotations

from dataclasses import dataclass, field

from ..core.errors import ProxmoxError
from ..machine.machine import Machine
from ..machine.stored import Stored

PATH = "/etc/pve/priv/baremetal-proxmox-shutdown.json"
OPEN = "the cluster was shut down with shutdown.yml, and has not been started completely"
REMEDY = "Run startup.yml"


@dataclass
class Shutdown:
    """C(guests): the VMIDs to start. C(ha): the states to restore, by resource. C(noout): the flag has to be cleared.

    C(osds): those that were up, by node, in the OSD map of C(epoch). C(stopped): the nodes may be turned off.
    """

    guests: list[int] = field(default_factory=list)
    ha: dict[str, str] = field(default_factory=dict)
    noout: bool = False
    osds: dict[str, list[int]] = field(default_factory=dict)
    epoch: int = 0
    stopped: bool = False


SHUTDOWN = Stored(PATH, Shutdown, hint="See 'Start by hand' in docs/shutdown.md.", may_be_empty=False)


def is_open(machine: Machine) -> bool:
    return machine.has_proxmox and machine.lstat(PATH) is not None


def require_closed(machine: Machine) -> None:
    if is_open(machine):
        raise ProxmoxError(f"{machine.hostname}: {OPEN}.", hint=f"{REMEDY} first.")
