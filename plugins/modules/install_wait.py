#!/usr/bin/python

# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: install_wait
short_description: Wait for installations, and say which are missing
version_added: 0.4.0
description:
  - Follows the machines that M(baremetal.proxmox.install_answer) has an answer for, and prints a line whenever one moves on, or a
    machine asks in vain. Every two minutes, it says what was last seen of each machine, and what is still missing.
  - It does not fail for missing machines, but returns them. C(HOST.failed) in the directory has the cause.
options:
  hosts:
    description: Inventory names of the machines that somebody starts by hand, in any order.
    type: list
    elements: str
    required: true
  booted:
    description: The machines that are booting already.
    type: list
    elements: dict
    default: []
    version_added: 0.8.0
    suboptions:
      host:
        description: Inventory name of the machine.
        type: str
        required: true
      boot_timeout:
        description: Seconds until it has to ask for its answer.
        type: int
        required: true
      timeout:
        description: Seconds from then until it has to report.
        type: int
        required: true
  directory:
    description: The directory of M(baremetal.proxmox.install_answer).
    type: path
    required: true
  timeout:
    description: Stop waiting for O(hosts) when none of them has begun or ended its installation for this many seconds.
    type: int
    default: 3600
extends_documentation_fragment:
  - baremetal.proxmox.internal
attributes:
  check_mode:
    description: Returns at once.
    support: full
  diff_mode:
    description: Has no differences to return.
    support: none
  platform:
    description: Runs on the controller.
    platforms: all
    support: full
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
- name: Wait while somebody takes the stick from machine to machine
  baremetal.proxmox.install_wait:
    hosts: [pve1, pve2, pve3]
    directory: ~/.ansible/baremetal_proxmox_install
  register: progress
  failed_when: progress.installed | length < 3
"""

RETURN = r"""
waiting:
  description: Machines that have not asked for their answer.
  returned: success
  type: list
  elements: str
installing:
  description: Machines that have their answer, and have not reported.
  returned: success
  type: list
  elements: str
installed:
  description: Machines whose installer has reported its end.
  returned: success
  type: list
  elements: str
"""
