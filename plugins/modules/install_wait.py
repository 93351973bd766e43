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
    machine asks in vain.
  - It does not fail for missing machines, but returns them.
options:
  hosts:
    description: Inventory names of the machines.
    type: list
    elements: str
    required: true
  directory:
    description: The directory of M(baremetal.proxmox.install_answer).
    type: path
    required: true
  timeout:
    description: Stop waiting when no machine has begun or ended its installation for this many seconds.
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
