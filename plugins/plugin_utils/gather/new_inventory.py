# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Writes a first inventory from the hardware of machines that are in no cluster yet. Pure.

What a machine reports may be wrong on purpose. Only names, addresses and paths of a strict form become YAML; other text is in
comments, on one line.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from jinja2 import Environment, StrictUndefined

from ...module_utils.core import identifiers
from ..common import ip
from ..preflight import report
from ..preflight.limits import Machine as Hardware
from .inventory_files import dump

_INTERFACE = re.compile(r"[A-Za-z0-9_.-]{1,15}")
_DISK = re.compile(r"/dev/disk/by-id/[A-Za-z0-9_.:=+-]+")
# Ceph keeps three copies, on different nodes
_CEPH_NODES = 3
# For one, two, and more disks
_RAID_LEVELS = ("single", "mirror", "raidz")
# An interface, and its address with the prefix
Own = tuple[str, Any]

HOSTS = """\
---
# Written by the playbook baremetal.proxmox.new. To use one of the blocks below, uncomment it.
all:
{% if of_all %}
  # Also for backup servers and guests
  vars:
{% for line in of_all %}
    << line >>
{% endfor %}
{% endif %}
  children:
    # The first host creates the cluster, the others join it
    pve:
      hosts:
{% for host in hosts %}
{% if host.before %}
        # Now called << host.before >>
{% endif %}
        << host.name >>:
{% for line in host.connection %}
          << line >>
{% endfor %}
{% for name, value in host.own.items() %}
          << name >>: << value >>
{% endfor %}
{% for line in host.hardware %}
          # << line >>
{% endfor %}
{% if host.disks and ceph %}
          # Empty disks for Ceph, which group_vars/pve.yml enables:
          # pve_ceph_osds:
{% for disk in host.disks %}
          #   - {device: << disk >>}
{% endfor %}
{% endif %}
{% if host.disks %}
          # Empty disks for a ZFS pool of this node<< ", instead of Ceph" if ceph >>:
          # pve_storage_local:
          #   - name: << pool >>
          #     type: zfs
          #     raidlevel: << host.raidlevel >>
          #     devices:
{% for disk in host.disks %}
          #       - << disk >>
{% endfor %}
{% endif %}
{% endfor %}
"""

GROUP = """\
---
# The settings that all nodes share. inventories/ in the collection has examples of everything else.
<< connection >>
# Networks of the nodes
pve_networks:
{% for net in main %}
  << net.name >>: {cidr: << net.cidr >>, << "gateway: %s, " % net.gateway if net.gateway >>purposes: [management, cluster]}
{% endfor %}
{% for net in others %}
  << net.name >>: {cidr: << net.cidr >>}
{% endfor %}

# Name of the cluster, at most 15 letters, digits and hyphens. It cannot be changed later.
<< cluster_name >>
{% if clusters %}
# This cluster exists already. The playbook baremetal.proxmox.gather writes an inventory with all its settings.
{% endif %}
{% if hosts[0].name != hosts | map(attribute="name") | min %}
# It creates the cluster, also in AWX, which sorts the hosts
pve_cluster_first_node: << hosts[0].name >>
{% endif %}
{% if main[0].nics and not main[1:] %}

# Guests need a bridge. This one takes over the address of each node. Without these lines, the network stays as it is.
# pve_network_interfaces:
#   - {name: "{{ management_nic }}", type: eth, autostart: false, mtu: << main[0].mtu >>}
#   - name: vmbr0
#     type: bridge
#     bridge_ports: ["{{ management_nic }}"]
#     bridge_vlan_aware: true
#     mtu: << main[0].mtu >>
#     addresses: ["{{ << address >> }}/<< main[0].cidr.prefixlen >>"]
{% if main[0].gateway %}
#     gateway: << main[0].gateway >>
{% endif %}
{% for net in others if net.nics %}
#   - name: "{{ << net.name >>_nic }}"
#     type: eth
#     mtu: << net.mtu >>
#     addresses: ["{{ << net.name >>_address }}/<< net.cidr.prefixlen >>"]
{% endfor %}
{% endif %}
{% if others and not clusters %}

# With two links, the cluster survives the loss of one network. Link 0 needs the lowest latency.
{% if ceph and not others[1:] %}
# So it stays away from << others[0].name >>, which carries Ceph and migrations.
# pve_cluster_links:
#   - {number: 0, address: "{{ << address >> }}"}
#   - {number: 1, address: "{{ << others[0].name >>_address }}"}
# pve_datacenter_options:
#   migration: {type: secure, network: << others[0].cidr >>}
{% else %}
# pve_cluster_links:
#   - {number: 0, address: "{{ << others[0].name >>_address }}"}
#   - {number: 1, address: "{{ << address >> }}"}
{% endif %}
{% endif %}
{% if ceph %}

# Ceph, on the disks that you choose in hosts.yml. Its network cannot be changed later.
{% if not others %}
# These machines have only one network, where Ceph can delay corosync. Add a second one before you use HA.
{% endif %}
# pve_ceph_mons: [<< ceph | join(", ") >>]
# pve_ceph_network: << (main + others)[-1].cidr >>
# pve_ceph_pools:
#   - {name: vms, pg_autoscale_mode: 'on', add_storages: true}
{% endif %}
"""


