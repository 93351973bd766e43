# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Plans the new /etc/network/interfaces from the current file and the configured interfaces. No I/O."""

from __future__ import annotations

import contextlib
import dataclasses
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ...core.findings import Finding
from ...interfaces import terms
from ...interfaces.file import SOURCE, Document, Line, compose, has_own_order, has_source, parse
from .checks import TEMPLATE_TAG, check_interfaces
from .editor import edit_file, edit_interface
from .interface import from_stanzas, normalize, of_family, public_item, route_of, same
from .writer import unknown_lines, write_interface

Item = dict[str, Any]
_PORTS = ("OVSBond", "OVSIntPort", "OVSPort")


@dataclasses.dataclass
class InterfacesPlan:
    """The new C(text) of the file. C(before) and C(after) are its items by name, without those of unknown type."""

    text: str
    before: dict[str, Item]
    after: dict[str, Item]
    findings: list[Finding]
    unknown: dict[str, list[str]] = dataclasses.field(default_factory=dict)


def items(document: Document, physical: Collection[str] = ()) -> dict[str, Item]:
    """The items of a file by name, without the loopback interface and those of unknown type."""
    found = {}
    for name, interface in document.interfaces.items():
        # invalid manual entries are no reason to fail: they stay unchanged
        with contextlib.suppress(ValueError):
            found[name] = from_stanzas(interface, physical)
    return {name: item for name, item in found.items() if item is not None}


def gather_interfaces(text: str, physical: Collection[str] = ()) -> tuple[list[dict[str, Any]], dict[str, list[str]]]:
    """The file as C(config), and {interface: lines} without a matching option."""
    document = parse(text)
    found = items(document, physical)
    folded, hidden = _folded(found)
    kept = {name: unknown_lines(item) for name, item in found.items()}
    for name, interface in document.interfaces.items():
        if name not in found and (name != "lo" or interface.options()):
            kept[name] = interface.text().strip().splitlines()
    config = [public_item(item) for name, item in folded.items() if name not in hidden]
    for entry in config:
        # an entry may not have such comments, and leaves them alone if it has none
        if TEMPLATE_TAG.search(entry.get("comments", "")):
            del entry["comments"]
    return config, {name: lines for name, lines in kept.items() if lines}


def _folded(found: Mapping[str, Item]) -> tuple[dict[str, Item], set[str]]:
    """Items with the addresses of their aliases, if writing them would create the same aliases again."""
    folded, hidden = dict(found), set()
    for parent, item in found.items():
        aliases = {
            name: alias
            for name, alias in found.items()
            if terms.parent_of(alias) == parent and alias["type"] == "alias"
        }
        own = [text for one in (item, *aliases.values()) for text in one["addresses"]]
        whole = item | {"addresses": [x for x in own if ":" not in x] + [x for x in own if ":" in x]}
        again = _spread({parent: whole}, {})
        again.pop(parent)
        if aliases and again.keys() == aliases.keys() and all(same(again[name], aliases[name]) for name in again):
            folded[parent] = whole
            hidden |= aliases.keys()
    return folded, hidden


def _plain(item: Item) -> bool:
    """Whether an alias only has addresses."""
    fields = public_item(item)
    return set(fields) <= {"name", "type", "addresses", "autostart"} and not unknown_lines(item) and fields["autostart"]


def plan_interfaces(
    text: str,
    config: Sequence[Mapping[str, Any]],
    *,
    overridden: bool,
    physical: Collection[str],
    known: Collection[str],
    moved: Mapping[str, str] | None = None,
    removed: Collection[str] = (),
) -> InterfacesPlan:
    """C(physical) are the NICs of the machine, C(known) all its devices.

    For listed interfaces, lines without a matching option are kept, as are comments if the item has none. Other interfaces
    stay byte for byte. With C(overridden), all of these are removed. C(moved) renames NICs, {old name: new name}, in interfaces
    that are not listed. C(removed) names single interfaces to remove. Of a NIC, only its configuration goes.
    """
    document = parse(text)
    before = items(document, physical)
    wanted = {str(entry["name"]): dict(entry) for entry in config}
    listed = {name: _kept(entry, before.get(name), overridden) for name, entry in wanted.items()}
    for name, item in listed.items():
        _keep_unset(item, wanted[name], before.get(name, {}))
    nics = {name: _nic(name) for name in document.interfaces if name in physical}
    after = nics if overridden else _moved(before, moved or {})
    after = {name: item for name, item in after.items() if not _drops(item, listed)}
    after = _without(after, removed) | {name: nics[name] for name in removed if name in nics}
    after |= _spread(listed, {} if overridden else before)
    _complete(before, after, listed, {*physical, *known})
    unknown = [name for name in removed if name in document.interfaces and name not in before]
    for name in unknown:
        del document.interfaces[name]
    changed = _document(document, before, after, physical, overridden) or bool(unknown)
    if not changed and (not overridden or has_source(document) or not listed):
        return InterfacesPlan(text, before, after, _findings(before, after, listed, known, document))
    draft = None if overridden else edit_file(text, document)
    if draft is None:
        _as_proxmox(document, after, physical)
        if not overridden and has_own_order(parse(text), physical):
            draft = compose(document, physical, keep_order=True)
        else:
            draft = _stable(compose(document, physical), physical)
    return InterfacesPlan(draft, before, after, _findings(before, after, listed, known, document))


