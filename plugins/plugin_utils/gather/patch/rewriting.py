# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Puts a value of the cluster into an item of the inventory, with as few edits as possible."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from difflib import SequenceMatcher
from typing import Any

import yaml

from ....module_utils.definitions.changes import lenient
from ....module_utils.definitions.resource import Field
from ....module_utils.gather.differences import Difference, at
from .document import Kept, Spot
from .editor import Editor


def put(editor: Editor, item: Spot, difference: Difference, *, null: bool = False) -> Spot:
    """Return the place of the edit. C(null): without the key, a default would apply."""
    spot, path, value = item, difference.path, difference.value
    for depth, key in enumerate(path):
        spot.require_literal()
        if not isinstance(spot.node, yaml.MappingNode):
            if not depth:
                raise Kept(str(spot), "the item is not a dictionary")
            # a property string, or the size that stands for a disk
            is_size = key == "size" and "=" not in spot.node.value
            editor.replace(spot, value if is_size else at(difference.found, path[1:depth]))
            return spot
        inner = spot.get(key)
        if inner is None:
            _add(editor, spot, path[depth:], difference)
            return spot
        spot = inner
    if value is None and not null:
        spot.require_all_literal()
        editor.remove(spot)
    else:
        editor.replace(spot, value)
    return spot


def _add(editor: Editor, spot: Spot, path: Sequence[str], difference: Difference) -> None:
    if (merged := spot.get("<<")) and difference.wanted is not None:
        merged.require_all_literal()
    keys = editor.new_keys(spot)
    for key in path[:-1]:
        keys = keys.setdefault(key, {})
    keys[path[-1]] = difference.value


def put_list(editor: Editor, spot: Spot, field: Field, written: Sequence[Any], difference: Difference) -> Spot:
    """Edit single elements, so that the others keep their form. C(written): the list with its templates evaluated."""
    spot.require_literal()
    elements = spot.elements
    if len(elements) != len(written):
        raise Kept(str(spot), "it comes from a template")
    positions = [number for number, one in enumerate(written) if at(one, ["state"]) != "absent"]
    old = [_canonical(field, written[number]) for number in positions]
    # a role adds entries of its own, such as the firewall rules that Ceph needs
    implied = [one for one in difference.wanted or () if isinstance(one, Mapping) and one not in old]
    new = [one for one in difference.found or () if one not in implied]
    if lenient(field, new[::-1]) == lenient(field, new):
        # the order does not count
        new = [one for one in old if one in new] + [one for one in new if one not in old]
    matcher = SequenceMatcher(None, list(map(yaml.safe_dump, old)), list(map(yaml.safe_dump, new)), autojunk=False)
    removed, inserted = [], {}
    for action, start, end, new_start, new_end in matcher.get_opcodes():
        if action in ("delete", "replace"):
            removed += [elements[number] for number in positions[start:end]]
        if action in ("insert", "replace"):
            inserted[[*positions, len(elements)][start]] = new[new_start:new_end]
    if not removed and not inserted:
        raise Kept(str(spot), "it follows from other variables")
    for one in removed:
        one.require_all_literal()
    editor.remove(*removed)
    for position, values in inserted.items():
        editor.insert(spot, position, values)
    return spot


def _canonical(field: Field, element: object) -> object:
    if isinstance(element, Mapping):
        element = {key: value for key, value in element.items() if key != "state"}
    found = lenient(field, [element])
    return found[0] if isinstance(found, list) and len(found) == 1 else element
