# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Ceph as variables: daemons by the names of their nodes, and the OSDs of this machine."""

from __future__ import annotations

from typing import Any

from ..ceph import conf, info, mgr_modules, overrides
from ..ceph.connection import Ceph
from ..ceph.osd.disk_safety import DiskSafety
from ..ceph.osd.disks import Disks
from ..ceph.osd.gathering import gathered
from ..ceph.osd_map import OsdMap
from ..machine.machine import Machine
from . import resources
from .resources import Found

# on in every new Ceph (src/mon/MgrMonitor.cc, mgr_initial_modules)
_MODULES = frozenset({"iostat", "nfs", "restful"})


def osds(machine: Machine, ceph: Ceph, found: Found) -> None:
    entries, notes = gathered(DiskSafety(machine, Disks(machine), OsdMap.read(ceph)), machine.hostname)
    found.add("pve_ceph_osds", entries)
    found.notes += [f"pve_ceph_osds: {note}" for note in notes]


def cluster(machine: Machine, api: Any, ceph: Ceph, found: Found) -> None:
    """C(pve_ceph_mons) and the like have names of nodes here; whoever knows the inventory makes its names of them."""
    known = {**info.local(machine), **info.cluster(ceph)}
    for name in ("public", "cluster"):
        networks = known["networks"][name]
        variable = "pve_ceph_network" if name == "public" else "pve_ceph_cluster_network"
        if len(networks) > 1:
            found.notes.append(f"{variable}: expected one network, found {', '.join(networks)}")
        elif networks and (name == "public" or networks != known["networks"]["public"]):
            found.add(variable, networks[0])
    daemons = {kind: [one.get("host") or one["name"] for one in known[kind]] for kind in ("mons", "mgrs", "mds", "rgw")}
    for one in known["rgw"]:
        if one["name"] != one["host"]:
            # it would be in the way of one from the inventory
            daemons["rgw"].remove(one["host"])
            found.notes.append(
                f"pve_ceph_rgw: the gateway {one['name']} on {one['host']} has another name than its host"
            )
    for kind, hosts in daemons.items():
        if kind != "mgrs" or sorted(hosts) != sorted(daemons["mons"]):
            found.add(f"pve_ceph_{kind}", hosts)
    modules = [one for one in mgr_modules.read(ceph).enabled if one not in _MODULES]
    found.add("pve_ceph_mgr_modules", [{"name": one, "enabled": True} for one in modules])
    if lines := overrides.list_added_lines(overrides.read_sections(machine)):
        found.notes.append(
            f"pve_ceph_settings: {conf.PATH} has lines that the inventory lacks, and that override it: {', '.join(lines)}."
            " Move them to this variable, or a rebuilt cluster loses them"
        )
    resources.read(api, "ceph", found)
