# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from dataclasses import replace
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean

from ..module_utils.history.events import RUN_FAILED, RUN_SUCCEEDED, Event
from ..plugin_utils.common import ledger
from ..plugin_utils.common.untrusted_results import WithoutFacts
from ..plugin_utils.history import hooks
from ..plugin_utils.history.actions import Delivers, event, target
from ..plugin_utils.hooks import definitions, journal, masking


class ActionModule(WithoutFacts, Delivers):
    """Ends the record of a run. Other hosts, such as guests, may have failed although this node got here."""

    TRANSFERS_FILES = False

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        self.validate_argument_spec({})
        variables = task_vars or {}
        if definitions.hook_of(self._task):
            return {"changed": False, "recorded": self._record_hook(variables)}
        # the plan is computed right after the preview
        if "__pve_hook_preview_outcomes" in variables and "__pve_plan" not in variables:
            return {"changed": False, "recorded": self._record_preview(variables)}
        ends = boolean(self._templar.template(variables.get("pve_history_end", True)))
        if self._task.check_mode or not ends or not ledger.get(ledger.CHANGED):
            return {"changed": False, "recorded": False}
        end = event(RUN_SUCCEEDED, target(self._task, variables))
        if failure := ledger.get(ledger.FAILURE):
            end = replace(Event.parse(failure), call=end.call)
        self.deliver([end], variables, with_kept=True)
        return {"changed": False, "recorded": True}

    def _record_preview(self, variables: dict[str, Any]) -> bool:
        """plan.yml has no later task that would end the record of its run."""
        host = variables["inventory_hostname"]
        outcomes = [outcome for outcome in journal.get_outcomes(host) or [] if outcome.has_run]
        ledger.put(ledger.STARTED)
        ledger.put(ledger.CHANGED)
        events = hooks.events_of(masking.without_secrets(outcomes, variables, self._loader))
        if variables.get("__pve_planning"):
            events.append(event(RUN_SUCCEEDED, host))
        self.deliver(events, variables)
        return True

    def _record_hook(self, variables: dict[str, Any]) -> bool:
        """After a failure, no later task runs, so the end of the run is recorded, too."""
        host = variables["inventory_hostname"]
        outcomes = masking.without_secrets(journal.get_outcomes(host) or [], variables, self._loader)
        if not outcomes:
            return False
        ledger.put(ledger.STARTED)
        ledger.put(ledger.CHANGED)
        events = hooks.events_of(outcomes)
        failures = [event(RUN_FAILED, host, outcome.task) for outcome in outcomes if outcome.fatal]
        if failures:
            ledger.put(ledger.FAILURE, failures[0].line())
        self.deliver([*events, *failures[:1]], variables, with_kept=bool(failures))
        return True
