# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(ceph_mgr_module)."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ...core import wording
from ...core.effects import Declared
from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ...lease.lock import held
from ...machine.machine import Machine
from .. import mgr_modules
from ..connection import Ceph, asking
from ..health import CephWait
from ..options import ManagerModuleOptions


class CephMgrModule(Operation):
    module = "ceph_mgr_module"
    options = ManagerModuleOptions
    relations = {"required_if": [("state", "merged", ["config"]), ("state", "overridden", ["config"])]}
    planned = True
    api = True
    lock = True

    def __init__(self, connect: Callable[[AnsibleModule], Ceph | None] = Ceph.from_module) -> None:
        self.connect = connect

    def converge(self, module: AnsibleModule) -> Result:
        return asking(module, self.connect, self._switch)

    def _switch(self, module: AnsibleModule, ceph: Ceph | None) -> dict[str, Any]:
        options = read_options(ManagerModuleOptions, module.params)
        if ceph is None:
            module.warn("There is no Ceph cluster yet. The plan assumes a new one.")
        elif not module.check_mode:
            # only a manager knows its modules
            CephWait(ceph, options.timeout).manager()
        before = mgr_modules.read(ceph)
        if options.state == "gathered":
            found = [{"name": name, "enabled": True} for name in before.enabled]
            return {"changed": False, "modules": before.enabled, "config": found}
        changes = mgr_modules.plan(before, options.config or [], only=options.state == "overridden")
        after = sorted({*before.enabled, *changes.enable} - {*changes.disable})
        changed = bool(changes.enable or changes.disable)
        if ceph is not None and not module.check_mode and changed:
            with held(Machine(), "restart of the active Ceph manager"):
                after = mgr_modules.apply(ceph, changes, options.timeout).enabled
        result = {
            "changed": changed,
            "modules": after,
            "diff": {"before": {"modules": before.enabled}, "after": {"modules": after}},
        }
        lists = {"disable": changes.disable, "enable": changes.enable}
        lines = [
            wording.whole(result, "manager modules", action=verb, options=names)
            for verb, names in lists.items()
            if names
        ]
        return Declared(result, *lines)

    documentation = """
short_description: Enable and disable Ceph manager modules
description:
  - Enables and disables modules such as C(dashboard), C(prometheus) or C(telemetry).
  - A change restarts the active manager. The module waits until a manager is active again.
notes:
  - Modules such as C(balancer) are always on. To configure the balancer, set C(mgr/balancer/active) and C(mgr/balancer/mode)
    with M(baremetal.proxmox.ceph_config).
  - Proxmox has no API for this, so the module runs on a node, as root.
extends_documentation_fragment:
  - ansible.builtin.action_common_attributes
attributes:
  check_mode:
    support: full
  diff_mode:
    support: full
  platform:
    platforms: debian
    support: full
requirements:
  - python3-rados
seealso:
  - module: baremetal.proxmox.ceph_mgr
"""
    examples = """
- name: Enable metrics and disable the old REST interface
  baremetal.proxmox.ceph_mgr_module:
    config:
      - name: prometheus
      - name: restful
        enabled: false
"""
    returns = """
modules:
  description: Names of the enabled manager modules, without those that are always on.
  returned: success
  type: list
  elements: str
  sample: [iostat, nfs, prometheus]
config:
  description: The enabled manager modules as O(config) takes them.
  returned: when O(state=gathered)
  type: list
  elements: dict
  sample: [{name: iostat, enabled: true}]
"""
