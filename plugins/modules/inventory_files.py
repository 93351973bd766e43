#!/usr/bin/python

# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: inventory_files
short_description: Write gathered variables to inventory files
version_added: 0.1.0
description:
  - Creates C(hosts.yml), C(group_vars) and C(host_vars) from the results of M(baremetal.proxmox.inventory_info). Runs on the
    controller, without connecting to any machine.
  - Secrets become references to variables C(vault_…), which C(vault.yml.example) in the group's directory lists. Options with
    undefined secrets are omitted.
  - Texts with template syntax are marked as C(!unsafe).
  - Only the owner can read the files.
options:
  directory:
    description: Target directory on the controller.
    type: path
    required: true
  groups:
    description: Inventory names by group. The variables of a cluster go to the first group that has one.
    type: dict
    required: true
  found:
    description:
      - Variable with the registered result of M(baremetal.proxmox.inventory_info), or of M(baremetal.proxmox.node_facts) with
        O(new=true).
    type: str
    required: true
  new:
    description:
      - Write a first inventory for hosts without a cluster. Comments in it propose what to do with their disks and network.
      - O(directory) must not contain another inventory, and O(overwrite) is ignored.
    type: bool
    default: false
  keep:
    description: Variables to copy from the current inventory, because they cannot be read from a machine.
    type: list
    elements: str
    default: []
  overwrite:
    description: Replace existing files with other content. By default, the module fails without writing anything.
    type: bool
    default: false
  project:
    description:
      - Write a whole project to O(directory), with the inventory in C(inventory).
      - Existing files around the inventory are always kept, with a warning if they differ.
    type: bool
    default: false
    version_added: 0.4.0
  collection_url:
    description: Git repository from which the project installs this collection. Required with O(project=true).
    type: str
    default: ''
    version_added: 0.4.0
  collection_version:
    description: Commit that the project pins, or a branch or tag, whose commit is then read from O(collection_url).
    type: str
    default: HEAD
    version_added: 0.4.0
extends_documentation_fragment:
  - baremetal.proxmox.node
  - baremetal.proxmox.internal
attributes:
  platform:
    description: Runs on the controller.
    platforms: all
    support: full
seealso:
  - module: baremetal.proxmox.inventory_info
  - module: baremetal.proxmox.node_facts
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
- name: Gather the configuration of all machines
  baremetal.proxmox.inventory_info:
    gather: "{{ ['host', 'cluster'] if inventory_hostname == groups['pve'][0] else ['host'] }}"
  register: machine

- name: Write the inventory
  baremetal.proxmox.inventory_files:
    directory: "{{ playbook_dir }}/gathered"
    groups:
      pve: "{{ groups['pve'] }}"
    found: machine
  run_once: true
"""

RETURN = r"""
files:
  description: Changed files, relative to O(directory).
  type: list
  elements: str
  returned: always
others:
  description: Other files in O(directory) that Ansible would read.
  type: list
  elements: str
  returned: always
notes:
  description: Settings that are missing in the inventory.
  type: list
  elements: str
  returned: always
"""
