# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The hosts that site.yml goes on without. What concerns them is left to a later run, and this one ends with an error.

To Ansible, they are unreachable from then on, so that no play waits for them again.
"""

from __future__ import annotations

from ...module_utils.lease.lost_node import LOGIN_NEEDS_CLUSTER, advice
from ...module_utils.machine.answer import NodeInfo
from ..guests.phases import inner_servers
from ..install.new_host_key import is_about_host_key
from ..steps.context import SEEN, Host, Run, node_of

REASON = "is offline, so all that concerns it is postponed"


def hosts(run: Run) -> list[str]:
    """None, unless the cluster is complete and quorate, and itself misses each node that cannot be reached."""
    answers = {name: run.host(name).result(SEEN) for name in run.variables["ansible_play_hosts_all"]}
    awaited = inner_servers.awaited(run)
    lost = [name for name, answer in answers.items() if answer.get("unreachable") and name not in awaited]
    nodes = {name: node_of(answers[name]) for name in run.nodes if name in answers and name not in lost}
    if not (lost and nodes and all(node and _in_service(run.host(name), node) for name, node in nodes.items())):
        return []
    members = [one for node in nodes.values() if node for one in node["cluster"]["nodes"]]
    offline = {one["name"] for one in members} - {one["name"] for one in members if one["online"]}
    missed = all(run.host(name).values["pve_host_name"] in offline for name in lost if name in run.nodes)
    return lost if missed else []


def explain(host: Host, error: str) -> str:
    """C(error): why the login has failed."""
    if host.name not in host.run.nodes:
        return f"{host.name} {REASON}: {error}"
    if is_about_host_key(error):
        return f"{host.name} {REASON}: it has another SSH host key. If it was installed anew: {advice(host.name)}"
    if "Permission denied" in error:
        return f"{host.name} {REASON}: {error.rstrip('.')}. {LOGIN_NEEDS_CLUSTER}"
    return f"{host.name} {REASON}: {error.rstrip('.')}. For its guests: {advice(host.name)}"


def _in_service(host: Host, node: NodeInfo) -> bool:
    cluster = node["cluster"]
    if "pve_cluster_name" not in host.values:
        return bool(node["proxmox"]["installed"])
    return bool(cluster["member"] and cluster["quorate"] and not cluster["unfinished"])
