# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The guests that a run leaves to a later one, by the options C(offline) and C(missing) of their modules."""

from __future__ import annotations

from collections.abc import Sequence

from ..api.connection import Api
from ..definitions.changes import Wanted
from ..definitions.resource import Resource
from ..view.cluster import ClusterView
from .cluster import Guest


def postpone_guests(resource: Resource, api: Api, items: Sequence[Wanted]) -> dict[str, str]:
    offline, new = (api.options.get(name) == "skip" for name in ("offline", "missing"))
    if not (items and (offline or new)):
        return {}
    view = ClusterView(api)
    nodes = {vmid: guest.node for vmid, guest in view.guests.by_vmid.items()}
    found = {}
    for item in items:
        node = nodes.get(item.key) or str(item.values.get("node"))
        if offline and view.nodes.is_offline(node):
            found[item.key] = f"its node {node} is offline"
        elif new and item.key not in nodes and not resource.gone(item.values):
            found[item.key] = "this run creates no guests"
    api.skipped.update((Guest, vmid) for vmid in found if vmid not in nodes)
    return found
