# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(history_record). Its action plugin provides the options."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...core import errors
from ...core.secrecy import masking
from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ...history import reading, store
from ...history.events import Event, Origin
from ..history_options import RecordOptions


class HistoryRecord(Operation):
    module = "history_record"
    options = RecordOptions

    def run(self) -> None:
        """Ansible would copy all events into one line of the journal."""
        errors.run(masking.Module(no_log=True, **self.module_options()), self.converge)

    def converge(self, module: AnsibleModule) -> Result:
        if module.check_mode:
            return {"changed": False}
        options = read_options(RecordOptions, module.params)
        origin = Origin.of(options.origin)
        events = [Event.parse(line) for line in options.events]
        earlier = [Event.parse(line) for line in options.earlier]
        store.log(origin, events)
        if earlier and (record := reading.read(origin.run).records.get(origin.run)):
            earlier = list(filter(record.lacks, earlier))
        files = store.Store(origin)
        safe = files.write([*earlier, *events])
        return {"changed": False, "safe": safe, "problem": files.problem}

    documentation = """
version_added: 0.5.0
short_description: Record the end of a run in the history of a cluster
description:
  - The playbooks of this collection end with this task. Add it to a playbook of your own, without options, as root on one node.
    Otherwise, the history shows such a run as unfinished.
  - It also records the changes on hosts that cannot write to the cluster, such as backup servers.
  - If the run has changed nothing, it does not connect to the node. If the history cannot be written, it only warns.
attributes:
  check_mode:
    description: Records nothing in check mode.
    support: full
  diff_mode:
    description: Has no differences to return.
    support: none
"""
    examples = """
- name: Record the end of the run
  baremetal.proxmox.history_record:
  run_once: true
"""
    returns = """
recorded:
  description: Whether the run had changes to record.
  returned: success
  type: bool
"""
