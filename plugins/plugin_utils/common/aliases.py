# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Gives each key of an item the name of its option. C(Values) does it for every variable, so no reader has to.

A resource accepts Proxmox's spelling with dashes, and C(name) for its identifier.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from functools import cache
from typing import Any

from ...module_utils.catalog.all import RESOURCES
from ...module_utils.datacenter import match_expression
from ...module_utils.definitions.dict_options import as_dict
from ...module_utils.definitions.kinds import option_name
from ...module_utils.definitions.resource import Item, Resource
from ...module_utils.storage.resources.storage import Storage

_BY_VARIABLE = {one.variable: one for one in RESOURCES if one.variable} | {"pve_backup_storages": Storage}


def of_variable(name: str, value: object) -> Any:
    """A value of the wrong shape stays as it is, for the validation to report."""
    if name not in _BY_VARIABLE:
        return value
    resource = _BY_VARIABLE[name]()
    if resource.single and not resource.listed:
        return of_item(resource, value) if isinstance(value, Mapping) else value
    if not isinstance(value, (list, tuple)):
        return value
    return [of_item(resource, one) if isinstance(one, Mapping) else one for one in map(as_dict, value)]


def of_item(resource: Resource, item: Mapping[Any, Any]) -> Item:
    """Resolve nested keys, too. An alias beside its option stays, and so do the keys that users choose, such as headers."""
    definition: type = type(resource)
    nested = _nested_keys(definition)
    return {option: _renamed(value, nested.get(option, ())) for option, value in resource.by_option(item).items()}


@cache
def _nested_keys(resource: type[Resource]) -> dict[str, set[str]]:
    found = {}
    for one in resource.fields:
        found[one.option] = {*one.kind.keys, *_suboptions(one.kind.option)}
        if one.kind is match_expression.EXPRESSION:
            found[one.option].update(match_expression.BRANCHES)
    return found


def _suboptions(option: Mapping[str, Any]) -> Iterator[str]:
    for name, inner in option.get("options", {}).items():
        yield name
        yield from _suboptions(inner)


def _renamed(value: object, known: Collection[str]) -> object:
    if known and isinstance(value, list):
        return [_renamed(one, known) for one in value]
    if not known or not isinstance(value, Mapping):
        return value
    found = {}
    for key, inner in value.items():
        name = option_name(str(key))
        is_alias = name in known and name not in value
        found[name if is_alias else key] = _renamed(inner, known)
    return found
