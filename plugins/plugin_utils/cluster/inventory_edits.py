# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What has to change in an inventory after nodes have left the cluster."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import TypeGuard

Result = Mapping[str, Sequence[Mapping[str, object]]]
_GUESTS = ("pve_guests", "pve_guest_vms", "pve_guest_containers")
_LABELS = ("name", "id", "sid", "storage", "vmid")
# Stands for a value that named only such a node
REMOVED = object()


class Departure:
    """C(names): those of the nodes, in the cluster and in the inventory. C(result): of node_recover."""

    def __init__(self, names: Collection[str], result: Result) -> None:
        self._names = names
        changes, guests = result.get("changes", ()), result.get("locations", ())
        self._homes = {str(guest[key]): guest["node"] for guest in guests for key in ("vmid", "name")}
        given_up = [change for change in changes if change.get("action") == "give up"]
        self._gone = {str(change[key]) for change in given_up for key in ("vmid", "name")}
        self._deleted = {str(change.get("item")) for change in changes if change.get("action") == "delete"}

    def describe(self, variable: str, path: str, item: object) -> list[str]:
        """Return the edits of one item of a variable."""
        if reason := self._why_obsolete(variable, item):
            return [f"{path}: {reason}"]
        if self._has_moved(variable, item):
            return [f"{path}.node: set it to {self._find_home(item) or 'the node that HA chooses'}"]
        return [f"{place}: remove the node" for place in _find(path, item, self._names)]

    def apply(self, variable: str, value: object) -> object:
        """Return a variable as it is after these edits, or C(REMOVED)."""
        if not _is_list_of_items(value):
            return _remove(value, self._names)
        items = []
        for item in value:
            if self._why_obsolete(variable, item):
                continue
            home = self._find_home(item) if self._has_moved(variable, item) else None
            items.append(_remove({**item, "node": home} if home else item, self._names))
        return items

    def _why_obsolete(self, variable: str, item: object) -> str:
        labels = _list_labels(item)
        has_no_guest = self._has_moved(variable, item) and self._homes.keys().isdisjoint(labels)
        if variable in _GUESTS and (self._gone.intersection(labels) or has_no_guest):
            return "restore its data or remove it. Otherwise, site.yml creates it empty"
        if variable == "pve_ha_guests" and any(label.partition(":")[2] in self._gone for label in labels):
            return "remove it, because its guest is lost"
        if "replication" in variable and any(f"replication job {label}" in self._deleted for label in labels):
            return "the job is deleted. Remove it, or give it another target"
        return ""

    def _has_moved(self, variable: str, item: object) -> bool:
        return variable in _GUESTS and ".node" in _find("", item, self._names)

    def _find_home(self, item: object) -> object:
        return next(self._homes[label] for label in _list_labels(item) if label in self._homes)


def list_edits(
    variables: Mapping[str, object], hosts: Collection[str], nodes: Collection[str], result: Result
) -> list[str]:
    """C(variables): as the user wrote them. C(hosts): the inventory's names of the C(nodes). C(result): of node_recover."""
    edits = [f"remove the host {name} from all groups" for name in hosts]
    departure = Departure({*hosts, *nodes}, result)
    for variable, value in sorted(variables.items()):
        for path, item in _list_items(variable, value):
            edits += departure.describe(variable, path, item)
    return list(dict.fromkeys(edits))


def _list_labels(item: object) -> list[str]:
    return [str(item[key]) for key in _LABELS if key in item] if isinstance(item, Mapping) else []


def _is_list_of_items(value: object) -> TypeGuard[list[Mapping[str, object]]]:
    return isinstance(value, list) and all(isinstance(item, Mapping) for item in value)


def _list_items(variable: str, value: object) -> Iterator[tuple[str, object]]:
    if not _is_list_of_items(value):
        yield variable, value
        return
    for number, item in enumerate(value):
        yield f"{variable}[{next((item[key] for key in _LABELS if key in item), number)}]", item


def _find(path: str, value: object, names: Collection[str]) -> Iterator[str]:
    """Yield the places that name a node: alone, in a list with commas, with a priority, or as C(node=NAME)."""
    if isinstance(value, Mapping):
        for key, inner in value.items():
            yield from [path] if key in names else _find(f"{path}.{key}", inner, names)
    elif isinstance(value, list):
        for inner in value:
            yield from _find(path, inner, names)
    elif isinstance(value, str) and any(_name_in(word) in names for word in value.split(",")):
        yield path


def _remove(value: object, names: Collection[str]) -> object:
    """Return the value without the places that C(_find) yields. All else keeps its type, which tells templates apart."""
    if not any(True for _place in _find("", value, names)):
        return value
    if isinstance(value, Mapping):
        edited = {key: _remove(inner, names) for key, inner in value.items() if key not in names}
        return {key: inner for key, inner in edited.items() if inner is not REMOVED}
    if isinstance(value, list):
        # such as the device that a mapping has on the node
        kept = [inner for inner in value if not (isinstance(inner, Mapping) and str(inner.get("node")) in names)]
        return [inner for inner in (_remove(inner, names) for inner in kept) if inner is not REMOVED]
    words = [word for word in str(value).split(",") if _name_in(word) not in names]
    return ",".join(words) if words and "node=" not in str(value) else REMOVED


def _name_in(word: str) -> str:
    return word.strip().removeprefix("node=").partition(":")[0]
