#!/usr/bin/python
# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: resources
short_description: Manage resources of several modules in one run
version_added: 0.1.0
description:
  - Runs several resource modules of this collection over one connection, such as M(baremetal.proxmox.user) and
    M(baremetal.proxmox.acl). This takes one remote execution instead of one per module.
  - The order in O(config) does not matter. Resources that others refer to are created first and removed last.
  - All items are validated before anything is changed.
  - The result has the secrets of new API tokens without C(secret_file).
options:
  tracking:
    description:
      - What the inventory declares, for the record that lets a plan name the objects that it no longer declares.
      - The playbooks set this option, and its format is private. Check mode never writes the record.
    type: list
    elements: dict
    default: []
    version_added: 0.5.0
  config:
    description:
      - The options of each module, by the name of the module without its collection.
      - A module without C(config) is skipped if its C(state) needs one, so that a variable may be undefined.
      - C(ha) takes C(guests), C(placement) and C(state), as in the variables of the role C(pve_ha). They become HA groups on
        Proxmox VE 8, and HA rules on Proxmox VE 9. With C(missing=skip), guests that do not exist are left out with a warning,
        and so are the rules that name them. C(stopped), added in 0.7.0, lists the HA resources whose default state is V(stopped).
      - C(excluded_guests) takes the lists C(tags) and C(pools), as in C(pve_guest_exclude_tags) and C(pve_guest_exclude_pools).
        No state changes or removes these guests, or the unlisted items and members that belong to them. It is an error
        to list such a guest in C(config) or C(keep) of its module. Added in 0.6.0.
    type: dict
    required: true
extends_documentation_fragment:
  - baremetal.proxmox.connection.any_server
  - baremetal.proxmox.connection
attributes:
  check_mode:
    description: Predicts the changes without making them.
    support: full
  diff_mode:
    description: Shows the changed items before and after, without secrets.
    support: full
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
- name: Create a group with a member and a permission, and remove all other groups
  baremetal.proxmox.resources:
    config:
      group:
        config:
          - {groupid: operators}
        state: overridden
      user:
        config:
          - {userid: alice@pve, groups: [operators]}
      acl:
        config:
          - {path: /vms, ugid: operators, roleid: PVEVMUser}
  run_once: true
"""

RETURN = r"""
modules:
  description: The result of each module, by its name. See the documentation of the modules.
  returned: success
  type: dict
  sample:
    group:
      changed: true
      changes:
        - action: create
          item: operators
notes:
  description: HA groups that an upgrade has converted to rules with a different name.
  returned: success
  type: list
  elements: str
"""

from typing import Any

from ..module_utils.api.client import ANY_CONNECTION_SPEC
from ..module_utils.catalog import batch
from ..module_utils.catalog.batch_module import BatchModule
from ..module_utils.catalog.tracking import run as tracking
from ..module_utils.core.errors import ProxmoxError
from ..module_utils.history import recorder
from ..module_utils.lease import shutdown_record
from ..module_utils.lease.turn import in_turn
from ..module_utils.machine.machine import Machine
from ..module_utils.resources.tracking.tasks import remembering_members


def _apply(module: BatchModule, connections: batch.Connections) -> dict[str, Any]:
    if not module.params["tracking"]:
        with remembering_members(module) as connections.memory:
            return batch.Batch(module.params["config"], module.given, connections).result()
    if not module.params["api_host"]:
        tracking.recall(connections, module.params["tracking"])
    work = batch.Batch(module.params["config"], module.given, connections)
    work.refuse_doubts()
    if not (module.params["api_host"] or module.check_mode):
        tracking.announce(connections, module.params["tracking"])
    try:
        result = work.result()
    finally:
        # a run that fails may have created objects, too
        if not module.params["api_host"]:
            tracking.track(connections, module.params["tracking"], may_write=not module.check_mode)
    if held_back := connections.take_held_back():
        raise ProxmoxError("\n".join(held_back), **result)
    return result


def _main(module: BatchModule) -> dict[str, Any]:
    if not module.params["api_host"]:
        # it would start guests, and restore HA states and Ceph flags, out of order
        shutdown_record.require_closed(Machine())
    with batch.Connections(module) as connections:
        return in_turn(lambda: _apply(module, connections), module.warn)


def main() -> None:
    spec = {"config": {"type": "dict", "required": True}, "tracking": tracking.OPTION, **ANY_CONNECTION_SPEC}
    recorder.run(BatchModule(argument_spec=spec, supports_check_mode=True, no_log=True), _main)


if __name__ == "__main__":
    main()
