# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which backup servers are guests of the cluster, and which of them are still missing."""

from __future__ import annotations

from ...steps.context import SEEN, Data, Run
from ..entry import Entry
from . import guest

# Set by the playbook, which on its own works without a comparison
_PLAY = "__pve_server_guests"
_UNTRUSTED = "Host key verification failed"
# With these, somebody reads the plan
_REVIEWED = ("__pve_planning", "pve_plan_approved", "proxmox_plan")


def entry_of(run: Run, server: str) -> Entry | None:
    """The guest that has the address of a backup server."""
    if server in run.nodes or not run.nodes:
        return None
    node = run.host(run.nodes[0])
    if not node.values.get("pve_guests") or node.values["pve_guest_state"] == "deleted":
        return None
    return guest.items(node).by_address.get(run.host(server).values["pbs_server_address"])


def awaited(run: Run) -> dict[str, Entry]:
    """The servers that cannot be reached, because their guest does not exist yet or SSH does not know its key."""
    alone = run.variables.get(_PLAY) and not run.variables.get("__pve_site")
    found = {}
    for name in run.servers:
        answer = run.host(name).result(SEEN)
        entry = entry_of(run, name) if alone or answer.get("unreachable") else None
        if entry and (alone or _is_unknown(run, answer) or entry.vmid not in _vmids(run)):
            found[name] = entry
    return found


def _is_unknown(run: Run, answer: Data) -> bool:
    """As after a killed run. But the server may also be in service, and then a plan has to compare it."""
    message, reviewed = str(answer.get("msg")), any(name in run.variables for name in _REVIEWED)
    return _UNTRUSTED in message and "has changed" not in message.lower() and not reviewed


def _vmids(run: Run) -> set[int]:
    return {vmid for name in run.nodes for vmid in run.host(name).seen.get("vmids", ())}
