# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: decided
short_description: Return the items of a step, or the value of a decision
version_added: 0.2.0
description:
  - For the keywords of tasks in the roles of this collection, see M(baremetal.proxmox.step). The names are private.
  - Use C(query) for lists.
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
- name: Gather the fingerprints of the backup servers
  baremetal.proxmox.step: {name: backup.servers, item: "{{ item }}"}
  loop: "{{ query('baremetal.proxmox.decided', 'backup.servers') }}"
"""

RETURN = r"""
_raw:
  description: The items or values of all of them.
  type: list
  elements: raw
"""

from ansible.plugins.lookup import LookupBase

from ..plugin_utils.plan import tasks
from ..plugin_utils.steps.context import Data


class LookupModule(LookupBase):
    def run(self, terms: list[str], variables: Data | None = None, **kwargs: object) -> list[object]:
        found = tasks.looked_up(terms, variables or {}, self._loader)
        return [item for one in found for item in (one if isinstance(one, list) else [one])]
