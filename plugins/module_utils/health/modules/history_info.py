# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(history_info)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...core.errors import InputError
from ...definitions.operation import Operation, Result
from ...history import reading


class HistoryInfo(Operation):
    module = "history_info"
    arguments = {"object": {"type": "str"}, "runs": {"type": "int", "default": 20}, "changes": {"type": "int"}}

    def converge(self, module: AnsibleModule) -> Result:
        wanted, runs, changes = module.params["object"] or "", module.params["runs"], module.params["changes"]
        for name in ("runs", "changes"):
            if module.params[name] is not None and module.params[name] < 1:
                raise InputError(f"{name}: expected at least 1, found {module.params[name]}.")
        history = reading.read()
        for problem in history.problems:
            module.warn(problem)
        found = [one for one in history.records.values() if one.changes(wanted)]
        return {
            "changed": False,
            "runs": [one.as_dict(wanted, changes) for one in found[::-1][:runs]],
            "total": len(found),
            "quorate": history.quorate,
            "trimmed": history.full,
        }

    documentation = """
version_added: 0.5.0
short_description: Gather the runs that have changed a cluster
description:
  - Reads the history on a node, as root. If it is damaged, the module warns and returns the rest.
  - Names and commits are what each controller has claimed. The cluster does not verify them.
options:
  object:
    description: Only changes that have all of these words, such as V(alice@pve), V(vm 100), or the name of a guest or host.
  runs:
    description: Maximum number of runs.
  changes:
    description: Maximum number of changes for each run. All if unset.
attributes:
  check_mode:
    description: Runs in check mode as well, because it changes nothing.
    support: full
  diff_mode:
    description: Has no differences to return.
    support: none
"""
    examples = """
- name: Find out who has changed a user
  baremetal.proxmox.history_info:
    object: alice@pve
  register: history
"""
    returns = """
runs:
  description:
    - The latest first. Each has its ID as C(run), C(time), C(user), C(controller), C(playbook), C(commit), C(tree) and C(job).
    - Its C(result) is V(succeeded), V(failed) or V(unfinished), and C(failure) says where it has failed.
    - It has C(count) changes. Each of C(changes) has C(time), C(host), C(change),
      and the C(state) V(done), V(failed) or V(begun).
  returned: success
  type: list
  elements: dict
total:
  description: Number of matching runs, regardless of O(runs).
  returned: success
  type: int
quorate:
  description: Whether the node has quorum. Otherwise, it may lack the latest runs.
  returned: success
  type: bool
trimmed:
  description: Whether the oldest records have been removed.
  returned: success
  type: bool
"""
