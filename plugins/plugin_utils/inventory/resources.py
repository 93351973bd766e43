# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Variables that hold resources: judged by the definitions from which the modules are made, references included."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ...module_utils.access.directories import group_realm, realm_of
from ...module_utils.access.realms import Realm, RealmSyncJob
from ...module_utils.access.users import Group, User
from ...module_utils.backups.jobs import BackupJob
from ...module_utils.catalog.all import RESOURCES
from ...module_utils.ceph.resources.pools import CephPool
from ...module_utils.core.errors import Refused
from ...module_utils.core.findings import Finding, Invalid, nearest
from ...module_utils.core.parsers import tidied
from ...module_utils.definitions.absence import Absent, contradictions
from ...module_utils.definitions.changes import Wanted, null, place, read_present, read_wanted
from ...module_utils.definitions.kinds import SWITCH
from ...module_utils.definitions.plan import Planner
from ...module_utils.definitions.resource import Item, Reference, Resource
from ...module_utils.guest_config.content_types import takes
from ...module_utils.guests.common import ManagedGuest
from ...module_utils.guests.images import GuestImage
from ...module_utils.resources.cluster import Node
from ...module_utils.storage.resources.storage import Storage
from ..common.findings import Place, missing_reference
from . import guest_uses, presence
from .inventory import Host, Inventory
from .specs import NOTHING, Checker

# So many unknown names get a suggestion, each of which searches the whole list
_SUGGESTIONS = 20
HELD = tuple(one for one in RESOURCES if one.variable)
# Variables of the cluster, not of a node
COMMON = tuple(
    dict.fromkeys(
        name
        for one in HELD
        for name in (one.variable, one.state_variable)
        if name and one.part not in ("node", "backup_server")
    )
)


def lists(inventory: Inventory) -> Iterator[Finding]:
    seen: dict[object, list[Finding]] = {}
    for host in inventory.all():
        for resource in (one() for one in HELD):
            state = host.get(resource.state_variable, "merged")
            config = host.get(resource.variable)
            if config or resource.variable in host.absent:
                # the same list on every host is read once
                others = [host.get(one.variable) for one in sorted(resource.built_on(), key=lambda one: one.name)]
                key = (resource.variable, state, *map(id, (config, *others, *host.absent.values())))
                if key not in seen:
                    seen[key] = list(judge(inventory, host, resource, state))
                yield from (replace(finding, host=host.name) for finding in seen[key])
            elif (
                config is None and state in ("replaced", "overridden") and resource.variable in host.given - host.broken
            ):
                yield replace(null(resource, resource.variable, state), host=host.name)


def readable(host: Host, resource: Resource) -> dict[str, Item]:
    """The items of a variable that are in order, by identity."""
    return host.once(("readable", resource.variable), [host.get(resource.variable)], lambda: _readable(host, resource))


def _readable(host: Host, resource: Resource) -> dict[str, Item]:
    wanted, findings = _read(host, resource, "merged")
    faulty = {one.path[: end.start()] for one in findings for end in re.finditer(r"[.\[]|$", one.path)}
    wanted = [item for item in wanted if not item.absent]
    return {
        item.key: {**resource.head(item.key, item.label), **_given(item)} for item in wanted if item.where not in faulty
    }


def judge(inventory: Inventory, host: Host, resource: Resource, state: str) -> Iterator[Finding]:
    """What the module itself would say, and what only the inventory as a whole can tell: names that nothing has."""
    wanted, findings = _read(host, resource, state)
    yield from findings
    seen = {one.path for one in findings}
    # what was probably meant by a misspelt key is not missing as well
    options = [one.option for one in resource.fields]
    seen |= {f"{path}.{nearest(key, options)}" for path, _dot, key in (one.rpartition(".") for one in seen)}
    if resource.listed:
        yield from contradictions([(resource, wanted)])
    for item in wanted if state != "deleted" else ():
        if item.absent:
            if item.key in resource.protected:
                yield item.finding("", "built in and cannot be removed")
            continue
        found = (
            *_planned(resource, item, state),
            *_references(inventory, host, resource, item),
            *_unsuited(host, resource, item),
            *_uses_absent(host, resource, item),
        )
        yield from (one for one in found if one.path not in seen)


def absent_items(host: Host) -> Absent:
    def collect() -> Absent:
        resources = [presence.LISTS[variable]() for variable in host.absent if variable in presence.LISTS]
        return Absent((resource, _read(host, resource, "merged")[0]) for resource in resources)

    return host.once("absent", list(host.absent.values()), collect)


