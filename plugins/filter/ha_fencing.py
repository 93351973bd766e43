# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: ha_fencing
short_description: Check the watchdogs that HA uses for fencing
version_added: 0.1.0
description:
  - The watchdog resets a node that has lost quorum. Without an active watchdog, HA could start a guest twice.
options:
  _input:
    description: RV(baremetal.proxmox.node_facts#module:facts.watchdogs) by host.
    type: dict
    required: true
  wanted:
    description: Kernel module of the watchdog by host (variable C(pve_ha_watchdog)).
    type: dict
    required: true
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
verdict: "{{ {'pve1': facts.watchdogs} | baremetal.proxmox.ha_fencing(wanted={'pve1': 'softdog'}) }}"
"""

RETURN = r"""
_value:
  description: The result.
  type: dict
  contains:
    findings:
      description: Nodes that could not be fenced.
      type: list
      elements: str
    notes:
      description: Nodes that use another watchdog until their next reboot.
      type: list
      elements: str
"""

from collections.abc import Callable, Mapping, Sequence

from ..module_utils.node.answer import WatchdogInfo
from ..plugin_utils.cluster.fencing import watchdog_finding


def ha_fencing(watchdogs: Mapping[str, Sequence[WatchdogInfo]], wanted: Mapping[str, str]) -> dict[str, list[str]]:
    found = [one for host, own in watchdogs.items() if (one := watchdog_finding(host, own, str(wanted[host])))]
    return {
        "findings": [str(one) for one in found if not one.warning],
        "notes": [str(one) for one in found if one.warning],
    }


class FilterModule:
    def filters(self) -> dict[str, Callable[..., object]]:
        return {"ha_fencing": ha_fencing}
