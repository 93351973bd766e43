# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The goal of a recovery is an empty record. Each entry that is left at the end of a run needs a reason."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping

from ..core.findings import Finding, listed
from ..lease.losses import Affected
from ..lease.lost_node import advice
from .copies import Copies
from .ledger import Ledger
from .outage import Outage
from .rescue import Rescue


def _await_other_recovery(node: str) -> Finding:
    return Finding("", f"this run does not name {node}")


class Goal:
    """C(outage) has a view from after the last change."""

    def __init__(self, outage: Outage, ledger: Ledger, rescues: Mapping[str, Rescue]) -> None:
        self._outage, self._ledger, self._rescues = outage, ledger, rescues
        self._view, self._state, self._nodes = outage.view, ledger.state, outage.request.nodes

    def judge(self) -> list[str]:
        """Return a line for each reason, with the entries that wait for it. An entry without one fails the run."""
        entries: dict[Finding | None, list[str]] = defaultdict(list)
        for node in sorted({*self._state.rejoining, *(pin.node for pin in self._state.pins)}):
            entries[self._explain_node(node)].append(self._describe_node(node))
        for vmid, affected in self._state.guests.items():
            entries[self._explain_guest(vmid, affected)].append(self._describe_guest(vmid, affected))
        unexplained = entries.pop(None, [])
        # a preview has moved no guest
        if unexplained and not self._ledger.is_preview:
            self._ledger.unfinished.append(f"the record still has {listed(unexplained)}, for no known reason")
        lines = []
        for reason, names in entries.items():
            if reason and reason.warning:
                self._ledger.warn(reason.problem, reason.hint)
            if reason:
                lines.append(f"The recovery stays open for {listed(names)}, because {reason.problem}")
        return lines

    def _describe_guest(self, vmid: str, affected: Affected) -> str:
        guest = self._outage.guests.get(vmid)
        title = guest.title if guest else f"guest {vmid}"
        return f"{title} (job {listed(affected.jobs)} is paused)" if affected.jobs else title

    def _describe_node(self, node: str) -> str:
        is_pinned = any(pin.node == node for pin in self._state.pins)
        return f"{node} (HA's failback is off)" if is_pinned else node

    def _explain_guest(self, vmid: str, affected: Affected) -> Finding | None:
        """A guest without a reason of its own stays for as long as the node that it came from."""
        reason = next(self._list_reasons(vmid, affected), None)
        is_held = affected.outdated or affected.jobs or affected.parked or affected.ha_state
        if reason is None and not is_held and affected.origin in self._state.rejoining:
            return self._explain_node(affected.origin)
        return reason

    def _list_reasons(self, vmid: str, affected: Affected) -> Iterator[Finding]:
        guest, nodes = self._outage.guests.get(vmid), [affected.origin, *affected.outdated]
        named = [node for node in nodes if node in self._nodes]
        if not named:
            yield _await_other_recovery(nodes[-1])
            return
        for node in filter(self._is_offline, named):
            yield Finding("", f"{node} is offline")
        if guest and guest.node not in self._nodes and self._is_offline(guest.node):
            problem = f"the recovery of {named[0]} cannot end before that of {guest.node}, which has {guest.title}"
            yield Finding("", problem, f"{advice(named[0])} afterwards", warning=True)
        if vmid in self._ledger.obstacles:
            yield self._ledger.obstacles[vmid]
        if vmid in self._rescues and self._rescues[vmid].is_down:
            yield Finding("", f"{self._rescues[vmid].guest.title} is down")
        if guest and affected.outdated and not Copies(self._outage).is_intact(guest, []):
            problem = (
                f"{guest.node} lacks volumes of {guest.title}, so those on {listed(affected.outdated)} may be the last"
            )
            hint = f"Recover {guest.node}, or restore or remove the guest. {advice(named[0])} afterwards"
            yield Finding("", problem, hint, warning=True)
        for node in filter(self._is_offline, affected.outdated):
            yield Finding("", f"{node} is offline")

    def _explain_node(self, node: str) -> Finding | None:
        if self._is_offline(node):
            return Finding("", f"{node} is offline")
        if node not in self._nodes:
            return _await_other_recovery(node)
        if node in self._ledger.obstacles:
            return self._ledger.obstacles[node]
        for vmid, affected in self._state.guests.items():
            if node in (affected.origin, *affected.outdated):
                for reason in self._list_reasons(vmid, affected):
                    return reason
        return None

    def _is_offline(self, node: str) -> bool:
        return node in self._outage.members and not self._view.nodes.is_online(node)
