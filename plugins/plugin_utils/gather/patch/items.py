# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Takes the differences of one host to the items of its variables."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Any

import yaml

from ....module_utils.catalog.all import RESOURCES
from ....module_utils.definitions.resource import Resource
from ....module_utils.gather.differences import Difference, at, identity
from ...guests.connection import NETBOX
from ...guests.entry import Entry, read_defaults, read_entry
from ...guests.site import Site
from ...inventory.guest_keys import KINDS, NETWORK
from ...inventory.guest_keys import VARIABLE as GUESTS
from ...inventory.presence import PLACEMENT
from ...inventory.values import Values
from . import rewriting, short_form
from .document import Kept, Spot
from .editor import Editor
from .sources import Sources

BY_VARIABLE = {one.variable or one.module: one for one in RESOURCES}
_PLACEMENT_KEYS = {"resources": "guests", "nodes": "nodes", "comment": "comment"}
# For these, a value in the entry replaces only that value of pve_guest_defaults
_SIZES = ("memory", "disk")
# If such a table is empty, the guest does not get its first interface either
_TABLES = ("networks", "ipconfig")
_DERIVED = "it follows from other variables"


@dataclass(frozen=True)
class Target:
    """An item. C(written): its value, with templates evaluated. C(entry): if it is one of C(pve_guests)."""

    spot: Spot
    written: Any
    entry: Entry | None = None


