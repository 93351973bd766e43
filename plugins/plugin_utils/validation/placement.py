# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Variables that are written in the inventory, but never reach a host that uses them."""

from __future__ import annotations

import difflib
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import yaml
from ansible import constants
from ansible.parsing.dataloader import DataLoader

from ...module_utils.core.findings import Finding
from ..inventory import ini
from ..inventory.files import compose, directories, read_text
from ..inventory.lost_files import KNOWN, SPARE, has_ours
from ..inventory.raw import leaves
from ..inventory.values import SPECS

Variables = Mapping[str, Mapping[str, Any]]
_FOLDERS = ("group_vars", "host_vars")
_EXTENSIONS = ("", *constants.YAML_FILENAME_EXTENSIONS)
# Backup servers, gateways and other machines read these, too
_OF_ANY_HOST = re.compile(
    r"pve_(install|power|gather|preflight|base|alerts|security|network_confirm)_.*|pve_ceph_rgw_(?!users|buckets|remove).*"
    r"|pve_upgrade_(reboot|unlisted|remove_kernels)|pve_host_address|pve_read_timeout|pve_task_hooks|pve_verify_known"
    r"|pve_inventory_name|pve_untracked|pve_superseded_commits|pve_upgrade_plan_approved|pve_validate_known"
)
# install.yml reads these on any machine
_OF_INSTALLATION = re.compile(r"pve_host_(name|domain|timezone)|pve_networks|pve_network_interfaces")


@dataclass(frozen=True)
class Setting:
    """A variable of the collection in a file. C(folder): group_vars or host_vars, by the kind of its C(owner).

    C(directory): that of its inventory.
    """

    folder: str
    owner: str
    variable: str
    place: str
    directory: Path

    def ignored(self, reason: str, hint: str, *, warning: bool = False) -> Finding:
        return Finding(self.variable, f"ignored, because {reason}", hint, self.place, warning=warning)


class Files:
    """The files of an inventory. C(settings) are in the order in which Ansible reads them. C(findings): what it skips."""

    def __init__(self, variables: Variables, groups: Mapping[str, Sequence[str]], loader: DataLoader) -> None:
        self.loader = loader
        self.settings: list[Setting] = []
        self.findings: list[Finding] = []
        for name in sorted({str(own.get("inventory_file")) for own in variables.values()}):
            if Path(name).is_file():
                self._inventory(Path(name))
        for directory in directories(variables):
            self.findings += _misnamed(directory, loader)
            for folder, owners in zip(_FOLDERS, (groups, variables), strict=True):
                present = [path.name for path in (directory / folder).glob("*")]
                for owner in (one for one in owners if any(name.startswith(one) for name in present)):
                    self._owner(directory, folder, str(owner))

    def _inventory(self, file: Path) -> None:
        text = read_text(file, self.loader)
        root = compose(text)
        found = _in_groups(root) if isinstance(root, yaml.MappingNode) else ini.settings(text)
        for folder, owner, variable, line in found:
            if variable in KNOWN:
                self.settings.append(Setting(folder, owner, variable, f"{file.name}, line {line}", file.parent))

    def _owner(self, directory: Path, folder: str, owner: str) -> None:
        base = directory / folder
        read = [Path(name) for name in self.loader.find_vars_files(str(base), owner)]
        for file in read:
            self._variables(folder, owner, file, directory)
        # Ansible takes the first of these that exists
        candidates = [path for one in _EXTENSIONS if (path := base / f"{owner}{one}").exists()]
        for path in candidates[1:]:
            shown = f"{folder}/{candidates[0].name}{'/' * candidates[0].is_dir()}"
            hint = f"Move it into {shown}" if shown.endswith("/") else "Merge the two"
            problem = f"ignored, because Ansible only reads {shown}"
            self.findings.append(
                Finding("", problem, hint, f"{folder}/{path.name}", warning=not has_ours(path, self.loader))
            )
        others = [path for path in base.iterdir() if path.stem == owner] + list((base / owner).rglob("*"))
        for path in sorted(one for one in others if one.suffix not in _EXTENSIONS and one not in read):
            spare = any(map(SPARE.search, path.relative_to(base).parts))
            if path.is_file() and path.name != owner and not spare and has_ours(path, self.loader):
                problem, place = f"ignored, because it ends in {path.suffix}", str(path.relative_to(directory))
                # such as guests.yml.1
                is_copy = path.with_suffix("") in read
                self.findings.append(Finding("", problem, "Rename it to end in .yml", place, warning=is_copy))

    def _variables(self, folder: str, owner: str, file: Path, directory: Path) -> None:
        name = file.relative_to(directory)
        for key, line, value in _pairs(compose(read_text(file, self.loader))):
            if key in KNOWN:
                self.settings.append(Setting(folder, owner, key, f"{name}, line {line}", directory))
            elif key in ("vars", "all", owner):
                self.findings += [
                    Setting(folder, owner, inner, f"{name}, line {number}", directory).ignored(
                        f"it is indented below `{key}`", "This file takes variables at its top level"
                    )
                    for inner, number, _value in _pairs(value)
                    if inner in KNOWN
                ]


