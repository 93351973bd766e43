#!/usr/bin/python
# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: step
short_description: Run a step of one of this collection's roles
version_added: 0.2.0
description:
  - Computes the options of a module from the variables and the state of the host, and runs it. C(plan.yml) uses the same
    description of the step.
  - The task is skipped if the step has nothing to do. It returns what the module returns. With C(-v), it names the module.
notes:
  - It is meant for the roles of this collection. The names of the steps are private, and may change in any release.
extends_documentation_fragment:
  - baremetal.proxmox.node
  - baremetal.proxmox.internal
options:
  name:
    description: The step, as C(PHASE.STEP).
    type: str
    required: true
  item:
    description: One of the items that P(baremetal.proxmox.decided#lookup) returns for the step. By default, all of them.
    type: raw
  only:
    description: For the steps that configure the resources of several phases, the tags of those that are wanted.
    type: list
    elements: str
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
- name: Install the custom certificate
  baremetal.proxmox.step: {name: certificate.custom}
"""

RETURN = r"""
done:
  description: The changes, in the words of the plan.
  returned: changed
  type: list
  elements: str
differs:
  description: Whether a step that only compares has found a difference.
  returned: for such steps
  type: bool
notes:
  description: What the step has to say.
  returned: if there is anything
  type: list
  elements: str
"""
