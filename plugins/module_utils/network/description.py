# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A change of the network for people: one part for each interface, with what that interface carries."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property

from ..core.effects import INTERRUPTS, Part
from ..core.findings import listed
from ..core.wording import compare_lines
from ..core.words.values import Difference, describe_value
from ..interfaces import stack, terms
from ..interfaces.file import parse
from .interfaces.interface import public_item, same
from .interfaces.plan import InterfacesPlan, Item
from .interfaces.writer import unknown_lines
from .nics import Device
from .node import INTERFACES

_COMMANDS = ("pre_up", "post_up", "pre_down", "post_down")
_KINDS = {"eth": "configuration", "vlan": "VLAN", "OVSBridge": "OVS bridge", "OVSBond": "OVS bond"}
# The first words about a new interface have these
_INTRODUCED = {"name", "type", "addresses", "vlan_id", "vlan_raw_device", *terms.PORT_FIELDS}
_USUAL = (("autostart", True), ("bridge_fd", 0))
# With these, a new interface can take the traffic of others
_ROUTING = ("gateway", "gateway6", "routes", "method", "method6", *_COMMANDS)


@dataclass(frozen=True)
class Description:
    """C(before): the present file. C(users): what uses each of the present addresses. C(moved): the new names of NICs."""

    before: str
    plan: InterfacesPlan
    devices: Mapping[str, Device]
    users: Mapping[str, Sequence[str]]
    moved: Mapping[str, str]

    def list_parts(self, files: Mapping[str, tuple[str, str | None]]) -> Iterator[Part]:
        """C(files): the other files that change, with their texts before and after."""
        for old, new in self.moved.items():
            yield Part(old, f"renamed to {new}", [old], [new], (INTERRUPTS,), self._describe_load(old))
        old_texts, new_texts = _split_file(self.before), _split_file(self.plan.text)
        for name in sorted({*old_texts, *new_texts}):
            gone, come = _compare(old_texts.get(name, ""), new_texts.get(name, ""))
            if gone or come:
                yield self._describe_interface(name, gone, come)
        gone, come = _list_other_lines(self.before), _list_other_lines(self.plan.text)
        gone, come = _compare("\n".join(gone), "\n".join(come))
        if gone or come:
            yield Part(INTERFACES, "lines outside of the interfaces", gone, come, lines=_with_signs(gone, come))
        for path, (before, after) in files.items():
            if before != (after or ""):
                yield _describe_file(path, before, after)

    def _describe_interface(self, name: str, gone: list[str], come: list[str]) -> Part:
        old, new = self.plan.before.get(name), self.plan.after.get(name)
        if old and new:
            facts, interrupts = list(self._list_changes(old, new)), self._is_disturbed(old, new)
        elif new:
            facts, interrupts = list(self._introduce(new)), self._disturbs_others(new)
        elif old:
            facts, interrupts = ["removed", *(self._give_up(name, address) for address in old["addresses"])], True
        else:
            # of a type that no option describes
            return Part(
                name, "other lines", gone, come, (INTERRUPTS,), self._describe_load(name), _with_signs(gone, come)
            )
        text = listed(facts) or "written differently, with the same settings"
        lines = _with_signs(*_compare(_join_free_text(old), _join_free_text(new))) if new else []
        effects = (INTERRUPTS,) if interrupts else ()
        return Part(name, text, gone, come, effects, self._describe_load(name), lines)

    def _introduce(self, item: Item) -> Iterator[str]:
        kind = str(_KINDS.get(item["type"], item["type"]))
        if item["type"] == "vlan":
            kind += f" {terms.vlan_id(item)}"
        lower = _list_lower(item)
        yield f"new {kind} on {' + '.join(lower)}" if lower else f"new {kind}"
        for address in item["addresses"]:
            is_taken = self._find_holder(address.partition("/")[0]) not in (None, item["name"])
            yield f"takes over {address}" if is_taken else f"address {address}"
        for option, value in _read_settings(item).items():
            if option not in _INTRODUCED and (option, value) not in _USUAL:
                fact = f"{option} {describe_value(value)}"
                yield f"takes over {fact}" if _find_gateway(self.plan.before, option, value) else fact

    def _list_changes(self, old: Item, new: Item) -> Iterator[str]:
        before, after = _read_settings(old), _read_settings(new)
        for address in old["addresses"]:
            if address not in new["addresses"]:
                yield self._give_up(new["name"], address)
        yield from (f"gets {address}" for address in new["addresses"] if address not in old["addresses"])
        for option in dict.fromkeys([*before, *after]):
            if option == "addresses" or before.get(option) == after.get(option):
                continue
            heir = _find_gateway(self.plan.after, option, before.get(option))
            if heir and option not in after:
                yield f"{option} {before[option]} moves to {heir}"
            else:
                yield str(Difference(option, before.get(option), after.get(option)))
        if _join_free_text(old) != _join_free_text(new):
            yield "comments or other lines"

    def _give_up(self, name: str, address: str) -> str:
        heir = _find_configured(self.plan.after, address.partition("/")[0])
        return f"gives up {address}" if heir in (None, name) else f"{address} moves to {heir}"

    def _is_disturbed(self, old: Item, new: Item) -> bool:
        """A comment, further VLANs and the MTU that a device has anyway cost no packet."""
        unchanged = {"comments": old["comments"]}
        device = self.devices.get(new["name"])
        if device and device.mtu == new.get("mtu"):
            unchanged["mtu"] = old.get("mtu")
        if not (old["autostart"] or old["addresses"]):
            unchanged["autostart"] = False
        if old.get("bridge_vids") and _read_vids(old) <= _read_vids(new):
            unchanged["bridge_vids"] = old["bridge_vids"]
        return not same(old, new | unchanged)

    def _disturbs_others(self, item: Item) -> bool:
        """A new interface is harmless unless it takes routes, addresses or a port that is in use."""
        settings = public_item(item)
        if any(option in settings for option in _ROUTING) or unknown_lines(item):
            return True
        if any(self._find_holder(address.partition("/")[0]) for address in item["addresses"]):
            return True
        device = self.devices.get(item["name"])
        if device and item.get("mtu") not in (None, device.mtu):
            return True
        return any(map(self._is_in_use, _list_ports(item)))

    def _is_in_use(self, port: str) -> bool:
        if port in self.devices and self.devices[port].addresses:
            return True
        return any(port in _list_lower(old) for old in self.plan.before.values())

    def _find_holder(self, address: str) -> str | None:
        """Return the interface that has this address now."""
        for name, device in self.devices.items():
            if address in device.addresses:
                return name
        return _find_configured(self.plan.before, address)

    @cached_property
    def _loads(self) -> dict[str, list[str]]:
        """By interface, the users whose traffic passes it before or after the change."""
        old, new = ({one["name"]: one for one in stack.of_files([text])} for text in (self.before, self.plan.text))
        loads: dict[str, list[str]] = {}
        for address, users in self.users.items():
            holder = self._find_holder(address)
            for top, outlines in ((holder, old), (_find_configured(self.plan.after, address) or holder, new)):
                for name in stack.below(top, outlines) if top else ():
                    loads.setdefault(name, []).extend(users)
        return loads

    def _describe_load(self, name: str) -> str:
        users = sorted(set(self._loads.get(name, ())), key=str.lower)
        return f"carries {listed(users)}" if users else ""


