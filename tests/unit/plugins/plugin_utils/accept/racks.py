# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Racks as accept_info sees them, and answers to the calls of a plan. Frames go through the switch of the virtual rack."""

from __future__ import annotations

import random

from ansible_collections.baremetal.proxmox.plugins.module_utils.accept import frames
from ansible_collections.baremetal.proxmox.plugins.module_utils.interfaces import stack
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.accept import stages
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.accept.model import Node, Rack, Settings
from pve_rehearsal.rack.metal.switch import Port, Switch

GIB = 1 << 30
NICS = ("eno1", "lan0", "lan1", "san0", "san1")
SWITCH = "02:ac:0f:fe:e0:01"


def interfaces(number):
    return [
        {"name": "vmbr0", "bridge_ports": ["eno1"], "addresses": [f"192.0.2.{number}/24"]},
        {"name": "bond0", "slaves": ["lan0", "lan1"], "mtu": 9000},
        {"name": "vmbr1", "bridge_ports": ["bond0"], "mtu": 9000},
        {"name": "bond1", "slaves": ["san0", "san1"], "mtu": 9000, "addresses": [f"203.0.113.{number}/24"]},
    ]


def bond(names, partner=None):
    members = {name: {"up": True, "partner": partner, "works": True} for name in names}
    return {
        "lacp": bool(partner),
        "broadcast": False,
        "standby": not partner,
        "active": names[0],
        "rate": "fast" if partner else None,
        "members": members,
    }


def disk(number, name):
    same = {"size": 1788 * GIB, "model": "PM893", "firmware": "JXTC", "rotational": False, "removable": False}
    return {
        "name": name,
        "serial": f"S{number}{name}",
        "wwn": f"{number}{name}",
        "transport": "sata",
        "smart": None,
        **same,
    }


def node(number, config=None, disks=2, **more):
    config = config or interfaces(number)
    mtus = {**dict.fromkeys(NICS, 9000), "eno1": 1500, **{one["name"]: one.get("mtu", 1500) for one in config}}
    addresses = {one["name"]: one.get("addresses", []) for one in config}
    seen = {
        "hostname": f"pve{number}",
        "proxmox": {"version": "9.2.11"},
        "system": {"vendor": "Acme", "product": "R1", "firmware": {"version": "2.1"}},
        "memory": {"total": 251 * GIB + number * 4096},
        "cpu": {"model": "EPYC 9124", "threads": 32, "microcode": "0xa101"},
        "kernel": "7.0.2-6-pve",
        "disks": [disk(number, f"sd{letter}") for letter in "abcdefghijkl"[:disks]],
        "nics": {
            name: {
                "driver": "ice",
                "firmware": "4.40",
                "carrier": True,
                "speed": 10000,
                "lldp": {"switch": "sw1", "port": f"Eth1/{5 * (number - 1) + slot}"},
            }
            for slot, name in enumerate(NICS, 1)
        },
        "interfaces": stack.of_config(config),
        "links": {
            name: {"mtu": mtu, "vlan": None, "altnames": [], "addresses": addresses.get(name, [])}
            for name, mtu in mtus.items()
        },
        "vids": {"vmbr1": "2-4094"},
        "pvids": {"vmbr1": 1},
        "routes": {},
        "bonds": {"bond0": bond(NICS[1:3], f"{SWITCH} key {number}"), "bond1": bond(NICS[3:])},
        "tools": [],
        "ceph": False,
    }
    return Node(f"pve{number}", seen, config, **more)


def storage(name, kind, content, shared=False):
    return {"storage": name, "type": kind, "shared": shared, "content": [content], "nodes": []}


def rack(count=3, vlans=(20, 30), nodes=None, absent=None, **settings):
    nodes = nodes or [node(number) for number in range(1, count + 1)]
    names = [one.name for one in nodes]
    cluster = {
        "name": "prod",
        "nodes": dict.fromkeys(names, True),
        "drained": {},
        "votes": dict.fromkeys(names, 1),
        "quorum": {"total": len(nodes), "expected": len(nodes)},
        "links": {name: {"0": f"192.0.2.{n}", "1": f"203.0.113.{n}"} for n, name in enumerate(names, 1)},
        "guests": [],
        "attached": [{"node": "pve1", "bridge": "vmbr1", "tag": str(vlan), "trunks": None} for vlan in vlans],
        "zones": [],
        "vnets": [],
        "storages": [
            storage("local-lvm", "lvmthin", "images"),
            storage("vms", "rbd", "images", shared=True),
            storage("pbs", "pbs", "backup", shared=True),
            storage("local", "dir", "backup"),
        ],
    }
    networks = {"management": {"cidr": "192.0.2.0/24"}, "storage": {"cidr": "203.0.113.0/24", "mtu": 9000}}
    return Rack(nodes, cluster, Settings(**settings), absent or {}, networks)


