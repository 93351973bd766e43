# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(cluster_links)."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any

from ..core import identifiers, wording
from ..core.effects import INTERRUPTS
from ..core.errors import InputError, ProxmoxError, Refused
from ..core.findings import Finding
from ..core.wait import Deadline
from ..lease.lock import held
from ..machine.machine import Machine, require_root
from . import link_plan
from .converge import ARGUMENTS as CLUSTER_ARGUMENTS
from .corosync import parse_conf
from .link_change import ORIGINAL, LinkChange
from .membership import CLUSTER_CONF, read_membership
from .plan import Link

if TYPE_CHECKING:
    from ..definitions.running_module import RunningModule

ARGUMENTS: dict[str, Any] = {
    "nodes": {
        "type": "list",
        "elements": "dict",
        "required": True,
        "options": {"name": {"type": "str", "required": True}, "links": CLUSTER_ARGUMENTS["links"]},
    },
    "timeout": {"type": "int", "default": 60},
    "variable": {"type": "str", "default": "links"},
}


def converge(module: RunningModule) -> dict[str, Any]:
    require_root()
    machine, nodes = Machine(), _nodes(module.params["nodes"], module.params["variable"])
    if module.params["timeout"] < 1:
        raise InputError("timeout: expected 1 or more.")
    predicted = _run(module, machine, nodes, predict=True)
    if module.check_mode or not predicted["changed"]:
        return predicted
    # plans again, because the module of a killed run may have been at work until now
    with held(machine, "change of the corosync links", alone=True):
        return _run(module, machine, nodes, predict=False)


def _run(
    module: RunningModule, machine: Machine, nodes: Mapping[str, Mapping[int, Link]], *, predict: bool
) -> dict[str, Any]:
    conf, variable = read_membership(machine).known_conf, module.params["variable"]
    if conf is None:
        if module.check_mode:
            return {"changed": False, "changes": []}
        raise InputError(f"{machine.hostname} is not in a cluster.", hint="Create one with the module cluster.")
    if unknown := [name for name in nodes if name not in conf.nodes]:
        raise Refused([Finding("nodes", f"the cluster '{conf.name}' has no node {name}") for name in unknown])
    wanted = link_plan.wanted_links(conf, nodes, variable)
    changes = list(link_plan.changes(conf, wanted))
    original = machine.read(ORIGINAL)
    if original and not changes and all(nodes.get(name) for name in conf.nodes):
        changes = [wording.item("finish", "interrupted change", [INTERRUPTS], kind=link_plan.KIND)]
    if not changes:
        return {"changed": False, "changes": []}
    if predict:
        after = [conf, *link_plan.versions(conf, wanted, parse_conf(original or conf.text))][-1]
    else:
        change = LinkChange(machine, conf, lambda: Deadline(module.params["timeout"]))
        try:
            change.run(wanted, variable)
        except ProxmoxError as error:
            error.fields["changed"] = change.conf != conf
            raise
        after = change.conf
    diff = {"before_header": CLUSTER_CONF, "after_header": CLUSTER_CONF, "before": conf.text, "after": after.text}
    return {"changed": True, "changes": changes, "diff": diff}


def _nodes(given: Sequence[Mapping[str, Any]], variable: str) -> dict[str, dict[int, Link]]:
    nodes: dict[str, dict[int, Link]] = {}
    findings = []
    for node in given:
        if node["name"] in nodes:
            findings.append(Finding("nodes", f"{node['name']} is listed twice"))
        links = nodes[node["name"]] = {}
        for link in node["links"] or []:
            number, address, priority = link["number"], link["address"], link["priority"]
            problems = {
                f"link {number} is listed twice": number in links,
                f"expected an IP address or a host name, found '{address}'": not identifiers.HOST.fullmatch(
                    address or ""
                ),
                f"expected a priority from 0 to 255, found {priority}": not 0 <= (priority or 0) <= 255,
            }
            findings += [Finding(variable, problem, host=node["name"]) for problem, found in problems.items() if found]
            links[number] = Link(address, priority)
    if findings:
        raise Refused(findings)
    return nodes
