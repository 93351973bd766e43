# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The guests that leave a node for its maintenance, and return afterwards.

The HA manager does both for its own guests, and notes where they come from. The others get a tag that says it.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ..backups.replication.readiness import Readiness
from ..control import power
from ..core import wording
from ..core.errors import ApiError
from ..core.findings import Finding
from ..definitions.changes import refuse
from ..guest_config.guest import CONTAINER, HOME_TAG, Guest
from ..guests.migration_plan import Migration, list_refusals
from ..guests.move import Move, await_migration
from ..history import recording
from ..resources.actions import about
from ..view.cluster import ClusterView
from .options import MIGRATE

# seconds; a guest that has not shut down by then ignores the request
SHUTDOWN = 600


@dataclass(frozen=True)
class GuestChange:
    """C(action): migrate, stop or start. C(target): the new node, if it is known. Without a C(move), HA migrates the guest.

    C(is_first): the HA manager would move the guest if it still ran when the maintenance begins.
    """

    guest: Guest
    action: str
    target: str | None = None
    move: Move | None = None
    is_first: bool = False

    @property
    def managed(self) -> bool:
        return self.action == "migrate" and self.move is None

    @property
    def live(self) -> bool:
        return self.move.live if self.move else self.managed

    @property
    def interrupts(self) -> bool:
        return self.action == "stop" or (self.action == "migrate" and self.guest.kind is CONTAINER)

    def summary(self) -> dict[str, Any]:
        place = {"from": self.guest.node, "to": self.target} if self.action == "migrate" else {}
        values = {"vmid": int(self.guest.vmid), "name": self.guest.name or None, "action": self.action, **place}
        return wording.guest(values, self.action, place=f"to {self.target}" if place and self.target else "")


class Guests:
    """C(view): the cluster before the first change. C(rules): what may happen to guests, by VMID, name, tag or C(*).

    The first rule that fits counts.
    """

    def __init__(self, view: ClusterView, node: str, rules: Mapping[str, str]) -> None:
        self.view, self.api, self.node = view, view.api, node
        self.rules = {str(name): rule for name, rule in rules.items()}

    def rule(self, guest: Guest) -> str:
        names = {guest.vmid, guest.name, *guest.tags}
        return next((rule for name, rule in self.rules.items() if name in names), self.rules.get("*", MIGRATE))

    def running(self) -> list[Guest]:
        """As the node itself says it at this moment."""
        return [guest for guest in self.view.fresh().guests.list_on(self.node) if guest.status == "running"]

    # -- before the maintenance

    def leave(self, step: GuestChange, seconds: float) -> None:
        """First the tag, so that the next run knows where the guest belongs, whatever happens to this one."""
        guest = step.guest
        # one that is here for the maintenance of another node still belongs there
        if not (step.move and any(tag.startswith(HOME_TAG) for tag in guest.tags)):
            self._tag(guest, [*guest.tags, HOME_TAG + self.node])
        if step.move:
            with recording.making_entry(step.summary()):
                step.move.carry_out(self.api, seconds)
            return
        shut_down = power.stop if self.view.guests.read_status(guest).is_managed else power.shut_down
        shut_down(self.api, guest, self.view.guests.read_config(guest).startup.down or min(round(seconds), SHUTDOWN))

    # -- after the maintenance

    def tagged(self) -> list[Guest]:
        return [guest for guest in self.view.guests.by_vmid.values() if any(map(self._is_own, guest.tags))]

    def forget(self) -> None:
        """That guests on other nodes belong on this one."""
        for guest in self.tagged():
            if guest.node != self.node:
                self._tag(guest, [tag for tag in guest.tags if not self._is_own(tag)])

    def plan_returns(self, view: ClusterView, guests: Iterable[Guest]) -> Iterator[Migration]:
        """For those of the guests that are on another node."""
        jobs = Readiness(self.api, retry=False)
        for guest in guests:
            if guest.node != self.node:
                yield Migration(view, jobs, guest, self.node, may_restart=True, returns=True)

    def list_away(self, sids: Collection[str]) -> list[Migration]:
        """Return the way back of these guests of the HA manager, as they are now."""
        view = self.view.fresh()
        guests = [guest for guest in view.guests.by_vmid.values() if guest.sid in sids] if sids else []
        return list(self.plan_returns(view, guests))

    def fetch(self, sids: Collection[str], seconds: float) -> Iterator[Finding]:
        """Asks the HA manager to bring back guests that it would leave elsewhere. It may move several at once.

        Yields warnings about those that its rules keep away.
        """
        for sid in sids:
            for migration in self.list_away([sid]):
                await_migration(migration.view, migration.guest, seconds)
            for migration in self.list_away([sid]):
                guest = migration.guest
                if rules := list_refusals(migration.check_rules()):
                    yield from about(guest, [Finding("", rules[0].problem, f"It stays on {guest.node}", warning=True)])
                    continue
                refuse(list_refusals(migration.findings))
                migration.move.carry_out(self.api, seconds)

    def stranded(self, sids: Collection[str]) -> Iterator[Finding]:
        """Warnings about those that are on another node, although the HA manager should have brought them back."""
        for guest in (migration.guest for migration in self.list_away(sids)):
            problem = f"the HA manager has not brought {guest.title} back to {self.node}"
            yield from about(
                guest, [Finding("", problem, f"It stays on {guest.node}. See the task log there", warning=True)]
            )

    def returning(self) -> tuple[list[GuestChange], list[Finding]]:
        """The guests with the tag of this node."""
        steps, findings = [GuestChange(guest, "start") for guest in self.tagged() if guest.node == self.node], []
        for migration in self.plan_returns(self.view, self.tagged()):
            findings += migration.findings
            migration.take_space()
            if not list_refusals(migration.findings):
                steps.append(GuestChange(migration.guest, "migrate", self.node, migration.move))
        return sorted(steps, key=lambda step: int(step.guest.vmid)), findings

    def _is_own(self, tag: str) -> bool:
        """Proxmox may have changed its case."""
        return tag.lower() == f"{HOME_TAG}{self.node}".lower()

    def come_back(self, step: GuestChange, seconds: float) -> bool:
        """Return whether the guest has booted. One that was shut down for the maintenance of another node is started, too."""
        guest, has_booted = step.guest.on(self.node), not step.live and bool(step.move)
        stopped = f"{HOME_TAG}{step.guest.node}".lower()
        if step.move:
            with recording.making_entry(step.summary()):
                step.move.carry_out(self.api, seconds)
        if stopped in map(str.lower, guest.tags):
            has_booted |= power.start(self.api, guest, seconds)
        self._tag(guest, [tag for tag in guest.tags if not self._is_own(tag) and tag.lower() != stopped])
        return has_booted

    def _tag(self, guest: Guest, wanted: Sequence[str]) -> None:
        names = list(dict.fromkeys(wanted))
        try:
            self.api.client.put(f"{guest.path}/config", **({"tags": ";".join(names)} if names else {"delete": "tags"}))
        except ApiError as error:
            if "is locked" in error.reason:
                error.hint = guest.advise_on_lock()
            raise
