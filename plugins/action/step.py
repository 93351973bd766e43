# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from typing import Any

from ansible.errors import AnsibleActionFail, AnsibleConnectionFailure
from ansible.executor import module_common

from ..module_utils.core import wording
from ..module_utils.core.errors import ProxmoxError, without_all_clear
from ..module_utils.core.secrecy.url_secrets import mask_values, stars
from ..module_utils.core.words.details import describe_change
from ..module_utils.core.words.readable import describe_line
from ..plugin_utils.common import awx, ledger, repeats
from ..plugin_utils.common.turns import TakesTurns
from ..plugin_utils.history.actions import Recorded
from ..plugin_utils.history.steps import RecordsSteps
from ..plugin_utils.hooks import host_facts
from ..plugin_utils.inventory.raw import plain
from ..plugin_utils.plan import recheck, tasks
from ..plugin_utils.plan.schedule import Schedule
from ..plugin_utils.resources import tracking
from ..plugin_utils.shipping import subjects
from ..plugin_utils.shipping.action import SendsBundle
from ..plugin_utils.steps import consents
from ..plugin_utils.steps.context import Data, Run
from ..plugin_utils.steps.model import Call, Step

SPEC = {"name": {"type": "str", "required": True}, "item": {"type": "raw"}, "only": {"type": "list", "elements": "str"}}
_OVERTAKINGS = 10


