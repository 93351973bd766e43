# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Gathered items that are each in order, but that validation refuses together. They are left out, with a note."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence

from ..access.realms import Realm, RealmSyncJob
from ..backups.jobs import BackupJob
from ..definitions.resource import Item, Resource
from ..guest_config.content_types import takes
from ..guests.container import Container
from ..guests.images import GuestImage
from ..guests.vm import VirtualMachine
from ..ha import affinity, placement
from ..sdn import checks
from ..sdn.objects import TABLES
from ..storage.resources.storage import Storage

Lists = dict[str, list[Item]]

GROUPS_LEFT_OUT = "pve_ha_placement as a whole: guests of the groups that are left out would lose them"


def resolve(variables: Lists) -> list[str]:
    """Changes the variables, and returns the notes. Items with secrets keep their positions."""
    return [*_contents(variables), *_sync_jobs(variables), *_networks(variables)]


def _remove(variables: Lists, resource: type[Resource], item: Item) -> None:
    variables[resource.variable].remove(item)
    if not variables[resource.variable]:
        del variables[resource.variable]


def _stored(variables: Lists) -> Iterator[tuple[str, str, str]]:
    """Storage, content type, and who needs it."""
    for guests, content in ((VirtualMachine(), "images"), (Container(), "rootdir")):
        for guest in variables.get(guests.variable, ()):
            yield from ((name, content, f"{guests.name} {guest['vmid']}") for _place, name in guests.storages(guest))
    for job in variables.get(BackupJob.variable, ()):
        yield str(job.get("storage")), "backup", f"backup job '{job['id']}'"
    for image in variables.get(GuestImage.variable, ()):
        yield str(image.get("storage")), str(image.get("type")), f"image '{image.get('name')}'"


def _contents(variables: Lists) -> Iterator[str]:
    """Proxmox lets a storage lose a content type that is in use."""
    storages = {one["storage"]: one for one in variables.get(Storage.variable, ())}
    for name, content, user in _stored(variables):
        if not takes(storages.get(name, {}).get("content", [content]), content):
            del storages[name]["content"]
            yield f"{Storage.variable}: storage '{name}': content: lacks {content}, which {user} needs"


def _sync_jobs(variables: Lists) -> Iterator[str]:
    """A job outlasts its realm, whose name another type may take."""
    types = {one["realm"]: one["type"] for one in variables.get(Realm.variable, ())}
    for job in list(variables.get(RealmSyncJob.variable, ())):
        if (kind := types.get(job["realm"], "ldap")) not in ("ad", "ldap"):
            _remove(variables, RealmSyncJob, job)
            yield f"{RealmSyncJob.variable}: realm sync job '{job['id']}' as a whole: its realm has type {kind}"


def _networks(variables: Lists) -> Iterator[str]:
    """Proxmox only checks the object that is written, so a later change of another one can invalidate it."""
    while True:
        items = {
            option: {_identity(table, one): one for one in variables.get(table.variable, ())}
            for option, table in TABLES.items()
        }
        problem = next(checks.problems(items), None)
        if problem is None:
            return
        option, key, finding = problem
        table = TABLES[option]
        _remove(variables, type(table), items[option][key])
        yield f"{table.variable}: {table.name} '{key}' as a whole: {finding.path}: {finding.problem}"


def _identity(table: Resource, item: Item) -> str:
    return table.identity(None, item[table.key.option], [item[one.option] for one in table.scope])


def placeable(
    entries: Sequence[Item], guests: Sequence[Item], nodes: Collection[str], *, groups: bool
) -> tuple[list[Item], list[str]]:
    """The entries of C(pve_ha_placement) that are valid together, and the notes.

    C(groups): they are HA groups. Then it is all or none, because a guest without an entry would lose its group.
    """
    faults = dict(_misplaced(entries, guests, nodes))
    notes = [f"pve_ha_placement: '{name}': {problem}" for name, problem in faults.items()]
    if faults and groups:
        return [], [*notes, GROUPS_LEFT_OUT]
    return [one for one in entries if one["name"] not in faults], notes


def _misplaced(entries: Sequence[Item], guests: Sequence[Item], nodes: Collection[str]) -> Iterator[tuple[str, str]]:
    """Rules keep the names of removed nodes. Proxmox ignores rules that have become infeasible."""
    valid: list[Mapping[str, object]] = []
    for one in entries:
        gone = sorted({str(node).partition(":")[0] for node in one.get("nodes", ())} - set(nodes))
        problems = [f"names {node}, which is not a node of the cluster" for node in gone]
        problems += [finding.problem for finding in placement.placement_findings([one], guests)]
        if problems:
            yield one["name"], problems[0]
        else:
            valid.append(one)
    rules = [rule for rule in map(affinity.rule, placement.by_rules(valid, guests)["ha_rule"]["config"]) if rule]
    yield from affinity.too_few_nodes(rules, nodes)
    yield from affinity.conflicts(rules)
