# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Values as Ansible has loaded them: their templates, their secrets and their size."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from ansible.errors import AnsibleError

from ...module_utils.core.findings import Invalid
from ..common.findings import looks_secret

# Limits of one variable (docs/values.md)
MOST_ITEMS, MOST_VALUES, DEEPEST = 50_000, 2_000_000, 32
# Ansible's types of a single encrypted value, up to 2.18 and from 2.19 on
_VAULTED = frozenset({"AnsibleVaultEncryptedUnicode", "EncryptedString"})


@dataclass
class Survey:
    """C(templates): the different texts in a value that Ansible may evaluate. C(size): the number of values in it."""

    templates: dict[str, None] = field(default_factory=dict)
    vaulted: bool = False
    size: int = 0


def survey(value: object) -> Survey:
    """Raises C(Invalid) beyond the limits, which a few lines of YAML aliases can exceed."""
    found, level = Survey(), [value]
    for _depth in range(DEEPEST + 1):
        below: list[object] = []
        for one in level:
            if isinstance(one, str):
                if "{{" in one or "{%" in one or "{#" in one or one.startswith("#jinja2:"):
                    found.templates[one] = None
            elif isinstance(one, (dict, list, tuple)):
                found.size += len(one)
                if len(one) > MOST_ITEMS:
                    raise Invalid(f"{len(one)} items exceed the limit of {MOST_ITEMS}")
                if found.size > MOST_VALUES:
                    raise Invalid(f"exceeds the limit of {MOST_VALUES} values")
                below += one.values() if isinstance(one, dict) else one
            elif type(one).__name__ in _VAULTED:
                found.vaulted = True
        if not below:
            return found
        level = below
    raise Invalid(f"exceeds the limit of {DEEPEST} levels of nesting")


def is_vaulted(value: object) -> bool:
    """Return whether a single encrypted value is in it, at any depth."""
    if isinstance(value, Mapping):
        value = list(value.values())
    if isinstance(value, (list, tuple)):
        return any(map(is_vaulted, value))
    return type(value).__name__ in _VAULTED


def secrets(variables: dict[str, object], options: Mapping[str, Any], seen: dict[object, object]) -> Iterator[str]:
    """Values that are encrypted, or secret by their spec or name. C(seen): containers that were searched already."""
    left: list[tuple[object, Mapping[str, Any], bool]] = [(variables, options, False)]
    while left:
        value, options, secret = left.pop()
        if isinstance(value, (dict, list, tuple)):
            if (mark := (id(value), secret, bool(options))) in seen:
                continue
            seen[mark] = value
            if not isinstance(value, dict):
                left += [(item, options, secret) for item in value]
                continue
            for key, item in value.items():
                option = options.get(key, {})
                left.append((item, option.get("options", {}), secret or option.get("no_log", looks_secret(str(key)))))
        elif (secret and value is not None and not isinstance(value, bool)) or type(value).__name__ in _VAULTED:
            # without its key it cannot be shown either
            with contextlib.suppress(AnsibleError):
                yield from filter(None, [str(value)])


def plain(value: Any) -> Any:
    """Without the types in which Ansible wraps values. Decrypts single encrypted values."""
    if isinstance(value, str):
        return str.__str__(value)
    if isinstance(value, Mapping):
        return {plain(key): plain(item) for key, item in value.items()}
    if isinstance(value, (list, tuple, set)):
        return [plain(item) for item in value]
    if value is None or isinstance(value, (bool, int, float)):
        return value
    return str(value)


def without(value: Any, omit: Any) -> Any:
    """Without C(omit) in lists and dictionaries, as Ansible passes options to a module."""
    if not isinstance(omit, str):
        # since ansible-core 2.19, templating leaves it out
        return value
    if isinstance(value, dict):
        return {key: without(item, omit) for key, item in value.items() if item != omit}
    return [without(item, omit) for item in value if item != omit] if isinstance(value, list) else value
