# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tries gathered files in a copy of the inventory that they would be written into."""

from __future__ import annotations

import shutil
from collections.abc import Iterator, Mapping
from pathlib import Path
from tempfile import TemporaryDirectory

from ansible.errors import AnsibleError
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.vars.hostvars import HostVars
from ansible.vars.manager import VariableManager

from .validate import Source, validate

_FOLDERS = ("group_vars", "host_vars")
# Ansible reads only the first of these that exists
_SUFFIXES = ("", ".yml", ".yaml", ".json")


def damage(directory: Path, made: Mapping[str, str], loader: DataLoader) -> list[str]:
    """Return what writing these files would break."""
    if hidden := sorted(set(_hidden(directory, made))):
        return hidden
    after = _errors(directory, made, loader)
    if not after:
        return []
    # without hosts there is no inventory to break, and the notes name the errors of the gathered one
    has_hosts = (directory / "hosts.yml").exists()
    before = _errors(directory, {}, loader) if has_hosts else _errors(None, made, loader)
    return sorted(after - before)


def _hidden(directory: Path, made: Mapping[str, str]) -> Iterator[str]:
    for folder, *rest in (name.split("/") for name in made):
        if folder not in _FOLDERS:
            continue
        own = f"{folder}/{rest[0]}"
        names = [own.removesuffix(".yml") + suffix for suffix in _SUFFIXES]
        first, *others = [name for name in names if name == own or (directory / name).exists()]
        yield from (f"{first} would hide {other}" for other in others)


def _errors(directory: Path | None, made: Mapping[str, str], loader: DataLoader) -> set[str]:
    with TemporaryDirectory() as temporary:
        copy = Path(temporary)
        for path in directory.iterdir() if directory else ():
            if path.name in _FOLDERS:
                shutil.copytree(path, copy / path.name, copy_function=shutil.copyfile, ignore_dangling_symlinks=True)
            elif path.name not in made:
                (copy / path.name).symlink_to(path.absolute())
        for name, text in made.items():
            (copy / name).parent.mkdir(parents=True, exist_ok=True)
            (copy / name).write_text(text)
        try:
            found = [str(one) for one in validate(_source(copy, loader)).findings if not one.warning]
        except AnsibleError as error:
            # such as a vault without its password, which may hold anything
            found = [f"it cannot be checked: {error.message}"] if made else []
        return {one.replace(temporary, ".") for one in found}


def _source(directory: Path, loader: DataLoader) -> Source:
    inventory = InventoryManager(loader, [str(directory / "hosts.yml")])
    hostvars = HostVars(inventory, VariableManager(loader, inventory), loader)
    groups = inventory.get_groups_dict()
    variables = {name: hostvars.raw_get(name) for name in groups["all"]}
    return Source("pve", groups.get("pve", []), variables, groups, hostvars, loader)