class ActionModule(RecordsSteps):
    """Makes the calls of a step as if each was the module of this task."""

    TRANSFERS_FILES = False

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        given, variables = plain(self.validate_argument_spec(SPEC)[1]), task_vars or {}
        run = Run(variables, self._loader, check_mode=self._task.check_mode, only=given["only"])
        try:
            result = self._run_step(run, given, variables)
        except AnsibleConnectionFailure:
            self.record_outcome(run, {"unreachable": True})
            raise
        for key in result.keys() & {"msg", "notes"}:
            result[key] = mask_values(result[key], stars)
        if result.get("failed") and ledger.get(ledger.CHANGED):
            result["msg"] = without_all_clear(str(result.get("msg", "")))
        self.record_outcome(run, result)
        return result

    def _run_step(self, run: Run, given: Data, variables: dict[str, Any]) -> dict[str, Any]:
        try:
            task = tasks.task(run, given["name"])
        except ProxmoxError as error:
            return {"failed": True, "changed": False, "msg": str(error)}
        hosts = set(variables.get("groups", {}).get("all", ()))
        if task.problems:
            return {"failed": True, "changed": False, "msg": "\n".join(repeats.merged(task.problems, hosts))}
        # for the hosts and playbooks that the validation does not cover
        if (
            task.step.module
            and task.calls
            and awx.ignores_host_keys([variables])
            and self._connection.transport == "ssh"
        ):
            return {"failed": True, "changed": False, "msg": f"{run.own.name}: {awx.UNCHECKED_HOST_KEYS}."}
        result: dict[str, Any] = {}
        done: list[str] = []
        calls = [one for one in task.calls if given["item"] in (None, one.key)]
        for call in (one for one in calls if one.changes or task.step.checkable or not run.check_mode):
            answer = self._make_approved(run, task.step, tracking.recorded(run.own, task.step, call), variables)
            done += _done(task.step, call, answer)
            result |= {**answer, **call.returns, "changed": bool(result.get("changed") or answer.get("changed"))}
            if answer.get("failed") or answer.get("unreachable"):
                earlier = [f"Already done: {describe_line(line)}" for line in done]
                result["msg"] = "\n".join([str(answer.get("msg", "")), *earlier])
                return {**result, "changed": result["changed"] and not task.step.reads}
        if notes := [*repeats.merged(task.notes, hosts), *result.get("notes", ())]:
            result |= {"notes": notes, **({} if task.calls else {"_ansible_verbose_always": True})}
        if not result:
            return {"changed": False, **({"skipped": True} if task.step.module else {})}
        return {
            **result,
            "done": done,
            **({"changed": False, "differs": bool(result.get("changed"))} if task.step.reads else {}),
        }

    def _make_approved(self, run: Run, step: Step, call: Call, variables: dict[str, Any]) -> Data:
        """A module changes nothing if another run has overtaken the check of the approved plan."""
        answer = self._make(step, call, variables, Schedule(run).compared if step.planned else None)
        for _attempt in range(_OVERTAKINGS):
            if not (answer.get("failed") and answer.get("overtaken")):
                break
            now = self._make(recheck.STEP, recheck.call_for(run, step, call), variables)
            if "planned" not in now:
                return now
            if refusal := recheck.refusal(run, step, call, now):
                return {"failed": True, "msg": "\n".join([str(answer.get("msg")), *refusal])}
            answer = self._make(step, call, variables, str(now.get("turn")))
        return answer

    def _make(self, step: Step, call: Call, variables: dict[str, Any], compared: str | None = None) -> Data:
        own = "." not in step.module
        module = f"baremetal.proxmox.{step.module}" if own else step.module
        if step.module:
            self._display.v(f"step {step.id}: module {module}", host=variables.get("inventory_hostname"))
        if not step.module or (self._task.check_mode and not step.checkable):
            shown = {"msg": [f"would {one}" for one in call.changes or ()], "_ansible_verbose_always": True}
            return {"changed": True, **shown} if call.changes else {}
        task = self._task.copy()
        task.action = module
        task.args = self._with_defaults(task.action, consents.with_variables(step.module, call))
        actions = self._shared_loader_obj.action_loader
        usual = "baremetal.proxmox.node_module" if own else "ansible.legacy.normal"
        action = actions.get(
            task.action if actions.has_plugin(task.action) else usual,
            task=task,
            connection=self._connection,
            play_context=self._play_context,
            loader=self._loader,
            templar=self._templar,
            shared_loader_obj=self._shared_loader_obj,
        )
        if isinstance(action, TakesTurns):
            action.compared = compared
        if isinstance(action, Recorded):
            action.reads = step.reads
            action.intent = "; ".join(map(str, call.changes or ()))
        if isinstance(action, SendsBundle):
            task.args = subjects.reduced(step.module, task.args)
            keep_bytecode = not task.check_mode and tasks.is_of_site(step, variables)
            action.send_only(step.module, subjects.code(step.module, task.args), keep_bytecode=keep_bytecode)
        try:
            if isinstance(action, Recorded) or step.reads or (own and step.part_of):
                answer = dict(action.run(task_vars=variables))
            else:
                run = Run(variables, self._loader)
                answer = dict(self.record_call(run, call, lambda: action.run(task_vars=variables)))
        except AnsibleActionFail as error:
            # failed_when does not apply to an exception
            return {"failed": True, "msg": error.message}
        if not own:
            # see untrusted_results.py
            facts = answer.pop("ansible_facts", None)
            answer.pop("ansible_stats", None)
            return {**answer, "ansible_facts": host_facts.select(facts)} if module == host_facts.MODULE else answer
        return answer

    def _with_defaults(self, module: str, arguments: dict[str, Any]) -> dict[str, Any]:
        """The keyword module_defaults, as Ansible's own action C(package) applies it."""
        return dict(module_common._apply_action_arg_defaults(module, self._task, arguments, self._templar))


def _done(step: Step, call: Call, answer: Data) -> list[str]:
    """In the words of the plan."""
    if not answer.get("changed") or step.reads:
        return []
    if answer.get("failed"):
        return wording.done(answer)
    if call.changes is not None:
        if call.arguments.get("background"):
            # the same step runs again in the foreground, and reports the change
            return [f"start the installation of {call.changes[0].subject}"] if call.changes else []
        return list(map(describe_change, call.changes))
    return wording.done(answer) or [f"change {step.module.replace('_', ' ')}"]
