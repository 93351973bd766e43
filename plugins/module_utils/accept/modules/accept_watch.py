# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(accept_watch)."""

from __future__ import annotations

import contextlib
import threading
from collections.abc import Callable

from ansible.module_utils.basic import AnsibleModule

from ...api.client import Client
from ...api.connection import Api
from ...ceph.connection import Ceph
from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ...machine.machine import Machine, require_root
from .. import reset, scratch_pool
from ..background import Background
from ..options import WatchOptions

# For the probes to start and to end
_MARGIN_SECONDS = 120


class AcceptWatch(Operation):
    module = "accept_watch"
    options = WatchOptions

    def converge(self, module: AnsibleModule) -> Result:
        require_root()
        options = read_options(WatchOptions, module.params)
        if module.check_mode:
            return {"changed": False}
        watch = Background(Machine(), "watch")
        limit = reset.ONSET_SECONDS + max(options.timeout, 0) + _MARGIN_SECONDS
        if options.step == "collect":
            return {"changed": False, **watch.result(limit)}
        ceph = Ceph.from_module(module)

        def observe(ready: Callable[[], None], _ended: threading.Event) -> Result:
            machine = Machine()
            with contextlib.closing(Api(Client.local(timeout=10))) as api:
                if not options.with_guests:
                    reset.require_spare(api, machine, options.node)
                pooled = ceph if ceph and scratch_pool.exists(ceph) else None
                return reset.observe(api, machine, pooled, options.node, options.timeout, ready)

        watch.start(observe, limit)
        return {"changed": False, "watching": True}

    documentation = """
short_description: Measure what the reset of another node interrupts
description:
  - Waits for O(node) to go down, and measures the time until it, the cluster's file system, the pool of
    M(baremetal.proxmox.accept_pool) and the canary of M(baremetal.proxmox.accept_canary) are back.
extends_documentation_fragment:
  - baremetal.proxmox.node
  - baremetal.proxmox.internal
"""
    examples = """
- name: Watch the reset
  baremetal.proxmox.accept_watch: {step: begin, node: pve3}
  delegate_to: pve1
"""
    returns = """
watching:
  description: Whether the observation has begun.
  returned: with O(step=begin), except in check mode
  type: bool
outages:
  description: Seconds without the C(node), the C(cluster), C(ceph) and the C(canary). Null for what has not come back.
  returned: with O(step=collect), except in check mode
  type: dict
unmeasured:
  description: The probes that did not work before the reset.
  returned: with O(step=collect), except in check mode
  type: list
  elements: str
canary_node:
  description: Where the canary runs now.
  returned: with O(step=collect), except in check mode
  type: str
"""
