# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Validates a list of interfaces without a machine. The names of its devices improve the results.

The rules are those of PVE/API2/Network.pm and of the writer in PVE::Network::Interfaces (9.x) / PVE::INotify (8.4), which
refuses a whole file for one of them; and what would be lost when Proxmox writes the file.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace
from typing import Any

from ...core.findings import Finding, Invalid, did_you_mean
from ...core.parsers import read_mac
from ...interfaces import terms
from . import address_checks, mtu

MTU = range(1280, 65521)
PCI = re.compile(r"[0-9a-f]{4}:[0-9a-f]{2}:[0-9a-f]{2}\.[0-7]", re.IGNORECASE)
# PVE/API2/Network.pm
TEMPLATE_TAG = re.compile(r"<%|\$\{")
VRF = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.-]{0,14}")
ALLOWED_BELOW = {
    "slaves": ("eth", "bond"),
    "bridge_ports": ("eth", "bond", "vlan", "unknown"),
    "ovs_ports": ("eth", "OVSPort", "OVSBond", "OVSIntPort"),
    "ovs_bonds": ("eth",),
    "vlan": ("eth", "bond", "bridge", "vlan"),
}


def check_interfaces(
    config: Any, *, known: Collection[str] | None = None, partial: bool = False, vrfs: Mapping[str, str] | None = None
) -> list[Finding]:
    """Findings with a path such as C([bond0].slaves), to follow a variable's name.

    C(known) are the names of devices that exist besides those in the list. Without it, a name that the list does not
    define is taken for a NIC, unless it looks like a bond, a bridge or a VLAN. C(partial): the machine may have
    such an interface already, so that is only a warning. C(vrfs): by interface, for those that are in one without the option.
    """
    if not isinstance(config, (list, tuple)):
        return [Finding("", f"expected a list of interfaces, found {_shown(config)}")]
    findings = [
        Finding(
            f"[{number}]",
            "interface without a name" if isinstance(item, Mapping) else f"{_shown(item)} is no interface",
        )
        for number, item in enumerate(config)
        if not isinstance(item, Mapping) or not item.get("name")
    ]
    interfaces = [item for item in config if isinstance(item, Mapping) and item.get("name")]
    by_name: dict[str, Mapping[str, Any]] = {}
    for item in interfaces:
        by_name.setdefault(str(item["name"]), item)
    for item in interfaces:
        findings += [finding.inside(f"[{item['name']}]") for finding in _single(item)]
    names = [str(item["name"]) for item in interfaces]
    findings += [Finding(f"[{name}]", "listed twice") for name in by_name if names.count(name) > 1]
    findings += _ports(by_name, known, partial)
    findings += _parents(by_name, known, partial)
    findings += _vrfs(by_name, known)
    findings += _circles(by_name)
    findings += _mtu(by_name)
    findings += address_checks.across(by_name, vrfs or {})
    findings += _matches(by_name)
    return findings


def _shown(value: Any) -> str:
    if value in (None, "", [], {}):
        return "nothing"
    return str(value) if isinstance(value, int) else f"'{value}'"


def _one_of(names: Collection[str]) -> str:
    *others, last = names
    return f"{', '.join(others)} or {last}" if others else last


def _single(item: Mapping[str, Any]) -> Iterator[Finding]:
    """What is wrong with one interface by itself."""
    kind = terms.type_of(item)
    yield from _name(item, kind)
    if kind not in terms.TYPES:
        yield Finding("type", f"expected one of {', '.join(terms.TYPES)}, found {_shown(kind)}")
        return
    for field in item:
        if field == "state":
            if item[field] not in (None, "present"):
                yield Finding(field, f"expected present or absent, found {_shown(item[field])}")
        elif field not in terms.FIELDS:
            yield Finding(str(field), f"unknown key{did_you_mean(field, sorted(terms.FIELDS))}")
        elif field not in terms.COMMON | terms.OWN[kind] and terms.given(item, field):
            owners = [name for name, fields in terms.OWN.items() if field in fields]
            yield Finding(field, f"only valid for type {_one_of(owners)}")
    if item.get("mtu") is not None and not _within(item["mtu"], MTU):
        yield Finding("mtu", f"expected {MTU.start} to {MTU.stop - 1}, found {_shown(item['mtu'])}")
    for field in terms.HOOKS:
        for line in _lines(item.get(field)):
            if "\n" in line or not line.strip() or line.rstrip().endswith("\\"):
                yield Finding(field, f"expected one command on one line, found {line!r}")
            elif not line.isascii():
                hint = "Use ASCII only: Proxmox garbles other characters when it writes the file"
                yield Finding(field, f"non-ASCII characters in {line!r}", hint)
    for field in ("comments", "ovs_options"):
        if tag := TEMPLATE_TAG.search(str(item.get(field) or "")):
            yield Finding(field, f"contains '{tag[0]}', which ifupdown2 may run as a template", "Reword it")
    if terms.given(item, "vrf") and not VRF.fullmatch(str(item["vrf"])):
        yield Finding("vrf", f"expected a device name of at most 15 characters, found {_shown(item['vrf'])}")
    yield from address_checks.single(item)
    yield from _KINDS.get(kind, lambda _item: iter(()))(item)


