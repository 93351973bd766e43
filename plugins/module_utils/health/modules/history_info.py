# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(history_info)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ...history import reading
from ..history_options import HistoryOptions


class HistoryInfo(Operation):
    module = "history_info"
    options = HistoryOptions

    def converge(self, module: AnsibleModule) -> Result:
        options = read_options(HistoryOptions, module.params)
        wanted = options.object or ""
        history = reading.read()
        for problem in history.problems:
            module.warn(problem)
        found = [one for one in history.records.values() if one.changes(wanted)]
        return {
            "changed": False,
            "runs": [one.as_dict(wanted, options.changes) for one in found[::-1][: options.runs]],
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
