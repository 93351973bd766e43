#!/usr/bin/python
# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: validate_inventory
short_description: Validate the inventory of a Proxmox VE cluster
version_added: 0.1.0
description:
  - Checks the variables of all hosts together and returns all problems at once.
  - Runs on the controller, without connecting to any host.
options:
  pattern:
    description: Host pattern that the playbooks target, for messages.
    type: str
    required: true
  hosts:
    description: Hosts that match O(pattern), including those that C(--limit) excludes.
    type: list
    elements: str
    required: true
  prefixes:
    description: Report variables with these prefixes that no role of the collection knows.
    type: list
    elements: str
    default: [pve_, pbs_]
  fail:
    description: Fail if there are errors, as the role C(pve_validate) does.
    type: bool
    default: false
  partial:
    description:
      - Only check the variables that are set, including those of the play, as the playbook of a single phase does.
      - Unknown variables and templates that cannot be evaluated yet are warnings.
    type: bool
    default: false
notes:
  - Requires the Python library netaddr on the controller.
attributes:
  action:
    description: Indicates that this has a corresponding action plugin so that it runs on the controller.
    support: full
  check_mode:
    description: Can run in check mode, in which it does the same.
    support: full
  diff_mode:
    description: Returns details on what has changed.
    support: none
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
- name: Validate the inventory
  baremetal.proxmox.validate_inventory:
    pattern: pve
    hosts: "{{ query('ansible.builtin.inventory_hostnames', 'pve') }}"
  run_once: true
  register: inventory_findings

- name: Show the errors
  ansible.builtin.debug:
    var: inventory_findings.errors
"""

RETURN = r"""
findings:
  description: The problems of each host.
  type: list
  elements: dict
  returned: always
  contains:
    host:
      description: Inventory name.
      type: str
      sample: pve2
    path:
      description: The variable or a value in it.
      type: str
      sample: pve_cluster_links[0].address
    problem:
      description: The problem, with masked secrets.
      type: str
      sample: 198.51.10.12 is not in cluster (198.51.100.0/24)
    hint:
      description: How to fix it, if known.
      type: str
    warning:
      description: Whether the playbooks continue anyway.
      type: bool
errors:
  description: Messages for the problems that stop the playbooks. Hosts with the same problem share a message.
  type: list
  elements: str
  returned: always
  sample: ["pve2: pve_cluster_links[0].address: 198.51.10.12 is not in cluster (198.51.100.0/24)"]
checked:
  description: Number of C(hosts) whose variables were checked, and of different C(variables).
  type: dict
  returned: always
  sample: {hosts: 4, variables: 46}
"""
