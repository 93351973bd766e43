# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What has to change in an inventory after nodes have left the cluster."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence

Result = Mapping[str, Sequence[Mapping[str, object]]]
_GUESTS = ("pve_guests", "pve_guest_vms", "pve_guest_containers")
_LABELS = ("name", "id", "sid", "storage", "vmid")


def list_edits(
    variables: Mapping[str, object], hosts: Collection[str], nodes: Collection[str], result: Result
) -> list[str]:
    """C(variables): as the user wrote them. C(hosts): the inventory's names of the C(nodes). C(result): of node_recover."""
    edits = [f"remove the host {name} from all groups" for name in hosts]
    homes = {str(guest[key]): guest["node"] for guest in result.get("locations", ()) for key in ("vmid", "name")}
    given_up = [one for one in result.get("changes", ()) if one.get("action") == "give up"]
    gone = {str(one[key]) for one in given_up for key in ("vmid", "name")}
    deleted = {str(change.get("item")) for change in result.get("changes", ()) if change.get("action") == "delete"}
    for variable, value in sorted(variables.items()):
        for path, item in _list_items(variable, value):
            labels = [str(item[key]) for key in _LABELS if key in item] if isinstance(item, Mapping) else []
            places = list(_find(path, item, {*hosts, *nodes}))
            has_no_guest = f"{path}.node" in places and homes.keys().isdisjoint(labels)
            if variable in _GUESTS and (gone.intersection(labels) or has_no_guest):
                edits.append(f"{path}: restore its data or remove it. Otherwise, site.yml creates it empty")
            elif variable == "pve_ha_guests" and any(label.partition(":")[2] in gone for label in labels):
                edits.append(f"{path}: remove it, because its guest is lost")
            elif any(f"replication job {label}" in deleted for label in labels) and "replication" in variable:
                edits.append(f"{path}: the job is deleted. Remove it, or give it another target")
            elif variable in _GUESTS and f"{path}.node" in places:
                home = next(homes[label] for label in labels if label in homes)
                edits.append(f"{path}.node: set it to {home or 'the node that HA chooses'}")
            else:
                edits += [f"{place}: remove the node" for place in places]
    return list(dict.fromkeys(edits))


def _list_items(variable: str, value: object) -> Iterator[tuple[str, object]]:
    if not (isinstance(value, list) and all(isinstance(item, Mapping) for item in value)):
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
    elif isinstance(value, str):
        words = (word.strip().removeprefix("node=").partition(":")[0] for word in value.split(","))
        if any(word in names for word in words):
            yield path