class Unusable(Exception):
    """Why there can be no inventory of these machines."""


@dataclass
class Machine:
    """C(known): the name by which Ansible knows it. C(facts): RV(baremetal.proxmox.node_facts#module:facts)."""

    known: str
    facts: Mapping[str, Any]
    connection: Mapping[str, Any] = field(default_factory=dict)


@dataclass
class _Net:
    """C(nics): the network card of each machine, none if a bridge, bond or VLAN has one of the addresses."""

    name: str
    cidr: Any
    gateway: Any
    nics: Mapping[str, str]
    mtu: int


def files(machines: Sequence[Machine], for_all: Sequence[str] = ()) -> dict[str, str]:
    """The contents by path. C(for_all): variables of the connection that other hosts than nodes need, too."""
    for one in machines:
        try:
            _files([one])
        except (AttributeError, KeyError, TypeError, ValueError) as error:
            raise Unusable(
                f"{one.known}: reported data that no host should. Check whether it is compromised."
            ) from error
    return _files(machines, for_all)


def _files(machines: Sequence[Machine], for_all: Sequence[str] = ()) -> dict[str, str]:
    names = _names(machines)
    common = {
        name: value
        for name, value in machines[0].connection.items()
        if name != "ansible_host" and all(one.connection.get(name) == value for one in machines)
    }
    of_all = {name: value for name, value in common.items() if name in for_all}
    of_nodes = {name: value for name, value in common.items() if name not in for_all}
    own = {one.known: _own(one) for one in machines}
    main, others = _networks(machines, own)
    # behind NAT, Ansible connects to another address than the other nodes
    translated = any(_target(one) != str(own[one.known][0][1].ip) for one in machines)
    disks = {one.known: _empty(one.facts["disks"]) for one in machines}
    ceph = [names[known] for known in disks if disks[known]]
    if any((one.facts.get("ceph") or {}).get("fsid") for one in machines):
        # its monitors and its network are chosen already
        ceph = []
    clusters = _clusters(machines)
    found = {
        "clusters": clusters,
        "cluster_name": dump({"pve_cluster_name": next(iter(clusters), "cluster")}).strip(),
        "pool": _free_pool_name(machines),
        "hosts": [
            {
                "name": names[one.known],
                "connection": dump(_connection(one, own[one.known][0], common, translated)).splitlines(),
                "own": {
                    **{f"{net.name}_nic": net.nics[one.known] for net in (*main, *others) if net.nics},
                    **{f"{net.name}_address": _in(own[one.known], net.cidr)[1].ip for net in others},
                },
                "disks": disks[one.known],
                "raidlevel": _RAID_LEVELS[min(len(disks[one.known]), len(_RAID_LEVELS)) - 1],
                **_about(one, names[one.known]),
            }
            for one in machines
        ],
        "address": "pve_host_address" if translated else "ansible_host",
        "main": main,
        "others": others,
        "connection": dump(of_nodes) if of_nodes else "",
        "of_all": dump(of_all).splitlines() if of_all else [],
        "ceph": ceph[:_CEPH_NODES] if len(ceph) >= _CEPH_NODES else [],
    }
    environment = Environment(
        undefined=StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
        # the other braces are for Ansible
        variable_start_string="<<",
        variable_end_string=">>",
    )
    return {
        path: environment.from_string(text).render(found)
        for path, text in {"hosts.yml": HOSTS, "group_vars/pve.yml": GROUP}.items()
    }


def warnings(machines: Sequence[Machine]) -> list[str]:
    clusters = _clusters(machines)
    advice = "To get an inventory with its storages, guests and settings, run baremetal.proxmox.gather (gather.yml)"
    found = [f"{', '.join(members)}: already in the cluster {name}. {advice}." for name, members in clusters.items()]
    if len(clusters) > 1:
        found.append("The group pve describes one cluster. Remove the nodes of the other clusters from hosts.yml.")
    return found


def _clusters(machines: Sequence[Machine]) -> dict[str, list[str]]:
    """The machines that are members already, by the name of their cluster."""
    found: dict[str, list[str]] = {}
    for one in machines:
        name = one.facts.get("cluster_name") or ""
        if identifiers.NODE.fullmatch(name):
            found.setdefault(name, []).append(one.known)
    return found


def _free_pool_name(machines: Sequence[Machine]) -> str:
    """The pool's storage gets this name in the whole cluster, so no machine may have a pool or volume group with it."""
    taken = set()
    for machine in machines:
        for disk in machine.facts["disks"]:
            taken.update(one.get("pool") or one.get("volume_group") for one in disk["contents"])
    name, number = "tank", 1
    while name in taken:
        number += 1
        name = f"tank{number}"
    return name


