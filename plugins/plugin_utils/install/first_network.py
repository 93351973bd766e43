# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the first run of site.yml can get from the network that the installer writes to that of the inventory.

Source: generate_ifupdown2_config in Proxmox/Install.pm of pve-installer (9.2.13).
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from itertools import combinations
from typing import Any

from ...module_utils.core.findings import Finding, listed
from ...module_utils.interfaces import stack, terms
from ...module_utils.network.interfaces import removal
from ...module_utils.network.interfaces.checks import check_interfaces
from ...module_utils.network.interfaces.plan import plan_interfaces
from .management import Item, Management, mac_of
from .options import section

VARIABLE = "pve_network_interfaces"
# For NICs that the inventory does not name
_UNNAMED = ("enunnamed0", "enunnamed1")
_LONGEST_NAME = 15


def problems(given: Mapping[str, Any], *, bridged: bool) -> Iterator[Finding]:
    """C(bridged): the installer creates vmbr0, as that of Proxmox VE does."""
    management, items = Management(given), given.get(VARIABLE)
    if not (items and management.net and management.gateway) or given.get("pve_network_state") == "overridden":
        return
    if not all(isinstance(one, Mapping) and one.get("name") for one in items):
        return
    config = [{key: value for key, value in one.items() if value is not None} for one in items]
    # they have findings of their own
    if any(not one.warning for one in check_interfaces(removal.split(config)[0], partial=True)):
        return
    stanzas = _stanzas(given, management, bridged)
    holder = list(stanzas)[-1]
    if conflicts := _conflicts(stanzas, config):
        problem = (
            f"site.yml would refuse the installed system, in which the installer puts {management.ip} on {holder}:"
            f" {conflicts[0].path}: {conflicts[0].problem}"
        )
        remedy = _remedy(stanzas, config) or f"List {listed(stanzas)} as they should be"
        yield Finding(VARIABLE, problem, f"{remedy}, or set pve_network_state: overridden")


def _stanzas(given: Mapping[str, Any], management: Management, bridged: bool) -> dict[str, list[str]]:
    """The options by interface, from the NICs up to the one with the address."""
    options = section(given.get("pve_install_answer"), "network")
    bond, tag = section(options, "bond"), section(options, "vlan").get("vid")
    nics = _bond_members(bond, management) if bond else [_single_nic(given.get("pve_install_mac"), management)]
    found: dict[str, list[str]] = {name: [] for name in nics}
    top = nics[0]
    if bond:
        top = "bond0"
        found[top] = [f"bond-slaves {' '.join(nics)}", "bond-miimon 100", "bond-mode active-backup"]
    if bridged:
        aware = ["bridge-vlan-aware yes", "bridge-vids 2-4094"] if tag else []
        found["vmbr0"] = [f"bridge-ports {top}", "bridge-stp off", "bridge-fd 0", *aware]
        top = "vmbr0"
    if isinstance(tag, int):
        device, top = top, f"{top}.{tag}" if len(f"{top}.{tag}") <= _LONGEST_NAME else f"vlan{tag}"
        found[top] = [] if "." in top else [f"vlan-raw-device {device}"]
    found[top] += [f"address {management.net}", f"gateway {management.gateway}"]
    return found


def _single_nic(mac: object, management: Management) -> str:
    if mac and (name := management.name_of(mac)):
        return name
    return next((str(one["name"]) for one in management.nics if not (mac and mac_of(one))), _UNNAMED[0])


def _bond_members(bond: Mapping[str, object], management: Management) -> list[str]:
    members = bond.get("members")
    named = [management.name_of(mac) for mac in members] if isinstance(members, list) else []
    if named and all(named):
        return list(map(str, named))
    return [str(one["name"]) for one in management.nics] or list(_UNNAMED)


def _conflicts(stanzas: Mapping[str, Sequence[str]], items: Sequence[Item]) -> list[Finding]:
    """Only what the installer's file causes."""
    config, removed = removal.split(items)
    names = {*stanzas, *(port for one in stack.of_config(config) for port in (one["name"], *one["ports"]))}
    nics = {name for name in names if terms.type_of({"name": name}) == "eth" and name not in removed} - {
        str(one["name"]) for one in config if terms.type_of(one) not in ("eth", "OVSPort")
    }

    def findings(text: str) -> list[Finding]:
        plan = plan_interfaces(text, config, overridden=False, physical=nics, known=nics, removed=removed)
        return [*plan.findings, *removal.still_needed(stack.of_files([plan.text]), removed)]

    anyway = {(one.path, one.problem) for one in findings("")}
    return [one for one in findings(_text(stanzas)) if not one.warning and (one.path, one.problem) not in anyway]


def _text(stanzas: Mapping[str, Sequence[str]]) -> str:
    family = "inet6" if ":" in list(stanzas.values())[-1][-1] else "inet"
    lines = []
    for name, options in stanzas.items():
        method = "static" if any(option.startswith("address ") for option in options) else "manual"
        lines += [f"auto {name}", f"iface {name} {family} {method}", *(f"\t{option}" for option in options), ""]
    return "\n".join(lines)


def _remedy(stanzas: Mapping[str, Sequence[str]], config: Sequence[Item]) -> str | None:
    """The fewest items that solve all conflicts. A listed NIC loses the options that its item lacks."""
    unlisted = [name for name, options in stanzas.items() if options and all(one["name"] != name for one in config)]
    candidates = [
        {"name": name} if terms.type_of({"name": name}) == "eth" and not name.startswith("vlan") else _absent(name)
        for name in unlisted
    ]
    for count in range(1, len(candidates) + 1):
        for items in combinations(candidates, count):
            if not _conflicts(stanzas, [*config, *items]):
                return f"Add {' and '.join(map(_as_yaml, items))}".replace(_UNNAMED[0], "NIC")
    return None


def _absent(name: str) -> dict[str, str]:
    return {"name": name, "state": "absent"}


def _as_yaml(item: Mapping[str, str]) -> str:
    return "{" + ", ".join(f"{key}: {value}" for key, value in item.items()) + "}"
