# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Checks of the interfaces that a host will have: those of its files, as the inventory changes them."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ...module_utils.core.findings import Finding
from ...module_utils.core.parsers import read_mac, tidied
from ...module_utils.interfaces import stack
from .limits import Machine


def _listed(machine: Machine) -> list[stack.Outline]:
    return list(machine.declared.get("interfaces") or ())


def _planned(machine: Machine) -> list[stack.Outline]:
    """An entry keeps the lines of the file that have no option, such as the one that makes it a tunnel."""
    found = {one["name"]: one for one in machine.facts.get("configured_interfaces", ())}
    if _listed(machine) and machine.declared.get("network_state") == "overridden":
        found = {}
    listed = [one for one in _listed(machine) if found.get(one["name"], {}).get("type") != stack.OTHER]
    return list((found | {one["name"]: one for one in listed}).values())


def _matches(match: Any, nic: Mapping[str, Any]) -> bool:
    if not isinstance(match, Mapping):
        return False
    key = "mac" if match.get("mac") else "pci"
    wanted = tidied({"read": read_mac}, match["mac"]) if key == "mac" else match.get("pci")
    return str(wanted).lower() == str(nic.get(key) or "").lower()


def nics_exist(machine: Machine) -> Iterator[Finding]:
    nics, planned = machine.facts["nics"], _planned(machine)
    present = {
        name for one in (*nics, *machine.facts["interfaces"]) for name in (one["name"], *one.get("altnames", ()))
    }
    present |= {one["name"] for one in planned if any(_matches(one.get("match"), nic) for nic in nics)}
    needed = stack.needed_nics(planned)
    idle = [name for name in stack.idle_nics(planned) if name in stack.idle_nics(_listed(machine))]
    for name in (*needed, *idle):
        if name not in present:
            found = stack.missing_nic(name, needed.get(name, ()), [nic["name"] for nic in nics])
            yield machine.finding("nic_exists", found.problem, found.hint, warning=name in idle)


def corosync_bonds(machine: Machine) -> Iterator[Finding]:
    """The validation has warned of the bonds that the inventory lists together with the address."""
    declared = machine.declared
    addresses = declared.get("links") or machine.facts.get("corosync_addresses") or declared.get("default_links") or ()
    warned = dict(stack.corosync_bonds(_listed(machine), declared.get("links") or declared.get("default_links") or ()))
    for name, found in stack.corosync_bonds(_planned(machine), addresses):
        if name not in warned:
            yield machine.finding("corosync_bond", found.problem, found.hint)


CHECKS = (nics_exist, corosync_bonds)
