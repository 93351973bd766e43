# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(ceph_health)."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ...core.errors import Timeout
from ...core.wait import Deadline
from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ..availability import await_data
from ..connection import Ceph, asking
from ..health import CephWait, checks, key_advice
from ..options import HealthOptions


def _wait(module: AnsibleModule, ceph: Ceph | None) -> dict[str, Any]:
    if ceph is None:
        module.warn("There is no Ceph cluster yet whose health could be checked.")
        return {"changed": False, "health": None}
    options = read_options(HealthOptions, module.params)
    waits = CephWait(ceph, Deadline(0 if module.check_mode else options.timeout))
    try:
        for name in options.require:
            waits.require(name)
        if options.until == "available":
            await_data(waits, options.accept, module.warn)
        else:
            waits.health(options.accept, module.warn)
    except Timeout as error:
        if not module.check_mode:
            raise
        module.warn(f"Ceph: a run would wait for {error.what}, found {error.last_seen}.")
    found = ceph.command("health", detail="detail")
    if advice := key_advice(found):
        module.warn(advice)
    return {"changed": False, "health": {"status": found["status"], "checks": checks(found)}}


class CephHealth(Operation):
    module = "ceph_health"
    options = HealthOptions

    def __init__(self, connect: Callable[[AnsibleModule], Ceph | None] = Ceph.from_module) -> None:
        self.connect = connect

    def converge(self, module: AnsibleModule) -> Result:
        return asking(module, self.connect, _wait)

    documentation = """
short_description: Wait for a healthy Ceph cluster
description:
  - Waits until Ceph reports C(HEALTH_OK), or only the health checks in O(accept). Use it before and after restarts.
  - As for Ceph itself, muted health checks do not count.
  - The checks C(AUTH_INSECURE_*) only cause a warning. So do those that say nothing about redundancy, such as
    C(BLUESTORE_SLOW_OP_ALERT), C(RECENT_CRASH) and overdue scrubs.
  - In check mode, it does not wait, and warns about what it would wait for.
extends_documentation_fragment:
  - ansible.builtin.action_common_attributes
attributes:
  check_mode:
    support: full
  diff_mode:
    support: none
  platform:
    platforms: debian
    support: full
requirements:
  - python3-rados
"""
    examples = """
- name: Wait for Ceph before the next node restarts
  baremetal.proxmox.ceph_health:
    accept: [OSDMAP_FLAGS]
    require: [mons_quorum, osds_up, pgs_clean]
    timeout: 600
"""
    returns = """
health:
  description:
    - C(status), such as V(HEALTH_WARN), and C(checks), each with check, severity, summary, detail and muted.
    - Null in check mode without a Ceph cluster.
  returned: success
  type: dict
  sample: {status: HEALTH_OK, checks: []}
"""