def dropped_options(plan: InterfacesPlan, entry: Mapping[str, Any]) -> Item:
    """Return the options that an interface loses because its entry omits them, with their present values."""
    name = str(entry["name"])
    if name not in plan.before:
        return {}
    old, new = public_item(plan.before[name]), public_item(plan.after[name])
    omitted = old.keys() - entry.keys() - {"type", "autostart"}
    return {option: old[option] for option in sorted(omitted) if old[option] != new.get(option)}


def lost_options(plan: InterfacesPlan, entry: Mapping[str, Any]) -> list[str]:
    """Return the names of the dropped options, without addresses and gateways that move to another interface."""
    remaining = [public_item(item) for item in plan.after.values()]
    addresses = {address for item in remaining for address in item.get("addresses", ())}
    lost = []
    for option, value in dropped_options(plan, entry).items():
        if option == "addresses" and addresses.issuperset(value):
            continue
        if option in ("gateway", "gateway6") and any(item.get(option) == value for item in remaining):
            continue
        lost.append(option)
    return lost


def _keep_unset(item: Item, entry: Item, old: Item) -> None:
    """The defaults would open an existing bridge to all VLANs, and end the ARP monitoring of a bond."""
    if old.get("type") != item["type"]:
        return
    if old.get("bridge_vlan_aware") and not old["bridge_vids"] and not terms.given(entry, "bridge_vids"):
        item["bridge_vids"] = None
    same_bond = item["type"] == "bond" and item["bond_mode"] == old["bond_mode"]
    if same_bond and old["bond_miimon"] is None and entry.get("bond_miimon") in (None, ""):
        item["bond_miimon"] = None


def _nic(name: str) -> Item:
    return normalize({"name": name, "type": "eth", "autostart": False})


def _moved(before: Mapping[str, Item], moved: Mapping[str, str]) -> dict[str, Item]:
    renamed = [item | terms.renamed(item, moved) for item in before.values()]
    return {item["name"]: item for item in renamed}


def _kept(entry: dict[str, Any], old: Item | None, overridden: bool) -> dict[str, Any]:
    """The item of an entry, with what it leaves to the file."""
    if old is None or overridden:
        return normalize(entry)
    omitted = [name for name in terms.ROUTING if entry.get(name) is None and name in old]
    item = normalize(entry | {name: old[name] for name in ("options", "options6", "extra", *omitted)})
    if entry.get("comments") is None or item["comments"] == "\n".join(old["comments"]).strip("\n").splitlines():
        item["comments"] = old["comments"]
    # `routes` says nothing about order, so a route that follows a command stays there
    late = {
        line: route
        for line in old["post_up"]
        # an entry that does not name the VRF may mean a route of the main table
        for vrf in (item.get("vrf"), *([None] if "vrf" in omitted else []))
        if (route := route_of(line, old["name"], vrf)) in item["routes"]
    }
    if late and item["post_up"] == [line for line in old["post_up"] if line not in late]:
        item |= {"post_up": old["post_up"], "routes": [one for one in item["routes"] if one not in late.values()]}
    return item


def _drops(item: Item, listed: Mapping[str, Item]) -> bool:
    """Whether an alias only holds an address that its listed parent no longer has."""
    return item["type"] == "alias" and terms.parent_of(item) in listed and item["name"] not in listed and _plain(item)


def _without(found: Mapping[str, Item], removed: Collection[str]) -> dict[str, Item]:
    """Aliases that only hold further addresses go with their parent."""
    return {
        name: item
        for name, item in found.items()
        if name not in removed and not (item["type"] == "alias" and terms.parent_of(item) in removed and _plain(item))
    }


def _spread(listed: Mapping[str, Item], before: Mapping[str, Item]) -> dict[str, Item]:
    """Moves additional addresses to aliases: Proxmox keeps only the last address of each family in a stanza.

    An interface that has exactly these addresses in C(before) keeps them.
    """
    spread: dict[str, Item] = {}
    for name, item in listed.items():
        four, six = of_family(item, 4), of_family(item, 6)
        if name in before and (four, six) == (of_family(before[name], 4), of_family(before[name], 6)):
            spread[name] = item
            continue
        spread[name] = item | {"addresses": four[:1] + six[:1]}
        number = 0
        for index in range(1, max(len(four), len(six))):
            taken = {*listed, *spread}
            number = next(count for count in range(number + 1, 10000) if f"{_base(name)}:{count}" not in taken)
            alias = {"name": f"{_base(name)}:{number}", "type": "alias", "autostart": item["autostart"]}
            alias["addresses"] = four[index : index + 1] + six[index : index + 1]
            spread[alias["name"]] = normalize(alias)
    return spread


def _base(name: str) -> str:
    return name.partition(":")[0]


