# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The data of a report, which is also its JSON format: plain values, times in seconds since 1970, sizes in bytes."""

from __future__ import annotations

import calendar
import time
from collections.abc import Iterable, Mapping
from typing import Any

from ...ceph.status import first_answer, good_osds, unmuted_checks
from ...common import switch_port
from ...preflight.machine import label

DAY = 86400
MIB = 2**20
# Proxmox VE: pve-docs, pve-faq.adoc. Ceph: pve-manager, PVE/Ceph/Releases.pm
SUPPORT = {
    "Proxmox VE 8": "2026-08-31",
    "Ceph quincy": "2024-06-01",
    "Ceph reef": "2025-08-01",
    "Ceph squid": "2026-09-19",
    "Ceph tentacle": "2027-11-18",
}
# Interfaces of guests, and of the firewall in front of them (PVE/Network.pm)
GUEST_INTERFACES = ("tap", "veth", "fwbr", "fwln", "fwpr")
DRIVE = {"ceph_osd": "ceph", "zfs": "zfs", "lvm": "lvm"}


def build(
    nodes: Mapping[str, Mapping[str, Any]],
    facts: Mapping[str, Mapping[str, Any]],
    usage: Mapping[str, Any],
    findings: Iterable[str],
    changes: Iterable[str],
    now: float,
) -> dict[str, Any]:
    """C(nodes), C(facts): results of node_info and node_facts by inventory name, empty for a host that did not answer."""
    answered = [node for node in nodes.values() if node]
    cluster = next((node["cluster"] for node in answered if node["cluster"]["member"]), None)
    ceph = first_answer(node["ceph"] for node in answered)
    rows = {row["node"]: row for row in usage["nodes"]}
    report = {
        "time": int(now),
        "cluster": _cluster(cluster) if cluster else None,
        "nodes": [_node(name, node, facts.get(name), rows) for name, node in nodes.items()],
        "guests": usage["guests"],
        "storages": usage["storages"],
        "ceph": _ceph(ceph) if ceph else None,
        "support": _support(answered, ceph, now),
        "changes": list(changes),
    }
    report["problems"] = list(findings)
    return report


def _cluster(cluster: Mapping[str, Any]) -> dict[str, Any]:
    return {"name": cluster["name"], "quorate": cluster["quorate"], **cluster["votes"], "qdevice": cluster["qdevice"]}


def _ceph(ceph: Mapping[str, Any]) -> dict[str, Any]:
    return {
        "status": ceph["health"]["status"],
        "checks": [check["summary"] for check in unmuted_checks(ceph)],
        "osds": len(ceph["osds"]),
        "osds_good": good_osds(ceph),
        "pools": [{key: pool[key] for key in ("name", "size", "min_size")} for pool in ceph["pools"]],
    }


def _node(
    name: str, node: Mapping[str, Any], facts: Mapping[str, Any] | None, rows: Mapping[str, Mapping[str, Any]]
) -> dict[str, Any]:
    if not node or not facts:
        return {"name": name, "answers": False}
    row = rows.get(node["hostname"], {})
    system = facts["system"]
    return {
        "name": node["hostname"],
        "answers": True,
        "version": node["proxmox"]["version"],
        "kernel": node["kernel"]["running"],
        "model": " ".join(filter(None, (system["vendor"], system["product"]))),
        "serial": system["serial"],
        "cpu": facts["cpu"]["model"],
        "cpus": facts["cpu"]["threads"],
        "memory": node["memory"]["total"] * MIB,
        "memory_promised": node["memory"]["promised"] * MIB,
        "memory_used": row.get("memory_used", 0),
        "uptime": row.get("uptime", 0),
        "disks": [_disk(disk) for disk in facts["disks"]],
        "nics": [_nic(nic) for nic in facts["nics"] if not nic["virtual_function"]],
        "interfaces": _interfaces(facts),
        "certificates": node["api"]["certificates"],
    }


def _disk(disk: Mapping[str, Any]) -> dict[str, Any]:
    smart = disk["smart"] or {}
    entries = disk["contents"]
    uses = [DRIVE[entry["what"]] for entry in entries if entry["what"] in DRIVE]
    osds = [f"osd.{entry['osd_id']}" for entry in entries if entry["what"] == "ceph_osd" and entry["osd_id"]]
    use = "system" if disk["boot"] else next(iter(uses), "empty" if disk["empty"] else "other")
    return {
        "name": label(disk).removeprefix("/dev/disk/by-id/"),
        "size": disk["size"],
        "model": disk["model"],
        "use": use,
        "contents": ", ".join(dict.fromkeys(osds or [entry["text"] for entry in entries])),
        "failing": smart.get("passed") is False,
        "worn": smart.get("worn_percent"),
    }


def _nic(nic: Mapping[str, Any]) -> dict[str, Any]:
    lldp = nic["lldp"]
    return {
        "name": nic["name"],
        "link": bool(nic["carrier"]),
        "speed": nic["speed"],
        "switch": switch_port.title(lldp) if lldp else None,
    }


def _interfaces(facts: Mapping[str, Any]) -> list[dict[str, Any]]:
    """Bridges, bonds and VLANs with what is below them."""
    addresses: dict[str, list[str]] = {}
    for one in facts["addresses"]:
        if one["scope"] == "global" and not one["sdn"]:
            addresses.setdefault(one["interface"], []).append(f"{one['address']}/{one['prefix']}")
    own = [one for one in facts["interfaces"] if not one["name"].startswith(GUEST_INTERFACES)]
    names = {one["name"] for one in own} | {nic["name"] for nic in facts["nics"]}
    found = [
        {
            "name": one["name"],
            "kind": one["kind"],
            "lower": [lower for lower in one["lower"] if lower in names],
            "addresses": addresses.pop(one["name"], []),
        }
        for one in own
    ]
    bare = [nic["name"] for nic in facts["nics"] if nic["name"] in addresses]
    return found + [{"name": name, "kind": "nic", "lower": [], "addresses": addresses[name]} for name in bare]


def _support(nodes: Iterable[Mapping[str, Any]], ceph: Mapping[str, Any] | None, now: float) -> list[dict[str, Any]]:
    """Installed releases with the end of their support, null if it has not been announced."""
    names = {f"Proxmox VE {(node['proxmox']['release'] or '?').partition('.')[0]}" for node in nodes}
    names |= {f"Ceph {ceph['release']}"} if ceph else set()
    found = []
    for name in sorted(names):
        end = SUPPORT.get(name)
        seconds = calendar.timegm(time.strptime(end, "%Y-%m-%d")) if end else None
        found.append({"name": name, "end": end, "days": None if seconds is None else int((seconds - now) // DAY)})
    return found
