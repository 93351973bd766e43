# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""How interfaces are stacked on each other and on NICs, from the files of a host or from an inventory. No I/O.

An outline has the fields of C(terms) that tell this. It has no commands, which may contain secrets.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from typing import Any

from ..core.findings import Finding
from . import file, terms

Outline = dict[str, Any]
# The type of a device that is neither a NIC nor made of NICs, such as a tunnel
OTHER = "other"
_FIELDS = ("vlan_raw_device", "ovs_bridge", "ovs_options", "bond_mode", "bond_lacp_rate", "match")
_CREATES = re.compile(r"\b(link|tuntap) add\b|\blink set .*\bname\b|\bsriov_numvfs\b|\b(wg-quick|tunctl|modprobe)\b")
_OF_NICS = {
    "address",
    "netmask",
    "gateway",
    "mtu",
    "hwaddress",
    "bond_master",
    "up",
    "down",
    *terms.HOOKS,
    *terms.ROUTING,
}
# ifupdown2 expands what follows these words
_PATTERNS = {"all", "glob", "regex"}
_BALANCING = ("balance-rr", "balance-xor", "balance-tlb", "balance-alb")


def of_config(config: Iterable[Mapping[str, Any]]) -> list[Outline]:
    items = [item for item in config if isinstance(item, Mapping) and item.get("name")]
    commands = {str(item["name"]): [str(item.get(hook) or "") for hook in ("pre_up", "post_up")] for item in items}
    made = _made_by_commands(commands)
    found = [
        {
            "name": str(item["name"]),
            "type": terms.type_of(item),
            "autostart": item.get("autostart") is None or terms.boolean(item["autostart"]),
            "addresses": terms.name_list(item.get("addresses")),
            "dhcp": "dhcp" in (item.get("method"), item.get("method6")),
            "ports": [port for field in terms.PORT_FIELDS for port in terms.name_list(item.get(field))],
            **{field: item[field] for field in _FIELDS if terms.given(item, field)},
        }
        for item in items
    ]
    devices = {name for one in found for name in (one["name"], *one["ports"])}
    virtual = {one["name"] for one in found if one["type"] not in ("eth", "OVSPort")}
    others = {name for name in devices - virtual if made(name)}
    listed = {one["name"] for one in found}
    found += [{"name": name, "autostart": False, "addresses": [], "ports": []} for name in sorted(others - listed)]
    return [one | {"type": OTHER} if one["name"] in others else one for one in found]


def _made_by_commands(commands: Mapping[str, Sequence[str]]) -> Callable[[str], object]:
    """A test whether the commands of these interfaces create a device."""
    creating = {name: " ".join(texts) for name, texts in commands.items() if _CREATES.search(" ".join(texts))}
    words = set(re.findall(r"[\w.-]+", " ".join(creating.values())))
    functions = "sriov_numvfs" in words
    return lambda name: name in words or "IFACE" in creating.get(name, "") or (functions and re.search(r"v\d+$", name))


def of_files(texts: Iterable[str]) -> list[Outline]:
    """C(texts): /etc/network/interfaces and the files that it includes."""
    interfaces = file.parse("\n".join(texts)).interfaces
    items = {name: _item(one) for name, one in interfaces.items() if one.stanzas and name != "lo"}
    for name, item in items.items():
        if bond := items.get(item.get("bond_master", "")):
            bond["slaves"] = list(dict.fromkeys([*bond["slaves"], name]))
    return of_config(items.values())


def _item(interface: file.Interface) -> dict[str, Any]:
    lines = [(key.replace("-", "_"), value) for stanza in interface.stanzas for key, value in stanza.options]
    methods = {stanza.method or "manual" for stanza in interface.stanzas}

    def values(*keys: str) -> str:
        return " ".join(value for key, value in lines if key in keys)

    kind = file.kind_of(interface.name, interface.options())
    if kind == "unknown" and values("bond_slaves", "slaves"):
        kind = "bond"
    elif kind == "unknown" and values("ovs_type") == "OVSPort":
        kind = "OVSPort"
    elif kind == "unknown" and methods <= {"manual", "static", "dhcp", "auto"} and dict(lines).keys() <= _OF_NICS:
        kind = "eth"
    ports = values("bond_slaves", *terms.PORT_FIELDS).split()
    return {
        **{key: value for key, value in lines if key in (*_FIELDS, "bond_master")},
        "name": interface.name,
        "type": kind if kind in terms.TYPES and not values("link_type") else OTHER,
        "autostart": interface.auto in ("auto", "allow-auto", "allow-ovs"),
        "addresses": [value.split()[0] for key, value in lines if key == "address" and value],
        "method": "dhcp" if "dhcp" in methods else None,
        "slaves": [] if _PATTERNS & set(ports) else ports,
        "pre_up": values("pre_up", "up", "post_up"),
    }


