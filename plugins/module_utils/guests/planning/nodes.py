# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Chooses the nodes that the user has left open for new guests."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, field, replace
from functools import partial

from ...core.findings import Finding
from ...core.parsers import MIB
from ...guest_config.config import DEFAULT_MEMORY
from ...guest_config.guest import Guest
from ...guest_config.needs import Needs
from ...guest_config.options import GuestOptions
from ...view.cluster import ClusterView
from ...view.fit import choose_node, list_obstacles
from ..placement import Placement
from .plan import GuestPlan
from .request import GuestRequest


@dataclass(frozen=True)
class NodeChoice:
    """C(nodes) are by VMID. A clone that stays beside its source has none. C(refused): those whose approved node is unfit."""

    nodes: dict[str, str] = field(default_factory=dict)
    findings: list[Finding] = field(default_factory=list)
    refused: set[str] = field(default_factory=set)


def choose_nodes(plans: Sequence[GuestPlan], view: ClusterView, request: GuestRequest | None = None) -> NodeChoice:
    """Also find the guests that are not apart, or for which no memory is left."""
    choice = NodeChoice({plan.vmid: plan.wanted.node for plan in plans if plan.wanted.node})
    if request:
        _keep_planned_nodes(plans, view, request, choice)
    _divert_clones(plans, view, choice)
    placement = Placement(view, view.maintenance)
    # those that have a node come first, so that others can avoid it
    for plan in sorted(plans, key=lambda plan: plan.vmid not in choice.nodes):
        if plan.vmid not in choice.nodes and plan.wanted.clone and not plan.wanted.source:
            choice.findings.extend(_place_beside_source(plan, placement))
            continue
        if plan.vmid not in choice.nodes:
            choice.nodes[plan.vmid] = _choose_node(plan, view, placement)
        choice.findings.extend(_place_on_node(plan, choice.nodes[plan.vmid], placement))
    return choice


def _keep_planned_nodes(
    plans: Sequence[GuestPlan], view: ClusterView, request: GuestRequest, choice: NodeChoice
) -> None:
    """A clone stays beside its source, unless that node is in maintenance."""
    for plan in plans:
        node, source = request.planned_nodes.get(plan.vmid), view.guests.by_vmid.get(plan.wanted.clone)
        is_beside_source = plan.wanted.clone and not (source and source.node in view.maintenance)
        if not node or plan.wanted.node or is_beside_source:
            continue
        reason = _find_objection(plan, view, node)
        if not reason or request.require_planned_nodes:
            choice.nodes[plan.vmid] = node
        if reason and request.require_planned_nodes:
            choice.refused.add(plan.vmid)
            problem = f"the approved plan puts it on {node}, but {reason}"
            choice.findings.append(plan.refuse("node", problem, "Run plan.yml again, and approve the new plan"))


def _find_objection(plan: GuestPlan, view: ClusterView, node: str) -> str:
    """Return why a node cannot take a new guest. If the others lack the same, the checks of the guest say more."""
    if node not in view.nodes.by_name and node not in view.planned.joining:
        return f"{node} is not a member of the cluster"
    needs = _list_needs(plan)
    lacks = [obstacle for obstacle in list_obstacles(view, needs, node) if obstacle.is_certain]
    if lacks and lacks[0].kind in ("offline", "maintenance"):
        return lacks[0].text
    if not lacks and _has_files(view, plan.wanted.list_files().values(), node):
        return ""
    better = _choose_node(plan, view, Placement(view, view.maintenance))
    if better == node or any(obstacle.is_certain for obstacle in list_obstacles(view, needs, better)):
        return ""
    return lacks[0].text if lacks else f"{node} lacks its image or template"


def _list_needs(plan: GuestPlan) -> Needs:
    needs = Needs.of_options(Guest(plan.vmid, plan.kind, ""), plan.wanted)
    return replace(needs, storages=_list_needed_storages(plan.wanted))


