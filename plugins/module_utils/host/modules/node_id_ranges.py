# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Grants root the ID ranges that containers map."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...core import wording
from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ...machine.files import write
from ...machine.machine import Machine
from .. import subordinate_ids
from ..guest_options import IdRangeOptions


class NodeIdRanges(Operation):
    module = "node_id_ranges"
    options = IdRangeOptions
    planned = True

    def converge(self, module: AnsibleModule) -> Result:
        machine = Machine()
        options = read_options(IdRangeOptions, module.params)
        changes, diff = [], []
        for kind, path in subordinate_ids.FILES.items():
            before = machine.read(path) or ""
            missing = subordinate_ids.find_missing_lines(kind, options.id_maps, before)
            if not missing:
                continue
            after = "\n".join([*before.splitlines(), *missing, ""])
            if not module.check_mode:
                write(machine.path(path), after)
            changes += [wording.item("add", f"{line} to {path}") for line in missing]
            diff.append({"before_header": path, "after_header": path, "before": before, "after": after})
        return {"changed": bool(changes), "changes": changes, "diff": diff}

    documentation = """
short_description: Grant the ID ranges that containers map
version_added: 0.6.0
description:
  - Adds lines for root to C(/etc/subuid) and C(/etc/subgid), so that containers with these ID maps can start on the node.
  - Only the IDs that root lacks are added. No line is changed or removed.
extends_documentation_fragment: [baremetal.proxmox.node]
"""
    examples = """
- name: Let a container use the user and group 1000 of the node
  baremetal.proxmox.node_id_ranges:
    id_maps: [u 1000 1000 1, g 1000 1000 1]
"""
    returns = """
changes:
  description: The lines that were added.
  returned: success
  type: list
  elements: dict
"""
