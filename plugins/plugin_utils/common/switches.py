# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Boolean variables, which are text if they come from C(-e), an INI inventory or a survey."""

from __future__ import annotations

from ...module_utils.core.parsers import read_bool


def read_switch(value: object) -> bool | None:
    """Return the value as a module would read it, or None if it is unset or no boolean."""
    try:
        return read_bool(value)
    except ValueError:
        return None
