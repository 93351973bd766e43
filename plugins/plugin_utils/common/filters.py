# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Read a boolean variable that may be text. The filter switch documents the arguments."""

from __future__ import annotations

from ansible.errors import AnsibleFilterError

from .switches import read_switch


def switch(value: object, name: str) -> bool:
    found = False if value is None else read_switch(value)
    if found is None:
        raise AnsibleFilterError(f"{name}: expected true or false, found '{value}'.")
    return found
