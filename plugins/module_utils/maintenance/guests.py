# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The guests that leave a node for its maintenance, and return afterwards.

The HA manager does both for its own guests, and notes where they come from. The others get a tag that says it.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ..api.connection import Api
from ..core import wording
from ..core.changes import refuse
from ..core.errors import ApiError, InputError, TaskError
from ..core.findings import Finding
from ..core.history import recording
from ..lease.away import HOME_TAG
from ..resources.guests import located
from ..resources.guests.actions import Named
from ..resources.guests.migration import Cluster, Move, finished
from .ha import sid_of

MIGRATE, INTERRUPT, KEEP = "migrate", "interrupt", "keep"
RULES = (MIGRATE, INTERRUPT, KEEP)
# seconds; a guest that has not shut down by then ignores the request
SHUTDOWN = 600


@dataclass(frozen=True)
class GuestChange:
    """C(action): migrate, stop or start. C(target): the new node, if it is known. C(managed): the HA manager moves the guest."""

    guest: Named
    action: str
    target: str | None = None
    options: Mapping[str, Any] = field(default_factory=dict)
    managed: bool = False

    @property
    def live(self) -> bool:
        return self.action == "migrate" and not self.options.get("restart")

    def summary(self) -> dict[str, Any]:
        row = self.guest.row
        place = {"from": row["node"], "to": self.target} if self.action == "migrate" else {}
        values = {"vmid": row["vmid"], "name": row.get("name"), "action": self.action, **place}
        return wording.guest(values, self.action, place=f"to {self.target}" if place and self.target else "")


