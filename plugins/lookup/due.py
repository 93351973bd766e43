# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: due
short_description: Tell whether a phase or a step has something to do
version_added: 0.2.0
description:
  - For the keywords of tasks in the roles of this collection, see M(baremetal.proxmox.step). The names are private.
  - A decision counts if its value is true or not empty.
options:
  _terms:
    description: Names of phases, steps or decisions.
    type: list
    elements: str
    required: true
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
- name: Skip the phase if it has nothing to do
  ansible.builtin.meta: end_play
  when: not lookup('baremetal.proxmox.due', 'certificate')
"""

RETURN = r"""
_raw:
  description: Whether any of them has.
  type: list
  elements: bool
"""

from ansible.plugins.lookup import LookupBase

from ..plugin_utils.plan import tasks
from ..plugin_utils.steps.context import Data


class LookupModule(LookupBase):
    def run(self, terms: list[str], variables: Data | None = None, **kwargs: object) -> list[object]:
        return [any(tasks.looked_up(terms, variables or {}, self._loader))]
