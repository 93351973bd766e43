# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Writes the firewall of a new guest before its first start, although the module C(guest_firewall) runs after the guests."""

from __future__ import annotations

import copy
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from typing import Any, Protocol, cast

from ..api.connection import Api
from ..core.findings import Finding
from ..definitions.changes import Wanted
from ..resources.run import ResourceModule
from . import guest_effect
from .guest import GuestFirewall
from .run import ListsModule

# What the rules of a guest may name
_OBJECTS = ("firewall_alias", "firewall_ipset", "firewall_group")
_WITHOUT_ADDITIONS = ("deleted", "gathered")


class Part(Protocol):
    """One module of a batch, see batch.py."""

    name: str
    runner: ResourceModule
    params: dict[str, Any]
    wanted: Any
    withdrawal: Any
    forecast: Any


@dataclass(frozen=True)
class NewFirewall:
    """C(objects): the parts that have yet to run before any firewall. C(run) runs a part, and adds to the result of the batch."""

    item: Wanted
    part: Part
    objects: list[Part]
    run: Callable[..., None]

    def check(self, api: Api) -> Iterator[Finding]:
        # check mode goes on to the module itself
        if api.only_compares or not (self.item.values.get("enable") or guest_effect.asks_to_filter(self.item.values)):
            return
        for finding in guest_effect.check_cluster(api, self.part.params["require_cluster_firewall"]):
            if not finding.warning:
                yield finding.inside(self.item.where)

    def write(self) -> None:
        """None of these calls waits for a task, so no other guest gets its turn in between."""
        while self.objects:
            self.run(self.objects.pop(0), unlisted=False)
        early = copy.copy(self.part)
        early.runner = ListsModule(GuestFirewall, self.part.runner.connect)
        cast("GuestFirewall", early.runner.resource).is_for_new_guests = True
        early.wanted, early.withdrawal = [self.item], None
        if early.params["state"] == "overridden":
            early.params = {**early.params, "state": "replaced"}
        self.run(early)


class GuestFirewallModule(ListsModule):
    def serve_new_guests(self, own: Part, parts: Sequence[Part], run: Callable[..., None]) -> None:
        objects = [part for part in parts if part.name in _OBJECTS and part.params["state"] not in _WITHOUT_ADDITIONS]
        for item in own.wanted if own.params["state"] not in _WITHOUT_ADDITIONS else ():
            if not item.absent:
                own.forecast.new_firewalls[item.key] = NewFirewall(item, own, objects, run)
