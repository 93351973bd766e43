# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The peers of WireGuard nodes.

Proxmox refuses every write that leaves a peer without its node or its interfaces (sdn/fabric/mod.rs of proxmox-ve-config). So
old peers go before all other changes, and new ones come after them.
"""

from __future__ import annotations

from collections.abc import Iterable

from ..api.connection import Api
from ..definitions.changes import Change
from ..definitions.resource import Item
from .fabrics import FabricNode, entries, kind_of


def detach(api: Api, changes: Iterable[Change]) -> None:
    for change in changes:
        old, new = _peers(change)
        if (kept := [one for one in old if one in new]) != old:
            _write(api, change, kept)


def attach(api: Api, changes: Iterable[Change]) -> None:
    for change in changes:
        old, new = _peers(change)
        if any(one not in old for one in new):
            _write(api, change, new)


def _peers(change: Change) -> tuple[list[Item], list[Item]]:
    """Before and after a change of a fabric node."""
    old = entries(change.present.values, "peers") if change.present else []
    gone = change.action == "delete" or "peers" in change.to_unset
    return old, [] if gone else change.to_set.get("peers", old)


def _write(api: Api, change: Change, peers: list[Item]) -> None:
    table = FabricNode()
    form = {"peers": change.text(table.field("peers"), peers)} if peers else table.unset(["peers"])
    api.put(table.address(change.key), **kind_of({"protocol": "wireguard"}), **form)
