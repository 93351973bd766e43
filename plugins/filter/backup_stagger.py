# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: backup_stagger
short_description: Distribute backup jobs over a time window
version_added: 0.1.0
description:
  - Sets the C(schedule) of all jobs without a time, in the order of the list and at equal intervals.
  - A C(schedule) that only has days (V(sat), V(mon..fri), V(*-*-1)) keeps them. After midnight, this refers to the next day.
  - Jobs with a time in their C(schedule) are not changed.
options:
  _input:
    description: Backup jobs as in O(baremetal.proxmox.backup_job#module:config).
    type: list
    elements: dict
    required: true
  start:
    description: Start of the time window as C(HH:MM).
    type: str
    default: '22:00'
  end:
    description: End of the time window as C(HH:MM), which may be on the next day. All jobs start before it.
    type: str
    default: '06:00'
  step:
    description: Round start times to multiples of this number of minutes.
    type: int
    default: 5
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
# 22:00, sat 00:00 and 02:00
jobs: >-
  {{ [{'id': 'web', 'pool': 'web'}, {'id': 'db', 'pool': 'db', 'schedule': 'sat'}, {'id': 'rest', 'pool': 'rest'}]
     | baremetal.proxmox.backup_stagger(start='22:00', end='04:00') }}
"""

RETURN = r"""
_value:
  description: The jobs with their C(schedule).
  type: list
  elements: dict
"""

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ansible.errors import AnsibleFilterError

from ..module_utils.core.errors import InputError
from ..plugin_utils.backups import stagger


def backup_stagger(
    jobs: Sequence[Mapping[str, Any]], start: str = "22:00", end: str = "06:00", step: int = 5
) -> list[dict[str, Any]]:
    try:
        return stagger.spread(jobs, stagger.Window(start, end, step))
    except InputError as error:
        raise AnsibleFilterError(str(error)) from None


class FilterModule:
    def filters(self) -> dict[str, Callable[..., object]]:
        return {"backup_stagger": backup_stagger}
