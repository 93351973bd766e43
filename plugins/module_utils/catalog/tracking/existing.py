# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Lists the objects of one kind. A kind is the name of a module, or C(sdn_) and the name of one of its lists."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from ...api.connection import Api
from ...definitions.changes import Present, read_present
from ...definitions.resource import Item, OrderedList, Resource
from ...machine.machine import Machine
from ...resources.run import version_of
from ...resources.tracking.grants import USERS
from ...view.cluster import ClusterView
from .. import batch

INTERFACE = "interface"
GUESTS = {"vm": "qemu", "container": "lxc"}


@dataclass(frozen=True)
class Existing:
    """C(head): the keys that identify it in its list. C(name): that of a guest. C(standard): no person has created it.

    C(disabled): a user who cannot log in.
    """

    identity: str
    head: Item
    name: str = ""
    standard: bool = False
    disabled: bool = False


def kind_of(resource: Resource | type[Resource]) -> str:
    option = getattr(resource, "option", "")
    return f"{resource.module}_{option}" if option else resource.module


def module_of(kind: str) -> str:
    """Return the module whose code lists this kind."""
    return "sdn" if kind.startswith("sdn_") else kind


def find_resource(kind: str) -> Resource:
    module = module_of(kind)
    (resource,) = (one for one in batch.runners([module])[module].resources() if kind_of(one) == kind)
    return resource


def read(
    connections: batch.Connections, kind: str, identities: Sequence[str] | None, excluded: Mapping[str, Sequence[str]]
) -> list[Existing]:
    """Return at least the objects with these identities, or all of them. Those of the C(excluded) guests are left out."""
    module = module_of(kind)
    runner = batch.runners([module])[module]
    options = {"state": "gathered"}
    part = batch.Part(connections, module, runner, options, runner.written(options))
    api = runner.api(part, connections.client(runner), part.ceph)
    if not api.installed:
        return []
    if excluded:
        # only a call with the option gets this file (shipping/subjects.py)
        from ...resources.exclusion import Exclusion

        api.exclusion = Exclusion.read(api, excluded)
    if kind in GUESTS:
        return list(_guests(api, kind))
    (resource,) = (one for one in runner.resources() if kind_of(one) == kind)
    version = version_of(api.client) if resource.since or resource.until else None
    if version and not resource.known_in(version):
        return []
    rows = resource.rows(api) if identities is None else resource.named(api, identities)
    fresh = read_present(resource, resource.fresh)
    found: list[Existing] = []
    for present in read_present(resource, rows).values():
        if not (api.exclusion and api.exclusion.owns(resource, api, present)):
            found += _described(resource, present, fresh=present.key in fresh)
    return found


def assume(kind: str, identities: Sequence[str]) -> list[Existing]:
    """For a kind without a module. Only an interface is looked up, because it may have been renamed."""
    if kind.endswith(INTERFACE):
        configured = re.findall(r"(?m)^\s*iface\s+(\S+)", Machine().read("/etc/network/interfaces") or "")
        identities = [name for name in identities if name in configured]
    return [Existing(identity, {}) for identity in identities]


def _guests(api: Api, kind: str) -> Iterator[Existing]:
    excluded = api.exclusion.reasons if api.exclusion else ()
    for vmid, guest in ClusterView(api).guests.by_vmid.items():
        if guest.kind.type == GUESTS[kind] and vmid not in excluded:
            yield Existing(vmid, {"vmid": int(vmid)}, guest.name)


def _described(resource: Resource, present: Present, *, fresh: bool) -> Iterator[Existing]:
    """Yield nothing for what cannot be removed, because it is built in."""
    if isinstance(resource, OrderedList):
        for entry in present.values.get(str(resource.listed), ()):
            yield Existing(*resource.entry(entry))
    elif present.key not in resource.protected and not resource.built_in(present.raw):
        name = resource.place(present.key)[1]
        standard = fresh or resource.always(name) or not resource.in_inventory(present.raw)
        disabled = resource.module in USERS and present.values.get("enable") is False
        yield Existing(
            present.key, resource.identifying(present.config(resource)), standard=standard, disabled=disabled
        )