class Guests:
    """C(rules): what may happen to guests, by VMID, name, tag or C(*). The first that fits counts."""

    def __init__(self, api: Api, node: str, rules: Mapping[str, str]) -> None:
        if wrong := {str(rule) for rule in rules.values()} - set(RULES):
            raise InputError(f"guests: expected {', '.join(RULES)}, found {', '.join(sorted(wrong))}.")
        self.api, self.node = api, node
        self.rules = {str(name): rule for name, rule in rules.items()}

    def rule(self, row: Mapping[str, Any]) -> str:
        names = {str(row["vmid"]), str(row.get("name")), *tags(row)}
        return next((rule for name, rule in self.rules.items() if name in names), self.rules.get("*", MIGRATE))

    def running(self) -> list[dict[str, Any]]:
        """As the node itself says it at this moment."""
        return [
            {**row, "node": self.node, "type": kind}
            for kind in ("qemu", "lxc")
            for row in self.api.client.get(f"/nodes/{self.node}/{kind}")
            if row["status"] == "running"
        ]

    # -- before the maintenance

    def named(self, row: Mapping[str, Any], target: str, rule: str) -> Named:
        item = {"vmid": row["vmid"], "node": target, "storage": None, "restart": rule != MIGRATE}
        return Named(self.api, item, row)

    def leave(self, step: GuestChange, seconds: float) -> None:
        """First the tag, so that the next run knows where the guest belongs, whatever happens to this one."""
        guest = step.guest
        # one that is here for the maintenance of another node still belongs there
        if not (step.target and any(tag.startswith(HOME_TAG) for tag in tags(guest.row))):
            self._tag(guest, [*tags(guest.row), HOME_TAG + self.node])
        if step.target:
            with recording.making_entry(step.summary()):
                Move(guest, step.options).carry_out(self.api, seconds)
        else:
            limit = guest.startup.down or min(round(seconds), SHUTDOWN)
            self.api.post_within(limit + 10, f"{guest.path}/status/shutdown", timeout=limit)

    # -- after the maintenance

    def tagged(self) -> list[Mapping[str, Any]]:
        return [row for row in located.guests(self.api).values() if any(map(self._is_own, tags(row)))]

    def forget(self) -> None:
        """That guests on other nodes belong on this one."""
        for row in (one for one in self.tagged() if one["node"] != self.node):
            self._tag(self.named(row, "", KEEP), [tag for tag in tags(row) if not self._is_own(tag)])

    def fetch(self, sids: Collection[str], seconds: float) -> list[Finding]:
        """Asks the HA manager to bring back guests that it would leave elsewhere. It may move several at once.

        Returns warnings about those that its rules keep away.
        """
        warnings = []
        for sid in sids:
            guest = self._away(sid)
            if guest and finished(self.api, guest, seconds):
                guest = self._away(sid)
            if not guest:
                continue
            cluster = Cluster(self.api)
            if rules := [one for one in cluster.of_rules(guest) if not one.warning]:
                warnings.append(guest.finding("", rules[0].problem, f"It stays on {guest.row['node']}", warning=True))
                continue
            wrong, options = cluster.ask(guest)
            refuse([one for one in wrong if not one.warning])
            Move(guest, options).carry_out(self.api, seconds)
        return warnings

    def stranded(self, sids: Collection[str]) -> list[Finding]:
        """Warnings about those that are on another node, although the HA manager should have brought them back."""
        warnings = []
        for guest in filter(None, map(self._away, sids)):
            problem = f"the HA manager has not brought {guest.title} back to {self.node}"
            hint = f"It stays on {guest.row['node']}. See the task log there"
            warnings.append(guest.finding("", problem, hint, warning=True))
        return warnings

    def list_held(self, sids: Collection[str]) -> Iterator[Finding]:
        """Yield why a recovery keeps these guests of the HA manager from returning."""
        for guest in filter(None, map(self._away, sids)):
            yield from Cluster(self.api).of_recovery(guest)

    def _away(self, sid: str) -> Named | None:
        """A guest of the HA manager, if it is on another node."""
        row = next((one for one in located.guests(self.api).values() if sid_of(one) == sid), None)
        return self.named(row, self.node, INTERRUPT) if row and row["node"] != self.node else None

    def returning(self) -> tuple[list[GuestChange], list[Finding]]:
        """The guests with the tag of this node."""
        rows = self.tagged()
        cluster = Cluster(self.api) if any(row["node"] != self.node for row in rows) else None
        steps, findings = [], []
        for row in rows:
            guest = self.named(row, self.node, INTERRUPT)
            if row["node"] == self.node or cluster is None:
                steps.append(GuestChange(guest, "start"))
                continue
            wrong, options = cluster.ask(guest)
            findings += wrong
            steps.append(GuestChange(guest, "migrate", self.node, options))
        return steps, findings

    def advise_on_lock(self, step: GuestChange) -> str | None:
        """Proxmox only says that a guest is locked."""
        guest = Named(self.api, step.guest.item, {**step.guest.row, "node": self.node})
        return None if step.target else next((finding.hint for finding in guest.locked()), None)

    def _is_own(self, tag: str) -> bool:
        """Proxmox may have changed its case."""
        return tag.lower() == f"{HOME_TAG}{self.node}".lower()

    def come_back(self, step: GuestChange, seconds: float) -> None:
        """A guest that was shut down for a maintenance is started, also for that of the node to which it had moved."""
        guest, client = step.guest, self.api.client
        stopped = f"{HOME_TAG}{guest.row['node']}".lower()
        moved = Named(self.api, guest.item, {**guest.row, "node": self.node})
        if step.target:
            with recording.making_entry(step.summary()):
                Move(guest, step.options).carry_out(self.api, seconds)
        if stopped in map(str.lower, tags(guest.row)) and not moved.running:
            try:
                self.api.post_within(seconds, f"{moved.path}/status/start")
            except (ApiError, TaskError):
                # after a boot, Proxmox VE may have been faster
                if client.get(f"{moved.path}/status/current")["status"] != "running":
                    raise
        self._tag(moved, [tag for tag in tags(guest.row) if not self._is_own(tag) and tag.lower() != stopped])

    def _tag(self, guest: Named, wanted: Sequence[str]) -> None:
        names = list(dict.fromkeys(wanted))
        self.api.client.put(f"{guest.path}/config", **({"tags": ";".join(names)} if names else {"delete": "tags"}))


def tags(row: Mapping[str, Any]) -> Iterator[str]:
    yield from filter(None, str(row.get("tags") or "").replace(",", ";").split(";"))
