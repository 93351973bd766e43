"""Runs the collection's own playbooks as Ansible's linear strategy does, but without its forks.

It is "ansible-playbook --skip-tags" with the phases that need real machines.
"""

import contextlib
import functools
import io
import itertools
import json
import shutil
import traceback
from dataclasses import dataclass, field
from pathlib import Path

import jinja2
import known_secrets
import yaml
from ansible import constants
from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader
from ansible.utils.display import Display
from ansible.utils.vars import load_extra_vars

from . import actions
from .collection import ROOT, load
from .faults import Killed
from .wiring import WIRING

SKIPPED = ("preflight", "base", "network", "host", "cluster", "certificate", "ceph", "backup_server", "qdevice")
SKIPPED += ("alerts", "security", "verify", "report")
MODULES = Path(__file__).with_name("modules.yml")
_INHERITED = ("check_mode", "ignore_unreachable", "any_errors_fatal", "run_once", "delegate_to")
_JINJA = jinja2.Environment(undefined=jinja2.ChainableUndefined)
_JINJA.tests["changed"] = lambda result: bool(result.get("changed"))
_NUMBERS = itertools.count(1)
_compile = functools.cache(_JINJA.compile_expression)


@functools.cache
def _read(path):
    return yaml.load(path.read_text(), yaml.CSafeLoader)


def _listed(value):
    return value if isinstance(value, list) else [value]


class HostVariables(dict):
    def raw_get(self, name):
        return self[name]


class EndOfPlay(Exception):
    pass


@dataclass
class Outcome:
    """C(code): that of ansible-playbook, or None if it was killed. C(errors): the messages that have ended hosts."""

    code: int | None = 0
    changed: bool = False
    errors: list = field(default_factory=list)
    shown: list = field(default_factory=list)
    logged: list = field(default_factory=list)
    plan: list = field(default_factory=list)
    writes: list = field(default_factory=list)
    struck: list = field(default_factory=list)

    @functools.cached_property
    def readable(self):
        return "\n".join(filter(None, [*self.shown, *self.errors]))

    @functools.cached_property
    def text(self):
        """With diffs and the journal."""
        return "\n".join([self.readable, *self.logged])


