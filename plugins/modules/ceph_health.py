#!/usr/bin/python
# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: ceph_health
short_description: Wait for a healthy Ceph cluster
version_added: 0.1.0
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
options:
  accept:
    description: Health checks that do not matter, such as V(OSDMAP_FLAGS) while V(noout) is set.
    type: list
    elements: str
    default: []
  require:
    description:
      - Further conditions, whatever O(accept) says.
      - V(mons_quorum) requires all monitors in quorum, V(mgr_active) an active manager, V(osds_up) all OSDs up and in,
        V(pgs_clean) all placement groups active and clean, and V(mds_active) all active metadata servers of each file system.
    type: list
    elements: str
    choices: [mons_quorum, mgr_active, osds_up, pgs_clean, mds_active]
    default: []
  until:
    description:
      - V(healthy) waits for all health checks that O(accept) does not list.
      - V(available) only waits until all placement groups are active, and the file systems are up. Other health checks cause a
        warning, for example while Ceph recovers. O(accept) still applies, so V(PG_AVAILABILITY) skips the placement groups.
    type: str
    choices: [healthy, available]
    default: healthy
    version_added: 0.7.0
  timeout:
    description: Time limit in seconds. With V(0), the module checks once.
    type: int
    default: 300
requirements:
  - python3-rados
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
- name: Wait for Ceph before the next node restarts
  baremetal.proxmox.ceph_health:
    accept: [OSDMAP_FLAGS]
    require: [mons_quorum, osds_up, pgs_clean]
    timeout: 600
"""

RETURN = r"""
health:
  description:
    - C(status), such as V(HEALTH_WARN), and C(checks), each with check, severity, summary, detail and muted.
    - Null in check mode without a Ceph cluster.
  returned: success
  type: dict
  sample: {status: HEALTH_OK, checks: []}
"""

from collections.abc import Callable
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.ceph import connection
from ..module_utils.ceph.availability import await_data
from ..module_utils.ceph.connection import Ceph
from ..module_utils.ceph.health import REQUIREMENTS, CephWait, checks, key_advice
from ..module_utils.core.errors import Timeout
from ..module_utils.core.prepared import PreparedModule
from ..module_utils.core.wait import Deadline


def wait(module: AnsibleModule, ceph: Ceph | None) -> dict[str, Any]:
    if ceph is None:
        module.warn("There is no Ceph cluster yet whose health could be checked.")
        return {"changed": False, "health": None}
    params = module.params
    waits = CephWait(ceph, Deadline(0 if module.check_mode else params["timeout"]))
    try:
        for name in params["require"]:
            waits.require(name)
        if params["until"] == "available":
            await_data(waits, params["accept"], module.warn)
        else:
            waits.health(params["accept"], module.warn)
    except Timeout as error:
        if not module.check_mode:
            raise
        module.warn(f"Ceph: a run would wait for {error.what}, found {error.last_seen}.")
    found = ceph.command("health", detail="detail")
    if advice := key_advice(found):
        module.warn(advice)
    return {"changed": False, "health": {"status": found["status"], "checks": checks(found)}}


def run(connect: Callable[[AnsibleModule], Ceph | None] = Ceph.from_module) -> None:
    names = {"type": "list", "elements": "str", "default": []}
    module = PreparedModule(
        argument_spec={
            "accept": names,
            "require": {**names, "choices": list(REQUIREMENTS)},
            "until": {"type": "str", "choices": ["healthy", "available"], "default": "healthy"},
            "timeout": {"type": "int", "default": 300},
        },
        supports_check_mode=True,
    )
    connection.run(module, connect, wait)


def main() -> None:
    run()


if __name__ == "__main__":
    main()
