# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the modules for monitors, managers and metadata servers have in common: check mode and result."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, TypeVar

from ansible.module_utils.basic import AnsibleModule

from ..api.client import Client, local_session
from ..core.effects import Change, Declared
from ..core.errors import NotInstalled
from ..core.wait import Deadline
from ..definitions.option import read_options
from ..machine.machine import Machine, require_root
from . import conf, connection
from .node import FIRST_MONITOR, NO_MONITOR, CephNode, Daemon
from .options import DaemonOptions

Options = TypeVar("Options", bound=DaemonOptions)
# Shorter than a wait: a command without an answer is repeated
ASK_SECONDS = 15.0
_VERBS = {"key": "create the key of", "conf": "update ceph.conf for"}


def node(module: AnsibleModule) -> CephNode:
    """This node, asked as root."""
    return CephNode(
        Machine(),
        Client(local_session(), local=True),
        lambda: connection.Ceph.from_module(module, ASK_SECONDS),
        Deadline(read_options(DaemonOptions, module.params).timeout),
        module.warn,
    )


def converge(
    module: AnsibleModule,
    options: Options,
    title: str,
    daemon: Callable[[CephNode, str, Options], Daemon],
    connect: Callable[[AnsibleModule], CephNode],
) -> dict[str, Any]:
    """The state of C(daemon(node, ident, options)) is in the result under C(title)."""
    require_root()
    here = connect(module)
    ident, present = options.name or here.name, options.state == "present"
    if missing := _missing(here, title):
        problem, hint = missing
        if not present:
            return _result(title, None, None, [])
        if not module.check_mode:
            raise NotInstalled(f"{here.name}: {problem}", hint=hint)
        module.warn(f"{here.name}: {problem} The plan for the {title} {ident} assumes a new cluster.")
        return _result(title, None, {"name": ident}, ["create"])
    try:
        one = daemon(here, ident, options)
        work = one.present if present else one.absent
        before, after, steps = work(check=module.check_mode)
    finally:
        here.close()
    old = before.view() if before.here else None
    if module.check_mode and steps:
        return _result(title, old, {"name": ident, "running": True, "enabled": True} if present else None, steps)
    return _result(title, old, after.view() if present else None, steps)


def _missing(here: CephNode, title: str) -> tuple[str, str] | None:
    """(what a daemon needs and this node does not have yet, what to do)."""
    root = here.machine.root
    if not connection.installed(root):
        return "Ceph is not installed.", "Install it with the role pve_ceph."
    if not connection.initialized(root):
        return f"Ceph is not initialized (no fsid in {conf.PATH}).", "Initialize it with baremetal.proxmox.ceph_init."
    if title != "monitor" and not connection.has_monitors(root):
        return NO_MONITOR, FIRST_MONITOR
    return None


def _result(title: str, before: Any, after: Any, steps: list[str]) -> dict[str, Any]:
    result = {
        "changed": bool(steps),
        title: after,
        "actions": steps,
        "diff": {"before": {title: before}, "after": {title: after if steps else before}},
    }
    return Declared(
        result, *(Change(_VERBS.get(action, action), "MDS" if title == "mds" else title) for action in steps)
    )
