# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: switch
short_description: Convert a variable to a boolean, even if it is a string
version_added: 0.2.0
description:
  - Accepts the same values as a boolean option of a module, and fails on all others. Null is false.
  - Unlike P(ansible.builtin.bool#filter), it does not read V(y) or a typo as false, which would turn a safety check off.
positional: name
options:
  _input:
    description: Value of the variable.
    type: raw
    required: true
  name:
    description: Name of the variable for the error message.
    type: str
    required: true
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
remove: "{{ 'no' | baremetal.proxmox.switch('pve_certificate_absent') }}"
"""

RETURN = r"""
_value:
  description: Whether the switch is on.
  type: bool
"""

from collections.abc import Callable

from ..plugin_utils.common.filters import switch


class FilterModule:
    def filters(self) -> dict[str, Callable[[object, str], bool]]:
        return {"switch": switch}
