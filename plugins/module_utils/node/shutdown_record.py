# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a shutdown of the whole cluster has changed. The file exists until the startup has undone all of it."""

from __future__ import annotations

import json
from dataclasses import asdict, dataclass, field

from ..core.errors import ProxmoxError
from .files import write
from .machine import Machine

PATH = "/etc/pve/priv/baremetal-proxmox-shutdown.json"
FORMAT = 1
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

    @classmethod
    def read(cls, machine: Machine) -> Shutdown | None:
        """Needs no quorum."""
        text = machine.read(PATH)
        if text is None:
            return None
        try:
            data = json.loads(text)
            if (found := data.pop("format")) != FORMAT:
                raise ProxmoxError(f"{PATH} has format {found}.", hint="Use a newer release of this collection.")
            return cls(**data)
        except (ValueError, KeyError, TypeError, AttributeError) as error:
            hint = "See 'Start by hand' in docs/shutdown.md."
            raise ProxmoxError(f"{PATH} is damaged ({error}).", hint=hint) from error

    def save(self, machine: Machine) -> None:
        write(machine.path(PATH), json.dumps({"format": FORMAT, **asdict(self)}, indent=2) + "\n", 0o600)


def is_open(machine: Machine) -> bool:
    return machine.has_proxmox and machine.lstat(PATH) is not None


def require_closed(machine: Machine) -> None:
    if is_open(machine):
        raise ProxmoxError(f"{machine.hostname}: {OPEN}.", hint=f"{REMEDY} first.")
