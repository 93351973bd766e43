# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the acceptance tests have to know of a node, and of its cluster."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping
from typing import Any

from ..api.connection import Api
from ..cluster.membership import corosync_status, read_membership
from ..guest_config.content_types import generic
from ..guest_config.guest import Guest
from ..guest_config.storages import Storage
from ..hardware import disks, nics, sysfs
from ..hardware.devices import Devices
from ..host import facts
from ..interfaces import file, ifupdown
from ..machine.commands import Command
from ..machine.machine import Machine
from ..view.cluster import ClusterView
from . import bonds, burn_in, nic_speeds, own_guests
from .tools import TOOLS

Data = dict[str, Any]
_DRIVER = Command(("ethtool", "--driver"), ("nic",))
_ROUTES = Command(("ip", "-json"), rest="words")
_DISK = ("name", "size", "model", "serial", "wwn", "rotational", "transport", "removable", "smart")
_NIC = ("driver", "carrier", "speed", "duplex", "lldp")


def of_node(machine: Machine) -> Data:
    found = facts.read_facts(machine, Devices(machine), ("cpu", "memory", "system", "disks"))
    links = nics.links(machine)
    cards = nics.nics(machine, links, found["container"])
    return {
        **{key: found[key] for key in ("hostname", "proxmox", "system", "memory")},
        "cpu": {key: found["cpu"][key] for key in ("model", "threads", "microcode")},
        "kernel": sysfs.text(machine, "/proc/sys/kernel/osrelease"),
        "disks": [{key: one[key] for key in _DISK} | {"firmware": _revision(machine, one)} for one in found["disks"]],
        "nics": {one["name"]: _nic(machine, one) for one in cards},
        "raid_disks": [] if found["container"] else disks.behind_raid(machine),
        "ecc": burn_in.ecc_errors(machine),
        "interfaces": nics.configured(machine),
        "links": {
            link["ifname"]: _link(link) for link in links if not re.match(r"(tap|fw|veth)\D*\d+[ip]\d", link["ifname"])
        },
        **_bridges(machine),
        "routes": _routes(machine),
        "bonds": bonds.read(machine),
        "peers": _peers(machine),
        "tools": [name for name, version in machine.packages(TOOLS).items() if version],
    }


def _peers(machine: Machine) -> int:
    """How many nodes it has online, itself included. 0 without the cluster's file system."""
    local = read_membership(machine) if machine.has_proxmox else None
    return max(sum(one.online for one in local.members.values()), 1) if local and local.mounted else 0


def _link(link: Mapping[str, Any]) -> Data:
    info = link.get("linkinfo", {})
    vlan = info.get("info_data", {}).get("id") if info.get("info_kind") == "vlan" else None
    shown = (one for one in link.get("addr_info", ()) if one.get("scope") == "global" and not one.get("temporary"))
    return {
        "mtu": link.get("mtu"),
        "vlan": vlan,
        "service_tag": info.get("info_data", {}).get("protocol") == "802.1ad",
        "altnames": link.get("altnames", []),
        "addresses": [f"{one['local']}/{one['prefixlen']}" for one in shown],
    }


def _bridges(machine: Machine) -> Data:
    """For each VLAN-aware bridge, the C(vids) that its ports take with a tag, and in C(pvids) the one without."""
    found: Data = {"vids": {}, "pvids": {}}
    for name, interface in file.parse("\n".join(ifupdown.files(machine).values())).interfaces.items():
        options = {key.replace("_", "-"): text.strip() for key, text in interface.options().items()}
        if options.get("bridge-vlan-aware") in ("yes", "on", "1"):
            pvid = options.get("bridge-pvid", "1")
            found["pvids"][name] = int(pvid) if pvid.isdecimal() else 1
            found["vids"] |= {name: options["bridge-vids"]} if options.get("bridge-vids") else {}
    return found


def _routes(machine: Machine) -> dict[str, str]:
    """The interface for each address that has a route of its own, as in a full mesh."""
    rows = [
        row
        for family in ("-4", "-6")
        for row in json.loads(sysfs.output(machine, _ROUTES, words=[family, "route"]) or "[]")
    ]
    direct = (row for row in rows if row.get("dev") and "gateway" not in row and "protocol" not in row)
    return {row["dst"]: row["dev"] for row in direct if "/" not in row["dst"] and row["dst"] != "default"}


def _nic(machine: Machine, card: Mapping[str, Any]) -> Data:
    found = {key: card[key] for key in _NIC} | _firmware(machine, card["name"])
    if card["carrier"]:
        found |= nic_speeds.read(machine, card["name"])
    return found


def _firmware(machine: Machine, nic: str) -> Data:
    found = re.search(r"(?m)^firmware-version: *(\S.*)$", sysfs.output(machine, _DRIVER, nic=nic) or "")
    return {"firmware": found[1] if found else None}


def _revision(machine: Machine, disk: Mapping[str, Any]) -> str | None:
    base = f"/sys/class/block/{disk['name']}/device"
    return sysfs.text(machine, f"{base}/firmware_rev") or sysfs.text(machine, f"{base}/rev")


def of_cluster(api: Api, machine: Machine) -> Data:
    local, votes = read_membership(machine), corosync_status(machine)[1]
    entries = local.conf.nodes if local.conf else {}
    view, guests = ClusterView(api, machine), own_guests.others(api, machine)
    return {
        "name": local.name,
        "nodes": {name: node.is_online for name, node in view.nodes.by_name.items()},
        "drained": {node: view.describe_maintenance(node) for node in view.maintenance},
        "votes": {name: one.votes for name, one in entries.items()},
        "quorum": votes,
        "links": {name: {str(number): to for number, to in one.links.items()} for name, one in entries.items()},
        # a guest that is paused, or whose state is unknown, may be alive
        "guests": [
            {"node": guest.node, "title": guest.title, "running": guest.status != "stopped"}
            for guest in guests
            if view.nodes.is_online(guest.node)
        ],
        "attached": list(_attached(view, guests)),
        "zones": list(api.get("/cluster/sdn/zones")) if _has_sdn(machine) else [],
        "vnets": list(api.get("/cluster/sdn/vnets")) if _has_sdn(machine) else [],
        "storages": [_storage(one) for one in view.storages.by_name.values() if not one.is_disabled],
    }


def _has_sdn(machine: Machine) -> bool:
    return machine.lstat("/etc/pve/sdn/vnets.cfg") is not None


def _storage(storage: Storage) -> Data:
    return {
        "storage": storage.name,
        "type": storage.type,
        "shared": storage.is_shared,
        "content": sorted(generic(storage.content)),
        "nodes": sorted(storage.nodes),
    }


def _attached(view: ClusterView, guests: list[Guest]) -> Iterator[Data]:
    """The network devices of the guests, from the files, which also tell for a node that is off."""
    for guest in guests:
        for nic in view.guests.read_settings(guest).nics.values():
            yield {"node": guest.node, **{key: nic.keys.get(key) for key in ("bridge", "tag", "trunks")}}
