# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the callbacks show of a task: its changes, messages, warnings and errors, each once with its hosts."""

from __future__ import annotations

import json
import re
from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from ...module_utils.core import wording
from ...module_utils.core.findings import first_of
from ...module_utils.core.words.readable import describe_line
from . import ledger, repeats

DEBUG = ("debug", "ansible.builtin.debug", "ansible.legacy.debug")
STEP = "baremetal.proxmox.step"
VALIDATION = "baremetal.proxmox.validate_inventory"
# Hosts that are listed by name
_SHOWN = 8
# Lines from the end of a failed command's output
_TAIL = 10
# Characters up to which a value stays in one line
_SHORT = 100
_FILTER = re.compile(r"^.*The filter plugin 'baremetal\.proxmox\.\w+' failed: ")
_CONTROL = re.compile(r"[\x00-\x08\x0b-\x1f\x7f-\x9f]")
# What Ansible adds to the result of debug
_ADDED = re.compile(r"_ansible_.*|ansible_(loop|loop_var|index_var)|(changed|failed)(_when_result)?|warnings|exception")


def title(task: Any) -> str:
    """The name of a task without its role."""
    return str(task.get_name()).rpartition(" : ")[2].strip()


def names(hosts: Iterable[str]) -> str:
    return first_of(sorted(set(hosts)), _SHOWN)


def printable(text: str) -> str:
    """What a host says must not control the terminal."""
    return _CONTROL.sub(" ", text)


def ends_loop(result: Any) -> bool:
    """Whether a result only repeats those of its items."""
    return bool(result.task.loop) and "results" in result.result


def only_asked(result: Any) -> bool:
    """Whether a host has not answered a step that does without it. If that matters, a later task says so."""
    task = result.task
    asks = task.action == STEP and str(task.args.get("name")).endswith(("compare.read", ".others"))
    return bool(asks and result.result.get("unreachable"))


def get_verdict(result: Any) -> str:
    """Return the last line of a plan, if the task has worked it out."""
    return str(result.result.get("last_line", "")) if result.task.action == STEP else ""


def is_preview(result: Any) -> bool:
    """Whether it comes from a hook that runs in check mode for the plan, which shows it."""
    task = result.task
    hook = task.get_include_params().get("__pve_hook") if task.check_mode else None
    return isinstance(hook, Mapping) and bool(hook.get("preview"))


def outcome(stats: Any, *, check: bool) -> tuple[str, list[str]]:
    """Return the word for the end of a run, and the hosts that it is about."""
    hosts = {host: stats.summarize(host) for host in stats.processed}
    if bad := [host for host, one in hosts.items() if one["failures"] or one["unreachable"]]:
        return "Failed", bad
    predicted = ledger.get_predicted()
    if touched := [host for host, one in hosts.items() if one["changed"] > predicted.get(host, 0)]:
        return "Would change" if check else "Changed", touched
    return "Nothing was changed", []


def _text(value: object) -> str:
    if isinstance(value, str):
        return value
    try:
        indent = 2 if len(str(value)) > _SHORT else None
        return json.dumps(value, ensure_ascii=False, default=str, indent=indent)
    except TypeError:
        # a key that JSON does not have, such as a date
        return str(value)


def _lines(message: object) -> list[str]:
    parts = message if isinstance(message, list) and message else [message]
    return [line for part in parts for line in _text(part).splitlines() or [""]]


def _debugged(task: Any, told: Mapping[str, Any]) -> list[str]:
    if "msg" in told:
        return _lines(told["msg"])
    of_loop = (told.get("ansible_loop_var"), told.get("ansible_index_var"))
    found = []
    for key, value in told.items():
        if key == task.args.get("var") or not (key in of_loop or _ADDED.fullmatch(str(key))):
            found += f"{key}: {_text(value)}".splitlines()
    return found


def _done(told: Mapping[str, Any]) -> list[str]:
    return list(map(describe_line, wording.done(told)))


