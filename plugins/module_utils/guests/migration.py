# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(guest_migrate). Most refusals only come from the task, so what can be known is asked before any guest moves."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator
from functools import partial
from typing import Any

from ..api.connection import Api
from ..backups.replication.readiness import Readiness
from ..core.errors import InputError
from ..core.findings import Finding, missing
from ..definitions.changes import judge
from ..definitions.option import as_arguments
from ..guest_config.guest import Guest
from ..resources.actions import about, find_named
from ..view.cluster import ClusterView
from ..view.ha import UNSETTLED
from . import convoy
from .migration_plan import Migration, choose_migration, list_refusals
from .move import await_migration
from .options.operations import MigrateOptions
from .placement import Placement


def migrate_guests(module: Any, options: MigrateOptions, api: Api) -> dict[str, Any]:
    seconds, source, view = options.timeout, options.all_of, ClusterView(api)
    jobs = Readiness(api, retry=not module.check_mode)
    targets = {str(item.vmid): item.node for item in options.guests}
    # one that is on its target may be about to leave it
    concerned = [
        guest
        for guest in view.guests.by_vmid.values()
        if (guest.vmid in targets or guest.node == source) and not view.nodes.is_offline(guest.node)
        if guest.node != targets.get(guest.vmid) or guest.ha_state in UNSETTLED
    ]
    if [guest for guest in concerned if await_migration(view, guest, seconds)]:
        view = view.fresh()
    found, findings = find_named(view, [as_arguments(item) for item in options.guests])
    plan = partial(Migration, view, jobs, may_restart=options.restart)
    migrations = [plan(guest, item["node"], item.get("storage")) for guest, item in found if guest.node != item["node"]]
    for migration in migrations:
        migration.take_space()
        findings += _refuse_recall(migration) or _refuse_lost_backups(migration)
    if source is not None:
        migrations += _spread(view, source, targets, plan)
    moves = []
    for migration in migrations:
        findings += migration.findings
        if not list_refusals(migration.findings):
            moves.append(migration.move)
    judge(module, findings)
    if not module.check_mode:
        convoy.Convoy(options).each(view, moves, lambda one: one.carry_out(api, seconds))
    return {
        "changed": bool(moves),
        "changes": [one.summary() for one in moves],
        "diff": {
            "before": {one.guest.title: one.guest.node for one in moves},
            "after": {one.guest.title: one.target for one in moves},
        },
    }


def _refuse_recall(migration: Migration) -> list[Finding]:
    guest, target = migration.guest, migration.target
    if list_refusals(migration.findings) or not migration.status.is_managed:
        return []
    if group := migration.view.ha.find_recalling_group(guest.sid, target):
        problem = f"{group} keeps {guest.title} on other nodes than {target}"
        return about(guest, [Finding("node", problem, "Change the group first")])
    return []


def _refuse_lost_backups(migration: Migration) -> list[Finding]:
    """For a guest whose target the user has chosen. Emptying a node may be a repair, so that only gets the warning."""
    if list_refusals(migration.findings):
        return []
    lacks = [obstacle for obstacle in migration.obstacles if obstacle.kind == "backup job"]
    return about(migration.guest, [Finding("node", lack.text, lack.hint) for lack in lacks])


def _spread(
    view: ClusterView, node: str, others: Collection[str], plan: Callable[[Guest, str], Migration]
) -> Iterator[Migration]:
    """For all guests of a node but C(others). If no node can take a guest, the findings will be those of one."""
    if not view.nodes.is_online(node):
        raise InputError(
            f"all_of: {f'{node} is offline' if node in view.nodes.by_name else missing('node', node, view.nodes.by_name)}."
        )
    if view.nodes.online == [node]:
        raise InputError(f"all_of: no other node than {node} is online.")
    guests = [guest for guest in view.guests.by_vmid.values() if guest.node == node and guest.vmid not in others]
    if not guests:
        return
    places = Placement(view, [node, *view.maintenance])
    if not places.memory:
        reasons = "; ".join(filter(None, map(view.describe_maintenance, view.maintenance)))
        raise InputError(f"all_of: no other node can take guests: {reasons}.")
    for guest in guests:
        migration = choose_migration(plan(guest, target) for target in places.rank(guest.memory))
        places.promise(migration.target, guest.memory)
        migration.take_space()
        yield migration