def _divert_clones(plans: Sequence[GuestPlan], view: ClusterView, choice: NodeChoice) -> None:
    """Choose a node for the clones of a guest on a node in maintenance. That requires shared storages."""
    shared = {storage.name for storage in view.storages.listed.values() if storage.is_shared}
    placement = Placement(view, view.maintenance)
    for plan in plans:
        source = view.guests.by_vmid.get(plan.wanted.clone)
        if plan.vmid in choice.nodes or source is None or source.node not in view.maintenance:
            continue
        config = view.guests.read_config(source)
        storages = config.list_data_storages()
        if plan.wanted.storage and (plan.wanted.full or not config.is_template):
            storages.add(plan.wanted.storage)
        candidates = filter(partial(_has_storages, view, storages), placement.rank(source.memory))
        node = choose_node(view, Needs.of_config(source.on(""), config), candidates)
        if node and storages <= shared:
            choice.nodes[plan.vmid] = node
            placement.promise(node, source.memory)
        else:
            problem = f"{view.describe_maintenance(source.node)}, and no other node shares the storages of this clone"
            choice.findings.append(plan.refuse("clone", problem, "End the maintenance first"))


def _choose_node(plan: GuestPlan, view: ClusterView, placement: Placement) -> str:
    wanted, needs = plan.wanted, _list_needs(plan)
    ranked = placement.rank(needs.memory, _locate_partners(wanted, placement).values())
    candidates = filter(partial(_has_storages, view, needs.storages), ranked)
    candidates = filter(partial(_has_files, view, wanted.list_files().values()), candidates)
    # without one, the node of this connection has the problems to name
    return choose_node(view, needs, candidates) or view.api.client.node


def _has_storages(view: ClusterView, names: Collection[str], node: str) -> bool:
    if node in view.planned.joining:
        return all(view.storages.get_settled(name).is_enabled_on(node) for name in names)
    return all((node, name) in view.storages.listed for name in names)


def _has_files(view: ClusterView, volumes: Collection[str], node: str) -> bool:
    return all(volume in view.storages.find_files_like(node, volume) for volume in volumes)


def _place_on_node(plan: GuestPlan, node: str, placement: Placement) -> Iterator[Finding]:
    for vmid, partner_node in _locate_partners(plan.wanted, placement).items():
        if partner_node == node:
            yield plan.warn("apart_from", f"guest {vmid} is on the same node, {node}")
    placement.promise(node, _count_memory(plan.wanted))
    placement.nodes[int(plan.vmid)] = node
    percent, limit = placement.percent(node), plan.wanted.overcommit
    if limit and percent > limit:
        problem = f"{percent} % of the memory of {node} would be allocated to guests, {limit} % are allowed"
        yield plan.refuse("overcommit", problem)


def _place_beside_source(plan: GuestPlan, placement: Placement) -> Iterator[Finding]:
    if not plan.wanted.clone.isdecimal():
        return
    source = int(plan.wanted.clone)
    node = placement.nodes.get(source) or placement.templates.get(source)
    if node is None:
        return
    placement.promise(node, _count_memory(plan.wanted))
    placement.nodes[int(plan.vmid)] = node
    for vmid, partner_node in _locate_partners(plan.wanted, placement).items():
        if partner_node == node:
            yield plan.warn("apart_from", f"guest {vmid} is on the same node, {node}", "Set node")
    if plan.wanted.overcommit and placement.percent(node) > plan.wanted.overcommit:
        problem = f"has no effect, because a clone is created on the node of its source, {node}"
        yield plan.warn("overcommit", problem, "Set node")


def _locate_partners(wanted: GuestOptions, placement: Placement) -> dict[str, str]:
    return {vmid: placement.nodes[int(vmid)] for vmid in wanted.apart_from if int(vmid) in placement.nodes}


def _count_memory(wanted: GuestOptions) -> int:
    return (wanted.memory or DEFAULT_MEMORY) * MIB


def _list_needed_storages(wanted: GuestOptions) -> dict[str, str]:
    """Return the storages that a new guest needs, each with an option that names it."""
    options = {}
    for option, storage in wanted.list_storages().items():
        options[storage] = option
    if wanted.source:
        options[wanted.source.storage] = "source.storage"
    return options
