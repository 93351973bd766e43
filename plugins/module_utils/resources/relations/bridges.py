# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a bridge that the API does not list is missing. The API knows no included files, and hides some from tokens."""

from __future__ import annotations

import contextlib
import json
import re
from functools import lru_cache

from ...core.errors import ProxmoxError
from ...guest_config.values import get_table
from ...machine.commands import IP_ADDRESS
from ...machine.member_commands import run_on_member
from ...view.answers import Row
from ...view.cluster import ClusterView

_INCLUDED = "/etc/network/interfaces.d"
# The answers of one view, for all nodes of a large cluster
_MOST_NODES = 64


def has_unlisted(view: ClusterView, node: str, bridge: str) -> bool | None:
    """Return None if nothing tells. Without an answer from the node's kernel, the files of this node stand for its own."""
    if view.is_remote:
        return None
    if node in view.planned.joining:
        return False
    links = _read_links(view, node)
    if bridge in links:
        return links[bridge]
    if links and node != view.api.client.node:
        return False
    if bridge in _list_included(view):
        return True
    return False if links or view.nodes.read_bridges(node) else None


def list_known(view: ClusterView) -> set[str] | None:
    """Return the bridges and VNets that any node has after the run, or None if a node does not tell."""
    known = set(view.planned.vnets)
    for names in (*view.planned.interfaces.values(), *view.planned.links.values()):
        known.update(names)
    for node in view.nodes.online:
        try:
            known.update(view.nodes.read_bridges(node))
        except ProxmoxError:
            return None
    return known if len(view.nodes.online) == len(view.nodes.by_name) else None


@lru_cache(maxsize=_MOST_NODES)
def _read_links(view: ClusterView, node: str) -> dict[str, bool]:
    """Return for each interface whether guests may be able to connect to it."""
    if view.machine.has_proxmox:
        with contextlib.suppress(ProxmoxError, ValueError):
            output = run_on_member(view.machine, node, view.nodes.addresses.get(node), IP_ADDRESS)
            return {link["ifname"]: _may_be_bridge(link) for link in json.loads(output) if link}
    return {}


def _may_be_bridge(link: Row) -> bool:
    """A NIC has no kind, but a bus."""
    kind = get_table(link, "linkinfo").get("info_kind")
    return kind in ("bridge", "openvswitch") if kind else "parentbus" not in link


def _list_included(view: ClusterView) -> set[str]:
    """The API does list the VNets, which the file of SDN has for this node alone."""
    found = set()
    for name in view.machine.listdir(_INCLUDED):
        with contextlib.suppress(ProxmoxError):
            text = "" if name == "sdn" else view.machine.read(f"{_INCLUDED}/{name}") or ""
            found.update(re.findall(r"^\s*iface\s+(\S+)", text, re.MULTILINE))
    return found
