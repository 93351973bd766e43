# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(accept_canary)."""

from __future__ import annotations

import contextlib
import time

from ansible.module_utils.basic import AnsibleModule

from ...api.connection import Api
from ...ceph.connection import Ceph
from ...core import wording
from ...core.errors import InputError
from ...core.findings import missing
from ...definitions.operation import Result
from ...definitions.option import read_options
from ...gate.on_cluster import OnCluster
from ...lease.lock import held
from ...machine.machine import Machine
from ...view.cluster import ClusterView
from ..canary import Canary
from ..options import CanaryOptions


def _act(canary: Canary, options: CanaryOptions) -> None:
    action, node = options.action, options.node or ""
    if action == "create":
        canary.create(node, options.storage, options.bridge, options.spare_vmid, kvm=options.kvm)
    elif action == "start":
        if canary.node != node:
            # its live migration has failed, which says nothing about this node
            canary.stop()
            canary.migrate(node)
        canary.restart()
    elif action == "migrate":
        canary.migrate(node)
    elif action == "backup":
        canary.back_up(options.storage or "")
    elif action == "restore":
        canary.restore(options.spare_vmid)
    else:
        canary.protect(options.timeout)


class AcceptCanary(OnCluster):
    module = "accept_canary"
    options = CanaryOptions
    relations = {
        "required_if": [
            *(("action", name, ["node"]) for name in ("create", "start", "migrate")),
            ("action", "backup", ["storage"]),
        ]
    }
    with_ceph = False

    def work(self, module: AnsibleModule, api: Api, machine: Machine, ceph: Ceph | None) -> Result:
        options = read_options(CanaryOptions, module.params)
        nodes = ClusterView(api).nodes.by_name
        if options.node is not None and options.node not in nodes:
            raise InputError(f"node: {missing('node', options.node, nodes)}.")
        api.patience = options.timeout
        canary, seconds, source = Canary(api, machine), None, None
        with contextlib.nullcontext() if module.check_mode else held(machine, "acceptance"):
            if not module.check_mode:
                source, began = canary.node if options.action == "migrate" else None, time.monotonic()
                if source is None or source != options.node:
                    _act(canary, options)
                    seconds = round(time.monotonic() - began, 1)
        changed = module.check_mode or seconds is not None
        where = f" {'to' if options.action == 'migrate' else 'on'} {options.node}" if options.node else ""
        verb = "back up" if options.action == "backup" else options.action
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
