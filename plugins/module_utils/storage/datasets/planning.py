# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Decides what happens to the datasets of a host, and in which order. It changes nothing."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, field, replace

from ...core import awaited, variables
from ...core.effects import INTERRUPTS
from ...core.findings import Finding, listed, missing
from ...machine.machine import Machine
from . import differences, mounting, properties
from .declared import Wanted, belongs_to_guest, parent_of, pool_of
from .differences import Properties
from .steps import Create, Destroy, Update, run_zfs
from .tree import Dataset, Tree, read_properties, read_tree
from .users import Users

# With these values, programs that use the dataset fail from then on
_RESTRICTIONS = {("readonly", "on"), ("exec", "off"), ("devices", "off"), ("volmode", "none")}


@dataclass(frozen=True)
class Expectations:
    """What earlier steps of a run will have done, or have tried."""

    new_pools: Collection[str] = ()
    imported_pools: Collection[str] = ()
    removed_storages: Collection[str] = ()


@dataclass
class Plan:
    """C(present): the datasets now. C(future): after the steps."""

    present: Tree
    future: Tree
    steps: list[Create | Update | Destroy] = field(default_factory=list)
    findings: list[Finding] = field(default_factory=list)


def plan_datasets(
    machine: Machine, items: Sequence[Wanted], may_destroy: Collection[str], expected: Expectations
) -> Plan:
    present = read_tree(machine)
    plan = Plan(present, present)
    new_pools = sorted({*expected.new_pools} - {*present.datasets, *expected.imported_pools})
    for pool in new_pools:
        plan.future = plan.future.after(Wanted(pool))
    users = Users(machine, expected.removed_storages, new_pools)
    current = _read_declared(machine, items, present)

    for item in sorted(items, key=lambda one: one.name, reverse=True):
        if item.absent and item.name in present.datasets:
            _plan_destruction(plan, users, item, current[item.name], may_destroy)
    waiting: list[Create | Update] = []
    for item in _with_parents([one for one in items if not one.absent], plan.future):
        if pool_of(item.name) not in plan.future.datasets:
            plan.findings.append(_describe_missing_pool(item, plan.future, expected))
        elif step := _compare(machine, plan, item, current):
            waiting.append(step)
    _schedule(plan, users, waiting)
    return plan


def _read_declared(machine: Machine, items: Sequence[Wanted], present: Tree) -> dict[str, Properties]:
    """Return all properties of the declared datasets that exist, and of their pools."""
    names = {name for item in items for name in (item.name, pool_of(item.name))} & present.datasets.keys()
    found = read_properties(machine, "all", sorted(names)) if names else {}
    for item in items:
        quotas = ",".join(filter(properties.is_owner_quota, item.values))
        if quotas and item.name in found:
            found[item.name] |= read_properties(machine, quotas, [item.name]).get(item.name, {})
    return dict(found)


def _with_parents(items: Sequence[Wanted], tree: Tree) -> list[Wanted]:
    """Return the items and their missing ancestors, each after its parent."""
    by_name = {item.name: item for item in items}
    for item in items:
        name = parent_of(item.name)
        while pool_of(name) in tree.datasets and name not in tree.datasets:
            by_name.setdefault(name, Wanted(name))
            name = parent_of(name)
    return [by_name[name] for name in sorted(by_name)]


def _describe_missing_pool(item: Wanted, tree: Tree, expected: Expectations) -> Finding:
    pool = pool_of(item.name)
    if pool in expected.imported_pools:
        finding = item.finding("", f"cannot be compared before the pool {pool} is imported")
        return replace(finding, pending=True, awaits=awaited.phases("storage.disks", "backup_server.disks"))
    problem = missing("ZFS pool", pool, [name for name in tree.datasets if not parent_of(name)])
    finding = item.finding(
        "name", problem, f"Import it, or declare it in {variables.name('new_pools', 'pve_storage_local')}"
    )
    return replace(finding, pending=True, absent=f"dataset {pool}", awaits=awaited.HOOKS)


def _compare(machine: Machine, plan: Plan, item: Wanted, current: dict[str, Properties]) -> Create | Update | None:
    """Return the step that an item needs, if any, and add what speaks against it to the plan."""
    step: Create | Update
    dataset, volsize = plan.future.datasets.get(item.name), item.values.get("volsize")
    if dataset is None:
        step = Create(item)
        findings = [*differences.check_creation(item), *_check_parent(item, plan.future)]
    elif item.name in current:
        step = Update(*differences.find_differences(machine, item, current[item.name]))
        findings = list(differences.check_update(step.item, current[item.name]))
        volsize = current[item.name]["volsize"].value if dataset.is_volume else None
        if dataset.place and not dataset.is_mounted:
            reason = "its key is not loaded" if dataset.is_locked else "see 'zfs mount'"
            plan.findings.append(item.finding("", f"is not mounted on {dataset.place}: {reason}", warning=True))
    else:
        # the root dataset of a new pool
        step = Update(Wanted(item.name, {name: value for name, value in item.values.items() if value is not None}))
        findings = []
    if isinstance(step, Update) and not step.item.values:
        return None
    if not findings and pool_of(item.name) in current:
        findings += differences.check_with_zfs(machine, step.item, current[pool_of(item.name)], volsize)
    plan.findings += findings
    return step


