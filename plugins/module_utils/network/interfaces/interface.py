# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""One interface as data.

An *item* is an interface as in terms.py, with all fields of its type. In addition, C(options) and C(options6) have the lines
without a matching option, by address family, and C(extra) those that only Proxmox knows and writes in a separate place.
"""

from __future__ import annotations

import contextlib
import ipaddress
import re
from collections.abc import Collection, Mapping
from typing import Any

from ...core.parsers import read_mac
from ...interfaces import terms
from ...interfaces.file import Interface, Stanza, kind_of

# PVE::Network::Interfaces, simple_options without those in FIELDS
EXTRA = (
    "bridge-access", "bridge-arp-nd-suppress", "bridge-disable-mac-learning", "bridge-learning",
    "bridge-multicast-flood", "bridge-unicast-flood", "link-type", "vlan-protocol",
)  # fmt: skip
# {key in the file: our field}
FIELDS = {
    "mtu": "mtu",
    "ovs-mtu": "mtu",
    "slaves": "slaves",
    "bond-slaves": "slaves",
    "bond-ports": "slaves",
    "bond-mode": "bond_mode",
    "bond-miimon": "bond_miimon",
    "bond-lacp-rate": "bond_lacp_rate",
    "bond-xmit-hash-policy": "bond_xmit_hash_policy",
    "bond-primary": "bond_primary",
    "bridge-ports": "bridge_ports",
    "bridge-vlan-aware": "bridge_vlan_aware",
    "bridge-vids": "bridge_vids",
    "bridge-stp": "bridge_stp",
    "bridge-fd": "bridge_fd",
    "vlan-raw-device": "vlan_raw_device",
    "vlan-id": "vlan_id",
    "vrf": "vrf",
    "ip-forward": "ip_forward",
    "ovs-type": "",
    "ovs-ports": "ovs_ports",
    "ovs-bonds": "ovs_bonds",
    "ovs-bridge": "ovs_bridge",
    "ovs-options": "ovs_options",
}
HOOKS = {"pre-up": "pre_up", "up": "post_up", "post-up": "post_up", "pre-down": "pre_down", "post-down": "post_down"}
ROUTE = re.compile(
    r"ip (?:-[46] )?route (?:add|replace|append) (?P<to>\S+/\d+) via (?P<via>[0-9a-fA-F.:]+)"
    r"(?: dev (?P<dev>\S+))?(?: metric (?P<metric>\d+))?(?: dev (?P<dev2>\S+))?(?: vrf (?P<vrf>\S+))?\s*$"
)
HWADDRESS = re.compile(r"hwaddress\s+(?:ether\s+)?((?:[0-9a-fA-F]{2}:){5}[0-9a-fA-F]{2})\s*")
LISTS = ("addresses", "routes", *terms.HOOKS, *terms.PORT_FIELDS)
NUMBERS = ("mtu", "bond_miimon", "bridge_fd", "vlan_id", "ovs_tag")
DEFAULTS: dict[str, dict[str, Any]] = {
    "bond": {"bond_mode": "balance-rr", "bond_miimon": 100},
    "bridge": {"bridge_vlan_aware": False, "bridge_stp": False},
    "OVSBond": {"bond_mode": "active-backup"},
}
# In these modes, the kernel checks the links every 100 ms without being asked (bond_option_mode_set in bond_options.c)
MONITORED_MODES = ("802.3ad", "balance-tlb", "balance-alb")
# The values that ifupdown2 accepts
_SWITCHES = ("on", "yes", "1", "off", "no", "0")
RATES = {"0": "slow", "1": "fast"}


def normalize(interface: Mapping[str, Any]) -> dict[str, Any]:
    """An item with converted types and all defaults, from C(config) or from the parser. Idempotent."""
    kind = terms.type_of(interface)
    item = {field: interface.get(field) for field in terms.COMMON | terms.OWN[kind] | {"options", "options6", "extra"}}
    item |= {"name": str(interface["name"]), "type": kind}
    item["autostart"] = True if item["autostart"] is None else terms.boolean(item["autostart"])
    for field, default in DEFAULTS.get(kind, {}).items():
        item[field] = default if item[field] in (None, "") else item[field]
    for field in set(LISTS) & set(item):
        value = item[field]
        item[field] = terms.name_list(value) if field in ("addresses", *terms.PORT_FIELDS) else list(value or [])
    for field in set(NUMBERS) & set(item):
        item[field] = int(item[field]) if str(item[field]).isdecimal() else None
    item["addresses"] = [str(ipaddress.ip_interface(text)) for text in item["addresses"]]
    item["routes"] = [_route(route) for route in item["routes"]]
    if "vrf" in item:
        item["vrf"] = item["vrf"] or None
        item["ip_forward"] = None if item["ip_forward"] is None else terms.boolean(item["ip_forward"])
    _fold_routes(item)
    for field in ("gateway", "gateway6"):
        item[field] = str(ipaddress.ip_address(item[field])) if item[field] else None
    item["comments"] = (
        item["comments"].strip("\n").splitlines() if isinstance(item["comments"], str) else item["comments"]
    )
    item["options"], item["options6"] = list(item["options"] or []), list(item["options6"] or [])
    item["extra"] = dict(item["extra"] or {})
    _set_hwaddress(item, item.pop("hwaddress", None))
    _methods(item)
    _kinds(item, kind)
    return item


def hwaddress_in(line: str) -> str | None:
    """The MAC address in a line of C(options). Proxmox does not know that option, so it stays among these."""
    match = HWADDRESS.fullmatch(line)
    return match[1].lower() if match else None


def hwaddress_of(item: Mapping[str, Any]) -> str | None:
    lines = [*item["options"], *item["options6"]] if item["type"] == "bridge" else []
    return next(filter(None, map(hwaddress_in, lines)), None)


def _set_hwaddress(item: dict[str, Any], given: Any) -> None:
    if not given or (wanted := read_mac(given).lower()) == hwaddress_of(item):
        return
    for field in ("options", "options6"):
        item[field] = [line for line in item[field] if line.split()[0] != "hwaddress"]
    item["options"].append(f"hwaddress {wanted}")


def _route(route: Mapping[str, Any]) -> dict[str, Any]:
    return {
        "to": str(ipaddress.ip_network(str(route["to"]), strict=False)),
        "via": str(ipaddress.ip_address(str(route["via"]))),
        "metric": int(route["metric"]) if route.get("metric") not in (None, "") else None,
    }


def _fold_routes(item: dict[str, Any]) -> None:
    """Converts the leading commands that add routes to routes. Later ones may depend on a command before them."""
    while item["post_up"] and (route := route_of(item["post_up"][0], item["name"], item.get("vrf"))):
        item["routes"] += [route] if route not in item["routes"] else []
        item["post_up"] = item["post_up"][1:]


def route_of(command: str, name: str, vrf: str | None = None) -> dict[str, Any] | None:
    """The entry of C(routes) that does the same as a command of the interface C(name), which is in C(vrf)."""
    match = ROUTE.fullmatch(command.strip())
    if not match or match["vrf"] != vrf:
        return None
    if (match["dev"] or match["dev2"]) not in (None, "$IFACE", name, name.partition(":")[0]):
        return None
    try:
        return None if match["to"].endswith("/0") else _route(match.groupdict())
    except ValueError:
        return None


def of_family(item: Mapping[str, Any], version: int) -> list[str]:
    return [text for text in item["addresses"] if (":" in text) == (version == 6)]


def _methods(item: dict[str, Any]) -> None:
    for version, field in ((4, "method"), (6, "method6")):
        item[field] = "static" if of_family(item, version) else item[field] or "manual"


def _kinds(item: dict[str, Any], kind: str) -> None:
    if kind == "bridge":
        item["bridge_ports"] = [port for port in item["bridge_ports"] if port != "none"]
        item["bridge_vlan_aware"] = terms.boolean(item["bridge_vlan_aware"])
        item["bridge_stp"] = terms.boolean(item["bridge_stp"])
        vids = " ".join(terms.name_list(item["bridge_vids"]))
        item["bridge_vids"] = (vids or "2-4094") if item["bridge_vlan_aware"] else None
        if item["bridge_fd"] is None and not item["bridge_stp"]:
            item["bridge_fd"] = 0
    elif kind == "bond":
        rate = item["bond_lacp_rate"]
        item["bond_lacp_rate"] = RATES.get(str(rate), rate)
        modes = dict(enumerate(terms.BOND_MODES))
        mode = str(item["bond_mode"])
        item["bond_mode"] = modes.get(int(mode), mode) if mode.isdecimal() else mode
    elif kind == "vlan":
        item["vlan_raw_device"], item["vlan_id"] = terms.parent_of(item), terms.vlan_id(item)
    if "ovs_options" in item:
        item["ovs_options"] = " ".join(sorted(str(item["ovs_options"] or "").split()))


def same(one: Mapping[str, Any], other: Mapping[str, Any]) -> bool:
    """Whether two items are equivalent. The order of ports does not matter, and C(match) and C(pin) are not in the file."""

    def key(item: Mapping[str, Any]) -> dict[str, Any]:
        fields = {name: value for name, value in item.items() if name not in ("match", "pin")}
        fields |= {name: sorted(fields[name]) for name in terms.PORT_FIELDS if name in fields}
        fields["routes"] = sorted(fields["routes"], key=str)
        fields["comments"] = fields["comments"] or []
        fields["options"], fields["options6"] = fields["options"] + fields["options6"], []
        for version in (4, 6):
            fields[f"addresses{version}"] = of_family(item, version)
        return {name: value for name, value in fields.items() if name != "addresses"}

    return key(one) == key(other)


def from_stanzas(interface: Interface, physical: Collection[str] = ()) -> dict[str, Any] | None:
    """The item of an interface in the file, None for the loopback interface and types unknown to Proxmox."""
    options = {key.replace("_", "-"): value for key, value in interface.options().items()}
    kind = kind_of(interface.name, _both(interface.options()), physical)
    if kind not in terms.TYPES:
        return None
    found: dict[str, Any] = {"name": interface.name, "type": kind, "autostart": interface.auto is not None}
    found |= {"addresses": [], "routes": [], "options": [], "options6": [], "extra": {}, "comments": []}
    found |= {field: [] for field in terms.HOOKS}
    for stanza in interface.stanzas:
        _stanza(stanza, found)
    # ifupdown2 runs all of `up` before `post-up`
    lines = [line for stanza in interface.stanzas for line in stanza.options]
    found["post_up"] = [value for hook in ("up", "post-up") for key, value in lines if key == hook and value]
    if "bridge_vlan_aware" in found:
        # Proxmox only checks that the option exists, ifupdown2 its value
        found["bridge_vlan_aware"] = terms.boolean(options["bridge-vlan-aware"])
    _ovs_options(found)
    allowed = terms.COMMON | terms.OWN[kind] | {"options", "options6", "extra"}
    for field in sorted(set(found) - allowed):
        value = found.pop(field)
        value = " ".join(value) if isinstance(value, list) else value
        found["options"] += [f"{field.replace('_', '-')} {value}"] if value else []
    item = normalize(found)
    # Proxmox's writer has defaults for these lines, but ifupdown2 has none
    if kind == "bridge" and not found.get("bridge_vids"):
        item["bridge_vids"] = None
    if kind == "bond" and not found.get("bond_miimon") and item["bond_mode"] not in MONITORED_MODES:
        item["bond_miimon"] = None
    return item


def _both(options: Mapping[str, str]) -> dict[str, str]:
    return {**{key.replace("_", "-"): value for key, value in options.items()}, **options}


def _stanza(stanza: Stanza, found: dict[str, Any]) -> None:
    six = stanza.family == "inet6"
    if stanza.method and stanza.method != "static":
        found["method6" if six else "method"] = stanza.method
    found["comments"] += stanza.comments
    kept = found["options6" if six else "options"]
    _addresses(stanza, found)
    for key, value in stanza.options:
        field = FIELDS.get(key.replace("_", "-"))
        if key in ("address", "netmask"):
            continue
        if key == "gateway":
            found["gateway6" if ":" in value else "gateway"] = value
        elif key in HOOKS and value:
            found[HOOKS[key]].append(value)
        elif key in EXTRA:
            found["extra"][key] = value
        elif field is None or (field == "ip_forward" and value not in _SWITCHES):
            kept.append(f"{key} {value}".strip())
        elif field == "ip_forward":
            found.setdefault(field, value)
        elif field in terms.PORT_FIELDS:
            # ports can be split over several lines
            found[field] = [*found.get(field, []), *terms.name_list(value)]
        elif field:
            found[field] = value


def _addresses(stanza: Stanza, found: dict[str, Any]) -> None:
    """A netmask belongs to the address before it, or else to the first one. Invalid ones are ignored."""
    texts: list[str] = []
    masks: dict[int, str] = {}
    for key, value in stanza.options:
        if key == "address" and value:
            texts.append(value.split()[0])
        elif key == "netmask" and value:
            masks.setdefault(max(len(texts) - 1, 0), value.split()[0])
    for index, mask in masks.items() if texts else ():
        with contextlib.suppress(ValueError):
            texts[index] = str(ipaddress.ip_interface(f"{texts[index]}/{mask}"))
    found["addresses"] += texts


def _ovs_options(found: dict[str, Any]) -> None:
    """Extracts tag and bond mode, which are separate options in Proxmox."""
    if found["type"] not in ("OVSBond", "OVSPort", "OVSIntPort"):
        return
    options = dict(word.split("=", 1) for word in str(found.get("ovs_options") or "").split() if "=" in word)
    if "tag" in options:
        found["ovs_tag"] = options.pop("tag")
    if found["type"] == "OVSBond":
        mode, lacp = options.pop("bond_mode", "active-backup"), options.pop("lacp", None)
        found["bond_mode"] = (
            f"lacp-{mode}" if mode == "balance-tcp" or (lacp == "active" and mode == "balance-slb") else mode
        )
        if lacp and (lacp != "active" or not found["bond_mode"].startswith("lacp-")):
            options["lacp"] = lacp
    found["ovs_options"] = " ".join(f"{key}={value}" for key, value in options.items())


def public_item(item: Mapping[str, Any]) -> dict[str, Any]:
    """An item as in C(config), without defaults and empty fields."""
    given = {name: value for name, value in item.items() if value is not False and value not in (None, "", [], {})}
    for field in ("options", "options6", "extra"):
        given.pop(field, None)
    for version, field in ((4, "method"), (6, "method6")):
        if item[field] in ("manual", "static") or of_family(item, version):
            given.pop(field, None)
    if hwaddress := hwaddress_of(item):
        given["hwaddress"] = hwaddress
    if item.get("ip_forward") is not None:
        given["ip_forward"] = item["ip_forward"]
    if item["comments"]:
        given["comments"] = "\n".join(item["comments"])
    given["routes"] = [{key: value for key, value in route.items() if value is not None} for route in item["routes"]]
    if not item["routes"]:
        del given["routes"]
    given["autostart"] = item["autostart"]
    return {name: given[name] for name in sorted(given, key=lambda name: (name != "name", name != "type", name))}
