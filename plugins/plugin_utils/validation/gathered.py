# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Takes out of a gathered inventory what the validation refuses. What is not listed stays as it is on the hosts."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence

from ansible import template
from ansible.parsing.dataloader import DataLoader

from ...module_utils.core.findings import Finding
from ...module_utils.definitions.changes import place
from ..gather.inventory_files import Draft
from ..inventory.resources import HELD
from ..network.rules.addresses import INTERFACES, LINKS
from .validate import Source, validate

_RESOURCES = {one.variable: one for one in HELD}
# Without any other variable, a default would apply and change the hosts
_OPTIONAL = {
    *_RESOURCES,
    *(INTERFACES, LINKS, "pve_ceph_osds", "pve_ha_guests", "pve_ha_placement"),
    *("pve_storage_local", "pve_storage_shared", "pve_storage_datasets"),
}


def make_valid(draft: Draft, loader: DataLoader) -> list[str]:
    """Returns a note for each part that it has left out, and for each error that remains."""
    notes: list[str] = []
    while True:
        source = _source(draft.files(), loader)
        errors = [one for one in validate(source).findings if not one.warning] if source.hosts else []
        # Leaving an item out may expose those that are built on it. If no error names an item, its variable goes.
        # What names a node that was not gathered is right: the node has to be added.
        final = [one for one in errors if not one.pending]
        more = [note for one in final for note in _leave_out(draft, one, source.hosts, whole=False)]
        more = more or [note for one in final for note in _leave_out(draft, one, source.hosts, whole=True)]
        if not more:
            return [*notes, *dict.fromkeys(f"the inventory needs a correction: {one}" for one in errors)]
        notes += more


def _source(files: Mapping[str, str], loader: DataLoader) -> Source:
    """The variables as Ansible will read them. Texts of the hosts are marked in the files, so they are no templates."""
    read = {
        name: loader.load(template.trust_as_template(text)) or {}
        for name, text in files.items()
        if name.endswith(".yml")
    }
    top = read["hosts.yml"]["all"]
    groups = {str(name): list(map(str, group["hosts"])) for name, group in top["children"].items()}
    groups["all"] = list(dict.fromkeys(host for hosts in groups.values() for host in hosts))
    variables = {}
    for host in groups["all"]:
        names = [name for name in top["children"] if host in groups[name]]
        layers = [
            top.get("vars", {}),
            *(values for name in names for path, values in read.items() if path.startswith(f"group_vars/{name}/")),
            *(top["children"][name]["hosts"][host] or {} for name in names),
            read.get(f"host_vars/{host}.yml", {}),
            {"inventory_hostname": host, "inventory_hostname_short": host.partition(".")[0]},
            {"groups": groups, "group_names": names},
        ]
        variables[host] = {name: value for layer in layers for name, value in layer.items()}
    return Source("pve", groups.get("pve", []), variables, groups, variables, loader)


def _leave_out(draft: Draft, error: Finding, hosts: Sequence[str], *, whole: bool) -> list[str]:
    variable = re.split(r"[.\[]", error.path)[0]
    notes = []
    # either all nodes list their links, or none does
    for host in (hosts if variable == LINKS else [error.host]) if variable in _OPTIONAL else ():
        if owner := draft.owner(host, variable):
            part, rest = (variable, None) if whole else _without(variable, owner.values[variable], error.path)
            if part:
                reason = Finding(error.path[len(part) :].lstrip("."), error.problem)
                owner.notes.append(f"{part} is left out and stays as it is: {reason}")
                notes.append(f"{host}: {owner.notes[-1]}")
                owner.values[variable] = rest
                if not rest:
                    del owner.values[variable]
    return notes


def _without(variable: str, value: object, path: str) -> tuple[str, object]:
    """The smallest part that can go, and what remains. No part if an earlier error has taken it already."""
    resource = _RESOURCES[variable]() if variable in _RESOURCES else None
    if isinstance(value, dict) and (key := re.match(rf"{variable}\.(\w+)", path)):
        return (key[0] if key[1] in value else ""), {name: one for name, one in value.items() if name != key[1]}
    named = variable == INTERFACES or (resource and not resource.single)
    if not (named and isinstance(value, list) and path.startswith(f"{variable}[")):
        return variable, None
    labels = [place(resource, one, 0, variable) if resource else f"{variable}[{one['name']}]" for one in value]
    if label := next((one for one in labels if path.startswith(one)), ""):
        return label, [one for one, own in zip(value, labels, strict=True) if own != label]
    return "", value