class Playbook:
    """One run. C(hosts): the variables of each host in the inventory."""

    def __init__(self, hosts, directory, extra, *, check=False, limit=None):
        self.check, self.limit, self.extra, self.loader = check, limit, extra, DataLoader()
        self.groups = {"all": list(hosts), "pve": list(hosts), "ungrouped": []}
        common = {"groups": self.groups, "inventory_dir": str(directory), "ansible_check_mode": check}
        common |= {
            "ansible_inventory_sources": [str(directory)],
            "ansible_run_tags": ["all"],
            "ansible_skip_tags": SKIPPED,
        }
        common |= {"ansible_limit": limit} if limit else {}
        self.hostvars = HostVariables()
        for name, own in {**hosts, "localhost": {}}.items():
            names = {
                "inventory_hostname": name,
                "inventory_hostname_short": name,
                "group_names": ["pve"] * (name in hosts),
            }
            self.hostvars[name] = {**own, **common, **names, **extra}
        self.outcome, self.gone, self.ended, self.batch, self.play_hosts = Outcome(), {}, set(), [], []

    def run(self, name, faults):
        WIRING.begin_run(faults)
        with self._as_new_process():
            try:
                self._run_playbook(MODULES if name == "modules" else ROOT / "playbooks" / f"{name}.yml", {}, [])
                self.outcome.code = max(self.gone.values(), default=0)
            except Killed:
                self.outcome.code = None
        faults.after_run()
        self.outcome.writes, self.outcome.struck = WIRING.writes, faults.struck
        self.outcome.logged += WIRING.journal
        return self.outcome

    @contextlib.contextmanager
    def _as_new_process(self):
        number, printed = next(_NUMBERS), io.StringIO()
        temporary = WIRING.scratch / f"ansible-local-{number}"
        temporary.mkdir()
        constants.DEFAULT_LOCAL_TMP, load_extra_vars.extra_vars = str(temporary), self.extra or {"none": True}
        load("plugin_utils.common.runs")._process = lambda pid: f"{pid}-{number}"
        load("plugin_utils.common.checkout")._git.cache_clear()
        Display()._warns.clear()
        Display()._errors.clear()
        known_secrets.forget()
        with contextlib.redirect_stdout(printed), contextlib.redirect_stderr(printed):
            yield
        self.outcome.shown.append(printed.getvalue())
        shutil.rmtree(temporary)

    # -- expressions

    def _evaluate(self, expression, variables):
        def query(plugin, *terms):
            match plugin.rpartition(".")[2]:
                case "inventory_hostnames":
                    return self._match(terms[0])
                case "config":
                    return [False]
                case name:
                    return load(f"lookup.{name}").LookupModule(self.loader).run(list(terms), variables)

        if isinstance(expression, bool):
            return expression
        return _compile(expression)({**variables, "query": query, "lookup": lambda *words: query(*words)[0]})

    def _template(self, value, variables):
        if isinstance(value, dict):
            return {key: self._template(inner, variables) for key, inner in value.items()}
        if isinstance(value, str) and value.startswith("{{") and value.count("{{") == 1 and value.endswith("}}"):
            return self._evaluate(value[2:-2].strip(), variables)
        return _JINJA.from_string(value).render(variables) if "{{" in str(value) else value

    def _match(self, pattern):
        found = []
        for word in pattern.replace(",", ":").split(":"):
            name = word.removeprefix("!")
            names = self.groups.get(name, [name] * (name in self.hostvars))
            found = [one for one in found if one not in names] if word.startswith("!") else [*found, *names]
        return list(dict.fromkeys(found))

    def _variables(self, host, scope):
        present = [name for name in self.play_hosts if name not in self.gone and name not in self.ended]
        magic = {"ansible_play_hosts": present, "ansible_play_hosts_all": self.play_hosts, "hostvars": self.hostvars}
        magic["ansible_play_batch"] = [name for name in self.batch if name in present]
        return {**scope["vars"], **self.hostvars[host], **magic}

    # -- plays

    def _run_playbook(self, path, imported, conditions):
        """Return whether the run goes on."""
        for play in _read(path):
            if target := play.get("ansible.builtin.import_playbook"):
                inner = {**imported, **play.get("vars", {})}
                goes_on = self._run_playbook(path.parent / target, inner, [*conditions, *_listed(play.get("when", []))])
            else:
                goes_on = self._run_play(play, path.parent, imported, conditions)
            if not goes_on:
                return False
        return True

    def _run_play(self, play, directory, imported, conditions):
        variables = {**self.hostvars["localhost"], **imported, "hostvars": self.hostvars}
        if not all(self._evaluate(condition, variables) for condition in conditions):
            return True
        if "cluster" in play.get("tags", ()) and conditions:
            WIRING.world.join_new_nodes()
        if set(play.get("tags", ())) & set(SKIPPED):
            return True
        hosts = self._match(self._template(play["hosts"], variables))
        self.play_hosts = [name for name in hosts if self.limit in (None, name)]
        scope = {key: play[key] for key in _INHERITED if key in play}
        scope |= {"directory": directory, "vars": {**self._template(play.get("vars", {}), variables), **imported}}
        self.ended = set()
        for batch in [[name] for name in self.play_hosts] if play.get("serial") else [self.play_hosts]:
            self.batch = batch
            present = [name for name in self.batch if name not in self.gone]
            with contextlib.suppress(EndOfPlay):
                self._run_tasks(play["tasks"], present, scope)
            if present and all(name in self.gone for name in present):
                return False
        return True

    def _run_tasks(self, tasks, hosts, scope):
        for task in tasks:
            hosts = [name for name in hosts if name not in self.gone and name not in self.ended]
            if hosts and not set(task.get("tags", ())) & set(SKIPPED):
                inner = {**scope, **{key: task[key] for key in _INHERITED if key in task}}
                inner["vars"] = {**scope["vars"], **task.get("vars", {})}
                inner["when"] = [*scope.get("when", ()), *_listed(task.get("when", []))]
                before = set(self.gone)
                self._run_task(task, hosts, inner)
                if inner.get("any_errors_fatal") and not inner.get("rescued") and set(self.gone) - before:
                    self.gone |= {name: 2 for name in self.batch if name not in self.gone}

    def _run_task(self, task, hosts, scope):
        if "block" in task:
            self._run_block(task, hosts, scope)
            return
        action = next(key for key in task if "." in key)
        verb, given = action.rpartition(".")[2], task[action]
        if verb.startswith("import_"):
            self._include(verb, given, hosts, scope)
        elif verb.startswith("include_"):
            wanted = {
                host: self._guarded(host, lambda host=host: self._list_items(task, host, scope)) for host in hosts
            }
            for item in _merge(items for items in wanted.values() if items):
                inner = {**scope, "when": [], "vars": {**scope["vars"], **item}}
                self._include(verb, given, [host for host in hosts if item in (wanted[host] or ())], inner)
        elif verb == "meta":
            for host in hosts[:1] if given == "end_play" else hosts:
                if self._guarded(host, lambda host=host: self._list_items(task, host, scope)):
                    if given == "end_play":
                        raise EndOfPlay
                    self.ended.add(host)
        else:
            for host in hosts[:1] if scope.get("run_once") else hosts:
                affected = hosts if scope.get("run_once") else [host]
                result = self._guarded(host, lambda host=host: self._run_items(task, action, host, scope), affected)
                if result is not None:
                    self._take_result(task, result, affected, scope)

    def _run_block(self, task, hosts, scope):
        errors = len(self.outcome.errors)
        self._run_tasks(task["block"], hosts, {**scope, "rescued": scope.get("rescued") or "rescue" in task})
        if "rescue" in task:
            failed = [host for host in hosts if self.gone.get(host) == 2]
            for host in failed:
                del self.gone[host]
            self.outcome.shown += self.outcome.errors[errors:]
            del self.outcome.errors[errors:]
            self._run_tasks(task["rescue"], failed, scope)

    def _include(self, verb, given, hosts, scope):
        if verb.endswith("_role"):
            file = (
                ROOT / "roles" / given["name"].rpartition(".")[2] / "tasks" / f"{given.get('tasks_from', 'main')}.yml"
            )
        else:
            file = scope["directory"] / (given if isinstance(given, str) else given["file"])
        self._run_tasks(_read(file), hosts, {**scope, "directory": file.parent})

    # -- tasks

    def _guarded(self, host, work, affected=None):
        try:
            return work()
        except AnsibleError as error:
            self.outcome.errors.append(error.message)
        except Exception:
            self.outcome.errors.append(traceback.format_exc(-4))
        self.gone |= dict.fromkeys(affected or [host], 2)
        return None

    def _list_items(self, task, host, scope):
        """Return the variables for each time that the task runs on this host."""
        variables = self._variables(host, scope)
        if not all(self._evaluate(condition, variables) for condition in scope["when"]):
            return []
        if "loop" not in task:
            return [{}]
        name = task.get("loop_control", {}).get("loop_var", "item")
        return [{name: item} for item in self._template(task["loop"], variables)]

    def _run_items(self, task, action, host, scope):
        results = []
        for item in self._list_items(task, host, scope):
            variables = {**self._variables(host, scope), **item}
            results.append({**self._run_once(task, action, host, scope, variables), **item})
        if not results:
            return {"skipped": True, "changed": False}
        if "loop" not in task:
            return results[0]
        flags = {key: True for key in ("changed", "failed", "unreachable") if any(one.get(key) for one in results)}
        messages = [str(one.get("msg")) for one in results if one.get("failed") or one.get("unreachable")]
        return {"results": results, "msg": "\n".join(messages), **flags}

    def _run_once(self, task, action, host, scope, variables):
        arguments = self._template(task[action] or {}, variables)
        match action.removeprefix("ansible.builtin."):
            case "set_fact":
                return {"facts": arguments}
            case "debug":
                self.outcome.shown += _listed(arguments["msg"])
                return {}
            case "set_stats":
                self.outcome.logged.append(json.dumps(arguments["data"]))
                return {}
            case "group_by":
                self.groups.setdefault(arguments["key"], []).append(host)
                return {}
        target = self._template(scope.get("delegate_to"), variables)
        described = actions.Task(
            action, arguments, task["name"], scope.get("check_mode", self.check), target, {**scope, **task}
        )
        result = actions.run_action(described, target or host, variables, self.loader)
        self._show(result)
        for flag in ("changed", "failed"):
            if f"{flag}_when" in task:
                result[flag] = self._evaluate(task[f"{flag}_when"], variables)
        return result

    def _show(self, result):
        if not result.get("_ansible_no_log"):
            for key in ("notes", "warnings", "done"):
                self.outcome.shown += map(str, result.get(key, ()))
            self.outcome.logged += [
                json.dumps(result[key], default=str) for key in ("diff", "invocation") if key in result
            ]
            self.outcome.shown += [result["msg"]] if "Traceback" in str(result.get("msg")) else []

    def _take_result(self, task, result, hosts, scope):
        registered = {task["register"]: result} if "register" in task else {}
        for host in hosts:
            self.hostvars[host] |= {**result.get("facts", {}), **registered}
        self.outcome.plan = registered.get("__pve_plan", {}).get("lines", self.outcome.plan)
        self.outcome.changed |= bool(result.get("changed"))
        if result.get("unreachable") and not scope.get("ignore_unreachable"):
            self.gone[hosts[0]] = 4
        elif result.get("failed") and not result.get("unreachable"):
            self.gone |= dict.fromkeys(hosts, 2)
        else:
            return
        self.outcome.errors.append(str(result.get("msg")))


def _merge(lists):
    merged = []
    for item in itertools.chain.from_iterable(lists):
        if item not in merged:
            merged.append(item)
    return merged
