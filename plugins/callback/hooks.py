# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: hooks
type: aggregate
short_description: Pass the results of hooks to the plan and the history
version_added: 0.6.0
description:
  - 'Collects the results of the tasks in hooks that have C(plan: true). It prints nothing.'
  - The playbooks of this collection load it themselves.
requirements:
  - If you pass several playbooks to one command, and the first one is your own, add V(baremetal.proxmox.hooks) to
    C(callbacks_enabled).
"""

import time
from collections import Counter
from collections.abc import Callable
from dataclasses import replace
from typing import Any

from ansible.plugins.callback import CallbackBase

from ..module_utils.machine.private_paths import PrivatePaths
from ..plugin_utils.common import ledger
from ..plugin_utils.common.task_output import STEP, ends_loop, title
from ..plugin_utils.history.steps import count_rescues
from ..plugin_utils.hooks import definitions, journal, private_files, results
from ..plugin_utils.hooks.facts import PreviewedFacts
from ..plugin_utils.hooks.inputs import Tracer
from ..plugin_utils.hooks.journal import CHANGED, FAILED, UNPREDICTED, Definition, Inputs, Outcome
from ..plugin_utils.hooks.missing_facts import MissingFacts

# As previewed.yml sets it for the tasks that do not handle their own failures
_FAILURES_ARE_LINES = "{{ __pve_hook is defined }}"


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "baremetal.proxmox.hooks"
    CALLBACK_NEEDS_ENABLED = True

    def __init__(self) -> None:
        super().__init__()
        # it may be loaded from the playbooks, and also by its name
        self.disabled = journal.is_observed()
        journal.announce_observer()
        self.outcomes: list[Outcome] = []
        self.secret_names: set[str] = set()
        # by host and variable, the checksum of what a task has derived it from besides a secret
        self.derived: dict[tuple[str, str], str] = {}
        self.made_private: set[str] = set()
        self.missing_facts = MissingFacts()
        self.predicted: Counter[str] = Counter()
        self.number = 0
        self.play: Any = None
        self.facts: PreviewedFacts | None = None
        # of the running task, if it belongs to a hook
        self.task: Any = None
        self.hook: Any = {}
        self.items: dict[str, list[results.Item]] = {}

    def v2_playbook_on_play_start(self, play: Any) -> None:
        self.play, self.outcomes = play, []

    def v2_playbook_on_task_start(self, task: Any, is_conditional: bool) -> None:
        self.task, self.hook, self.items = task, definitions.hook_of(task), {}
        self._keep_preview_apart()
        if self._reads_outcomes(task):
            journal.put_outcomes([self._conceal_if_made_private(outcome) for outcome in self.outcomes])
            self.outcomes, self.hook = [], {}
        elif self.hook:
            self.number += 1
            journal.put_definition(self._define(task))

    def _define(self, task: Any) -> Definition:
        is_own_tolerance = isinstance(task.ignore_errors, str) and task.ignore_errors != _FAILURES_ARE_LINES
        return Definition(
            self.number,
            definitions.texts(task),
            list(definitions.sources(task)),
            sorted(self.secret_names),
            module=definitions.module_of(task),
            delegate=str(task.delegate_to or ""),
            has_templates=definitions.has_templates(task),
            paths=definitions.paths(task),
            made_private=sorted(self.made_private),
            controls=definitions.controls(task),
            tolerance=str(task.ignore_errors) if is_own_tolerance else "",
            leaves_check_mode=definitions.leaves_check_mode(task),
            sets=definitions.effects(task),
            verdicts=definitions.verdicts(task),
            looks_up_sources=definitions.looks_up_sources(task),
            changed_hosts=sorted({outcome.host for outcome in self.outcomes}),
        )

    def _conceal_if_made_private(self, outcome: Outcome) -> Outcome:
        """A later task may restrict the mode of a file."""
        if not any(map(PrivatePaths(self.made_private).covers_by_name, outcome.paths)):
            return outcome
        empty: dict[str, list[str]] = {title: [] for title in outcome.new}
        return replace(outcome, private=True, needs_values=True, old=empty, new=empty)

    def v2_playbook_on_handler_task_start(self, task: Any) -> None:
        self.v2_playbook_on_task_start(task, is_conditional=False)

    def _keep_preview_apart(self) -> None:
        """In the run, the first task of a hook only includes the user's file, so it is early enough."""
        previewed = self.hook["text"] if self.hook.get("preview") else ""
        if previewed and not self.facts:
            self.facts = PreviewedFacts(self.play.get_variable_manager())
        if self.facts:
            self.facts.turn_to(previewed)
            if self.hook and not previewed:
                self.facts.take_back(self.hook["text"])

    def _reads_outcomes(self, task: Any) -> bool:
        if task.action == STEP:
            return bool(task.args.get("name") == "hook_preview.outcomes")
        return bool(self.hook) and task.action == "baremetal.proxmox.history_record"

    def v2_runner_item_on_ok(self, result: Any) -> None:
        if self.hook:
            self.items.setdefault(_host(result), []).append(_item(result))

    def v2_runner_item_on_failed(self, result: Any) -> None:
        if self.hook:
            self.items.setdefault(_host(result), []).append(_item(result, failed=True))

    def v2_runner_item_on_skipped(self, result: Any) -> None:
        if self.hook:
            self.items.setdefault(_host(result), []).append(_item(result, skipped=True))

    def v2_runner_on_ok(self, result: Any) -> None:
        if not self.hook:
            return
        if definitions.module_of(self.task) not in ("include_vars", "set_fact"):
            self.missing_facts.note_result(result.result)
        if result.result.get("changed"):
            self._add(result, CHANGED, _item(result))
        elif self._is_held(result) or any(results.lacks_check_mode(item.result) for item in self._rounds(result)):
            self._add(result, UNPREDICTED, _item(result))
        self._remember_secrets(result)

    def v2_runner_on_skipped(self, result: Any) -> None:
        if self.hook and (self._is_held(result) or self._lacks_check_mode(result)):
            self._add(result, UNPREDICTED, _item(result, skipped=True))

    def v2_runner_on_failed(self, result: Any, ignore_errors: bool = False) -> None:
        if not self.hook:
            return
        # previewed.yml has a rescue of its own
        rescued = count_rescues(self.task) > (1 if self.hook["preview"] else 0)
        ignored = ignore_errors and self.task.ignore_errors != _FAILURES_ARE_LINES
        excused = self.hook["preview"] and self._needs_real_run(result)
        if excused or not ignored or result.result.get("changed"):
            self._add(result, FAILED, _item(result, failed=True), fatal=not (rescued or ignored or excused))
            if self.hook["preview"]:
                self.outcomes[-1].ends_hook = not (ignore_errors or rescued)
        self._remember_secrets(result)

    def v2_runner_on_unreachable(self, result: Any) -> None:
        if self.hook:
            self._add(result, FAILED, _item(result, failed=True))

    def _needs_real_run(self, result: Any) -> bool:
        """Ansible refuses C(async) in check mode, and tests C(until) even against a module that has not run."""
        says_so = "check mode" in str(result.result.get("msg", ""))
        return bool(result.task.check_mode and (self.task.until or self.task.async_val or says_so))

    def _lacks_check_mode(self, result: Any) -> bool:
        rounds = self.items.get(_host(result)) or [_item(result, skipped=True)]
        return any(results.lacks_check_mode(item.result) for item in rounds)

    def _is_held(self, result: Any) -> bool:
        traced = journal.get_inputs(_host(result), self.number)
        return bool(traced and traced.held)

    def _rounds(self, result: Any) -> list[results.Item]:
        return self.items.get(_host(result)) or [_item(result)]

    def _has_no_log(self, result: Any) -> bool:
        return any("censored" in told for told in (result.result, *(item.result for item in self._rounds(result))))

    def _touches(self, result: Any, test: Callable[[str, private_files.Arguments, PrivatePaths], bool]) -> bool:
        """Return whether any of its rounds passes a test for private files."""
        for item in self._rounds(result):
            private = journal.get_private_paths(item.delegate or _host(result), self.made_private)
            if "skip_reason" not in item.result and test(definitions.module_of(self.task), item.arguments, private):
                return True
        return False

    def _checksum_values(self, result: Any, traced: Inputs) -> str:
        """With no_log, any of them may be the secret, unless one is known to be."""
        if self._has_no_log(result) and not traced.secret:
            return results.checksum(traced.public_keys)
        derived = [self.derived.get((_host(result), name)) for name in traced.names]
        return results.checksum([traced.values, *filter(None, derived)])

    def _inputs(self, result: Any) -> Inputs:
        """No worker has traced a task that sets C(diff) itself."""
        if traced := journal.get_inputs(_host(result), self.number):
            return traced
        variables = self.play.get_variable_manager().get_vars(play=self.play, host=result.host, task=self.task)
        variables["ansible_search_path"] = self.task.get_search_path()
        return Tracer(journal.get_definition(), variables, self.play.get_loader()).trace()

    def _remember_secrets(self, result: Any) -> None:
        names, module = definitions.names_set_by(self.task), definitions.module_of(self.task)
        for item in self._rounds(result):
            self.made_private.update(private_files.list_made_private(module, item.arguments))
        if not (names or module == "include_vars"):
            return
        traced = self._inputs(result)
        has_read = self.task.register and self._touches(result, private_files.may_read)
        if has_read or traced.secret or self._has_no_log(result):
            self.secret_names.update(names, traced.secret_names)
            checksum = self._checksum_values(result, traced)
            self.derived |= {(_host(result), name): checksum for name in names}

    def _add(self, result: Any, state: str, whole: results.Item, *, fatal: bool = False) -> None:
        host, hook, task = _host(result), self.hook, self.task
        simulated = bool(result.task.check_mode)
        if hook["preview"]:
            self._count_prediction(result, simulated=simulated)
        elif state != UNPREDICTED:
            journal.mark_changed(hook["step"])
        if not hook["preview"] and (simulated or state == UNPREDICTED):
            return
        outcome = Outcome(host, hook["step"], hook["text"], hook["name"], title(task), state, int(time.time()))
        outcome.fatal = fatal
        self._describe(outcome, result, whole)
        if hook["preview"] and result.result.get("changed") and not simulated:
            outcome.has_run = True
            journal.mark_changed(journal.PREVIEW)
        self.outcomes.append(outcome)

    def _describe(self, outcome: Outcome, result: Any, whole: results.Item) -> None:
        """Add what an approval covers, and as much of it as the plan may show."""
        task, traced, module = self.task, self._inputs(result), definitions.module_of(self.task)
        outcome.hidden = traced.secret or self._has_no_log(result)
        outcome.private = outcome.state == CHANGED and self._touches(result, private_files.has_private_diff)
        outcome.checksums["checksum"] = results.checksum(
            [task.action, task.args, task.loop, task.delegate_to], traced.files
        )
        outcome.values, outcome.public_keys = self._checksum_values(result, traced), list(traced.public_keys)
        lacks_diff = outcome.state != CHANGED and bool(traced.files)
        outcome.needs_values = outcome.hidden or outcome.private or lacks_diff or bool(traced.held)
        if traced.held:
            outcome.reason = traced.held
        elif not outcome.hidden:
            looped = ends_loop(result) and outcome.host in self.items
            items = self.items[outcome.host] if looped else [whole]
            results.add_details(outcome, items, looped=looped, has_sources=bool(traced.files))
            outcome.paths = [path for item in items for path in private_files.list_contents(module, item.arguments)]
            self.missing_facts.judge(outcome, module, [*definitions.texts(task), *definitions.controls(task)])
        if self._has_no_log(result):
            outcome.public_keys = []

    def _count_prediction(self, result: Any, *, simulated: bool) -> None:
        """Ansible's statistics count it as a change."""
        if simulated and result.result.get("changed"):
            self.predicted[_host(result)] += 1
            ledger.put_predicted(self.predicted)


def _host(result: Any) -> str:
    return str(result.host.get_name())


def _item(result: Any, **state: bool) -> results.Item:
    """Ansible removes the state from the result that a callback gets."""
    task, told = result.task, {**result.result, **state}
    # no_log hides why a task was skipped, but its keywords are only templated once its condition holds
    if "censored" in told and not isinstance(task.diff, bool):
        told["skip_reason"] = "condition"
    keywords = [value for value in (task.become_user, task.environment) if value not in (None, "root", {}, [], [{}])]
    return results.Item(task.args, told, str(task.delegate_to or ""), keywords)