def _complete(
    before: Mapping[str, Item], after: dict[str, Item], listed: Collection[str], known: Collection[str]
) -> None:
    """Like Proxmox's writer, links OVS bridges and their ports in both directions, and starts slaves at boot.

    Ports that already belong to their bond or bridge stay as they are.
    """

    def settled(port: str, owner: str) -> bool:
        old, new = before.get(port, {}), after.get(port, {})
        member = any(port in before.get(owner, {}).get(field, ()) for field in terms.PORT_FIELDS)
        return member and all(old.get(field) == new.get(field) for field in ("type", "autostart", "ovs_bridge"))

    for name, item in list(after.items()):
        bridge = after.get(item.get("ovs_bridge") or "") or {}
        ports = before.get(bridge.get("name", ""), {}).get("ovs_ports", [name])
        if name not in ports and before.get(name, {}).get("ovs_bridge") == bridge["name"]:
            continue
        if item["type"] in _PORTS and bridge.get("type") == "OVSBridge" and name not in bridge["ovs_ports"]:
            after[bridge["name"]] = bridge | {"ovs_ports": [*bridge["ovs_ports"], name]}
    touched = {name for name in listed for name in (name, after[name].get("ovs_bridge"))}
    for item in [after[name] for name in after if name in touched]:
        for port in item.get("ovs_ports", ()):
            if not settled(port, item["name"]):
                after[port] = _ovs_port(after.get(port), port, item["name"])
        for port in (*item.get("slaves", ()), *item.get("ovs_bonds", ())):
            if (port in after or port in known) and not settled(port, item["name"]):
                after[port] = (after.get(port) or _nic(port)) | {"autostart": True}


def _ovs_port(item: Item | None, port: str, bridge: str) -> Item:
    item = item or normalize({"name": port, "type": "eth"})
    if item["type"] == "eth":
        item = normalize({**item, "type": "OVSPort", "ovs_bridge": bridge})
    return item | {"ovs_bridge": bridge, "autostart": True} if item["type"].startswith("OVS") else item


def _document(
    document: Document,
    before: Mapping[str, Item],
    after: Mapping[str, Item],
    physical: Collection[str],
    overridden: bool,
) -> bool:
    """Updates the document, and returns whether it changed."""
    gone = [
        name for name in document.interfaces if name != "lo" and name not in after and (name in before or overridden)
    ]
    changed = bool(gone)
    for name in gone:
        del document.interfaces[name]
    for name, item in after.items():
        old = document.interfaces.get(name)
        if old is None or name not in before:
            document.interfaces[name] = write_interface(item, old)
        elif same(before[name], item):
            continue
        elif same(before[name] | {"autostart": item["autostart"]}, item):
            old.auto = "auto" if item["autostart"] else None
        elif overridden:
            document.interfaces[name] = write_interface(item, old)
        else:
            document.interfaces[name] = edit_interface(old, before[name], item, physical)
        changed = True
    lines = [line for line in document.lines if not overridden or line.text.split()[0].startswith(("source", "#"))]
    changed, document.lines = changed or lines != document.lines, lines
    return changed


def _as_proxmox(document: Document, after: dict[str, Item], physical: Collection[str]) -> None:
    """Adds what Proxmox writes to every file: a stanza for each NIC, and the line that includes SDN."""
    for name in physical:
        if name not in document.interfaces:
            after.setdefault(name, _nic(name))
            document.interfaces[name] = write_interface(after[name])
    if not has_source(document):
        last = max((line.priority for line in document.lines), default=0)
        count = len(document.interfaces) + len(document.lines)
        document.lines.append(Line(max(last, count) + 100000, SOURCE))


def _stable(text: str, physical: Collection[str]) -> str:
    """Proxmox's order depends on the previous order. This is the one that it no longer changes."""
    for _attempt in range(5):
        again = compose(parse(text), physical)
        if again == text:
            break
        text = again
    return text


def _findings(
    before: Mapping[str, Item],
    after: Mapping[str, Item],
    listed: Mapping[str, Item],
    known: Collection[str],
    document: Any,
) -> list[Finding]:
    """Findings in the result, except those that interfaces outside C(listed) had before."""
    names = {*known, *document.interfaces}
    if not (found := _checked(after, names)):
        return []
    old = {
        finding
        for finding in _checked(before, names)
        # an entry leaves these options to the file
        if finding.path.endswith(terms.ROUTING) or not any(f"[{name}]" in finding.path for name in listed)
    }
    # a hint may name other interfaces, which have changed
    said = {(finding.path, finding.problem) for finding in old}
    return [finding for finding in found if (finding.path, finding.problem) not in said]


def _checked(found: Mapping[str, Item], known: Collection[str]) -> list[Finding]:
    whole = []
    for item in found.values():
        fields = public_item(item)
        fields.pop("comments", None)
        whole.append(fields)
    lines = ((name, line.split()) for name, item in found.items() for line in (*item["options"], *item["options6"]))
    vrfs = {name: words[-1] for name, words in lines if words[:1] == ["vrf"]}
    return check_interfaces(whole, known=known, vrfs=vrfs)