def _reasons(task: Any, told: Mapping[str, Any]) -> list[str]:
    """All that helps: the message, and the output of a command or of a crashed module."""
    message = told.get("msg") or told.get("censored") or "no message"
    # Ansible puts where it was in front of what our filter says
    found = _lines(_FILTER.sub("", message) if isinstance(message, str) else message)
    if task.action in DEBUG and (variable := str(task.args.get("var"))) in told:
        found += _debugged(task, {variable: told[variable]})
    # over a terminal, both are in stdout
    output = told.get("stderr") or (told.get("stdout") if told.get("rc") else "")
    found += str(output or "").splitlines()[-_TAIL:]
    for key in ("module_stdout", "module_stderr"):
        found += str(told.get(key) or "").strip().splitlines()
    return found


def _machine(label: str) -> str:
    """Return where a task has run, from a label such as C(pve1 -> pbs1(192.0.2.31))."""
    host, _arrow, delegate = label.partition(" -> ")
    delegate = delegate.partition("(")[0]
    return host if delegate in ("", "localhost") else delegate


@dataclass
class TaskOutput:
    """Collects the results of one task. Hosts are given by their labels."""

    # hosts by change, and by how often their result has had this line before
    _changes: dict[tuple[str, int], list[str]] = field(default_factory=dict)
    _debugged: dict[str, list[str]] = field(default_factory=dict)
    _notes: list[tuple[str, str]] = field(default_factory=list)
    _warnings: list[tuple[str, str]] = field(default_factory=list)

    def add(self, host: str, result: Any) -> None:
        if is_preview(result):
            return
        task, told = result.task, result.result
        if task.action in DEBUG:
            lines = _debugged(task, told)
        elif task.action == STEP and "done" in told:
            lines = [f"{line} ({told['progress']})" if "progress" in told else line for line in _done(told)]
        else:
            lines = _done(told) or [title(task)]
        if told.get("changed"):
            seen: Counter[str] = Counter()
            for line in lines:
                self._changes.setdefault((line, seen[line]), []).append(host)
                seen[line] += 1
        elif task.action in DEBUG:
            self._debugged.setdefault(host, []).extend(lines)
        if task.action in (STEP, VALIDATION):
            self._notes += [(_machine(host), str(note)) for note in told.get("notes", ())]

    def take_warnings(self, host: str, result: Any) -> None:
        """Each callback has its own copy of a result."""
        self._warnings += [(_machine(host), str(text)) for text in result.result.pop("warnings", None) or ()]

    def changes(self) -> list[str]:
        return [f"{names(hosts)}: {line}" for (line, _count), hosts in self._changes.items()]

    def messages(self) -> list[str]:
        """Values of debug get their hosts if these differ."""
        groups: dict[tuple[str, ...], list[str]] = {}
        for host in repeats.in_order(self._debugged):
            groups.setdefault(tuple(self._debugged[host]), []).append(host)
        found = []
        for lines, hosts in groups.items():
            label = f"[{', '.join(hosts)}] " if len(groups) > 1 else ""
            found += [label + line for line in lines[:1]]
            found += lines[1:]
        # a note that names no host is about the cluster
        notes = [("" if repeats.without_host(host, text) == text else host, text) for host, text in self._notes]
        return [*found, *repeats.once(notes)]

    def warnings(self) -> list[str]:
        return repeats.once(self._warnings)


@dataclass
class Failures:
    """Collects the failures of one task."""

    # hosts by state, task and reasons
    _hosts: dict[tuple[str, ...], list[str]] = field(default_factory=dict)

    def add(self, host: str, result: Any, state: str) -> list[str]:
        """Return its lines, unless another host has failed in the same way. See C(repeated)."""
        task = result.task
        reasons = _reasons(task, result.result)
        common = [repeats.without_host(_machine(host), line) for line in reasons]
        hosts = self._hosts.setdefault((state, title(task), *common), [])
        hosts.append(host)
        if len(hosts) > 1:
            return []
        return [f"{state}  {host}: {title(task)}", *(f"  {line}" for line in reasons)]

    def repeated(self) -> list[str]:
        found = []
        for (state, name, *_common), (first, *later) in self._hosts.items():
            if others := repeats.in_order(set(later) - {first}):
                found.append(f"{state}  {', '.join(others)}: {name}, as on {first}")
        return found
