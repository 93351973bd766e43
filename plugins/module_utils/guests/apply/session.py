# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the calls that change guests share within one run."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field

from ...api.connection import Api
from ...core.findings import Finding
from ...core.grouping import Sentence
from ...definitions.changes import Change, Present, Wanted
from ...definitions.plan import Planner
from ...guest_config.guest import Guest, GuestKind
from ..options.definition import GuestDefinition
from ..reading.settings import GuestState

# The texts of the options that a change sets, by Proxmox's names
Form = dict[str, object]


@dataclass(frozen=True)
class Session:
    """C(planner) plans the rest of a change that takes several calls. C(items) are by VMID, before they were merged.

    C(read_guest) returns a guest as it is now. C(warn) takes what only shows while a change is made.
    """

    api: Api
    definition: GuestDefinition
    planner: Planner
    items: Mapping[str, Wanted]
    read_guest: Callable[[str], Present]
    warn: Callable[[Finding | Sentence | str], None]
    new_vmids: set[str] = field(default_factory=set)

    @property
    def kind(self) -> GuestKind:
        return self.definition.kind


def get_present(change: Change) -> Present:
    if change.present is None:
        raise TypeError(f"{change.action} of {change.key} has no existing guest")
    return change.present


def get_state(change: Change) -> GuestState:
    return GuestState.from_row(get_present(change).raw)


def prepare_first_start(api: Api, vmid: str) -> None:
    """Write the firewall of a new guest, if this run has one for it and has not done so yet."""
    if api.forecast and (firewall := api.forecast.new_firewalls.pop(vmid, None)):
        firewall.write()


def write_text(api: Api, guest: Guest, setting: str, text: str | None) -> None:
    """An empty text removes the setting."""
    if text:
        api.put(f"{guest.path}/config", **{setting: text})
    else:
        api.put(f"{guest.path}/config", delete=setting)
