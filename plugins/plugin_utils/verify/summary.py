# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Summarize the state of a cluster. The filter verify_summary documents the arguments."""

from __future__ import annotations


def _links(node: dict) -> list[str]:
    lines = []
    for link in node["cluster"]["links"]:
        connected = sum(1 for peer in link["peers"] if peer["connected"])
        lines.append(
            f"Link     {link['number']} of {node['hostname']}: {link['address']}, {connected} of {len(link['peers'])} peers"
        )
    return lines


def _standbys(count: int) -> str:
    return "1 standby" if count == 1 else f"{count} standbys"


def _ceph(ceph: dict) -> list[str]:
    checks = [check["check"] for check in ceph["health"]["checks"] if not check["muted"]]
    quorum = sum(1 for mon in ceph["mons"] if mon["in_quorum"])
    active = [mgr["name"] for mgr in ceph["mgrs"] if mgr["state"] == "active"]
    good = sum(1 for osd in ceph["osds"] if osd["up"] and osd["in"])
    lines = [
        f"Ceph     {ceph['health']['status']}{' (' + ', '.join(checks) + ')' if checks else ''}",
        f"Ceph     {quorum} of {len(ceph['mons'])} monitors in quorum, manager {', '.join(active) or 'NONE'} and"
        f" {_standbys(len(ceph['mgrs']) - len(active))}",
        f"Ceph     {good} of {len(ceph['osds'])} OSDs up and in",
    ]
    for pool in ceph["pools"]:
        lines.append(f"Pool     {pool['name']}: {pool['type']}, {pool['size']}/{pool['min_size']}")
    spare = sum(1 for mds in ceph["mds"] if mds["state"] == "up:standby")
    for one in ceph["filesystems"]:
        lines.append(f"CephFS   {one['name']}: active on {', '.join(one['active']) or 'NONE'}, {_standbys(spare)}")
    if ceph["rgw"]:
        lines.append(f"S3       object gateways on {', '.join(sorted(one['host'] for one in ceph['rgw']))}")
    return lines


def _storages(nodes: dict) -> list[str]:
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


def verify_summary(nodes: dict, ceph: dict | None = None) -> list[str]:
    known = {host: node for host, node in nodes.items() if node and node["proxmox"]["installed"]}
    if not known:
        return ["No Proxmox VE node yet."]
    first = next(iter(known.values()))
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
        promised, total = (f"{node['memory'][name] / 1024:.3g}" for name in ("promised", "total"))
        lines.append(f"Memory   {node['hostname']}: {promised} of {total} GiB promised to guests")
    for node in known.values():
        lines += _links(node)
    answer = next((one for one in (ceph or {}).values() if one and one["answers"]), None)
    lines += _ceph(answer) if answer else []
    lines += _storages(known)
    lines += [
        f"ZFS      {pool['pool']} on {node['hostname']}: {pool['state']}, {pool['scan'] or 'never scrubbed'}"
        for node in known.values()
        for pool in node["zfs"]
    ]
    lines += [
        f"Expires  {name} of {node['hostname']}: in {days} days"
        for node in known.values()
        for name, days in node["api"]["certificates"].items()
        if 0 <= days < 14
    ]
    lines += [f"HA       {guest['sid']} on {guest['node']}: {guest['state']}" for guest in first["ha"]]
    lines.append("Log in   as root@pam, with the root password of the node")
    return lines
