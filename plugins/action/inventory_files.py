# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ..module_utils.core import installed, lasting
from ..module_utils.core.identifiers import has_dot_segment
from ..module_utils.core.secrecy import url_secrets
from ..module_utils.gather import confidential
from ..module_utils.machine.files import write
from ..plugin_utils.gather import inventory_files as inventory
from ..plugin_utils.gather import known_hosts, new_inventory, project, route, source
from ..plugin_utils.inventory.raw import plain
from ..plugin_utils.validation import gathered, trial

SPEC = {
    "directory": {"type": "path", "required": True},
    "groups": {"type": "dict", "required": True},
    "found": {"type": "str", "required": True},
    "keep": {"type": "list", "elements": "str", "default": []},
    "new": {"type": "bool", "default": False},
    "overwrite": {"type": "bool", "default": False},
    "project": {"type": "bool", "default": False},
    "collection_url": {"type": "str", "default": ""},
    "collection_version": {"type": "str", "default": "HEAD"},
}

# In a line of YAML: all after the key header, or after a name that only a header has
_HEADER = re.compile(r"(\b(?:headers?|Authorization|Cookie|[A-Z]\w*(?:-\w+)+):) \S.*")


class ActionModule(ActionBase):
    """Runs on the controller, without connecting to any machine."""

    TRANSFERS_FILES = False
    _requires_connection = False
    _supports_check_mode = True
    _supports_diff = True

    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result = super().run(tmp, task_vars)
        _result, given = self.validate_argument_spec(SPEC)
        arguments = _data(given)
        variables = task_vars or {}
        directory = _directory(arguments["directory"])
        lost = _lost(variables)
        around = _project(arguments, variables)
        cautions: list[str] = []
        if arguments["new"]:
            made, cautions = self._new(variables["hostvars"], arguments)
            notes, pattern = list(_notes({}, lost)), "**/*"
        else:
            made, notes = self._gathered(variables, arguments, lost, in_project=bool(around))
            pattern = "*_vars/**/*"
        if outside := list(filter(has_dot_segment, made)):
            raise AnsibleActionFail(f"The name of a host or group is not usable in a path: {', '.join(outside)}.")
        if around:
            lines, unknown = _host_keys(variables["hostvars"], arguments)
            around[known_hosts.PATH] += "".join(f"{line}\n" for line in lines)
            cautions += [f"{known_hosts.PATH} gets no SSH host key of {name}. Add it for AWX." for name in unknown]
        result["warnings"] = [*cautions, *_warnings(directory, around)]
        prefix = ""
        if around:
            result["warnings"] += _ssh_files(variables["hostvars"], arguments)
            made, prefix = project.placed(made), f"{project.INVENTORY}/"
        made |= project.missing(directory, around)
        changed = _changed(directory, made)
        others = _others(directory, {*made, *around}, prefix + pattern)
        existing = [name for name, before in changed.items() if before is not None]
        if arguments["new"]:
            # a new inventory does not mix with another one
            existing += others
        if existing:
            _require_overwritable(directory, existing, arguments, lost)
        if changed and (existing or others):
            self._require_no_damage(directory, made, prefix)
        if not self._task.check_mode:
            for name in changed:
                _write(directory / name, made[name])
        result |= {
            "changed": bool(changed),
            "files": list(changed),
            "done": [f"change {name}" for name in changed],
            "others": others,
            "notes": notes,
            "diff": [_diff(directory / name, before, made[name]) for name, before in changed.items()],
        }
        return result

    def _gathered(
        self, variables: dict[str, Any], arguments: dict[str, Any], lost: list[str], *, in_project: bool
    ) -> tuple[dict[str, str], list[str]]:
        """Return the files for a running cluster, and notes on what they leave out."""
        hostvars, groups = variables["hostvars"], {}
        for group, names in arguments["groups"].items():
            groups[str(group)] = [_machine(str(name), hostvars[name], arguments) for name in names if name not in lost]
        draft = inventory.Draft(groups)
        refused = gathered.make_valid(draft, self._loader)
        return draft.files(project=in_project), [*_notes(groups, lost), *refused]

    def _require_no_damage(self, directory: Path, made: dict[str, str], prefix: str) -> None:
        files = {name.removeprefix(prefix): text for name, text in made.items() if name.startswith(prefix)}
        if problems := trial.damage(directory / prefix, files, self._loader):
            raise AnsibleActionFail(
                f"pve_gather_directory: gathering would break the inventory in {directory}: {'; '.join(problems)}."
                " Nothing was written. To update that inventory, run baremetal.proxmox.patch."
            )

    def _new(self, hostvars: Any, arguments: dict[str, Any]) -> tuple[dict[str, str], list[str]]:
        """The files, and warnings about the machines."""
        user = None if arguments.get("project") else _data(self._play_context.remote_user)
        machines = []
        for name in [str(name) for names in arguments["groups"].values() for name in names]:
            found = _data(hostvars[name].get(arguments["found"], {}))
            if "facts" not in found:
                raise AnsibleActionFail(f"{name}: cannot be read: {found.get('msg', 'unknown reason')}")
            connection = ({"ansible_user": user} if user else {}) | _connection(hostvars[name], arguments)
            machines.append(new_inventory.Machine(name, found["facts"], connection))
        try:
            files = new_inventory.files(machines, route.VARIABLES if arguments.get("project") else ())
        except new_inventory.Unusable as error:
            raise AnsibleActionFail(str(error)) from error
        return files, new_inventory.warnings(machines)


