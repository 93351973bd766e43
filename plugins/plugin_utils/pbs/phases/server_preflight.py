# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The checks of the backup servers before they are changed."""

from __future__ import annotations

from ....module_utils.interfaces import stack
from ...guests.phases import inner_servers
from ...preflight import server
from ...steps.context import Host, node_of
from ...steps.model import Call, Note, Phase, Problem, Work

PHASE = Phase("server_preflight", hosts="servers", tags=["preflight"], compared=False)
_PACKAGE = "proxmox-backup-server"


@PHASE.decision
def wanted(host: Host) -> bool:
    """A node has had its checks, and a guest has no hardware. A plan installs no Python."""
    run = host.run
    if "backup_server" in run.variables["ansible_skip_tags"] or host.name in run.nodes:
        return False
    if "__pve_planning" in run.variables and not host.seen:
        return False
    return inner_servers.entry_of(run, host.name) is None


@PHASE.step(reads=True)
def verdict(host: Host) -> Work:
    values, result = host.values, host.result("__pve_preflight_facts")
    declared = {
        **values.pick(requirements="pve_preflight_requirements", overrides="pve_preflight_overrides"),
        "interfaces": stack.of_config(values["pbs_server_interfaces"]),
        "hooks": bool(values.get("pve_task_hooks")),
        "network_state": values["pbs_server_network_state"],
        "devices": [
            device for one in values["pbs_server_disks"] for device in (*one["devices"], *(one.get("special") or ()))
        ],
    }
    installed = bool(node_of(host.answer("server_preflight.read")).get("packages", {}).get(_PACKAGE))
    found = server.judge(host.name, result, declared, installed=installed)
    yield from (Note(str(one)) for one in found.warnings)
    yield Call(returns={"refusals": [str(one) for one in (*found.errors, *found.failures)]})


@PHASE.step("node_info", reads=True)
def read(host: Host) -> Work:
    if "facts" in host.result("__pve_preflight_facts"):
        yield Call({"gather": ["packages"], "packages": [_PACKAGE]})


@PHASE.step(reads=True)
def refusal(host: Host) -> Work:
    if refusals := host.answer("server_preflight.verdict").get("refusals"):
        yield from map(Problem, [*refusals, "To accept a failed check: 'pve_preflight_overrides: {NAME: REASON}'"])
