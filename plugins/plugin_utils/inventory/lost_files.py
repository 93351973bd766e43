# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a file of variables that Ansible skips is an error: it has settings of the collection, and nothing else reads it."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping
from pathlib import Path
from typing import Any

import yaml
from ansible.parsing.dataloader import DataLoader

from ...module_utils.core.findings import Finding, did_you_mean
from .files import SUFFIXES, compose, directories, read_text
from .removed import REMOVED
from .values import SPECS

KNOWN = {*SPECS.options, *REMOVED}
# Such as old ones, which nobody expects Ansible to read
SPARE = re.compile(r"^\.|~$|\.(bak|dist|example|md|off|old|orig|rej|sample|swp|disabled)$")
_KEY = re.compile(r"""(?m)(?:^|[{,])[\s"']*(\w+)["']?\s*[:=]""")
_CLUSTER_NAME = re.compile(r"""(?m)^pve_cluster_name:[ \t]*["']?([\w-]+)""")
# With ranges, such as pve[1:3].example.org
_NAME = re.compile(r"(?:[\w.-]|\[\w*:[\w:]+\])+")

Variables = Mapping[str, Mapping[str, Any]]


def _read_all(path: Path, loader: DataLoader) -> str:
    texts = []
    for file in sorted(path.rglob("*")) if path.is_dir() else [path]:
        if file.is_file() and (file == path or not SPARE.search(file.name)):
            texts.append(read_text(file, loader))
    return "\n".join(texts)


def has_ours(path: Path, loader: DataLoader) -> bool:
    """Return whether a file, or any file in a directory, sets a variable of the collection."""
    text = re.sub(r"(?m)(^|\s)#.*", "", _read_all(path, loader))
    return not KNOWN.isdisjoint(_KEY.findall(text))


def is_of_another_inventory(name: str, directory: Path, variables: Variables, loader: DataLoader) -> bool:
    """Return whether an inventory file that this run does not use has this group or host. Such files share group_vars."""
    used = {Path(str(own.get("inventory_file"))).resolve() for own in variables.values()}
    for file in directory.glob("*"):
        if file.suffix not in (*SUFFIXES, ".ini") or not file.is_file() or file.resolve() in used:
            continue
        text = read_text(file, loader)
        is_playbook = isinstance(compose(text), yaml.SequenceNode) and not text.lstrip().startswith("[")
        if not is_playbook and any(_stands_for(word, name) for word in _NAME.findall(text)):
            return True
    return False


def _stands_for(word: str, name: str) -> bool:
    if "[" not in word:
        return word == name
    return bool(re.fullmatch(r"\w+".join(map(re.escape, re.split(r"\[.*?\]", word))), name))


def _names_another_cluster(path: Path, variables: Variables, loader: DataLoader) -> bool:
    """If no host has a cluster name, the file may be the one that should have set it."""
    ours = {str(own["pve_cluster_name"]) for own in variables.values() if "pve_cluster_name" in own}
    return bool(ours and set(_CLUSTER_NAME.findall(_read_all(path, loader))) - ours)


def orphans(variables: Variables, groups: Collection[str], loader: DataLoader) -> Iterator[Finding]:
    """Files of variables for hosts and groups that do not exist, which Ansible ignores."""
    for directory in directories(variables):
        for folder, kind, known in (("group_vars", "group", list(groups)), ("host_vars", "host", list(variables))):
            for file in sorted((directory / folder).glob("[!.]*")):
                name = file.name if file.is_dir() else file.stem
                if name in known or not (file.is_dir() or file.suffix in SUFFIXES):
                    continue
                is_lost = (
                    not SPARE.search(file.name)
                    and has_ours(file, loader)
                    and not is_of_another_inventory(name, directory, variables, loader)
                    and not _names_another_cluster(file, variables, loader)
                )
                problem = f"ignored, because there is no {kind} `{name}`{did_you_mean(name, known)}"
                hint = "Correct its name, or delete it" if is_lost else ""
                yield Finding("", problem, hint, f"{folder}/{file.name}", warning=not is_lost)