class Items:
    """Its methods raise C(Kept) for what is not rewritten, and otherwise return the place of the edit."""

    def __init__(self, values: Values, site: Site, sources: Sources, editor: Callable[[Spot], Editor]) -> None:
        self.values, self.sources, self.editor = values, sources, editor
        self.site = replace(site, defaults=read_defaults(site.defaults))
        self._positions: dict[str, dict[str, int]] = {}
        self._new: dict[str, list[object]] = {}
        self._shrunk: list[Spot] = []

    def as_written(self, difference: Difference) -> tuple[str, Difference]:
        """Return the name of the item, and the difference in its terms."""
        resource = BY_VARIABLE[difference.variable]()
        if difference.kind == "new":
            return f"{resource.name} {difference.key}", difference
        if not self._is_short(resource, difference.key):
            name = resource.variable or PLACEMENT
            return (name if resource.single or not difference.key else f"{name}[{difference.key}]"), difference
        position, entry = self._guests[difference.key]
        if resource.module not in KINDS:
            return f"{GUESTS}[{entry.name}].firewall", difference
        if difference.kind in ("changed", "added"):
            difference = short_form.translated(difference, entry, self.values[GUESTS][position])
        return f"{GUESTS}[{entry.name}]", difference

    def take(self, difference: Difference) -> Spot:
        resource = BY_VARIABLE[difference.variable]()
        if difference.kind == "new":
            return self._append(resource, difference.found)
        target = self._target(resource, difference.key)
        if difference.kind == "other":
            raise Kept(str(target.spot), difference.found)
        if resource.part == "files":
            raise Kept(str(target.spot), "guests may need the file")
        if difference.kind == "removed":
            self.editor(target.spot).remove(target.spot)
            return target.spot
        if target.entry:
            return self._of_guest(resource, target, difference)
        return self._set(resource, target, difference)

    def finish(self) -> None:
        """Remove the tables of interfaces that have lost their last entry."""
        for table in self._shrunk:
            # otherwise, the next patch lists the first interface
            with suppress(Kept):
                self.editor(table).remove_if_emptied(table)

    @cached_property
    def _guests(self) -> dict[str, tuple[int, Entry]]:
        entries = [read_entry(one, self.site, position) for position, one in enumerate(self.values.get(GUESTS, ()))]
        return {entry.key: (position, entry) for position, entry in enumerate(entries)}

    def _is_short(self, resource: Resource, key: str) -> bool:
        if resource.module == "guest_firewall":
            return key in self._guests and self._guests[key][1].firewall is not None
        return resource.module in KINDS and key in self._guests

    def _variable(self, name: str) -> Target:
        spot = self.sources.find(self.values.host, name)
        if spot is None:
            raise Kept("inventory", _DERIVED)
        return Target(spot, self.values.read(name).source)

    def _element(self, name: str, position: int | None) -> Target:
        whole = self._variable(name)
        if position is None:
            raise Kept(str(whole.spot), _DERIVED)
        node = whole.spot.node
        if not isinstance(node, yaml.SequenceNode) or len(node.value) != len(whole.written):
            whole.spot.require_all_literal()
            raise Kept(str(whole.spot), "it is not written as a list")
        return Target(Spot(whole.spot.document, node.value[position], whole.spot), whole.written[position])

    def _target(self, resource: Resource, key: str) -> Target:
        if resource.single or not key:
            return self._variable(resource.variable)
        if self._is_short(resource, key):
            position, entry = self._guests[key]
            return replace(self._element(GUESTS, position), entry=entry)
        name = resource.variable or PLACEMENT
        if name not in self._positions:
            written = self.values.read(name).source
            items = written if isinstance(written, list) else []
            keys = [one["name"] if name == PLACEMENT else identity(resource, resource.canonical(one)) for one in items]
            self._positions[name] = {str(one): position for position, one in enumerate(keys)}
        return self._element(name, self._positions[name].get(key))

    def _set(self, resource: Resource, target: Target, difference: Difference, *, null: bool = False) -> Spot:
        editor, option = self.editor(target.spot), difference.path[0]
        field = next((one for one in resource.fields if one.option == option), None)
        if field and resource.listed:
            return rewriting.put_list(editor, target.spot, field, target.written, difference)
        if not resource.variable:
            if option not in _PLACEMENT_KEYS:
                raise Kept(str(target.spot), "it follows from the key how")
            option = _PLACEMENT_KEYS[option]
            difference = replace(difference, path=(option, *difference.path[1:]))
        spot, written = target.spot.get(option), at(target.written, [option])
        if field and spot and spot.elements and isinstance(written, list) and isinstance(difference.found, list):
            return rewriting.put_list(editor, spot, field, written, difference)
        if not target.entry and option not in target.written and difference.wanted is not None:
            raise Kept(str(target.spot), _DERIVED)
        return rewriting.put(editor, target.spot, difference, null=null)

    def _of_guest(self, resource: Resource, target: Target, difference: Difference) -> Spot:
        key = difference.path[0]
        if resource.module not in KINDS:
            self._require_own(target, ["firewall"])
            self._require_own(target, ["firewall", key])
            firewall = target.spot.get("firewall")
            if firewall is None:
                target.spot.require_all_literal()
                raise Kept(str(target.spot), _DERIVED)
            return self._set(resource, Target(firewall, target.written["firewall"]), difference)
        if key not in _SIZES:
            self._require_own(target, [key])
        if key == "address" and target.written.get(key) == NETBOX:
            raise Kept(str(target.spot), "it comes from NetBox")
        if key in ("features", "agent") and key not in target.written:
            # the key replaces that of the preset
            difference = replace(difference, path=(key,))
        spot = self._set(resource, target, difference, null=key in {*NETWORK, *self.site.defaults})
        if key in _TABLES and difference.found and (table := target.spot.get(key)):
            self._shrunk.append(table)
        if key in ("address", "vlan") and "vmid" not in target.written:
            # the rule in pve_guest_vmid would now derive another one
            self.editor(spot).new_keys(target.spot)["vmid"] = int(difference.key)
        return spot

    def _require_own(self, target: Target, path: list[str]) -> None:
        if path[-1] in (at(target.written, path[:-1]) or ()) or at(self.site.defaults, path) is None:
            return
        defaults = self._variable("pve_guest_defaults").spot
        reason = f"it comes from pve_guest_defaults. To keep it, set it in {target.spot}"
        raise Kept(str(defaults.get(path[0]) or defaults), reason)

    def _append(self, resource: Resource, item: dict[str, Any]) -> Spot:
        name = resource.variable
        if not name:
            raise Kept("inventory", "HA rules and groups are not adopted. gather.yml shows their form")
        if resource.module in KINDS and self._has_free_name(item.get(KINDS[resource.module].kind.name_setting)):
            name, item = GUESTS, short_form.new_entry(resource.module, item, self.site)
        spot = self.sources.find(self.values.host, name)
        if spot and isinstance(spot.node, yaml.SequenceNode):
            self.editor(spot).insert(spot, len(spot.node.value), [item])
            return spot
        if spot and self.values.get(name):
            spot.require_literal()
            raise Kept(str(spot), "it is not written as a list")
        if name != GUESTS and self.values.get(resource.state_variable) == "overridden":
            raise Kept("inventory", f"with the state overridden, a new list would remove all other {resource.plural}")
        items = self._new.setdefault(name, [])
        items.append(item)
        if spot:
            self.editor(spot).replace(spot, items)
            return spot
        home = self.sources.home(self.values.host, name, of_cluster=resource.part != "backup_server")
        self.editor(home).new_keys(home)[name] = items
        return home

    @cached_property
    def _names(self) -> set[str]:
        return {entry.name for _position, entry in self._guests.values()}

    def _has_free_name(self, name: str | None) -> bool:
        """Reserve it. A guest without a name of its own does not fit into pve_guests."""
        if not name or name in self._names:
            return False
        self._names.add(name)
        return True
