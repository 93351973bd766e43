# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads a task as the user has written it."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean
from ansible.parsing.mod_args import FREEFORM_ACTIONS
from ansible.playbook.handler import Handler
from ansible.playbook.task import Task

from ..inventory.raw import is_vaulted
from . import private_files
from .vaults import is_vault, texts_in

_SOURCES = ("src", "file", "dir")
FREE_FORM = ("_raw_params", "_variable_params")
# Their free-form argument names a file
_READ_A_FILE = ("include_vars", "script")
# The tracer takes this name for a secret
_ENCRYPTED = "{{ vault_value }}"
# Names that no user gives to a variable. They stand for the effects of a task on later tasks, and on handlers.
_REACHED, _NOTIFIED = "_task_is_reached", "_handler_is_notified"
IMPLIED_NAMES = (_REACHED, _NOTIFIED)
_END_A_HOOK = ("assert", "fail", "meta")


def hook_of(task: Task) -> Mapping[str, Any]:
    """Return the item of the loop that has included this task, if it is a hook with C(plan: true)."""
    hook = task.get_include_params().get("__pve_hook")
    return hook if isinstance(hook, Mapping) and "step" in hook else {}


def module_of(task: Task) -> str:
    return str(task.action).rpartition(".")[2]


def texts(task: Task) -> list[str]:
    """Return the texts of its arguments, and of its own loop and those that have included it."""
    values = [task.args, task.loop, task.environment, task.module_defaults, task.delegate_to, task.become_user]
    files = [task.get_path().rpartition(":")[0], hook_of(task)["tasks"]]
    include = task.get_first_parent_include()
    while include is not None and hook_of(include):
        values.append(include.loop)
        files.append(include.get_path().rpartition(":")[0])
        include = include.get_first_parent_include()
    encrypted = is_vaulted(values) or any(map(is_vault, files))
    return [*texts_in(values), *([_ENCRYPTED] if encrypted else [])]


def controls(task: Task) -> list[str]:
    """Return the texts that decide whether it runs, and in which mode: its own, and those of the tasks that have included it."""
    conditions, values = [_REACHED, *task.when], [task.check_mode]
    if isinstance(task, Handler):
        conditions.append(_NOTIFIED)
    include = task.get_first_parent_include()
    while include is not None and hook_of(include):
        conditions += include.when
        values.append(include.args)
        include = include.get_first_parent_include()
    return [*_as_templates(conditions), *texts_in(values)]


def verdicts(task: Task) -> list[str]:
    return _as_templates([task.changed_when, task.failed_when, task.until])


def _as_templates(conditions: object) -> list[str]:
    return [f"{{{{ {condition} }}}}" for condition in texts_in(conditions)]


def leaves_check_mode(task: Task) -> bool:
    """A template may be false."""
    return not boolean(task.check_mode, strict=False)


def paths(task: Task) -> dict[str, object]:
    """Return the arguments that name files or their mode. All of them may be one template."""
    names = private_files.ARGUMENTS if task.action in FREEFORM_ACTIONS else (*private_files.ARGUMENTS, *FREE_FORM)
    given: dict[str, object] = {}
    for defaults in task.module_defaults or ():
        for module, arguments in defaults.items():
            if str(module).rpartition(".")[2] == module_of(task) and isinstance(arguments, Mapping):
                given |= arguments
    given |= task.args
    return {name: given[name] for name in names if name in given}


def effects(task: Task) -> list[str]:
    """Return the names by which later tasks depend on it."""
    names = names_set_by(task)
    # the variables of a file have no names yet
    if module_of(task) in _END_A_HOOK or (module_of(task) == "include_vars" and not task.args.get("name")):
        names.append(_REACHED)
    if task.notify:
        names.append(_NOTIFIED)
    return names


def sources(task: Task) -> Iterator[str]:
    """Yield the names of the files on the controller that it reads."""
    if not task.args.get("remote_src") and module_of(task) not in ("file", "mount", "slurp", "fetch"):
        yield from texts_in([task.args.get(name) for name in _SOURCES])
    if module_of(task) in _READ_A_FILE:
        command = str(task.args.get("_raw_params") or task.args.get("cmd") or "")
        yield command
    if task.loop_with in ("file", "template"):
        yield from texts_in(task.loop)


def names_set_by(task: Task) -> list[str]:
    names = list(task.register) if isinstance(task.register, Mapping) else [task.register]
    if module_of(task) == "set_fact":
        names += task.args
    if module_of(task) == "include_vars":
        names.append(task.args.get("name"))
    return [str(name) for name in names if name]


def has_templates(task: Task) -> bool:
    """Return whether Ansible templates the files that it names."""
    return "template" in module_of(task) or module_of(task) == "include_vars" or task.loop_with == "template"


def looks_up_sources(task: Task) -> bool:
    return bool(task.loop_with == "file")
