# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The ZFS datasets of a node with the properties that are set on them, without those of guests and of the system."""

from __future__ import annotations

from collections.abc import Mapping

from ..core.errors import CliError, Timeout
from ..core.findings import Invalid, listed
from ..machine.machine import Machine
from ..storage.datasets import properties
from ..storage.datasets.declared import belongs_to_guest, is_within, parent_of, parse
from ..storage.datasets.tree import Property, Tree, read_properties, read_tree
from . import confidential
from .resources import Found

VARIABLE = "pve_storage_datasets"
# They have no source. A new dataset takes them from its parent.
_OF_FILE_NAMES = ("casesensitivity", "normalization", "utf8only")


def gather(machine: Machine, found: Found) -> None:
    try:
        names = _select(read_tree(machine), found)
        rows = read_properties(machine, "all", names) if names else {}
    except (CliError, Timeout) as error:
        found.notes.append(f"{VARIABLE}: the datasets cannot be read, and stay as they are: {error}")
        return
    items = []
    for name in names:
        values = {}
        for one in _list_own(name, rows):
            if obstacle := _find_obstacle(one):
                found.notes.append(f"{VARIABLE}: {one.name} of {name} is left out and stays as it is: {obstacle}")
            else:
                values[one.name] = one.value
        if values:
            items.append({"name": name, "properties": dict(sorted(values.items()))})
        elif parent_of(name):
            items.append({"name": name})
    found.add(VARIABLE, items)


def _select(tree: Tree, found: Found) -> list[str]:
    """The installer creates the system's datasets. A clone would come back empty on a reinstalled node."""
    system = []
    for dataset in tree.datasets.values():
        if dataset.place == "/" and parent_of(dataset.name):
            # the parent holds the boot environments, as rpool/ROOT does
            parent = parent_of(dataset.name)
            system.append(parent if parent_of(parent) else dataset.name)
    names = []
    clones: list[str] = []
    for name, dataset in sorted(tree.datasets.items()):
        if belongs_to_guest(name) or any(is_within(name, top) for top in system):
            continue
        if dataset.origin or parent_of(name) in clones:
            clones.append(name)
        elif findings := parse([{"name": name}])[1]:
            found.notes.append(f"{VARIABLE}: {name} is left out and stays as it is: {findings[0].problem}")
        else:
            names.append(name)
    if clones:
        found.notes.append(f"{VARIABLE}: clones are left out and stay as they are, such as {listed(clones[:3])}")
    return names


def _list_own(name: str, rows: Mapping[str, Mapping[str, Property]]) -> list[Property]:
    """Return the properties with which the dataset would be created again."""
    row, parent = rows[name], rows.get(parent_of(name), {})
    names = {one.name for one in row.values() if one.source == "local"}
    names |= {"volsize", "volblocksize"} & row.keys()
    for key in _OF_FILE_NAMES:
        if key in row and key in parent and row[key].text != parent[key].text:
            names.add(key)
    if parent and "encryption" in row:
        if "encryptionroot" in row and row["encryptionroot"].text == name:
            names |= {"encryption", "keyformat", "keylocation"}
        elif row["encryption"].text != parent["encryption"].text:
            names.add("encryption")
    if "volsize" in row:
        # it tells a sparse volume from a thick one
        names.add("refreservation")
    return [_with_automatic_reservation(row[key], row) for key in sorted(names)]


def _with_automatic_reservation(one: Property, row: Mapping[str, Property]) -> Property:
    """The exact reservation of a thick volume depends on the layout of its pool, and grows with the volume."""
    is_thick = one.name == "refreservation" and "volsize" in row and int(one.text) > int(row["volsize"].text)
    return Property(one.name, "auto", one.source) if is_thick else one


def _find_obstacle(one: Property) -> str:
    if confidential.find_options({"value": one.text}):
        return confidential.REASON
    try:
        if properties.read_declared(one.name, one.value) != one.value:
            return "a run would change it"
    except Invalid as error:
        return error.finding.problem
    return ""