def _lines(value: Any) -> list[str]:
    return [str(line) for line in value] if isinstance(value, (list, tuple)) else [str(value)] if value else []


def _within(value: Any, numbers: range) -> bool:
    return not isinstance(value, bool) and str(value).isdecimal() and int(value) in numbers


def _name(item: Mapping[str, Any], kind: str) -> Iterator[Finding]:
    name = str(item["name"])
    if not terms.NAME.fullmatch(name):
        hint = "Use letters, digits and _, starting with a letter; .TAG or :NUMBER may follow"
        yield Finding("name", f"'{name}' is not a valid interface name", hint)
    elif len(name.partition(":")[0]) > 15:
        yield Finding("name", f"'{name}' has {len(name)} characters, but the kernel allows 15")
    elif name == "lo":
        yield Finding("name", "the loopback interface always exists and cannot be listed")
    elif kind in ("bond", "OVSBond") and not terms.BOND.fullmatch(name):
        yield Finding(
            "name", f"expected a bond name such as bond0, found '{name}'", "Proxmox recognizes no other names"
        )
    elif kind not in ("bond", "OVSBond") and terms.BOND.fullmatch(name):
        yield Finding("type", f"expected bond or OVSBond, found {_shown(kind)}", "Proxmox treats every bondN as a bond")
    elif (kind == "alias") != (":" in name):
        yield Finding("name", f"'{name}' does not fit type {kind}", "NAME:NUMBER is for aliases, and only for them")
    elif kind not in ("vlan", "alias") and "." in name:
        yield Finding("type", f"expected vlan, found {_shown(kind)}", "Proxmox treats every NAME.TAG as a VLAN")
    elif kind == "OVSIntPort" and terms.NIC.fullmatch(name):
        yield Finding("name", f"Proxmox would treat '{name}' as a NIC", "Choose another name")


def _bond(item: Mapping[str, Any]) -> Iterator[Finding]:
    mode = item.get("bond_mode") or "balance-rr"
    slaves = terms.name_list(item.get("slaves"))
    if not slaves:
        yield Finding("slaves", "a bond needs at least one NIC")
    if mode not in terms.BOND_MODES:
        yield Finding(
            "bond_mode", f"expected one of {', '.join(terms.BOND_MODES)}, found {_shown(mode)}", "802.3ad is LACP"
        )
    if terms.given(item, "bond_lacp_rate"):
        if str(item["bond_lacp_rate"]) not in ("slow", "fast", "0", "1"):
            yield Finding("bond_lacp_rate", f"expected slow or fast, found {_shown(item['bond_lacp_rate'])}")
        if mode != "802.3ad":
            yield Finding("bond_lacp_rate", "only valid with bond_mode 802.3ad")
    if terms.given(item, "bond_xmit_hash_policy"):
        if item["bond_xmit_hash_policy"] not in terms.HASH_POLICIES:
            found = _shown(item["bond_xmit_hash_policy"])
            yield Finding("bond_xmit_hash_policy", f"expected one of {', '.join(terms.HASH_POLICIES)}, found {found}")
        if mode not in ("balance-xor", "802.3ad"):
            yield Finding("bond_xmit_hash_policy", "only valid with bond_mode balance-xor or 802.3ad")
    primary = item.get("bond_primary")
    if primary and mode != "active-backup":
        yield Finding("bond_primary", "only valid with bond_mode active-backup")
    elif primary and primary not in slaves:
        yield Finding("bond_primary", f"{_shown(primary)} is not one of the slaves ({', '.join(slaves)})")
    if item.get("bond_miimon") is not None and not _within(item["bond_miimon"], range(60001)):
        yield Finding("bond_miimon", f"expected 0 to 60000 milliseconds, found {_shown(item['bond_miimon'])}")