def _directory(given: str) -> Path:
    if not given:
        raise AnsibleActionFail("pve_gather_directory: empty. Name the directory for the inventory.")
    directory = Path(given)
    if installed.refusal(directory):
        raise AnsibleActionFail(f"pve_gather_directory: {directory} is {installed.INSIDE}. Choose another directory.")
    return directory


def _changed(directory: Path, made: dict[str, str]) -> dict[str, str | None]:
    """Return the present text of each file that would change, or None for a new file."""
    found = {}
    for name, text in made.items():
        present = _read(directory / name)
        if present != text:
            found[name] = present
    return found


def _require_overwritable(directory: Path, existing: list[str], arguments: dict[str, Any], lost: list[str]) -> None:
    problem = f"pve_gather_directory: {directory} already has another inventory ({', '.join(existing)})."
    if arguments["new"]:
        raise AnsibleActionFail(f"{problem} Nothing was written. Choose another directory.")
    if not arguments["overwrite"]:
        raise AnsibleActionFail(
            f"{problem} Nothing was written. Choose another directory, or set pve_gather_overwrite."
        )
    if lost:
        raise AnsibleActionFail(
            f"pve_gather_directory: the inventory in {directory} would lose {', '.join(lost)}, which cannot be read."
            " Nothing was written. Choose another directory."
        )


def _diff(file: Path, before: str | None, after: str) -> dict[str, str]:
    before = _without_url_secrets(before or "", after)
    return {"before_header": str(file), "after_header": str(file), "before": before, "after": after}


def _without_url_secrets(before: str, after: str) -> str:
    """Mask the lines of an overwritten file that are not gathered again."""
    staying = set(after.splitlines(keepends=True))
    lines = []
    for line in before.splitlines(keepends=True):
        if line not in staying:
            line = _HEADER.sub(rf"\1 {url_secrets.STARS}", url_secrets.mask_paths(line))
        lines.append(line)
    return "".join(lines)


def _project(arguments: dict[str, Any], variables: dict[str, Any]) -> dict[str, str]:
    if not arguments.get("project"):
        return {}
    variable = source.URL if variables.get(source.SHORT_FORM) is None else source.SHORT_FORM
    try:
        pinned = source.pinned(arguments["collection_url"] or "", arguments["collection_version"] or "", variable)
        return project.files(pinned, route.login())
    except new_inventory.Unusable as error:
        raise AnsibleActionFail(str(error)) from None


def _connection(variables: Any, arguments: dict[str, Any]) -> dict[str, Any]:
    complete = route.for_project if arguments.get("project") else route.for_inventory
    return dict(_data(complete(_known(variables))))


