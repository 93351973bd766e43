# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Values as Ansible has loaded them: their templates, their secrets and their size."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from ansible.errors import AnsibleError
from ansible.parsing.vault import EncryptedString

from ...module_utils.core.findings import Invalid
from ..common.findings import looks_secret

# Limits of one variable (docs/values.md)
MOST_ITEMS, MOST_VALUES, DEEPEST = 50_000, 2_000_000, 32
_WORD = re.compile(r"\w+")
# They hold all other variables
_OF_ANSIBLE = ("vars", "hostvars")
# What names a token, even in a list whose own name suggests secrets. In a header, "=" and the secret follow the ID.
_OF_TOKEN = {"tokenid": re.compile(r"[^\s:=!]+@[\w.-]+![\w.-]+"), "secret_file": re.compile(r"(/[\w.@!-]+){2,}")}


@dataclass
class Survey:
    """C(templates): the different texts in a value that Ansible may evaluate. C(size): the number of values in it."""

    templates: dict[str, None] = field(default_factory=dict)
    vaulted: bool = False
    size: int = 0
    most_items: int = 0
    is_too_deep: bool = False


def survey(value: object) -> Survey:
    """Raises C(Invalid) beyond the limits, which a few lines of YAML aliases can exceed."""
    found = _measure(value)
    if found.most_items > MOST_ITEMS:
        raise Invalid(f"{found.most_items} items exceed the limit of {MOST_ITEMS}")
    if found.size > MOST_VALUES:
        raise Invalid(f"exceeds the limit of {MOST_VALUES} values")
    if found.is_too_deep:
        raise Invalid(f"exceeds the limit of {DEEPEST} levels of nesting")
    return found


def _measure(value: object) -> Survey:
    """A part that YAML aliases repeat counts each time, but is only visited once on each level."""
    found = Survey()
    # lists and dictionaries, and how often each occurs
    level: list[tuple[Iterable[object], int]] = [([value], 1)]
    for _depth in range(DEEPEST + 1):
        below: dict[int, tuple[Iterable[object], int]] = {}
        for container, times in level:
            for one in container.values() if isinstance(container, dict) else container:
                if isinstance(one, str):
                    if "{{" in one or "{%" in one or "{#" in one or one.startswith("#jinja2:"):
                        found.templates[one] = None
                elif isinstance(one, (dict, list, tuple)):
                    found.size += times * len(one)
                    found.most_items = max(found.most_items, len(one))
                    if one:
                        _same, earlier = below.get(id(one), (one, 0))
                        below[id(one)] = one, earlier + times
                elif isinstance(one, EncryptedString):
                    found.vaulted = True
        if not below:
            return found
        level = list(below.values())
    found.is_too_deep = True
    return found


def is_vaulted(value: object) -> bool:
    """Return whether a single encrypted value is in it, at any depth."""
    return any(isinstance(one, EncryptedString) for one in leaves(value))


def leaves(value: object) -> Iterator[object]:
    """Yield all that is no list or dictionary. A part that YAML aliases repeat is visited once."""
    left = [value]
    # the values keep their IDs from being reused
    seen: dict[int, object] = {}
    while left:
        one = left.pop()
        if not isinstance(one, (Mapping, list, tuple)):
            yield one
        elif id(one) not in seen:
            seen[id(one)] = one
            left += reversed(list(one.values()) if isinstance(one, Mapping) else one)


def require_small_references(templates: Iterable[str], variables: Mapping[str, object]) -> None:
    """Raises C(Invalid) if a template leads to a variable whose YAML aliases Ansible would take hours to expand."""
    left = list(templates)
    followed: set[str] = set()
    while left:
        for name in _WORD.findall(left.pop()):
            if name in followed or name in _OF_ANSIBLE or name not in variables:
                continue
            followed.add(name)
            found = _measure(variables[name])
            left += found.templates
            if found.size > MOST_VALUES:
                raise Invalid(f"refers to `{name}`, which exceeds the limit of {MOST_VALUES} values")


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
                if _names_token(key, item):
                    continue
                option = options.get(key, {})
                left.append((item, option.get("options", {}), secret or option.get("no_log", looks_secret(str(key)))))
        elif (secret and value is not None and not isinstance(value, bool)) or isinstance(value, EncryptedString):
            # without its key it cannot be shown either
            with contextlib.suppress(AnsibleError):
                yield from filter(None, [str(value)])


def _names_token(key: object, value: object) -> bool:
    if key not in _OF_TOKEN or isinstance(value, EncryptedString) or not isinstance(value, str):
        return False
    return bool(_OF_TOKEN[str(key)].fullmatch(value))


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
