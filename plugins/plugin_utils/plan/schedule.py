# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which steps of site.yml run: those with a line in the plan, and those that depend on one that has."""

from __future__ import annotations

from collections.abc import Sequence

from ..catalog.registry import POSITION, STEPS
from ..hooks import journal
from ..resources.phases.resources import RECORDS
from ..steps.context import Data, Run
from ..steps.model import Phase, Step
from .lines import list_nodes

PLAN = "__pve_plan"
# Set by site.yml for its plays. Elsewhere, a plan may be outdated, or made from other values.
SITE = "__pve_site"
# Work that changes nothing of what node_info reads
_UNSEEN_WORK = {"resources.cluster", *(f"resources.cluster {kind}" for kind in RECORDS)}
# node_info logs in as this one
_READER = "user root@pam"


def _plan(run: Run) -> Data:
    """Guests take no part in the play that registers it."""
    if PLAN in run.variables or "guest_system" not in run.variables.get("group_names", ()):
        return dict(run.variables.get(PLAN) or {})
    return next(filter(None, (run.host(name).result(PLAN) for name in run.nodes)), {})


class Schedule:
    """Without a plan for the whole rack, everything runs."""

    def __init__(self, run: Run) -> None:
        plan: Data = _plan(run) if run.variables.get(SITE) else {}
        self.approved, self.known = bool(plan.get("approved")), bool(plan.get("complete"))
        # see lease/turn.py
        self.compared: str | None = plan.get("turn") if self.approved else None
        self._lines: Sequence[Data] = plan.get("lines", ())
        # hosts by step, and by step and kind of subject
        self._work: Data = plan.get("work", {})
        self._previewed: Sequence[Data] = plan.get("previewed", ())
        changed = filter(journal.has_changed, {hook["id"] for hook in self._previewed})
        self._prepared = min((POSITION[name] for name in (*plan.get("prepares", ()), *changed)), default=len(POSITION))

    @property
    def idle(self) -> bool:
        return self.known and not self._work

    @property
    def keeps_readings(self) -> bool:
        """Whether node_info would answer after the run as it did before, so that no node has to be read again."""
        changes_reader = any(one.get("subject") == _READER for one in self._lines)
        return self.known and self._work.keys() <= _UNSEEN_WORK and not changes_reader

    @property
    def nodes(self) -> dict[str, str]:
        return list_nodes(self._lines)

    def lists(self, host: str, text: str) -> bool:
        return any((one["host"], one["change"]) == (host, text) for one in (*self._lines, *self._previewed))

    def skips_hooks(self, step: Step) -> bool:
        """Whether their preview has found nothing to do on any host, and still holds."""
        return any(hook["id"] == step.id for hook in self._previewed) and not self.runs(step)

    def current(self, step: Step) -> bool:
        """Whether no earlier step changes what this one was compared with."""
        return self.known and POSITION.get(step.id, len(POSITION)) <= self._prepared

    def runs(self, step: Step, host: str | None = None) -> bool:
        if step.id not in STEPS or step.phase.hosts == "guests" or not self.current(step):
            return True
        hosts = self._work.get(step.id, ())
        return bool(hosts and (step.once or host in (None, *hosts))) or any(name in self._work for name in step.after)

    def enters(self, phase: Phase) -> bool:
        """Steps that site.yml does not have give its phases nothing to do."""
        steps = [step for step in phase.steps.values() if step.id in STEPS]
        return not steps or any(map(self.runs, steps))

    def settled(self, first: str, last: str) -> bool:
        return not any(map(self.runs, list(STEPS.values())[POSITION[first] : POSITION[last] + 1]))
