# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the user's repository has outside of the inventory: variables beside a playbook or on its import, and our playbooks."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

import yaml
from ansible.parsing.dataloader import DataLoader

from ...module_utils.core.findings import Finding
from ..common import awx, project
from ..inventory.files import compose, directories, read_text
from ..inventory.inventory import unknown_variables
from ..inventory.lost_files import KNOWN, is_of_another_inventory
from ..inventory.values import SPECS, Values, without_secrets
from . import pinning

Variables = Mapping[str, Mapping[str, Any]]
_OF_PLAY = "vars of the playbook"
# Others may well be meant for the user's own plays
_FOR_US = re.compile(r"(pve|pbs|ansible|vault)_")


def beside_playbooks(variables: Variables, groups: Collection[str], loader: DataLoader) -> Iterator[Finding]:
    """Ansible reads group_vars and host_vars beside the inventory, and beside the imported playbook, which is ours."""
    read = [*directories(variables), *_playbook_directory(variables)]
    arrived = {name for own in variables.values() for name in own}
    of_playbooks = project.playbook_directories()
    for directory in sorted({*of_playbooks, project.directory().resolve()}):
        # Otherwise they may be those of another inventory, or the originals of those that AWX has imported
        certain = directory in of_playbooks and not awx.disposable()
        for folder, owners in (("group_vars", groups), ("host_vars", variables)):
            base = directory / folder
            if not base.is_dir() or base.resolve() in [(one / folder).resolve() for one in read]:
                continue
            for owner, file in _list_files(base, owners, loader):
                names = _names(Path(file), loader)
                lost = names if certain else names - arrived
                if lost:
                    # the directory may have an inventory of its own
                    is_shared = is_of_another_inventory(owner, directory, variables, loader)
                    is_harmless = KNOWN.isdisjoint(lost) or is_shared
                    problem = "ignored by the playbooks of the collection, also where yours import them"
                    yield Finding("", problem, f"Move it to {folder}/ beside the inventory", file, warning=is_harmless)


def _list_files(base: Path, owners: Collection[str], loader: DataLoader) -> Iterator[tuple[str, str]]:
    for owner in map(str, owners):
        for file in loader.find_vars_files(str(base), owner):
            yield owner, file


def _names(file: Path, loader: DataLoader) -> set[str]:
    root = compose(read_text(file, loader))
    if not isinstance(root, yaml.MappingNode):
        return set()
    return {key.value for key, _value in root.value if _FOR_US.match(str(key.value))}


def _playbook_directory(variables: Variables) -> set[Path]:
    return {Path(str(own["playbook_dir"])) for own in variables.values() if own.get("playbook_dir")}


def on_import(names: Collection[str], values: Values, prefixes: Sequence[str]) -> Iterator[Finding]:
    """C(values): those of a node, with these variables. The phase that reads an invalid one refuses it."""
    yield from unknown_variables(_OF_PLAY, names, SPECS, prefixes)
    for name in sorted(SPECS.options.keys() & names):
        for finding in values.read(name).findings:
            yield replace(without_secrets(finding, values.secrets()), host=_OF_PLAY, warning=True)


def mixed_versions(variables: Variables) -> Iterator[Finding]:
    """Playbooks of a clone may run with the roles and modules of an installed collection, such as that of an image."""
    installed = Path(__file__).parents[3]
    yield from pinning.outdated(project.directory(), installed)
    for directory in _playbook_directory(variables):
        theirs, ours = _version(directory.parent), _version(installed)
        if theirs and theirs != ours:
            problem = f"these are playbooks of baremetal.proxmox {theirs}, but {ours} is installed in {installed}"
            hint = "Install the same version, or take both from one place, see docs/project.md"
            yield Finding("", problem, hint, str(directory), warning=True)


def _version(collection: Path) -> str | None:
    """Return None for any other directory than one of this collection."""
    if not (collection / "roles/pve_validate").is_dir():
        return None
    for name in ("MANIFEST.json", "galaxy.yml"):
        if (collection / name).is_file():
            about = yaml.safe_load((collection / name).read_text())
            return str(about.get("collection_info", about)["version"])
    return None