def _bridge(item: Mapping[str, Any]) -> Iterator[Finding]:
    aware = terms.boolean(item.get("bridge_vlan_aware", False))
    if terms.given(item, "bridge_vids") and not aware:
        yield Finding("bridge_vids", "only valid on a VLAN-aware bridge", "Set bridge_vlan_aware")
    for vids in terms.name_list(item.get("bridge_vids")):
        first, dash, last = vids.partition("-")
        tags = [first, last] if dash else [first]
        if not all(_within(tag, range(2, 4095)) for tag in tags) or (dash and int(first) >= int(last)):
            yield Finding("bridge_vids", f"expected VLAN tags or ranges from 2 to 4094, found {_shown(vids)}")
    if terms.given(item, "hwaddress"):
        try:
            if int((mac := read_mac(item["hwaddress"]))[:2], 16) % 2 or not mac.strip("0:"):
                yield Finding("hwaddress", f"expected a unicast MAC address, found {_shown(mac)}")
        except Invalid as error:
            yield error.finding.inside("hwaddress")
    delay = item.get("bridge_fd")
    least = 2 if terms.boolean(item.get("bridge_stp", False)) else 0
    if delay is not None and not _within(delay, range(least, 31)):
        expected = f"{least} to 30 seconds{' with bridge_stp' if least else ''}"
        yield Finding("bridge_fd", f"expected {expected}, found {_shown(delay)}")


def _vlan(item: Mapping[str, Any]) -> Iterator[Finding]:
    tag = terms.vlan_id(item)
    if tag is None:
        yield Finding("vlan_id", "required unless the name ends with the tag")
    elif not _within(tag, range(1, 4095)):
        yield Finding("vlan_id", f"expected 1 to 4094, found {_shown(tag)}")
    elif item.get("vlan_id") is not None and str(item["vlan_id"]) != str(tag):
        yield Finding("vlan_id", f"expected {tag} as in the name, found {_shown(item['vlan_id'])}")
    parent = terms.parent_of(item)
    if not parent:
        yield Finding("vlan_raw_device", "required unless the name starts with the device")
    elif item.get("vlan_raw_device") and item["vlan_raw_device"] != parent:
        yield Finding("vlan_raw_device", f"expected '{parent}' as in the name, found {_shown(item['vlan_raw_device'])}")


def _alias(item: Mapping[str, Any]) -> Iterator[Finding]:
    if not terms.given(item, "addresses"):
        yield Finding("addresses", "required for an alias")


def _ovs(item: Mapping[str, Any]) -> Iterator[Finding]:
    if item.get("ovs_tag") is not None and not _within(item["ovs_tag"], range(1, 4095)):
        yield Finding("ovs_tag", f"expected 1 to 4094, found {_shown(item['ovs_tag'])}")


def _ovs_bond(item: Mapping[str, Any]) -> Iterator[Finding]:
    yield from _ovs(item)
    if not terms.given(item, "ovs_bonds"):
        yield Finding("ovs_bonds", "a bond needs at least one NIC")
    mode = item.get("bond_mode") or "active-backup"
    if mode not in terms.OVS_BOND_MODES:
        yield Finding("bond_mode", f"expected one of {', '.join(terms.OVS_BOND_MODES)}, found {_shown(mode)}")


def _nic(item: Mapping[str, Any]) -> Iterator[Finding]:
    match = item.get("match")
    if match and (not isinstance(match, Mapping) or len([key for key in match if match[key]]) != 1):
        yield Finding("match", f"expected either mac or pci, found {_shown(match)}")
    elif match:
        if match.get("mac"):
            try:
                read_mac(match["mac"])
            except Invalid as error:
                yield error.finding.inside("match.mac")
        if match.get("pci") and not PCI.fullmatch(str(match["pci"])):
            yield Finding("match.pci", f"expected a PCI address such as 0000:01:00.0, found {_shown(match['pci'])}")
        if set(match) - {"mac", "pci"}:
            yield Finding("match", f"expected either mac or pci, found {_shown(match)}")
    if item.get("pin"):
        if not match:
            yield Finding("pin", "only valid with match, which selects the NIC")
        name = str(item["name"])
        if not terms.NIC.fullmatch(name) or re.fullmatch(r"eth\d+", name):
            yield Finding("name", f"expected a name that the kernel never assigns, such as nic0, found '{name}'")