def _names(machines: Sequence[Machine]) -> dict[str, str]:
    """A name for each machine: its own, or a new one where that is no good or taken."""
    found = {one.known: str(one.facts["fqdn"] or one.facts["hostname"]).lower() for one in machines}
    short = [name.partition(".")[0] for name in found.values()]
    taken = set(short)
    for one in machines:
        name, _dot, domain = found[one.known].partition(".")
        labels = [name, *(domain.split(".") if domain else ())]
        good = all(identifiers.NODE.fullmatch(label) for label in labels) and not name.isdecimal()
        installed = one.facts["proxmox"]["installed"]
        # the group has this name
        reserved = name == "localhost" or (found[one.known] == "pve" and not installed)
        if good and not reserved and short.count(name) == 1:
            continue
        if installed:
            others = [other.known for other in machines if other is not one]
            raise Unusable(
                f"{one.known}: `{_words(name)}` is not a unique name among {', '.join([one.known, *others])}, and the name of a"
                " Proxmox VE node cannot be changed. Install it again with another name."
            )
        new = next(f"pve{number}" for number in range(1, len(machines) + len(taken) + 1) if f"pve{number}" not in taken)
        taken.add(new)
        found[one.known] = f"{new}.{domain}" if good and domain and name != "localhost" else new
    return found


def _own(machine: Machine) -> list[Own]:
    """Its addresses. The first is the one that Ansible connects to or, behind NAT, one on the way to the default gateway."""
    wanted = _target(machine)
    routes = [one["interface"] for one in machine.facts["gateways"]]
    found = [
        (str(one["interface"]), ip.network(f"{one['address']}/{one['prefix']}"))
        for one in machine.facts["addresses"]
        if one["scope"] == "global" and not one["sdn"]
    ]
    usable = [(name, net) for name, net in found if net is not None]
    if not usable:
        raise Unusable(f"{machine.known}: no IP address found.")
    return sorted(usable, key=lambda one: (str(one[1].ip) != wanted, one[0] not in routes))


def _target(machine: Machine) -> str:
    return str(machine.connection.get("ansible_host", machine.known))


def _in(own: Sequence[Own], net: Any) -> Own | None:
    return next((one for one in own if one[1].cidr == net), None)


def _networks(machines: Sequence[Machine], own: Mapping[str, list[Own]]) -> tuple[list[_Net], list[_Net]]:
    """Those with the main addresses, and the others in which each machine has an address of its own."""
    main = list(dict.fromkeys(mine[0][1].cidr for mine in own.values()))
    others = []
    for net in dict.fromkeys(one[1].cidr for one in own[machines[0].known]) if len(machines) > 1 else ():
        members = {one[1].ip for one in (_in(mine, net) for mine in own.values()) if one}
        # docker0 has the same address everywhere
        if net not in main and net.version == main[0].version and len(members) == len(machines):
            others.append(net)
    return (
        [
            _network(f"management{number if number > 1 else ''}", net, machines, own)
            for number, net in enumerate(main, 1)
        ],
        [_network(f"network{number}", net, machines, own) for number, net in enumerate(others, 2)],
    )


def _network(name: str, net: Any, machines: Sequence[Machine], own: Mapping[str, list[Own]]) -> _Net:
    gateways = [ip.address(one["address"]) for machine in machines for one in machine.facts["gateways"]]
    nics, mtu = {}, 0
    for machine in machines:
        interface = (_in(own[machine.known], net) or ("",))[0]
        cards = {one["name"]: one["mtu"] for one in machine.facts["nics"]}
        if interface in cards and _INTERFACE.fullmatch(interface):
            nics[machine.known] = interface
            mtu = max(mtu, int(cards[interface]))
    gateway = next((one for one in gateways if one in net), None)
    return _Net(name, net, gateway, nics if len(nics) == len(machines) else {}, mtu)


def _empty(disks: Iterable[Mapping[str, Any]]) -> list[str]:
    found = [str(one["stable_id"]) for one in disks if one["empty"] is True and not one["removable"]]
    return [one for one in found if _DISK.fullmatch(one)]


def _connection(machine: Machine, main: Own, common: Mapping[str, Any], translated: bool) -> dict[str, Any]:
    return {
        "ansible_host": _target(machine),
        **({"pve_host_address": str(main[1].ip)} if translated else {}),
        **{name: value for name, value in machine.connection.items() if name not in (*common, "ansible_host")},
    }


def _about(machine: Machine, name: str) -> dict[str, Any]:
    """What is in comments."""
    summary = report.summary(Hardware(machine.known, dict(machine.facts), {}, None, {}))
    lines = ["; ".join(summary[key] for key in ("system", "memory", "software"))]
    lines += [f"NIC {one}" for one in summary["nics"]] + [f"Disk {one}" for one in summary["disks"]]
    before = _words(machine.facts["fqdn"] or machine.facts["hostname"])
    return {"hardware": [_words(line) for line in lines], "before": before if before.lower() != name else ""}


def _words(text: Any) -> str:
    """On one line, also for YAML, which has more line breaks than most."""
    return "".join(one for one in " ".join(str(text).split()) if one.isprintable())
