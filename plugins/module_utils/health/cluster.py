# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Quorum, members and links, from the part C(cluster) of node_info."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from typing import Any

from .trouble import Trouble, key_of

Cluster = Mapping[str, Any]


def quorum(cluster: Cluster) -> Iterator[Trouble]:
    if not cluster["quorate"]:
        votes = cluster["votes"]
        reason = (
            "corosync is not running" if votes["total"] is None else f"{votes['total']} of {votes['expected']} votes"
        )
        yield Trouble(key_of("quorum"), f"no quorum ({reason})", severe=True)


def members(cluster: Cluster, expected: Collection[str] = ()) -> Iterator[Trouble]:
    online = {node["name"]: node["online"] for node in cluster["nodes"]}
    for name in sorted({*expected, *online}):
        if not online.get(name):
            state = "offline" if name in online else "not in the cluster"
            yield Trouble(key_of("node", name), f"{name} is {state}", severe=True)


def links(cluster: Cluster) -> Iterator[Trouble]:
    names = {node["nodeid"]: node["name"] for node in cluster["nodes"]}
    for link in cluster["links"]:
        for name in (names.get(peer["nodeid"], peer["nodeid"]) for peer in link["peers"] if not peer["connected"]):
            text = f"corosync link {link['number']} ({link['address']}) to {name} is disconnected"
            yield Trouble(key_of("link", link["number"]), text, after=[key_of("node", name)])


def qdevice(cluster: Cluster) -> Iterator[Trouble]:
    """States from corosync-quorumtool(8): NR not registered; A or NA alive; V or NV casting its vote."""
    device = cluster["qdevice"]
    if device and device["state"] == "NR":
        yield Trouble(
            key_of("qdevice"),
            f"not registered with the QDevice, which has {device['votes']} of {cluster['votes']['expected']} votes."
            " Start corosync-qdevice on this node, or remove the QDevice and set it up again (pvecm qdevice)",
        )
    elif device and not device["state"].startswith("A,V"):
        yield Trouble(key_of("qdevice"), "the QDevice does not vote. Check its QNetd host (corosync-qdevice-tool -s)")