def needs_absent(host: Host, where: Place, target: type[Resource], name: str) -> list[Finding]:
    """Return a finding if the item with this name has C(state: absent)."""
    refusal = absent_items(host).refusal(Reference("", target, name)) if host.absent else None
    return [where.finding(refusal.problem, refusal.hint)] if refusal else []


def _given(item: Wanted) -> Item:
    return {name: value for name, value in item.values.items() if value is not None}


def _read(host: Host, resource: Resource, state: str) -> tuple[list[Wanted], list[Finding]]:
    config = host.get(resource.variable)
    return host.once(("read", resource.variable, state), [config], lambda: _wanted(host, resource, state))


def _wanted(host: Host, resource: Resource, state: str) -> tuple[list[Wanted], list[Finding]]:
    checker, config = Checker(), host.get(resource.variable)
    if resource.variable in host.absent:
        config = presence.joined(config or [], host.absent[resource.variable])
    items: list[Item] = []
    given: list[set[str]] = []
    if resource.listed:
        result = checker.value(host.place(resource.variable), resource.fields[0].spec(), config)
        if isinstance(result, list):
            # an entry that is no good leaves its place behind, so that the others keep their numbers
            items, given = [{resource.listed: [entry or {} for entry in result]}], [{resource.listed}]
    elif isinstance(config, (list, Mapping)):
        for number, row in enumerate([config] if resource.single else config):
            result = _options(checker, host, resource, number, row) if isinstance(row, Mapping) else None
            if result:
                items.append(result[0])
                given.append(result[1])
    wanted, findings = read_wanted(resource, items, given, state, resource.variable)
    return wanted, [*checker.findings, *findings]


def _options(
    checker: Checker, host: Host, resource: Resource, number: int, row: Mapping[str, Any]
) -> tuple[Item, set[str]] | None:
    """An item as the module would get it from Ansible, and the names of the options that it has."""
    pairs, spec = tidied(resource.form, resource.canonical(row)), resource.form["options"]
    empty = {key for key, value in pairs.items() if value is None and key in spec and key != resource.key.option}
    values = {key: _word(resource, key, value) for key, value in pairs.items() if key not in empty}
    where = Place(host.name, place(resource, pairs, number, resource.variable))
    result = checker.value(where, {"type": "dict", "options": spec}, values)
    if result is NOTHING:
        return None
    # a list of which an item is no good has had its finding
    good = {key: value for key, value in result.items() if not (isinstance(value, list) and None in value)}
    return dict.fromkeys(spec) | good, empty | set(good)


def _word(resource: Resource, key: str, value: Any) -> Any:
    """YAML reads the words yes and no as true and false."""
    switch = isinstance(value, bool) and any(one.option == key and one.kind is SWITCH for one in resource.fields)
    return ("yes" if value else "no") if switch else value


def _planned(resource: Resource, item: Wanted, state: str) -> list[Finding]:
    """What the module itself would say on a fresh installation."""
    if resource.discriminator and item.label is None:
        return []
    variant = resource.variants[item.label]
    # What exists needs no template, and its secret may be in a vault. What does not exist is refused by its module.
    kept = {one.option: "not here" for one in map(resource.field, variant.needed) if one.secret or one.transient}
    present = read_present(resource, resource.fresh).get(item.key)
    if present is None and resource.always(item.key):
        return []
    try:
        Planner(resource, state, lambda: None).item(replace(item, values={**kept, **item.values}), present)
    except Refused as error:
        return error.findings
    except ValueError:
        # a check that needs the name, which has its own finding
        return []
    return []


def _references(inventory: Inventory, host: Host, resource: Resource, item: Wanted) -> Iterator[Finding]:
    nodes = inventory.once("nodes", (), lambda: {str(one.get("pve_host_name")) for one in inventory})
    local = inventory.once("local storages", (), lambda: _on_nodes(inventory))
    for one in resource.references({**resource.head(item.key, item.label), **_given(item)}):
        where = Place(host.name, item.finding(one.option, "").path)
        if refusals := needs_absent(host, where, one.resource, one.name):
            if not resource.gone(item.values):
                yield from refusals
        elif one.resource is Node:
            if one.name not in nodes:
                # the inventory of a single phase may list only some of the nodes
                yield replace(missing_reference(where, "node", one.name, sorted(nodes)), pending=True)
        elif one.resource in (User, Group) and _from_directory(host, one.name):
            continue
        elif one.resource is not Storage or one.name not in local:
            yield from missing(host, where, one.resource(), one.name)


