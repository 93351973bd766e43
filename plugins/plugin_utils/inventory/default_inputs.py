# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tells what the template in a role's default depends on, so that the validation evaluates it once for equal inputs."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache

from jinja2 import Environment, nodes


def inputs(default: str, variables: Mapping[str, object]) -> dict[str, object] | None:
    """Return those of the variables that the template reads, or None if its result may depend on more than their values."""
    names = _names(default)
    if names is None:
        return None
    found = {name: variables[name] for name in names if name in variables}
    if all(_is_literal(value) for value in found.values()):
        return found
    return None


@cache
def _names(default: str) -> tuple[str, ...] | None:
    """Return None for a template with a lookup, another function, or a filter other than C(default)."""
    tree = Environment().parse(default)
    calls_function = any(isinstance(call.node, nodes.Name) for call in tree.find_all(nodes.Call))
    filters = {one.name for one in tree.find_all(nodes.Filter)}
    if calls_function or filters - {"default"}:
        return None
    return tuple(one.name for one in tree.find_all(nodes.Name))


def _is_literal(value: object) -> bool:
    """Tell whether it is a text that cannot be a template, or a list of such."""
    items = value if isinstance(value, list) else [value]
    return all(isinstance(one, str) and "{" not in one and not one.startswith("#jinja2:") for one in items)
