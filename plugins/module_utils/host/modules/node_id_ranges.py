# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Grants root the ID ranges that containers map."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...core import wording
from ...core.errors import InputError
from ...definitions.operation import Operation, Result
from ...machine.files import write
from ...machine.machine import Machine
from .. import subordinate_ids


class NodeIdRanges(Operation):
    module = "node_id_ranges"
    arguments = {"id_maps": {"type": "list", "elements": "str", "required": True}}
    planned = True

    def converge(self, module: AnsibleModule) -> Result:
        machine = Machine()
        id_maps = [id_map.strip() for id_map in module.params["id_maps"]]
        for id_map in id_maps:
            if not subordinate_ids.ID_MAP.fullmatch(id_map):
                raise InputError(
                    f"{machine.hostname}: id_maps: expected a map such as 'u 1000 1000 1', found {id_map!r}."
                )
        changes, diff = [], []
        for kind, path in subordinate_ids.FILES.items():
            before = machine.read(path) or ""
            missing = subordinate_ids.find_missing_lines(kind, id_maps, before)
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
options:
  id_maps:
    description: Values of C(lxc.idmap) lines, such as V(u 1000 1000 1).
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
