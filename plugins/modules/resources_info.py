#!/usr/bin/python
# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: resources_info
short_description: List how resources differ from their description
version_added: 0.5.0
description:
  - Compares resources as M(baremetal.proxmox.resources) does, and returns each value that differs. It changes nothing.
  - It also returns the settings and items that exist and are not listed, and differences that no run could set back.
options:
  config:
    description: The options of each module, as for M(baremetal.proxmox.resources).
    type: dict
    required: true
extends_documentation_fragment:
  - baremetal.proxmox.connection.any_server
  - baremetal.proxmox.connection
attributes:
  check_mode:
    description: It only reads.
    support: full
  diff_mode:
    description: It changes nothing.
    support: none
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
- name: Find changes to a group, and other groups
  baremetal.proxmox.resources_info:
    config:
      group:
        config:
          - {groupid: operators, comment: Day shift}
  register: compared
"""

RETURN = r"""
differences:
  description:
    - C(kind) is V(changed) or V(added) for a setting, V(removed) or V(new) for an item, or V(other).
    - C(path) leads to the setting. C(found) and C(wanted) have the whole option in which it starts.
    - For V(new), C(found) has the item, and for V(other) an explanation.
    - For V(new), C(left_out) has a sentence for each part that an inventory cannot or must not have. If that is the whole item,
      C(found) is null.
  returned: success
  type: list
  elements: dict
  sample:
    - {variable: pve_access_groups, key: operators, kind: changed, path: [comment], found: Night shift, wanted: Day shift}
"""

from dataclasses import asdict
from typing import Any

from ..module_utils.api.client import ANY_CONNECTION_SPEC
from ..module_utils.catalog import batch
from ..module_utils.catalog.batch_module import BatchModule
from ..module_utils.core import errors
from ..module_utils.gather import differences


def _main(module: BatchModule) -> dict[str, Any]:
    with batch.Connections(module) as connections:
        found = differences.of_batch(batch.Batch(module.params["config"], module.given, connections))
        return {"changed": False, "differences": [asdict(one) for one in found]}


def main() -> None:
    spec = {"config": {"type": "dict", "required": True}, **ANY_CONNECTION_SPEC}
    errors.run(BatchModule(argument_spec=spec, supports_check_mode=True, no_log=True), _main)


if __name__ == "__main__":
    main()
