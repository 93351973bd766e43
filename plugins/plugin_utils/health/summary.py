# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Summarize the state of a cluster."""

from __future__ import annotations

from collections.abc import Mapping

from ...module_utils.health.rows.machine import certificate
from ...module_utils.machine.answer import CephInfo, NodeInfo
from ..ceph.status import first_answer
from ..ceph.summary import ceph_summary
from ..steps.membership import select_speakers


def _links(node: NodeInfo) -> list[str]:
    lines = []
    for link in node["cluster"]["links"]:
        connected = sum(1 for peer in link["peers"] if peer["connected"])
        lines.append(
            f"Link     {link['number']} of {node['hostname']}: {link['address']}, {connected} of {len(link['peers'])} peers"
        )
    return lines


def _storages(nodes: Mapping[str, NodeInfo]) -> list[str]:
    """Each as the nodes see it that have it."""
    lines = []
    for storage in next(iter(nodes.values()))["storage"]:
        name = storage["storage"]
        views = {node["hostname"]: one for node in nodes.values() for one in node["storage"] if one["storage"] == name}
        own = {host: one for host, one in views.items() if one["enabled"]}
        state = "disabled" if not own else "active" if all(one["active"] for one in own.values()) else "INACTIVE"
        where = f" on {', '.join(own)}" if own and len(own) < len(views) else ""
        lines.append(f"Storage  {name} ({storage['type']}): {state}{where}")
    return lines


def summary_lines(nodes: Mapping[str, NodeInfo], cephs: Mapping[str, CephInfo]) -> list[str]:
    known = {host: node for host, node in nodes.items() if node and node["proxmox"]["installed"]}
    if not known:
        return ["No Proxmox VE node yet."]
    speakers = select_speakers(known)
    first = next(iter(speakers.values()))
    cluster = first["cluster"]
    lines = []
    if cluster["member"]:
        votes = cluster["votes"]
        lines.append(
            f"Cluster  {cluster['name']}: {'quorate' if cluster['quorate'] else 'WITHOUT QUORUM'},"
            f" {votes['total']} of {votes['expected']} votes"
        )
    for node in known.values():
        address = next(iter(node["resolves_to"]), "?")
        address = f"[{address}]" if ":" in address else address
        lines.append(f"Node     {node['hostname']}: Proxmox VE {node['proxmox']['version']}, https://{address}:8006")
    for node in (one for one in known.values() if one["memory"]["promised"]):
        promised, total = (f"{mib / 1024:.3g}" for mib in (node["memory"]["promised"], node["memory"]["total"]))
        lines.append(f"Memory   {node['hostname']}: {promised} of {total} GiB allocated to guests")
    for node in known.values():
        lines += _links(node)
    answer = first_answer(cephs.values())
    lines += ceph_summary(answer) if answer else []
    lines += _storages(speakers)
    lines += [
        f"ZFS      {pool['pool']} on {node['hostname']}: {pool['state']}, {pool['scan'] or 'never scrubbed'}"
        for node in known.values()
        for pool in node["zfs"]
    ]
    lines += [
        f"Expires  {name} of {node['hostname']}: in {days} days"
        for node in known.values()
        for name, days in node["api"]["certificates"].items()
        if 0 <= days < certificate.limit
    ]
    lines += [f"HA       {guest['sid']} on {guest['node']}: {guest['state']}" for guest in first["ha"]]
    lines.append("Log in   as root@pam, with the root password of the node")
    return lines