def _split_file(text: str) -> dict[str, str]:
    return {name: interface.text() for name, interface in parse(text).interfaces.items() if name != "lo"}


def _list_other_lines(text: str) -> list[str]:
    """Return the lines that belong to no interface, such as C(source), without comments."""
    lines = Counter(" ".join(line.split()) for line in text.splitlines())
    for stanzas in _split_file(text).values():
        lines -= Counter(" ".join(line.split()) for line in stanzas.splitlines())
    return sorted(line for line in lines if not line.startswith("#"))


def _compare(before: str, after: str) -> tuple[list[str], list[str]]:
    """Return the lines that go and come. Blanks do not count."""
    old, new = ("\n".join(filter(None, map(str.strip, text.splitlines()))) for text in (before, after))
    return compare_lines(old, new)


def _with_signs(gone: Sequence[str], come: Sequence[str]) -> list[str]:
    return [*(f"- {line}" for line in gone), *(f"+ {line}" for line in come)]


def _describe_file(path: str, before: str, after: str | None) -> Part:
    gone, come = _compare(before, after or "")
    settings = dict(line.split("=", 1) for line in come if "=" in line)
    if after is None:
        text = "removed"
    elif "Name" in settings and "MACAddress" in settings:
        text = f"pins the name {settings['Name']} to {settings['MACAddress']}"
    elif "OriginalName" in settings:
        text = f"lets {settings['OriginalName']} keep the MAC address of its port"
    else:
        return Part(
            path, "changed" if before else "new file", gone, come, lines=_with_signs(gone, come) if before else ()
        )
    return Part(path, text, gone, come)


def _read_settings(item: Item) -> Item:
    """Return the options as the inventory names them, without free text."""
    settings = {option: value for option, value in public_item(item).items() if option not in ("comments", *_COMMANDS)}
    if "routes" in settings:
        settings["routes"] = [_describe_route(route) for route in settings["routes"]]
    return settings


def _describe_route(route: Mapping[str, object]) -> str:
    return f"{route['to']} via {route['via']}" + (f" metric {route['metric']}" if "metric" in route else "")


def _join_free_text(item: Item | None) -> str:
    if item is None:
        return ""
    lines = [f"# {comment}" for comment in item["comments"] or ()]
    lines += [f"{option} {command}" for option in _COMMANDS for command in item.get(option) or ()]
    return "\n".join([*lines, *unknown_lines(item)])


def _list_ports(item: Item) -> list[str]:
    ports: list[str] = []
    for field in terms.PORT_FIELDS:
        ports += item.get(field) or ()
    return ports


def _list_lower(item: Item) -> list[str]:
    return _list_ports(item) or list(filter(None, [terms.parent_of(item)]))


def _find_configured(items: Mapping[str, Item], address: str) -> str | None:
    for name, item in items.items():
        if any(text.partition("/")[0] == address for text in item["addresses"]):
            return name
    return None


def _find_gateway(items: Mapping[str, Item], option: str, value: object) -> str | None:
    """Return the interface with this gateway, if the option is one."""
    if value and option in ("gateway", "gateway6"):
        for name, item in items.items():
            if item.get(option) == value:
                return name
    return None


def _read_vids(item: Item) -> set[int]:
    vids: set[int] = set()
    for word in terms.name_list(item.get("bridge_vids")):
        first, _dash, last = str(word).partition("-")
        if first.isdigit() and (last or first).isdigit():
            vids.update(range(int(first), int(last or first) + 1))
    return vids