def _pairs(node: yaml.Node | None) -> Iterator[tuple[str, int, yaml.Node]]:
    """(key, its line, value)."""
    for key, value in node.value if isinstance(node, yaml.MappingNode) else ():
        yield str(key.value), key.start_mark.line + 1, value


def _in_groups(root: yaml.Node) -> Iterator[tuple[str, str, str, int]]:
    """(folder, owner, variable, line) of a YAML inventory. An alias is followed once."""
    left, seen = [root], set()
    while left:
        for group, _line, body in _pairs(left.pop(0)):
            for key, _line, value in _pairs(body):
                if key == "vars":
                    yield from (("group_vars", group, name, line) for name, line, _value in _pairs(value))
                elif key == "hosts":
                    for host, _line, own in _pairs(value):
                        yield from (("host_vars", host, name, line) for name, line, _value in _pairs(own))
                elif key == "children" and value not in seen:
                    seen.add(value)
                    left.append(value)


def _misnamed(directory: Path, loader: DataLoader) -> Iterator[Finding]:
    for path in sorted(directory.glob("*")):
        near = difflib.get_close_matches(path.name.lower(), _FOLDERS, 1, 0.88)
        if near and path.name not in _FOLDERS and path.is_dir():
            # such as group_vars2
            is_copy = path.name.startswith(near[0]) and (directory / near[0]).is_dir()
            is_lost = not is_copy and has_ours(path, loader)
            yield Finding("", f"ignored (did you mean `{near[0]}`?)", host=f"{path.name}/", warning=not is_lost)


def replaced(settings: Sequence[Setting]) -> Iterator[Finding]:
    """Two files of one group or host set the same variable. Ansible does not join their lists."""
    last = {(one.folder, one.owner, one.variable): one for one in settings}
    for one in settings:
        winner = last[one.folder, one.owner, one.variable]
        merged = (
            constants.DEFAULT_HASH_BEHAVIOUR == "merge" and SPECS.options.get(one.variable, {}).get("type") == "dict"
        )
        # a key that one file has twice is an error of its own
        if winner.place.rpartition(",")[0] != one.place.rpartition(",")[0] and not merged:
            # a second -i is there to override the first
            is_layered = winner.directory != one.directory
            yield one.ignored(f"{winner.place} sets it, too", "Merge the two", warning=is_layered)


def unused(
    settings: Sequence[Setting],
    variables: Variables,
    groups: Mapping[str, Sequence[str]],
    readers: Mapping[str, Collection[str]],
) -> Iterator[Finding]:
    """C(readers): the hosts that may be nodes (C(pve)) and backup servers (C(pbs)), in this run or another."""
    for one in settings:
        group = one.variable.partition("_")[0]
        hosts = groups.get(one.owner, ()) if one.folder == "group_vars" else [one.owner]
        # the name of a host may be a range
        if group not in readers or set(hosts) - variables.keys() or set(hosts) & set(readers[group]):
            continue
        if any(_serves(one.variable, variables[host]) for host in hosts):
            continue
        problem, hint = f"no host of the group `{group}` has it", f"Move it to the variables of the group `{group}`"
        if any(one.variable in variables.get(host, ()) for host in readers[group]):
            problem, hint = f"only hosts of the group `{group}` read it", "Remove it, or merge it into theirs"
        for_servers = "pbs_server_" + one.variable.split("_", 2)[-1]
        if group == "pve" and for_servers in SPECS.options and set(hosts) & set(readers.get("pbs", ())):
            problem, hint = "backup servers do not read it", f"Rename it to {for_servers}"
        # it is in the right place for hosts that are still to come
        is_waiting = one.folder == "group_vars" and one.owner in ("all", group)
        yield one.ignored(problem, hint, warning=is_waiting)


def _serves(variable: str, own: Mapping[str, Any]) -> bool:
    """Whether a host has a use for a variable of another group, if only in the template of another one."""
    installed = any(name.startswith("pve_install_") for name in own)
    if _OF_ANY_HOST.fullmatch(variable) or (installed and _OF_INSTALLATION.fullmatch(variable)):
        return True
    if variable == "pve_networks" and "pbs_server_interfaces" in own:
        return True
    others = [value for name, value in own.items() if name.startswith("pbs_") and name != variable]
    texts = (one for one in leaves(others) if isinstance(one, str))
    return any(re.search(rf"{{{{[^}}]*\b{variable}\b", text) for text in texts)
