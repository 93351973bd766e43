"""Entries of GET /cluster/resources, which pools and lists of nodes share (PVE/API2Tools.pm)."""

from __future__ import annotations

from typing import Any

from . import guests, last_reports, paths, peers, pvefiles, states
from .section import Section
from .text import hash_order, truth


def node(name: str, *, stats: bool = True) -> dict[str, Any]:
    """A node; without `stats` only what anybody may see."""
    members = pvefiles.members().get("nodelist", {})
    entry: dict[str, Any] = {"id": f"node/{name}", "node": name, "type": "node", "status": "unknown"}
    if members and not members.get(name, {}).get("online"):
        report = last_reports.recent(name)
        return {**entry, **({"level": "", **(report["size"] if stats else {})} if report else {}), "status": "offline"}
    known = peers.ask("/status").get(name)
    if known is None:
        return entry
    entry |= {"status": "online", "level": ""}
    if stats:
        entry |= {
            "uptime": known["uptime"],
            "cpu": known["cpu"],
            "maxcpu": known["cpuinfo"]["cpus"],
            "mem": known["memory"]["used"],
            "maxmem": known["memory"]["total"],
            "disk": known["rootfs"]["used"],
            "maxdisk": known["rootfs"]["total"],
        }
    return entry


def storage(name: str, section: Section, on: str) -> dict[str, Any]:
    """A storage on one node; available once that node has found it active."""
    entry = {
        "id": f"storage/{on}/{name}",
        "storage": name,
        "node": on,
        "type": "storage",
        "status": "unknown",
        "plugintype": section["type"],
        "shared": int(truth(section.get("shared"))),
        "content": ",".join(hash_order(section["content"])) or "none",
    }
    if report := last_reports.recent(on):
        return {**entry, "status": "available", "disk": report["used"], "maxdisk": report["size"]["maxdisk"]}
    for known in peers.ask_briefly("/storage").get(on, []):
        if known["storage"] == name and known["active"]:
            entry |= {"status": "available", "disk": known["used"], "maxdisk": known["total"]}
    return entry


def zone(name: str, status: str, on: str) -> dict[str, Any]:
    """A zone of SDN on one node."""
    if paths.release()[0] < 9:
        return {"id": f"sdn/{on}/{name}", "sdn": name, "node": on, "type": "sdn", "status": status}
    entry = {"id": f"network/{on}/zone/{name}", "type": "network", "network-type": "zone", "network": name, "node": on}
    return {**entry, "status": status}


def guest(vmid: str, known: dict[str, Any]) -> dict[str, Any]:
    """A guest as its node tells of it; only what the cluster's list knows once the node's last report has expired."""
    entry = {
        "id": f"{known['type']}/{vmid}",
        "vmid": int(vmid),
        "node": known["node"],
        "type": known["type"],
        "status": "unknown",
    }
    members = pvefiles.members().get("nodelist", {})
    online = not members or members.get(known["node"], {}).get("online")
    if not paths.pve(guests.file(known["node"], vmid, known["type"])).exists():
        return entry
    values = guests.read(known["node"], vmid, known["type"]).current
    entry |= {key: values[key] for key in ("lock", "tags") if values.get(key)}
    if online:
        return {**entry, **guests.summary(vmid, known["type"], values), "status": _status(vmid, known, values)}
    if report := last_reports.recent(known["node"]):
        return {**entry, **guests.summary(vmid, known["type"], values), "status": report["guests"].get(vmid, "stopped")}
    return entry


def _status(vmid: str, known: dict[str, Any], values: dict[str, Any]) -> str:
    if known["node"] == paths.node_name():
        row = states.full(known["type"], vmid, values)
    else:
        rows = peers.ask("/qemu?full=1" if known["type"] == "qemu" else "/lxc").get(known["node"], [])
        row = next((row for row in rows if row["vmid"] == int(vmid)), {"status": "stopped"})
    # pvestatd prefers what QEMU says
    return str(row.get("qmpstatus") or row["status"])
