# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The values that a task refers to, without its secrets. An approval covers them where the plan cannot show a diff."""

from __future__ import annotations

import os
import re
from collections.abc import Callable, Collection, Mapping
from typing import Any

from ..inventory.raw import is_vaulted
from . import host_facts, secrets
from .vaults import templates_in, texts_in

# Such as users[0].name or item['key']
_REFERENCE = re.compile(r"""(?<![\w.])([A-Za-z_]\w*)((?:\.\w+|\[(?:'[^']*'|"[^"]*"|\d+)\])*)""")
_KEY = re.compile(r"""\.(\w+)|\[['"]?(.*?)['"]?\]""")
# They differ between two runs that do the same
_OF_THE_RUN = re.compile(
    r"ansible_(?:(?:check|diff)_mode|config_file|forks|inventory_sources|limit|play\w*|search_path|verbosity|version|\w+_tags)"
    r"|inventory_(?:dir|file)|playbook_dir|role_(?:path|uuid)|play_hosts|environment|hostvars|vars|omit|__pve_\w+"
)
_VOLATILE = re.compile(r"date_time|uptime|free|loadavg|memory_mb|size_available")
# Beside a password in a dictionary with a name such as db_credentials
_ADDRESSES = ("address", "database", "endpoint", "host", "hostname", "port", "server", "user", "username")
_SECRET, _UNSTABLE = "(secret)", "(unstable)"


class Values:
    """C(covered): by reference. C(has_secret): one was left out. C(harmless_names): secret names that held no secret.

    C(render) returns the texts that a template stands for.
    """

    def __init__(self, secret_names: Collection[str], render: Callable[[str], list[str]]) -> None:
        self._secret_names, self._render = secret_names, render
        self.covered: dict[str, object] = {}
        self.has_secret = False
        self.harmless_names: set[str] = set()

    def add_references(self, expression: str, variables: Mapping[str, Any]) -> None:
        for found in _REFERENCE.finditer(expression):
            keys = [attribute or subscript for attribute, subscript in _KEY.findall(found[2])]
            if found[1] in variables:
                self.add(found[0], found[1], variables[found[1]], keys)

    def add(self, reference: str, name: str, value: object, keys: Collection[str] = ()) -> None:
        """C(keys): the way into the value, as far as it can be followed."""
        if _OF_THE_RUN.fullmatch(name) or name in self._secret_names:
            return
        names = [name]
        for key in keys:
            if isinstance(value, Mapping) and key in value:
                names.append(_name_inside(value, key))
                self.harmless_names |= {key} - {names[-1]}
                value = value[key]
            elif isinstance(value, (list, tuple)) and key.isdecimal() and int(key) < len(value):
                value = value[int(key)]
            else:
                break
        # as a whole, facts have times and free space
        if host_facts.is_fact(name) and (isinstance(value, (Mapping, list, tuple)) or _VOLATILE.search(reference)):
            return
        secret_names = list(filter(secrets.is_secret_name, names))
        is_secret = secret_names and names[-1] not in _ADDRESSES
        self.covered[reference] = self._mask(value, secret_names[-1] if is_secret else "")
        self.harmless_names.update(secret_names)

    def _mask(self, value: object, secret_name: str) -> object:
        """C(secret_name): that of the variable or key that has the value, if it suggests a secret."""
        if isinstance(value, Mapping):
            return self._mask_mapping(value, secret_name)
        if isinstance(value, (list, tuple)):
            return [self._mask(item, secret_name) for item in value]
        if is_vaulted(value):
            return self._leave_out()
        if value is None or isinstance(value, bool) or value == "":
            return value
        text = str(value)
        if secret_name and secrets.may_name_public_keys(secret_name) and (keys := self._read_public_keys(value)):
            return keys
        if secret_name or secrets.has_private_key(text):
            return self._leave_out()
        # the directory of the project may differ in each job
        return text.removeprefix(f"{os.getcwd()}/")

    def _mask_mapping(self, value: Mapping[Any, object], secret_name: str) -> object:
        if "changed" in value:
            # the result of a task, with its times and temporary files
            return _UNSTABLE
        if secrets.may_name_public_keys(secret_name) and any(map(secrets.is_public, texts_in(value))):
            secret_name = ""
        masked = {}
        for key, item in value.items():
            name = _name_inside(value, str(key))
            inherited = "" if name in _ADDRESSES else secret_name
            masked[str(key)] = self._mask(item, name if secrets.is_secret_name(name) else inherited)
            self.harmless_names.add(str(key))
        return masked

    def _read_public_keys(self, value: object) -> list[str]:
        texts = self._render(str(value)) if any(templates_in(value)) else [str(value)]
        return texts if all(map(secrets.is_public, texts)) else []

    def _leave_out(self) -> str:
        self.has_secret = True
        return _SECRET


def _name_inside(mapping: Mapping[Any, object], key: str) -> str:
    """After the filter dict2items, C(key) holds the name of C(value)."""
    if mapping.keys() != {"key", "value"}:
        return key
    return str(mapping["key"]) if key == "value" else "name"
