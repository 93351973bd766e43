# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(accept_canary)."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Mapping
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ...api.connection import Api
from ...ceph.connection import Ceph
from ...core import identifiers, wording
from ...core.errors import InputError
from ...core.findings import missing
from ...definitions.operation import Result
from ...gate.on_cluster import OnCluster
from ...lease.lock import held
from ...machine.machine import Machine
from ...restore.session import SPARE_VMID
from ...view.cluster import ClusterView
from ..canary import Canary

_ACTIONS = ("create", "start", "migrate", "backup", "restore", "protect")


def _act(canary: Canary, params: Mapping[str, Any]) -> None:
    action, node = params["action"], params["node"]
    if action == "create":
        canary.create(node, params["storage"], params["bridge"], params["spare_vmid"], kvm=params["kvm"])
    elif action == "start":
        if canary.node != node:
            # its live migration has failed, which says nothing about this node
            canary.stop()
            canary.migrate(node)
        canary.restart()
    elif action == "migrate":
        canary.migrate(node)
    elif action == "backup":
        canary.back_up(params["storage"])
    elif action == "restore":
        canary.restore(params["spare_vmid"])
    else:
        canary.protect(params["timeout"])


class AcceptCanary(OnCluster):
    module = "accept_canary"
    arguments = {
        "action": {"type": "str", "choices": list(_ACTIONS), "required": True},
        "node": {"type": "str"},
        "storage": {"type": "str"},
        "bridge": {"type": "str"},
        "kvm": {"type": "bool", "default": True},
        "spare_vmid": {"type": "int", "default": SPARE_VMID},
        "timeout": {"type": "int", "default": 600},
    }
    relations = {
        "required_if": [*(("action", name, ["node"]) for name in _ACTIONS[:3]), ("action", "backup", ["storage"])]
    }
    with_ceph = False

    def work(self, module: AnsibleModule, api: Api, machine: Machine, ceph: Ceph | None) -> Result:
        params = module.params
        nodes = ClusterView(api).nodes
        if params["node"] is not None and params["node"] not in nodes:
            raise InputError(f"node: {missing('node', params['node'], nodes)}.")
        for option in (name for name in ("storage", "bridge") if params[name] is not None):
            identifiers.require(option, params[option], r"[A-Za-z][\w.-]*", f"the name of a {option}")
        api.patience = params["timeout"]
        canary, seconds, source = Canary(api, machine), None, None
        with contextlib.nullcontext() if module.check_mode else held(machine, "acceptance"):
            if not module.check_mode:
                source, began = canary.node if params["action"] == "migrate" else None, time.monotonic()
                if source is None or source != params["node"]:
                    _act(canary, params)
                    seconds = round(time.monotonic() - began, 1)
        changed = module.check_mode or seconds is not None
        where = f" {'to' if params['action'] == 'migrate' else 'on'} {params['node']}" if params["node"] else ""
        verb = "back up" if params["action"] == "backup" else params["action"]
        return {
            "changed": changed,
            "changes": [wording.item(verb, f"the canary{where}")] if changed else [],
            "diff": {"prepared": f"{verb} the canary{where}\n" if changed else ""},
            "seconds": seconds,
            "source": source,
        }

    documentation = """
short_description: Start, migrate, back up and restore a canary guest
description:
  - The canary is a VM with 128 MiB of memory and no system. A cluster has at most one, and
    M(baremetal.proxmox.accept_cleanup) removes it with its backups. No other guest is touched.
  - These are tests, so each call acts again. Only a migration to where the canary is does nothing.
extends_documentation_fragment:
  - baremetal.proxmox.node
  - baremetal.proxmox.internal
options:
  action:
    description:
      - V(create) replaces an earlier canary. V(start) stops it first, and moves it to O(node) if it is elsewhere.
      - V(restore) starts a copy from its backup, as M(baremetal.proxmox.guest_drill) does. V(protect) hands it to HA.
  node:
    description: Where it is created or started, or where it migrates to.
  storage:
    description: The storage for its disk of 1 GiB, or for its backup. Without one, it has no disk.
  bridge:
    description: The bridge for its network device, whose link is down. Without one, it has none.
  kvm:
    description: Whether the canary uses hardware virtualization.
  spare_vmid:
    description: First VMID to try for the canary and its restored copy.
  timeout:
    description: Seconds for each task, and for HA.
"""
    examples = """
- name: Create the canary
  baremetal.proxmox.accept_canary: {action: create, node: pve1, storage: vms, bridge: vmbr0}
  run_once: true
"""
    returns = """
changes:
  description: What was done.
  returned: success
  type: list
  elements: dict
seconds:
  description: How long it took. Null if nothing was done.
  returned: success
  type: float
source:
  description: The node that it has migrated from.
  returned: success
  type: str
"""
