# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Options that Ansible takes as a dict or as a text."""

from __future__ import annotations

from typing import Any

from ansible.module_utils.common.validation import check_type_dict


def as_dict(value: Any) -> Any:
    """What Ansible would make of a text where it expects a dict, and other values as they are."""
    try:
        return check_type_dict(value) if isinstance(value, str) else value
    except TypeError:  # which Ansible words itself
        return value
