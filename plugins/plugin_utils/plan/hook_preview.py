# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs the hooks with C(plan: true) in check mode, after the comparison. C(hook_lines.py) puts the results into the plan."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from dataclasses import asdict, replace

from ansible.errors import AnsibleError

from ..catalog.registry import POSITION
from ..common import hooks as files
from ..hooks import check_mode, inputs, journal, masking, private_files
from ..hooks.phases import hooks
from ..steps.context import Data, Host
from ..steps.model import Call, Phase, Work
from . import comparison

PHASE = Phase("hook_preview")
_SERVER_PACKAGE = "proxmox-backup-server"


@PHASE.decision
def wanted(host: Host) -> bool:
    run = host.run
    return journal.is_observed() and any(
        comparison.declared_hooks(run.host(name)) and ready(run.host(name)) for name in run.play
    )


def _is_ready(host: Host, step: str) -> bool:
    """Return whether the host has the software and the cluster that a hook at this place can count on."""
    node, position = host.seen, POSITION[step]
    if host.name in host.run.nodes:
        if position > POSITION["before_host.tasks"] and not node["proxmox"]["installed"]:
            return False
        joins = "pve_cluster_name" in host.values and not node["cluster"]["member"]
        if position > POSITION["before_cluster.tasks"] and joins:
            return False
    if host.name in host.run.servers and position > POSITION["before_backup_server.tasks"]:
        return bool(node["packages"][_SERVER_PACKAGE])
    return True


def _planned(host: Host) -> Iterator[tuple[str, Data]]:
    """Yield the hooks that take part in the plan, each with the text of its line."""
    for moment in files.MOMENTS:
        for hook in host.values.get(files.VARIABLE, ()):
            if hook.get("plan") and hook.get(moment):
                # the comparison has reported that
                with contextlib.suppress(OSError):
                    file = files.path(hook, host.values.read("inventory_dir").value)
                    yield hooks.describe(hook, moment, file), {**hook, "file": file}


@PHASE.decision
def ready(host: Host) -> list[Data]:
    """Return the items for the loop of the preview, in the order of the run."""
    planned, lines = dict(_planned(host)), comparison.declared_hooks(host)
    items = {}
    for line in lines:
        step, text = line["id"], line["change"]
        if text in planned and _is_ready(host, step):
            # as in the run, hosts with the same list share a task that has run_once
            among = [other["change"] for other in lines if other["id"] == step]
            hook = planned[text]
            items[text] = {**hooks.observed(hook, step, text, hook["file"]), "among": among, "preview": True}
            items[text]["file"] = hooks.PREVIEWED
    return list(items.values())


@PHASE.decision
def simulates(host: Host) -> bool:
    """Ansible asks this before the conditions of each task of a preview."""
    definition, variables, loader = journal.get_definition(), host.run.variables, host.run.loader
    if host.run.check_mode:
        return True
    follows_changes = host.name in definition.changed_hosts or bool(host.result(comparison.COMPARED).get("planned"))
    reason = check_mode.find_reason(definition, variables, loader, follows_changes=follows_changes)
    if reason:
        whole = replace(definition, texts=[*definition.texts, *definition.controls])
        journal.add_inputs(host.name, replace(inputs.Tracer(whole, variables, loader).trace(), held=reason))
    return not reason


@PHASE.decision
def shows_diff(host: Host) -> bool:
    """Ansible asks this for each task of such a hook, and for each of its items. The answer is also noted for the callback."""
    definition, variables, loader = journal.get_definition(), host.run.variables, host.run.loader
    if journal.add_inputs(host.name, inputs.Tracer(definition, variables, loader).trace()).secret:
        return False
    try:
        arguments = inputs.render_arguments(definition.paths, variables, loader)
        delegate = inputs.render(definition.delegate, variables, loader)
    except AnsibleError:
        return False
    private = journal.get_private_paths(str(delegate or host.name), definition.made_private)
    return not private_files.has_private_diff(definition.module, arguments, private)


@PHASE.decision
def has_changed(host: Host) -> bool:
    return any(row["has_run"] for row in host.answer("hook_preview.outcomes").get("outcomes", ()))


@PHASE.step(reads=True)
def outcomes(host: Host) -> Work:
    found = journal.get_outcomes(host.name)
    if found is None:
        return
    shown = masking.without_secrets(found, host.run.variables, host.run.loader)
    previewed = [{"id": item["step"], "change": item["text"]} for item in ready(host)]
    yield Call(returns={"hooks": previewed, "outcomes": [asdict(outcome) for outcome in shown]})