def _lower(name: str, by_name: Mapping[str, Outline]) -> list[str]:
    one = by_name.get(name, {"name": name, "ports": []})
    members = [other for other, port in by_name.items() if port.get("ovs_bridge") == name]
    parent = terms.parent_of(one)
    return [port for port in (*one["ports"], *members, parent) if port and port != "none"]


def below(name: str, by_name: Mapping[str, Outline]) -> list[str]:
    """An interface and all that carry its traffic."""
    found = [name]
    for current in found:
        one = by_name.get(current, {})
        bridge = [str(one["ovs_bridge"])] if one.get("type") == "OVSIntPort" and one.get("ovs_bridge") else []
        if one.get("type") == "OVSIntPort" and not bridge:
            bridge = [other for other, owner in by_name.items() if current in owner["ports"]]
        found += [port for port in dict.fromkeys([*_lower(current, by_name), *bridge]) if port not in found]
    return found


def _is_nic(name: str, by_name: Mapping[str, Outline]) -> bool:
    return terms.type_of(by_name.get(name, {"name": name})) in ("eth", "OVSPort")


def is_bond(name: str, by_name: Mapping[str, Outline]) -> bool:
    return terms.type_of(by_name.get(name, {"name": name})) in ("bond", "OVSBond")


def uplinks(name: str, by_name: Mapping[str, Outline]) -> set[str]:
    """The bonds and single NICs through which an interface sends. An unlisted bridge stands for whatever it has."""
    devices = below(name, by_name)
    bonds = {one for one in devices if is_bond(one, by_name)}
    members = {member for bond in bonds for member in below(bond, by_name)[1:]}
    ends = {one for one in devices if _is_nic(one, by_name) or not (one in by_name or _lower(one, by_name))}
    return (bonds | ends) - members


def needed_nics(outlines: Iterable[Outline]) -> dict[str, list[str]]:
    """{NIC: the interfaces right above it} for all that starts at boot. A NIC with an address needs none."""
    by_name = {one["name"]: one for one in outlines}
    started = {name for one in by_name.values() if one["autostart"] for name in below(one["name"], by_name)}
    found: dict[str, list[str]] = {}
    for name in sorted(started):
        one = by_name.get(name, {})
        if _is_nic(name, by_name) and (one.get("addresses") or one.get("dhcp")):
            found.setdefault(name, [])
        for port in dict.fromkeys(_lower(name, by_name)):
            if _is_nic(port, by_name):
                found.setdefault(port, []).append(name)
    return found


def idle_nics(outlines: Sequence[Outline]) -> list[str]:
    """NICs that start at boot, but carry nothing."""
    needed = needed_nics(outlines)
    return [one["name"] for one in outlines if one["type"] == "eth" and one["autostart"] and one["name"] not in needed]


def missing_nic(name: str, users: Sequence[str], nics: Collection[str]) -> Finding:
    """C(nics): those that exist."""
    needs = f", which {' and '.join(users)} need{'s' * (len(users) == 1)}" if users else ""
    hint = f"It may be mistyped, or a new kernel has renamed it. NICs of this host: {', '.join(sorted(nics)) or 'none'}"
    return Finding("", f"no NIC `{name}`{needs}", hint)


def corosync_bonds(outlines: Iterable[Outline], addresses: Collection[str]) -> Iterator[tuple[str, Finding]]:
    """The bonds below these addresses that Proxmox advises against, each with a warning (pve-docs, pvecm.adoc)."""
    by_name = {one["name"]: one for one in outlines}
    links = [name for name, one in by_name.items() if {a.partition("/")[0] for a in one["addresses"]} & set(addresses)]
    for name in dict.fromkeys(name for link in links for name in below(link, by_name)):
        if finding := _risk(by_name.get(name, {})):
            yield name, finding


def _risk(one: Outline) -> Finding | None:
    mode, options = str(one.get("bond_mode") or "balance-rr"), str(one.get("ovs_options") or "")
    mode = {str(number): name for number, name in enumerate(terms.BOND_MODES)}.get(mode, mode)
    start = f"corosync runs over {one.get('name')}"
    slow = f"{start} with slow LACP, which needs 90 s to drop a failed link, while HA fences a node after 60 s"
    if one.get("type") == "bond" and mode == "802.3ad" and str(one.get("bond_lacp_rate")) not in ("fast", "1"):
        return Finding("", slow, "Set bond_lacp_rate to fast, and the same on the switch", warning=True)
    if one.get("type") == "bond" and mode in _BALANCING:
        problem = f"{start} in mode {mode}, so one failed link can make HA fence the whole cluster"
        return Finding("", problem, "Use 802.3ad with bond_lacp_rate fast, or a NIC of its own", warning=True)
    lacp = mode.startswith("lacp-") or re.search(r"\blacp=(active|passive)", options)
    if one.get("type") == "OVSBond" and lacp and "lacp-time=fast" not in options:
        return Finding(
            "", slow, "Add other_config:lacp-time=fast to ovs_options, and the same on the switch", warning=True
        )
    return None
