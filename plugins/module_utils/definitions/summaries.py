# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The line of a plan that says what a new object is. See C(essentials) of a resource."""

from __future__ import annotations

from ..core.findings import listed
from ..core.secrecy.url_secrets import mask_values
from ..core.words.values import describe_entry, describe_value, is_public
from .resource import Item, Resource


def summarize(resource: Resource, item: Item, label: str | None) -> str:
    """Return the type, the essentials, and all other settings of C(item). Of secrets and free text, it only has the names."""
    if resource.essentials is None:
        return ""
    values, variant = mask_values(item), resource.variants[label]
    fields = {one.option: one for one in map(resource.field, variant.names)}
    facts = [f"type {label}"] if len(resource.variants) > 1 and not resource.typed else []
    if resource.module == "sdn":
        # its one module has several kinds of objects
        facts.insert(0, f"new {resource.name}")
    for option, words in resource.essentials.items():
        if option in fields:
            facts.append(_word(words, values.get(option, resource.default(variant, fields[option]))))
    unshown = []
    for option, one in fields.items():
        if option in resource.essentials or values.get(option) is None:
            continue
        if is_public(option, values[option]) and not one.secret:
            facts.append(f"{option} {describe_value(values[option])}")
        else:
            unshown.append(option)
    if unshown:
        facts.append(f"with {listed(unshown)}")
    return listed(filter(None, facts)) or "no further settings"


def _word(words: str | tuple[str, str], value: object) -> str:
    if_set, if_unset = (words, "") if isinstance(words, str) else words
    if isinstance(value, list) and any(isinstance(entry, dict) for entry in value):
        return if_set.format(" | ".join(map(describe_entry, value)))
    return if_set.format(describe_value(value)) if value else if_unset
