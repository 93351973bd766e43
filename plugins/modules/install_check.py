#!/usr/bin/python

# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: install_check
short_description: Check whether a machine has an operating system
version_added: 0.1.0
description:
  - A machine has one if it answers on SSH, even if it refuses the login, or if its SSH host key is known. In that case, it may be
    off.
  - In AWX and other execution environments, every machine may have one, because host keys do not survive a job.
  - Connects like any other task, so that proxies and ports of the inventory count.
options:
  known_hosts:
    description: File with SSH host keys on the controller. The files that C(ssh) uses for the connection count, too.
    type: path
    required: true
  interrupted:
    description: Whether an earlier installation did not end. Its installer may still have the address of the machine.
    type: bool
    default: false
  reinstall:
    description: Whether the machine may be installed in any case.
    type: bool
    default: false
extends_documentation_fragment:
  - baremetal.proxmox.internal
attributes:
  check_mode:
    description: Runs in check mode as well, because it changes nothing.
    support: full
  diff_mode:
    description: Has no differences to return.
    support: none
  platform:
    description: The machine needs nothing.
    platforms: all
    support: full
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
- name: Check whether the machine has an operating system
  baremetal.proxmox.install_check:
    known_hosts: ~/.ssh/known_hosts
  register: found
"""

RETURN = r"""
system:
  description: Why the machine has an operating system, null if it has none.
  returned: success
  type: str
install:
  description: Whether to install the machine.
  returned: success
  type: bool
user:
  description: The user that Ansible logs in as, null if it leaves that to ssh.
  returned: if the connection has one
  type: str
  version_added: 0.8.0
members:
  description: Names of the nodes in its cluster.
  returned: success
  type: list
  elements: str
"""