def _host_keys(hostvars: Any, arguments: dict[str, Any]) -> tuple[list[str], list[str]]:
    """Return the lines for the project, and the hosts without any."""
    lines, unknown = [], []
    for name in sorted({str(name) for names in arguments["groups"].values() for name in names}):
        own = _known(hostvars[name])
        if found := known_hosts.list_lines(name, own):
            lines += found
        elif own.get("ansible_connection") != "local":
            unknown.append(name)
    return lines, unknown


def _ssh_files(hostvars: Any, arguments: dict[str, Any]) -> Iterator[str]:
    hosts = {str(name) for names in arguments["groups"].values() for name in names}
    files = {file for name in hosts for file in route.config_files(_connection(hostvars[name], arguments))}
    for file in sorted(files):
        yield f"SSH needs {file}. Copy it into files/ of the project, and change its path in the inventory."
    for key in sorted(filter(None, {route.personal_key(_known(hostvars[name])) for name in hosts})):
        yield f"The project does not name your key {key}. Use ssh-agent, --private-key or ANSIBLE_PRIVATE_KEY_FILE."


def _warnings(directory: Path, around: dict[str, str]) -> Iterator[str]:
    if reason := lasting.why_lost(directory):
        yield f"pve_gather_directory: {directory} {reason}."
    if kept := project.differing(directory, around):
        yield f"pve_gather_directory: {directory} keeps its own in place of {', '.join(kept)}."


def _notes(groups: dict[str, list[inventory.Machine]], lost: list[str]) -> Iterator[str]:
    for name in lost:
        yield f"{name}: not in the inventory, because it cannot be read"
    # a host can be in both groups
    machines = {machine.name: machine for members in groups.values() for machine in members}
    for name, machine in machines.items():
        for scope in ("host", "cluster"):
            for note in inventory.notes(machine, scope):
                yield f"{name}: {note}"


def _lost(variables: dict[str, Any]) -> list[str]:
    """The hosts that the play has lost."""
    left = variables.get("ansible_play_hosts", ())
    return [str(name) for name in variables.get("ansible_play_hosts_all", ()) if name not in left]


def _known(variables: Any, names: Any = inventory.CONNECTION) -> dict[str, Any]:
    return {one: _data(variables[one]) for one in names if one in variables}


def _machine(name: str, variables: Any, arguments: dict[str, Any]) -> inventory.Machine:
    found = _data(variables.get(arguments["found"], {})).get("inventory")
    if found is None:
        raise AnsibleActionFail(f"{name}: no result of inventory_info in {arguments['found']}.")
    if unexpected := inventory.unexpected(found):
        raise AnsibleActionFail(
            f"{name}: reported {', '.join(unexpected)}, which no host should. Check whether it is compromised."
            " Nothing was written."
        )
    secret = [one for one in inventory.CONNECTION_SECRETS if one in variables]
    connection = _connection(variables, arguments)
    kept = _known(variables, arguments["keep"])
    for variable, value in list(kept.items()):
        if _has_url_secret(variable, value):
            del kept[variable]
            found["notes"].append({"scope": "host", "text": f"{variable}: {confidential.REASON}"})
    return inventory.Machine(name, found, connection, secret, kept)


def _has_url_secret(variable: str, value: object) -> bool:
    items = value if isinstance(value, list) else [value]
    dictionaries = [item for item in items if isinstance(item, dict)]
    return any(map(confidential.find_options, [{variable: value}, *dictionaries]))


def _data(value: Any) -> Any:
    """Plain data: Ansible wraps even numbers."""
    return json.loads(json.dumps(plain(value)))


def _read(path: Path) -> str | None:
    try:
        return path.read_text()
    except FileNotFoundError:
        return None
    except OSError as error:
        raise AnsibleActionFail(f"pve_gather_directory: {path} cannot be read: {error.strerror}.") from error


def _write(path: Path, text: str) -> None:
    try:
        path.parent.mkdir(parents=True, exist_ok=True, mode=0o700)
        write(path, text, 0o600)
    except OSError as error:
        raise AnsibleActionFail(f"pve_gather_directory: {path} cannot be written: {error.strerror}.") from error


def _others(directory: Path, made: set[str], pattern: str) -> list[str]:
    """Other inventory files in the directory, which Ansible would also read."""
    there = {str(path.relative_to(directory)) for path in directory.glob(pattern) if path.is_file()}
    return sorted(there - made)
