#!/usr/bin/python

# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: node_probe
short_description: Test connections, name resolution and clock of a machine
version_added: 0.1.0
description:
  - Pings many addresses in parallel, with unfragmented packets of the expected MTU, resolves names and addresses, and
    compares the machine's clock with the controller's.
  - The clock is read in several round trips over Ansible's connection, which also limits the measurement error.
options:
  targets:
    description: Addresses to ping.
    type: list
    elements: dict
    default: []
    suboptions:
      source:
        description: Source address.
        type: str
        required: true
      address:
        description: Destination address.
        type: str
        required: true
      mtu:
        description: Expected MTU. Without it, only small packets are sent.
        type: int
      about:
        description: Additional data to return with the result, such as the name of the other machine.
        type: dict
        default: {}
  names:
    description: Host names to resolve.
    type: list
    elements: str
    default: []
  addresses:
    description: Addresses to resolve to host names.
    type: list
    elements: str
    default: []
  count:
    description: Number of small packets for each target.
    type: int
    default: 7
  timeout:
    description: Time limit for replies in seconds.
    type: float
    default: 0.6
  declared:
    description: Additional data to return unchanged, for M(baremetal.proxmox.preflight_verdict).
    type: dict
    default: {}
extends_documentation_fragment:
  - baremetal.proxmox.node.read_only
  - baremetal.proxmox.internal
seealso:
  - module: baremetal.proxmox.node_facts
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
- name: Test the connection to a neighbor with jumbo frames
  baremetal.proxmox.node_probe:
    targets:
      - {source: 192.0.2.11, address: 192.0.2.12, mtu: 9000}
    names: [pve2]
  register: probe
"""

RETURN = r"""
probe:
  description: Results of the tests.
  returned: success
  type: dict
  contains:
    pings:
      description:
        - Each target with the number of C(sent) and C(received) small packets, and C(min), C(median) and C(max)
          of their C(rtt_ms).
        - C(passed) is true if packets of the expected MTU were answered, null if not tested. C(largest) is the size of the
          largest answered packet.
        - C(error) has the reason if packets could not be sent.
      type: list
      elements: dict
    names:
      description: Addresses of each host name in C(answer). After an error, it is null, and C(error) has the reason.
      type: dict
    addresses:
      description: Host names of each address, in the same form.
      type: dict
clock:
  description:
    - C(offset) of the machine's clock from the controller's in seconds, its maximum C(error), and the number of C(samples). Null
      without samples.
  returned: success
  type: dict
declared:
  description: Value of O(declared).
  returned: success
  type: dict
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.core import errors
from ..module_utils.machine.machine import require_root
from ..module_utils.machine.resolver import forward, resolve_all, reverse
from ..module_utils.network.ping import Pinger, Target

_RESOLVE_SECONDS = 3


def main_probe(module: AnsibleModule) -> dict[str, Any]:
    require_root()
    params = module.params
    pinger = Pinger(params["timeout"])
    try:
        targets = [Target(item["source"], item["address"], item["mtu"]) for item in params["targets"]]
        pings = [
            result | {"about": item["about"]}
            for result, item in zip(pinger.measure(targets, params["count"]), params["targets"], strict=True)
        ]
    finally:
        pinger.close()
    probe = {
        "pings": pings,
        "names": resolve_all(forward, params["names"], _RESOLVE_SECONDS),
        "addresses": resolve_all(reverse, params["addresses"], _RESOLVE_SECONDS),
    }
    # clock and what was declared are added by the action plugin of the same name, on the controller
    return {"changed": False, "probe": probe, "clock": None, "declared": params["declared"]}


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "targets": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {
                    "source": {"type": "str", "required": True},
                    "address": {"type": "str", "required": True},
                    "mtu": {"type": "int"},
                    "about": {"type": "dict", "default": {}},
                },
            },
            "names": {"type": "list", "elements": "str", "default": []},
            "addresses": {"type": "list", "elements": "str", "default": []},
            "count": {"type": "int", "default": 7},
            "timeout": {"type": "float", "default": 0.6},
            "declared": {"type": "dict", "default": {}},
        },
        supports_check_mode=True,
    )
    errors.run(module, main_probe)


if __name__ == "__main__":
    main()
