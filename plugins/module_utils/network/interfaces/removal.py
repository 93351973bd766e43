# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Interfaces with C(state: absent): which items these are, and what still needs them. No I/O."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Any

from ...core.findings import Finding, listed
from ...interfaces import stack, terms

Item = Mapping[str, Any]


def split(config: Iterable[Item]) -> tuple[list[dict[str, Any]], list[str]]:
    """Return the items that stay, without their state, and the names of the absent ones."""
    items = [dict(item) for item in config]
    staying = [item for item in items if item.get("state") != "absent"]
    removed = [str(item["name"]) for item in items if item.get("state") == "absent"]
    return [{key: value for key, value in item.items() if key != "state"} for item in staying], removed


def check_removals(config: Sequence[Item], removed: Collection[str]) -> Iterator[Finding]:
    """What the list alone tells. C(config): the items that stay."""
    staying = {str(item.get("name")) for item in config}
    for name in removed:
        if name == "lo":
            yield Finding("[lo].state", "the loopback interface cannot be removed")
        elif not terms.NAME.fullmatch(name):
            yield Finding(f"[{name}].name", f"'{name}' is not a valid interface name")
        elif name in staying:
            yield Finding(f"[{name}]", "listed as both present and absent")
    yield from still_needed(stack.of_config(config), [name for name in removed if name not in staying])


def still_needed(outlines: Sequence[stack.Outline], removed: Collection[str]) -> Iterator[Finding]:
    """C(outlines): all interfaces as they will be."""
    for name in removed:
        if users := [one["name"] for one in outlines if one["name"] != name and name in _needs(one)]:
            problem = f"cannot be removed while {listed(users)} need{'s' * (len(users) == 1)} it"
            yield Finding(f"[{name}].state", problem, f"Remove that as well, or list it without {name}")


def _needs(outline: stack.Outline) -> set[str]:
    """A port NAME.TAG needs NAME, too, even without a stanza of its own."""
    found = [*outline["ports"], terms.parent_of(outline), outline.get("ovs_bridge")]
    for name in found:
        if name and (parent := terms.parent_of({"name": name})):
            found.append(parent)
    return {str(name) for name in found if name}