_KINDS = {
    "bond": _bond,
    "bridge": _bridge,
    "vlan": _vlan,
    "alias": _alias,
    "eth": _nic,
    "OVSBond": _ovs_bond,
    "OVSIntPort": _ovs,
    "OVSPort": lambda item: (finding for part in (_ovs, _nic) for finding in part(item)),
}


def _exists(name: str, by_name: Mapping[str, Any], known: Collection[str] | None) -> bool:
    if name in by_name or (known is not None and name in known):
        return True
    dotted = re.fullmatch(r"(\S+)\.\d+", name)
    if dotted:
        # a bridge port NAME.TAG needs no stanza of its own
        return _exists(dotted.group(1), by_name, known)
    return known is None and not re.fullmatch(r"(vmbr|bond|vlan)\d+", name)


def _missing(path: str, name: str, by_name: Mapping[str, Any], known: Collection[str] | None) -> Finding:
    names = sorted({*by_name, *(known or ())} - {path[1:].partition("]")[0]})
    hint = "" if known is None else f"Available: {', '.join(names)}"
    return Finding(path, f"no interface `{name}`{did_you_mean(name, names)}", hint)


def _unlisted(finding: Finding, name: str, partial: bool) -> Finding:
    """Return the finding about a name that the list lacks, as a warning if the machine may have that interface."""
    possible = partial and re.fullmatch(r"[\w.:-]+", name)
    return replace(finding, hint="It has to exist on the node", warning=True) if possible else finding


def _ports(by_name: Mapping[str, Any], known: Collection[str] | None, partial: bool) -> Iterator[Finding]:
    used: dict[str, str] = {}
    for name, item in by_name.items():
        for field in terms.PORT_FIELDS:
            if field not in terms.OWN.get(terms.type_of(item), ()):
                continue
            ports = [port for port in terms.name_list(item.get(field)) if port != "none"]
            path = f"[{name}].{field}"
            for port in ports:
                if port in used:
                    yield Finding(path, f"{port} is already used by {used[port]}")
                    continue
                used[port] = name
                if port == name:
                    yield Finding(path, f"{name} cannot contain itself")
                elif not _exists(port, by_name, known):
                    yield _unlisted(_missing(path, port, by_name, known), port, partial)
                elif port in by_name:
                    yield from _port(name, field, by_name[port])
    yield from _ovs_bridges(by_name, partial)


def _port(owner: str, field: str, port: Mapping[str, Any]) -> Iterator[Finding]:
    name, kind, allowed = port["name"], terms.type_of(port), ALLOWED_BELOW[field]
    if kind not in allowed:
        types = _one_of([one for one in allowed if one != "unknown"])
        yield Finding(f"[{owner}].{field}", f"{name} is of type {kind}, expected {types}")
    elif kind != "OVSIntPort" and terms.given(port, "addresses"):
        yield Finding(f"[{name}].addresses", f"not valid on a port of {owner}", f"Move them to {owner}")
    # Proxmox could no longer write the file
    if kind != "OVSIntPort" and terms.given(port, "vrf"):
        yield Finding(f"[{name}].vrf", f"not valid on a port of {owner}", f"Set it on {owner}, and vrf: '' on {name}")
    if field == "bridge_ports" and terms.given(port, "ip_forward"):
        yield Finding(f"[{name}].ip_forward", f"not valid on a port of {owner}", f"Set it on {owner}")


def _vrfs(by_name: Mapping[str, Any], known: Collection[str] | None) -> Iterator[Finding]:
    """ifupdown2 creates no VRF that an interface only names (addons/vrf.py)."""
    for name, item in by_name.items():
        vrf = str(item.get("vrf") or "")
        if vrf in by_name:
            yield Finding(f"[{name}].vrf", f"{vrf} is of type {terms.type_of(by_name[vrf])}, expected a VRF")
        elif vrf and known is not None and vrf not in known:
            hint = (
                "Correct the name, or create the VRF first. That of an SDN zone is vrf_ZONE, on the nodes of that zone"
            )
            yield Finding(f"[{name}].vrf", f"no VRF `{vrf}`{did_you_mean(vrf, sorted(known))}", hint)


