# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds the definition of a variable that is in effect for a host."""

from __future__ import annotations

import os
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

import yaml
from ansible.inventory.helpers import sort_groups
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader

from ...inventory.files import read_text
from ...inventory.raw import plain
from ...inventory.values import READ
from .document import Document, Kept, Spot


class Sources:
    """C(extra): the arguments of C(-e)."""

    def __init__(self, variables: Mapping[str, Any], loader: DataLoader, extra: Sequence[str]) -> None:
        names = [str(one) for one in variables["ansible_inventory_sources"]]
        self._hostvars, self._loader = variables["hostvars"], loader
        self._inventory = InventoryManager(loader, names)
        paths = [Path(one) for one in names if os.path.exists(one)]
        self._directories = [path if path.is_dir() else path.parent for path in paths]
        self._inventories = [file for path in paths for file in _inventory_files(path)]
        self._extra = [Path(one[1:]).expanduser() for one in extra if one.startswith("@")]
        self._roots: dict[Path, Spot | None] = {}
        self._found: dict[tuple[str, str], Spot | None] = {}

    def find(self, host: str, variable: str) -> Spot | None:
        """Return None if it is not set. Raises C(Kept) if its value comes from elsewhere than a YAML file."""
        if (host, variable) not in self._found:
            self._found[host, variable] = self._find(host, variable)
        return self._found[host, variable]

    def home(self, host: str, variable: str, *, of_cluster: bool) -> Spot:
        """Return the mapping for a variable that is not set yet: the one with the most similar name."""

        def similarity(spot: Spot) -> int:
            words = variable.removesuffix("s").split("_")
            prefixes = ["_".join(words[: count + 1]) for count in range(len(words))]
            return sum(any(name.startswith(prefix) for name in spot.members) for prefix in prefixes)

        layers = list(self._of_groups(host) if of_cluster else self._of_host(host))
        usable = [one for one in reversed(layers) if one.members and one.document.is_editable]
        if not usable:
            raise Kept("inventory", f"no YAML file can take it. Add `{variable}: []` to one")
        return max(usable, key=similarity)

    def _find(self, host: str, variable: str) -> Spot | None:
        actual = self._hostvars.raw_get(host)
        if variable not in actual:
            return None
        layers = [*self._of_groups(host), *self._of_host(host), *filter(None, map(self._root, self._extra))]
        for layer in reversed(layers):
            loaded = self._loaded(layer)
            if isinstance(loaded, Mapping) and variable in loaded:
                if plain(loaded[variable]) != plain(actual[variable]):
                    break
                if variable not in layer.members:
                    raise Kept(str(layer), "it comes from an anchor")
                return layer.members[variable]
        raise Kept("inventory", "its value does not come from a YAML file")

    def _loaded(self, spot: Spot) -> Any:
        """Return a mapping as Ansible reads it."""
        if spot.parent is None:
            return self._loader.load_from_file(str(spot.document.path), **READ)
        name = next(name for name, one in spot.parent.members.items() if one.node is spot.node)
        return {str(key): value for key, value in self._loaded(spot.parent).items()}.get(name)

    def _of_groups(self, host: str) -> Iterator[Spot]:
        """In Ansible's order of precedence, the strongest last."""
        groups = [str(one.name) for one in sort_groups(self._inventory.get_host(host).get_groups())]
        others = [name for name in groups if name != "all"]
        for wanted in ("all", *others):
            for name, group in self._groups():
                if name == wanted and (own := group.get("vars")):
                    yield own
        yield from self._files("group_vars", ["all"])
        yield from self._files("group_vars", others)

    def _of_host(self, host: str) -> Iterator[Spot]:
        for _name, group in self._groups():
            if (hosts := group.get("hosts")) and host in hosts.members:
                yield hosts.members[host]
        yield from self._files("host_vars", [host])

    def _groups(self) -> Iterator[tuple[str, Spot]]:
        for file in self._inventories:
            yield from _groups_in(self._root(file))

    def _files(self, folder: str, names: Sequence[str]) -> Iterator[Spot]:
        for directory in self._directories:
            for name in names:
                files = self._loader.find_vars_files(str(directory / folder), name)
                yield from filter(None, (self._root(Path(file)) for file in files))

    def _root(self, file: Path) -> Spot | None:
        # Git does not patch through a link
        file = file.resolve()
        if file not in self._roots:
            try:
                text = file.read_bytes().decode()
                encrypted = text.startswith("$ANSIBLE_VAULT")
                document = Document(file, read_text(file, self._loader) if encrypted else text, encrypted=encrypted)
                self._roots[file] = Spot(document, document.root) if document.root else None
            except OSError, UnicodeError, yaml.YAMLError:
                # an inventory in another format
                self._roots[file] = None
        return self._roots[file]


def _inventory_files(path: Path) -> Iterator[Path]:
    if not path.is_dir():
        yield path
        return
    for one in sorted(path.glob("[!.]*")):
        if one.name not in ("group_vars", "host_vars") and one.suffix in ("", ".yml", ".yaml", ".json"):
            yield from _inventory_files(one)


def _groups_in(spot: Spot | None) -> Iterator[tuple[str, Spot]]:
    for name, group in spot.members.items() if spot else ():
        yield name, group
        yield from _groups_in(group.get("children"))
