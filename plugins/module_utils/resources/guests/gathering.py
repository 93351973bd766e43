# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What an inventory says about an existing guest, and what it has to leave out."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from copy import deepcopy
from typing import Any

from ...core.findings import Invalid
from ...core.resource import Item, Resource

# Keys of a configuration that no option stands for
REASONS = {
    "unused": "a detached volume is no setting",
    "lock": "it belongs to a task",
    "bootdisk": "it belongs to the old form of the boot order",
    "cdrom": "it is another name for ide2",
    "smp": "Proxmox VE turns it into sockets with the next change",
    "parent": "snapshots are no settings",
    **dict.fromkeys(
        ("vmstate", "runningcpu", "runningmachine", "running-nets-host-mtu"), "it is the state of a hibernation"
    ),
}
# Proxmox's own records, which every guest has
RECORDS = ("digest", "meta")
_UNKNOWN = "this collection does not know the setting"


def reason(key: str) -> str:
    return REASONS.get(re.sub(r"\d+$", "", key), _UNKNOWN)


def unknown(row: Mapping[str, Any]) -> list[str]:
    """The settings and keys of devices that are not understood."""
    keys = [f"{slot}.{pair.partition('=')[0]}" for slot, pairs in row["unknown"].items() for pair in pairs]
    return sorted([*keys, *(key for key, why in row["omitted"].items() if why == _UNKNOWN)])


def omissions(row: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    """(what, why) for a guest as it was read."""
    yield from sorted((key, why) for key, why in row["omitted"].items() if why != _UNKNOWN)
    for name in ("cicustom", "hookscript"):
        if row.get(name):
            yield f"the content of {name}", "snippets may hold secrets"


def valid(resource: Resource, item: Item) -> tuple[Item, dict[str, str]]:
    """The item without what its module would refuse for a new guest, and the reasons by path."""
    item, dropped = deepcopy(item), {}
    for one in (one for one in resource.fields if one.option in item):
        try:
            one.read(item[one.option])
        except Invalid as error:
            dropped[one.option] = str(error.finding)
            del item[one.option]
    for finding in list(resource.check(item)):
        option, slot, *_rest = [*finding.path.split("."), ""]
        if isinstance(item.get(option), dict) and isinstance(item[option].get(slot, {}), dict):
            item[option].pop(slot, None)
            dropped[slot] = str(finding)
        else:
            item.pop(option, None)
            dropped[option] = finding.problem
    return {name: value for name, value in item.items() if value != {}}, dropped
