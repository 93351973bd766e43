# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Where the value of a variable comes from: the variables that its templates name, and the files that set these."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from ansible.utils.vars import load_extra_vars
from jinja2 import Environment, TemplateSyntaxError, nodes

from ...module_utils.resources.tracking.grants import Inputs
from ...module_utils.resources.tracking.record import mark
from ..common.findings import looks_secret
from ..inventory.files import read_text
from ..inventory.values import SPECS
from .context import Host, cached

# Stands for all files among the inputs of a template that calls a lookup
LOOKUP = "the input of a lookup"
_LOOKUPS = ("lookup", "query", "q")
# They differ between two runs of one inventory
_OF_RUN = {
    *("ansible_play_hosts", "ansible_play_hosts_all", "ansible_play_batch", "play_hosts"),
    *("ansible_limit", "ansible_run_tags", "ansible_skip_tags"),
}
# They do not say who is granted what
_DESCRIPTIVE = ("comment", "description", "email", "expire", "firstname", "lastname", "log")
_OF_GUEST = ("firewall", "preset", "rules", "state", "vmid")
_KEY = re.compile(r"(\w+)[\"']?\s*[:=]")


@dataclass(frozen=True)
class _Template:
    """C(names): the variables that it reads. C(words): attributes and texts, which may name one, as in C(hostvars)."""

    names: frozenset[str] = frozenset()
    words: frozenset[str] = frozenset()


@cache
def _parse(text: str) -> _Template:
    try:
        tree = Environment().parse(text)
    except TemplateSyntaxError:
        return _Template()
    words = {one.attr for one in tree.find_all(nodes.Getattr)}
    words |= {one.value for one in tree.find_all(nodes.Const) if isinstance(one.value, str)}
    return _Template(frozenset(one.name for one in tree.find_all(nodes.Name)), frozenset(words))


def _list_templates(value: object, *, only_grants: bool) -> Iterator[_Template]:
    left, seen = [value], set()
    while left:
        one = left.pop()
        if isinstance(one, str) and ("{{" in one or "{%" in one):
            yield _parse(str(one))
        elif isinstance(one, (dict, list)) and id(one) not in seen:
            seen.add(id(one))
            if isinstance(one, list):
                left += one
            else:
                left += [one[key] for key in one if not only_grants or _bears_on_grants(str(key), one)]


def _bears_on_grants(key: str, item: Mapping[str, object]) -> bool:
    if "vmid" in item or "firewall" in item:
        return key in _OF_GUEST
    return key == "tokenid" or not (key in _DESCRIPTIVE or looks_secret(key))


def _is_set(host: Host, name: str) -> bool:
    """Inside a role, its defaults are among the variables."""
    if host.variables.get(name) is None:
        return False
    return name not in SPECS.defaults or name in _of_host(host) or host.variables[name] != SPECS.defaults[name]


def list_set(host: Host) -> list[str]:
    """Return the variables of the collection that the user has set."""
    return [name for name in SPECS.options if _is_set(host, name)]


def trace(host: Host, variables: Iterable[str], *, only_grants: bool = False) -> set[str]:
    """Return these variables, and all that their templates name, defined or not."""
    found: set[str] = set()
    left = list(variables)
    while left:
        name = left.pop()
        if name in found:
            continue
        found.add(name)
        if name in ("hostvars", "vars", "groups", "ansible_facts") or not _is_set(host, name):
            continue
        for template in _list_templates(host.variables[name], only_grants=only_grants):
            left += [*template.names, *(word for word in template.words if word in host.variables)]
    return found


def calls_lookup(names: set[str]) -> bool:
    return not names.isdisjoint(_LOOKUPS)


@cached
def _of_host(host: Host) -> Mapping[str, object]:
    """The variables without those of the play, the role and the task."""
    run = host.run
    return run.variables["hostvars"].raw_get(host.name) if "hostvars" in run.variables else host.variables


@cached
def _set_by_tasks(host: Host) -> set[str]:
    """By set_fact, register and include_vars, which Ansible has no public way to tell from those of the inventory."""
    manager = getattr(host.run.variables.get("hostvars"), "_variable_manager", None)
    if manager is None:
        return set()
    names = {*manager._nonpersistent_fact_cache.get(host.name, ()), *manager._vars_cache.get(host.name, ())}
    # validate.yml pins these to their values in the inventory
    return {name for name in names if not name.startswith("ansible_") and name != "pve_hosts"}


def find_external(host: Host, names: set[str]) -> str | None:
    """Return one of these variables whose value is that of this run, and not of the inventory."""
    of_run = {*_OF_RUN, *load_extra_vars(host.run.loader), *_set_by_tasks(host)}
    if host.run.limited:
        of_run.add("ansible_facts")
    for name in sorted(names - {"hostvars", "vars", "omit", "item"}):
        if not _is_set(host, name):
            continue
        value, own = host.variables[name], _of_host(host).get(name)
        if name in of_run or (value is not own and value != own):
            return name
    return None


@cached
def list_files(host: Host) -> dict[str, Path]:
    """Return the files of the inventory that may set variables of this host, by a mark of their relative paths."""
    files = {}
    for source in map(Path, map(str, host.run.variables.get("ansible_inventory_sources", ()))):
        directory = source if source.is_dir() else source.parent
        own = directory / "host_vars" / host.name
        paths = [*(source.iterdir() if source.is_dir() else [source]), *(directory / "group_vars").rglob("*")]
        paths += [*own.rglob("*"), *(Path(f"{own}{suffix}") for suffix in ("", ".yml", ".yaml", ".json"))]
        for path in filter(Path.is_file, paths):
            if path.suffix in ("", ".yml", ".yaml", ".json", ".ini") and not path.name.startswith("."):
                files[mark(os.path.relpath(path, directory))] = path
    return files


@cached
def _list_keys(host: Host) -> dict[str, set[str]]:
    return {file: set(_KEY.findall(read_text(path, host.run.loader))) for file, path in list_files(host).items()}


def describe_inputs(host: Host, names: set[str]) -> Inputs:
    inputs: Inputs = {}
    for name in sorted(names):
        inputs[name] = None
        if _is_set(host, name):
            inputs[name] = sorted(file for file, keys in _list_keys(host).items() if name in keys)
    if calls_lookup(names):
        inputs[LOOKUP] = sorted(list_files(host))
    return inputs


def is_replaced(host: Host, names: set[str]) -> bool:
    """Return whether the run has its own value for one of these variables that a file of the inventory sets."""
    name = find_external(host, names)
    return bool(name and describe_inputs(host, {name})[name])
