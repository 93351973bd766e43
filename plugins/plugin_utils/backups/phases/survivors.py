# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Backups that have outlived their cluster, as the backup servers list them."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils.backups.guards import Predecessor
from ....module_utils.resources.cluster import KINDS
from ...guests.phases import guest
from ...guests.restore_targets import Listed, listed
from ...steps.context import Host, cached
from ...steps.model import Call, Problem, Work
from ..storages import Storage
from ..survivors import Survivors
from . import backup

_FOUND = "__pve_survivors"


@cached
def guests(host: Host) -> list[Listed]:
    """Those of the inventory."""
    found = guest.items(host)
    items = {kind: [*found.first[kind], *found.late[kind], *guest.listed_as(host, kind)] for kind in guest.KINDS}
    return list({one.vmid: one for one in listed(items)}.values())


@cached
def unconnected(host: Host) -> list[Storage]:
    """The storages of pve_backup_storages that no node has."""
    defined = {one["storage"] for name in host.run.play for one in host.run.host(name).node.get("storage", ())}
    if all(one["storage"] in defined for one in host.values["pve_backup_storages"]):
        return []
    return [one for one in backup.storages_of(host) if one.name not in defined]


def ask(host: Host) -> Work:
    for name in dict.fromkeys(one.server.name for one in unconnected(host)):
        own = [one for one in unconnected(host) if one.server.name == name]
        yield Call(
            {"namespaces": [{"store": one.get("datastore"), "ns": one.get("namespace")} for one in own]}, on=name
        )


def answers(host: Host) -> Iterator[Survivors]:
    results = {one.get("item"): one.get("namespaces", ()) for one in host.result(_FOUND).get("results", ())}
    for storage in unconnected(host):
        place = (storage.get("datastore"), storage.get("namespace"))
        own = [one for one in results.get(storage.server.name, ()) if (one["store"], one["ns"]) == place]
        yield Survivors(storage, own[0] if own else {"error": "no answer"})


def notes(host: Host, created: set[str]) -> Iterator[str]:
    """Yield a C(Problem) for each guest that the modules will refuse once the cluster has the storage, or else a note.

    C(created): subjects of the plan. Only the modules can read the name in a backup, but its notes may have it.
    """
    for found in answers(host) if host.result(_FOUND) else ():
        latest = found.latest()
        for one in (one for one in guests(host) if one.vmid in latest and latest[one.vmid].type == one.type):
            if not created & {f"{kind} {one.vmid}" for kind in guest.KINDS}:
                continue
            title, saved = f"{KINDS[one.type]} {one.vmid} {one.name}".strip(), latest[one.vmid]
            is_other = saved.notes and one.name not in saved.notes
            if is_other or _may_be_empty(host, one):
                yield Predecessor(title, saved).note
            else:
                yield Problem(f"{title} is missing, but has a {saved}. To get it back, run playbooks/restore.yml")


def _may_be_empty(host: Host, missing: Listed) -> bool:
    values = host.values
    is_rebuilt = f"{missing.vmid} {missing.name}".strip() in values.get("pve_guest_rebuild", ())
    is_ignored = str(missing.vmid) in guest.ignored_backups(host).get("ignore_backups", ())
    return is_rebuilt or is_ignored or not values["pve_guest_protect_backups"]
