# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(cluster_links)."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from ..core import wording
from ..core.effects import INTERRUPTS
from ..core.errors import InputError, ProxmoxError, Refused
from ..core.findings import Finding
from ..core.wait import Deadline
from ..machine.machine import Machine
from . import link_plan
from .corosync import parse_conf
from .link_change import ORIGINAL, LinkChange
from .membership import CLUSTER_CONF, read_membership
from .options import LinksOptions
from .plan import index_links

if TYPE_CHECKING:
    from ..definitions.running_module import RunningModule


def change_links(module: RunningModule, machine: Machine, options: LinksOptions, *, predict: bool) -> dict[str, Any]:
    conf = read_membership(machine).known_conf
    nodes = {node.name: index_links(node.links) for node in options.nodes}
    if conf is None:
        if module.check_mode:
            return {"changed": False, "changes": []}
        raise InputError(f"{machine.hostname} is not in a cluster.", hint="Create one with the module cluster.")
    if unknown := [name for name in nodes if name not in conf.nodes]:
        raise Refused([Finding("nodes", f"the cluster '{conf.name}' has no node {name}") for name in unknown])
    wanted = link_plan.wanted_links(conf, nodes, options.variable)
    changes = list(link_plan.changes(conf, wanted))
    original = machine.read(ORIGINAL)
    if original and not changes and all(nodes.get(name) for name in conf.nodes):
        changes = [wording.item("finish", "interrupted change", [INTERRUPTS], kind=link_plan.KIND)]
    if not changes:
        return {"changed": False, "changes": []}
    if predict:
        after = [conf, *link_plan.versions(conf, wanted, parse_conf(original or conf.text))][-1]
    else:
        change = LinkChange(machine, conf, lambda: Deadline(options.timeout))
        try:
            change.run(wanted, options.variable)
        except ProxmoxError as error:
            error.fields["changed"] = change.conf != conf
            raise
        after = change.conf
    diff = {"before_header": CLUSTER_CONF, "after_header": CLUSTER_CONF, "before": conf.text, "after": after.text}
    return {"changed": True, "changes": changes, "diff": diff}