def _ovs_bridges(by_name: Mapping[str, Any], partial: bool) -> Iterator[Finding]:
    listed = {port for item in by_name.values() for port in terms.name_list(item.get("ovs_ports"))}
    for name, item in by_name.items():
        if terms.type_of(item) not in ("OVSIntPort", "OVSBond", "OVSPort"):
            continue
        bridge = item.get("ovs_bridge")
        if not bridge and name not in listed:
            yield Finding(f"[{name}].ovs_bridge", "required unless an OVS bridge lists this port")
        elif bridge and (bridge not in by_name or terms.type_of(by_name[bridge]) != "OVSBridge"):
            finding = Finding(f"[{name}].ovs_bridge", f"no OVS bridge `{bridge}`")
            yield finding if bridge in by_name else _unlisted(finding, str(bridge), partial)


def _parents(by_name: Mapping[str, Any], known: Collection[str] | None, partial: bool) -> Iterator[Finding]:
    for name, item in by_name.items():
        parent = terms.parent_of(item)
        if not parent:
            continue
        path = f"[{name}]" + (".vlan_raw_device" if "vlan_raw_device" in item else "")
        if not _exists(parent, by_name, known):
            yield _unlisted(_missing(path, parent, by_name, known), parent, partial)
        elif terms.type_of(item) == "vlan" and parent in by_name:
            kind = terms.type_of(by_name[parent])
            if kind not in ALLOWED_BELOW["vlan"]:
                yield Finding(path, f"{parent} is of type {kind}, expected {_one_of(ALLOWED_BELOW['vlan'])}")


def _below(name: str, by_name: Mapping[str, Any]) -> list[str]:
    """The devices that one is made of."""
    item = by_name.get(name, {"name": name})
    if terms.type_of(item) == "alias":
        return []
    ports = [port for field in terms.PORT_FIELDS for port in terms.name_list(item.get(field)) if port != name]
    parent = terms.parent_of(item)
    return [*ports, str(parent)] if parent else ports


def _circles(by_name: Mapping[str, Any]) -> Iterator[Finding]:
    seen: set[str] = set()
    for start in by_name:
        way, open_ = {start: [start]}, [start]
        while open_ and start not in seen:
            name = open_.pop()
            for below in _below(name, by_name):
                if below == start:
                    seen.update(way[name])
                    yield Finding(f"[{start}]", f"depends on itself: {' > '.join([*way[name], start])}")
                    break
                if below not in way:
                    way[below] = [*way[name], below]
                    open_.append(below)


def _size(item: Mapping[str, Any] | None) -> int | None:
    value = (item or {}).get("mtu")
    return int(value) if value is not None and str(value).isdecimal() else None


def _mtu(by_name: Mapping[str, Any]) -> Iterator[Finding]:
    """An MTU is at most that of what carries it. Proxmox only reads what is written, and lets a bond without one pass."""
    pairs: list[tuple[str, str]] = []
    for name, item in by_name.items():
        kind = terms.type_of(item)
        if kind == "bridge":
            pairs += [(port, name) for port in terms.name_list(item.get("bridge_ports"))]
        elif kind == "vlan":
            pairs.append((str(terms.parent_of(item)), name))
        elif kind in ("bond", "OVSBond", "OVSBridge"):
            ports = [port for field in terms.PORT_FIELDS for port in terms.name_list(item.get(field))]
            pairs += [(name, port) for port in ports]
    for above, below in pairs:
        size, item = _size(by_name.get(below)), by_name.get(above)
        dotted = re.fullmatch(r"(\S+)\.\d+", above)
        if item is None and dotted:
            item = by_name.get(dotted.group(1))
        if size is None or item is None:
            continue
        limit = _size(item) or (size if terms.type_of(item) == "bond" else 1500)
        if size <= limit:
            continue
        problem = f"{size} exceeds the MTU of {above} ({limit})"
        if terms.type_of(item) == "vlan" and _size(item) is None:
            problem = f"Proxmox refuses {size} unless {above} has an mtu of its own"
        layers = ", ".join(mtu.lacking(below, size, by_name))
        hint = f"Set mtu: {size} on each layer below it: {layers}" if layers else f"Set mtu: {size} on {above}"
        yield Finding(f"[{below}].mtu", problem, hint)


def _matches(by_name: Mapping[str, Any]) -> Iterator[Finding]:
    seen: dict[str, str] = {}
    for name, item in by_name.items():
        match = item.get("match")
        if not isinstance(match, Mapping):
            continue
        for value in (str(value).lower() for value in match.values() if value):
            if value in seen:
                yield Finding(f"[{name}].match", f"{value} is already matched by {seen[value]}")
            seen.setdefault(value, name)