def _check_parent(item: Wanted, tree: Tree) -> Iterator[Finding]:
    parent = tree.datasets.get(parent_of(item.name))
    if parent and parent.is_volume:
        yield item.finding("", f"its parent {parent.name} is a volume")
    elif parent and parent.is_locked:
        yield item.finding("", f"the key of {parent.name} is not loaded", "Run 'zfs load-key'")


def _schedule(plan: Plan, users: Users, waiting: list[Create | Update]) -> None:
    """Outer directories are mounted before inner ones. A dataset that is in the way of another one moves first."""
    final = plan.future
    for step in waiting:
        final = final.after(step.item)
    waiting = sorted(waiting, key=lambda step: (final.datasets[step.item.name].place, step.item.name))
    while waiting:
        step, obstacles = _choose_next(plan, users, waiting)
        waiting.remove(step)
        option = "properties.mountpoint" if "mountpoint" in step.item.values else ""
        hint = "Choose another mountpoint, or move what is in the way first"
        plan.findings += [step.item.finding(option, problem, hint) for problem in obstacles[:1]]
        plan.findings += _warn_of_next_boot(users, plan.future, step.item)
        after = plan.future.after(step.item)
        plan.steps.append(_with_effects(step, plan.future, after) if isinstance(step, Update) else step)
        plan.future = after


def _choose_next(plan: Plan, users: Users, waiting: Sequence[Create | Update]) -> tuple[Create | Update, list[str]]:
    """Return the first step that is possible, or else the first one with its obstacles."""
    blocked = []
    for step in waiting:
        parent = parent_of(step.item.name)
        if parent and parent not in plan.future.datasets:
            continue
        obstacles = list(mounting.describe_obstacles(users, plan.present, plan.future, plan.future.after(step.item)))
        if not obstacles:
            obstacles = list(_describe_remounts(users, plan.future, step.item))
        if not obstacles:
            return step, []
        blocked.append((step, obstacles))
    return blocked[0]


def _describe_remounts(users: Users, tree: Tree, item: Wanted) -> Iterator[str]:
    after = tree.after(item)
    for dataset in mounting.list_remounted(tree, item):
        if after.datasets[dataset.name].place == dataset.place:
            yield from (f"would unmount {dataset.name}, but {reason}" for reason in users.describe(dataset))


def _warn_of_next_boot(users: Users, tree: Tree, item: Wanted) -> Iterator[Finding]:
    dataset = tree.datasets.get(item.name)
    if dataset and dataset.place and item.values.get("canmount") == "noauto":
        for reason in list(users.describe(dataset))[:1]:
            problem = f"{item.name} will not be mounted at the next boot, but {reason}"
            yield item.finding("properties.canmount", problem, warning=True)


def _with_effects(step: Update, before: Tree, after: Tree) -> Update:
    moved = mounting.list_moved(before, after)
    unmounts = any(before.datasets[name].is_mounted for name in moved)
    unmounts = unmounts or bool(mounting.list_remounted(before, step.item))
    restricts = bool(_RESTRICTIONS & step.item.values.items())
    return replace(
        step,
        effects=(INTERRUPTS,) if unmounts or restricts else (),
        stays=not moved,
        mounts=step.item.name in moved and after.datasets[step.item.name].is_mounted,
    )


def _plan_destruction(
    plan: Plan, users: Users, item: Wanted, current: Properties, may_destroy: Collection[str]
) -> None:
    dataset = plan.future.datasets[item.name]
    rows = run_zfs(users.machine, "list", "-Hp", "-t", "snapshot", "-d", "1", "-o", "name,userrefs", item.name)
    holds = dict(line.split("\t") for line in rows.splitlines())
    reasons = list(_describe_dependents(plan.future, users, dataset))
    reasons += [f"{snapshot} has a hold" for snapshot, count in holds.items() if count != "0"]
    contents = f"{differences.describe_size(current['used'])}, snapshots: {len(holds)}"
    if reasons:
        plan.findings.append(item.finding("", f"not destroyed, because {reasons[0]}"))
    elif item.name not in may_destroy:
        hint = f"To destroy it with its data, {variables.advise_consent('allow_remove', item.name)}"
        plan.findings.append(item.finding("", f"has state: absent, but exists ({contents})", hint))
    plan.steps.append(Destroy(item, dataset.is_mounted, bool(holds), contents))
    plan.future = plan.future.without(item.name)


def _describe_dependents(tree: Tree, users: Users, dataset: Dataset) -> Iterator[str]:
    children = [one.name for one in tree.below(dataset.name) if one.name != dataset.name]
    if volumes := list(filter(belongs_to_guest, children)):
        yield f"it holds volumes of guests, such as {volumes[0]}"
    yield from users.describe(dataset)
    if children:
        yield f"it has children that are not absent: {listed(children[:5])}"
    for other in tree.datasets.values():
        if other.origin.startswith(f"{dataset.name}@"):
            yield f"{other.name} is a clone of it"
    if dataset.is_mounted and dataset.mountpoint == "legacy":
        yield f"it is mounted on {dataset.place}, and ZFS does not unmount a legacy mount"
    if dataset.is_mounted:
        for mount in mounting.list_mounts_in(tree, dataset.place, [dataset.name]):
            yield f"{mount} is mounted inside it"
