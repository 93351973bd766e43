# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The variables that Ansible has read from encrypted files."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible import template
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import is_encrypted

from ..inventory.raw import leaves


def is_vault(path: str) -> bool:
    try:
        with open(path, "rb") as file:
            return bool(is_encrypted(file.read(len("$ANSIBLE_VAULT"))))
    except OSError:
        return False


def vaulted_variables(variables: Mapping[str, Any], loader: DataLoader) -> dict[str, list[object]]:
    """Return the values by name. Ansible has no public way to tell which file a variable comes from."""
    found: dict[str, list[object]] = {}
    for path, content in list(loader._FILE_CACHE.items()):
        if isinstance(content, Mapping) and is_vault(path):
            for name, value in content.items():
                found.setdefault(str(name), []).append(value)
    # inventories are not cached
    for path in variables.get("ansible_inventory_sources", ()):
        if is_vault(path):
            for name in variables["hostvars"].raw_get(variables["inventory_hostname"]):
                found.setdefault(name, [])
    return found


def texts_in(value: object) -> Iterator[str]:
    """Yield the texts and numbers at any depth. An encrypted value stays closed."""
    for one in leaves(value):
        if isinstance(one, (str, int)) and not isinstance(one, bool):
            yield str(one)


def templates_in(value: object) -> Iterator[str]:
    """Yield the texts that Ansible would template. Those that come from a host are none."""
    for one in leaves(value):
        if isinstance(one, str) and template.is_trusted_as_template(one):
            yield one