def _uses_absent(host: Host, resource: Resource, item: Wanted) -> Iterator[Finding]:
    if host.absent and isinstance(resource, ManagedGuest) and not resource.gone(item.values):
        for one in guest_uses.references(_given(item)):
            yield from needs_absent(host, Place(host.name, f"{item.where}.{one.option}"), one.resource, one.name)


def _from_directory(host: Host, name: str) -> bool:
    """Whether a sync or a login may bring this user or group, which the inventory then does not list."""
    synced = readable(host, Realm()).keys() - Realm.protected
    synced |= {str(one.get("realm")) for one in readable(host, RealmSyncJob()).values()}
    return realm_of(name) in synced if "@" in name else bool(group_realm(name, synced))


def _unsuited(host: Host, resource: Resource, item: Wanted) -> Iterator[Finding]:
    """Storages whose content types do not include what the item puts there."""
    used = list(_contents(resource, {**resource.head(item.key, item.label), **_given(item)}))
    storages = readable(host, Storage()) if used else {}
    for option, name, content in used:
        storage = storages.get(name, {})
        allowed = storage.get("content")
        if allowed is None and storage.get("type") and not Storage().always(name):
            # an existing one may have more
            allowed = Storage.variants[storage["type"]].defaults["content"]
        if allowed and not takes(allowed, content):
            hint = f"Add it to `content` in {Storage.variable}"
            problem = f"storage `{name}` does not allow the content type {content}"
            yield item.finding(option, problem, hint, host=host.name, warning="content" not in storage)


def _contents(resource: Resource, values: Item) -> Iterator[tuple[str, str, str]]:
    """(option, storage, content type)."""
    if isinstance(resource, ManagedGuest):
        content = resource.kind.content
        yield from ((place, storage, content) for place, storage in resource.storages(values))
    elif isinstance(resource, BackupJob):
        yield "storage", str(values.get("storage")), "backup"
    elif isinstance(resource, GuestImage):
        yield "storage", str(values.get("storage")), str(values.get("type"))


def missing(host: Host, where: Place, target: Resource, name: str) -> Iterator[Finding]:
    """A finding if the inventory lists such items, and none has this name.

    It is a warning where the cluster may have more than the inventory lists.
    """
    if refusals := needs_absent(host, where, type(target), name):
        yield from refusals
        return
    # a list that is absent, or never complete, says nothing about the cluster, and other types have findings already
    if not target.variable or not target.state_variable or target.variable in host.broken or target.always(name):
        return
    others = _other_storages(host) if isinstance(target, Storage) else set()
    if host.get(target.variable) is None and not others:
        return
    rows = host.get(target.variable, ())
    known = host.once(("names", target.variable, frozenset(others)), [rows], lambda: _names(target, rows) | others)
    if name not in known:
        # the storages and pools of others stay whatever the state is
        complete = host.get(target.state_variable) == "overridden" and not isinstance(target, (Storage, CephPool))
        unlisted = "" if complete else target.variable
        asked: set[str] = host.once("suggestions", [known], set)
        if len(asked) < _SUGGESTIONS:
            asked.add(name)
        yield missing_reference(where, target.name, name, sorted(known) if name in asked else (), unlisted=unlisted)


def _names(target: Resource, rows: Sequence[object]) -> set[str]:
    known = {_name(target, row) for row in rows if isinstance(row, Mapping)}
    # where an erasure-coded pool has its data
    return known | {f"{one}-data" for one in known} if isinstance(target, CephPool) else known


def _name(target: Resource, row: Mapping[str, Any]) -> str:
    """What identifies an item, as others refer to it."""
    item = target.canonical(row)
    name = str(item.get(target.key.option))
    with contextlib.suppress(Invalid):
        name = str(target.key.read(name))
    return " ".join([*(str(item.get(one.option)) for one in target.scope), name])


def _on_nodes(inventory: Inventory) -> set[str]:
    """Names of the storages on the disks of single nodes, and on shared LUNs."""
    variables = ("pve_storage_local", "pve_storage_shared")
    return {str(row.get("name")) for host in inventory for name in variables for _place, row in host.items(name)}


def _other_storages(host: Host) -> set[str]:
    """Those that backup servers, other Ceph clusters, Ceph pools and file systems bring along."""
    lists = ("pve_backup_storages", "pve_ceph_external", "pve_ceph_pools", "pve_ceph_filesystems")
    rows = [row for variable in lists for row in host.get(variable, ()) if isinstance(row, Mapping)]
    return {str(row.get("storage", row.get("name"))) for row in rows}


RULES = (lists,)
