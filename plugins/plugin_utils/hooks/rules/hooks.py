# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The task files in C(pve_task_hooks)."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator
from functools import partial
from pathlib import Path

from ansible import constants
from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import is_encrypted

from ....module_utils.core.findings import Finding
from ...common import hooks
from ...inventory.inventory import Inventory

_ROLE_TASK = re.compile(r"(ansible\.(builtin|legacy)\.)?(include|import)_role")
# Neither a template nor in a collection
_ROLE_NAME = re.compile(r"[\w-]+(\.[\w-]+)?")
_ROLES_PATH = "Ansible does not look beside your playbook here. Set roles_path = roles in ansible.cfg"


def files(inventory: Inventory) -> Iterator[Finding]:
    problems: dict[Path, str | None] = {}
    for host in inventory.all():
        for place, hook in host.items(hooks.VARIABLE):
            moments = [moment for moment in hooks.MOMENTS if hook.get(moment)]
            # a wrong name has its own finding
            if len(moments) > 1 or not (moments or hooks.VARIABLE in host.broken):
                yield place.finding("expected either before or after")
            if "tasks" not in hook:
                continue
            file = hooks.path(hook, host.directory)
            if file not in problems:
                problems[file] = _problem(file)
            if problem := problems[file]:
                yield place.inside("tasks").finding(f"{file} {problem}")
                continue
            for role in inventory.once(file, [], partial(_missing_roles, file)):
                problem = f"{file} needs the role `{role}`, which is not in roles_path"
                yield place.inside("tasks").finding(problem, _ROLES_PATH, warning=True)


def _load(file: Path) -> object:
    content = file.read_bytes()
    if is_encrypted(content):
        return []
    return DataLoader().load(content.decode(), str(file), show_content=False) or []


def _missing_roles(file: Path) -> list[str]:
    places = [*constants.DEFAULT_ROLES_PATH, Path.cwd(), Path(__file__).parents[4] / "roles"]
    names = sorted(set(filter(_ROLE_NAME.fullmatch, _roles(_load(file)))))
    return [name for name in names if not any(os.path.isdir(Path(place, name)) for place in places)]


def _roles(tasks: object) -> Iterator[str]:
    for task in tasks if isinstance(tasks, list) else ():
        if not isinstance(task, dict) or "collections" in task:
            continue
        for key, value in task.items():
            if key in ("block", "rescue", "always"):
                yield from _roles(value)
            elif _ROLE_TASK.fullmatch(str(key)):
                options = value if isinstance(value, dict) else dict(re.findall(r"(\w+)=(\S+)", str(value)))
                yield str(options.get("name") or options.get("role") or "")


def _problem(file: Path) -> str | None:
    try:
        tasks = _load(file)
    except OSError as error:
        return f"cannot be read: {error.strerror}"
    except AnsibleError, UnicodeDecodeError:
        return "is not valid YAML"
    if not (isinstance(tasks, list) and all(isinstance(one, dict) for one in tasks)):
        return "is not a list of tasks"
    if any("hosts" in one for one in tasks):
        return "is a playbook, not a list of tasks"
    # the tags of the phase would select such a task
    never = any("never" in re.findall(r"[\w-]+", str(one.get("tags"))) for one in tasks)
    return "has a task with the tag never, which would run all the same. Use when instead" if never else None


def hosts(inventory: Inventory) -> Iterator[Finding]:
    """A hook of all hosts is for those in its phase. One that none of these has is in the wrong group."""
    places, reached = {}, set()
    for host in inventory.all():
        for place, hook in host.items(hooks.VARIABLE):
            key = tuple(hook.get(name) for name in ("tasks", *hooks.MOMENTS))
            places[key] = place
            takes_part = inventory.servers if "backup_server" in key[1:] else inventory.hosts
            if host.name in takes_part or {"base", "alerts", "security"} & set(key[1:]):
                reached.add(key)
    for key in (one for one in places if one not in reached):
        yield places[key].finding("never runs, because no host that has it takes part in that phase", warning=True)


RULES = (files, hosts)
