#!/usr/bin/python

# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: preflight_verdict
short_description: Evaluate the preflight results of all machines
version_added: 0.1.0
description:
  - Compares the results of M(baremetal.proxmox.node_facts) and M(baremetal.proxmox.node_probe) with the requirements in the
    inventory, and the machines with each other. Runs on the controller, without connecting to any machine.
  - Findings do not fail the task. Check RV(refusals) instead. The result is also set as C(ansible_stats), which AWX stores as job
    artifacts.
  - The role C(baremetal.proxmox.pve_preflight) documents the findings and their limits.
options:
  members:
    description: Inventory names of the machines to evaluate.
    type: list
    elements: str
    required: true
  rack:
    description: Inventory names of all machines, including those that are not evaluated now.
    type: list
    elements: str
    default: []
  facts:
    description: Variable with the registered result of M(baremetal.proxmox.node_facts).
    type: str
    required: true
  probe:
    description: Variable with the registered result of M(baremetal.proxmox.node_probe).
    type: str
    required: true
  ceph_fsids:
    description: Cluster IDs (C(fsid)) of Ceph on members outside O(members).
    type: list
    elements: str
    default: []
  ceph_osds:
    description: The host of each OSD that the Ceph cluster has, by the OSD's UUID. If set, disks with other OSDs are refused.
    type: dict
    version_added: 0.6.0
  brief:
    description: List disks and NICs only for hosts that do not have Proxmox VE yet.
    type: bool
    default: false
  in_service:
    description: Hosts that are in use. For them, too little hardware is a warning, unless they are to get another OSD.
    type: list
    elements: str
    default: []
  artifact:
    description: Path of a JSON file on the controller for the complete result. It is also written in check mode.
    type: str
    default: ""
extends_documentation_fragment:
  - baremetal.proxmox.node.read_only
  - baremetal.proxmox.internal
attributes:
  platform:
    description: Runs on the controller.
    platforms: all
    support: full
seealso:
  - module: baremetal.proxmox.node_facts
  - module: baremetal.proxmox.node_probe
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
- name: Evaluate the preflight results
  baremetal.proxmox.preflight_verdict:
    members: "{{ ansible_play_hosts_all }}"
    facts: machine
    probe: probe
  run_once: true
  register: verdict

- name: Stop if a machine does not meet the requirements
  ansible.builtin.assert:
    that: verdict.refusals | length == 0
    fail_msg: "{{ verdict.refusals }}"
  run_once: true
"""

RETURN = r"""
lines:
  description: Human-readable report with all machines and findings.
  returned: always
  type: list
  elements: str
refusals:
  description: Errors in the inventory, and findings of level V(fail) that are not accepted.
  returned: always
  type: list
  elements: str
problems:
  description: The C(failures) of RV(preflight), with one in place of many about pairs of hosts.
  returned: always
  type: list
  elements: dict
  version_added: 0.4.0
preflight:
  description: C(verdict) (V(pass) or V(fail)), C(errors), C(failures), C(warnings), C(accepted), and a summary of each machine in
    C(machines).
  returned: always
  type: dict
"""
