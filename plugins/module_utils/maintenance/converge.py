# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(node_maintenance): everything is asked before the first guest moves."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any

from ..api.connection import Api
from ..ceph.connection import Ceph
from ..cluster.membership import await_quorum, corosync_status
from ..core.changes import judge
from ..core.errors import Timeout
from ..core.findings import Finding
from ..core.wait import Deadline
from ..node.machine import Machine
from .ceph import Daemons
from .drain import Drain, Return
from .guests import Step

ARGUMENTS: dict[str, Any] = {
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    "guests": {"type": "dict", "default": {}},
    "quorum": {"type": "bool", "default": True},
    "accept": {"type": "list", "elements": "str", "default": []},
    "patience": {"type": "int", "default": 600},
    "timeout": {"type": "int", "default": 3600},
}
# They harm nobody if they end
_CONSOLES = {"vncproxy", "vncshell", "termproxy", "spiceproxy", "spiceshell", "aptupdate"}


def converge(module: Any, api: Api, machine: Machine, ceph: Ceph | None) -> dict[str, Any]:
    daemons = Daemons(ceph, machine.hostname) if ceph else None
    work = _enter if module.params["state"] == "present" else _leave
    return work(module, api, machine, daemons)


def _enter(module: Any, api: Api, machine: Machine, daemons: Daemons | None) -> dict[str, Any]:
    params = module.params
    _patiently(module, lambda deadline: _until_idle(api, machine.hostname, deadline))
    drain = Drain(api, machine, params["guests"])
    # without quorum, HA restarts the nodes
    quorum = _quorum(machine, drain.ha) if params["quorum"] or drain.ha else ()
    judge(module, [*quorum, *drain.findings])
    if daemons:
        _patiently(module, lambda deadline: daemons.can_stop(params["accept"], deadline))
    held = daemons is not None and daemons.flagged
    hold = daemons is not None and bool(daemons.osds) and not held
    if not module.check_mode:
        drain.carry_out(params["patience"], params["timeout"])
        if hold and daemons:
            daemons.hold()
    return _result(drain.changed or hold, drain.steps, drain.kept, active=drain.active or held)


def _leave(module: Any, api: Api, machine: Machine, daemons: Daemons | None) -> dict[str, Any]:
    params = module.params
    # after a boot, Proxmox VE starts guests itself
    _patiently(module, lambda deadline: _until_idle(api, machine.hostname, deadline))
    back = Return(api, machine)
    judge(module, back.findings)
    held = daemons is not None and daemons.flagged
    if not module.check_mode:
        if daemons:
            daemons.release(params["accept"], Deadline(params["patience"]))
        back.carry_out(params["timeout"])
    return _result(back.changed or held, back.steps, [], active=back.active or held)


def _patiently(module: Any, wait: Any) -> None:
    """In check mode, there is no wait, and no error about what may be over when the run gets there."""
    try:
        wait(Deadline(0 if module.check_mode else module.params["patience"]))
    except Timeout as error:
        if not module.check_mode:
            raise
        module.warn(str(error))


def _until_idle(api: Api, node: str, deadline: Deadline) -> None:
    """Backups, migrations and other tasks on the node."""

    def running() -> tuple[bool, str]:
        rows = api.client.get(f"/nodes/{node}/tasks", source="active")
        # a task stays in this list for a moment after its end
        rows = [row for row in rows if row["type"] not in _CONSOLES and not row.get("endtime")]
        names = [f"{row['type']} {row.get('id') or ''}".strip() for row in rows]
        return not rows, ", ".join(names)

    deadline.until(f"the tasks on {node} to end", running, interval=2)


def _quorum(machine: Machine, ha: bool) -> Iterator[Finding]:
    conf, quorum = await_quorum(machine, 0).conf, corosync_status(machine)[1]
    if conf is None or quorum is None or len(conf.nodes) < 2:
        return
    others = quorum["total"] - conf.nodes[machine.hostname].votes
    needed = quorum["expected"] // 2 + 1
    if others < needed:
        problem = f"without {machine.hostname}, the cluster has {others} votes, and needs {needed} for quorum"
        hint = "remove their HA resources first" if ha else "set quorum: false (pve_upgrade_quorum)"
        yield Finding("", problem, f"Bring the other nodes back. If there are only two, {hint}")


def _result(changed: bool, steps: Sequence[Step], kept: Sequence[int], *, active: bool) -> dict[str, Any]:
    return {
        "changed": changed or bool(steps),
        "changes": [step.summary() for step in steps],
        "kept": list(kept),
        "active": active,
        "diff": {
            "before": {step.guest.title: step.guest.row["node"] for step in steps},
            "after": {step.guest.title: step.target or step.action for step in steps},
        },
    }