def switch(site, changes=None):
    """C(changes): settings of ports by NODE/NIC."""
    found = Switch()
    for name in (f"{one.name}/{nic}" for one in site.nodes for nic in NICS):
        found.add(Port(name, **{"fabric": name.split("/")[1][:3], "mtu": 9000, **(changes or {}).get(name, {})}))
    return found


def carried(calls, through):
    """The answers of the step collect."""
    largest = {}
    for host, (call,) in calls["send"].items():
        for port in call["arguments"]["ports"]:
            for segment in port["segments"]:
                for size in frames.sizes(segment["mtu"]):
                    sent = frames.frame("run", bytes([2, 0, 0, 0, 0, port["id"]]), port["id"], segment, size)
                    for name, frame in through.receive(f"{host}/{port['nic']}", sent, 0):
                        vlan = int.from_bytes(frame[14:16], "big") if frame[12:14] == b"\x81\0" else 0
                        largest[(*name.split("/"), vlan, segment["id"], port["id"])] = size
    heard = {host: [] for host in calls["send"]}
    for (host, nic, vlan, segment, port), size in largest.items():
        heard[host].append({"nic": nic, "vlan": vlan, "segment": segment, "size": size, "ports": str(port)})
    return heard


def healthy(site, step, host, arguments, chance):
    if step == "load":
        return {"mbit": round(chance.uniform(9100, 9400), 1), "corosync": {"0": round(chance.uniform(0.1, 0.4), 3)}}
    if step == "latency":
        disks = next(one for one in site.nodes if one.name == host).seen["disks"]
        same = {"method": "raw", "kind": "PM893"}
        return {
            "disks": [
                {"name": one["name"], "serial": one["serial"], "ms": round(chance.uniform(0.04, 0.06), 3), **same}
                for one in disks
            ]
        }
    if step == "link":
        return {"outages": {"cluster": round(chance.uniform(0.1, 2), 1)}, "unmeasured": [], "returned": True}
    if step == "watched":
        return {"outages": {"node": 201.0, "cluster": 4.2, "canary": 143.5}, "unmeasured": [], "canary_node": "pve1"}
    if step == "burn":
        memory = {"memory": {"bytes": GIB, "corrupted": False, "ecc_errors": 0}}
        return memory if arguments["test"] == "memory" else {"disks": []}
    if step in ("canary", "ha_canary"):
        return {"seconds": round(chance.uniform(2, 5), 1)}
    return {
        "listen": {"listening": True},
        "receive": {"listening": True},
        "send": {"errors": {}},
        "watch": {"watching": True},
    }.get(step, {"changes": []})


def run(site, *names, ports=None, answers=None, known=None, through=None, now=1_798_500_000):
    """The result. C(answers): other ones by step, host and item."""
    plans = stages.plan(site, names, names)
    chance, given = random.Random(1), {}
    for step, hosts in (one for plan in plans.values() for one in plan["calls"].items()):
        heard = carried(plans["cabling"]["calls"], through or switch(site, ports)) if step == "collect" else {}
        for host, calls in hosts.items():
            for call in calls:
                usual = {"heard": heard[host]} if heard else healthy(site, step, host, call["arguments"], chance)
                given[step, host, call["item"]] = usual
    for name in site.names:
        given |= {(step, name, ""): {"changes": []} for step in ("enter", "leave", "arm", "reset_gate", "reset_leave")}
    given |= answers or {}

    def answered(step, host):
        return [{**answer, "item": key[2]} for key, answer in given.items() if key[:2] == (step, host) and answer]

    return stages.result(site, plans, answered, known or {}, [], now)


def stage(result, name):
    return next(one for one in result["stages"] if one["name"] == name)


def findings(result):
    """With the gaps, by ID."""
    return {one["id"]: one["text"] for part in result["stages"] for one in part["findings"] + part["gaps"]}
