# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the user calls an option: a step says which variable of the inventory has filled it, so that messages name that."""

from __future__ import annotations

from collections.abc import MutableMapping
from typing import Any

# Among the options of a call from a step: the variable of each option
KEY = "_baremetal_proxmox_variables"
_VARIABLES: dict[str, str] = {}


def adopt(options: MutableMapping[str, Any]) -> None:
    """Take the variables out of the options of a call. They count until the next call."""
    _VARIABLES.clear()
    _VARIABLES.update(options.pop(KEY, {}))


def name(option: str, otherwise: str = "") -> str:
    return _VARIABLES.get(option, otherwise or option)


def mention(option: str) -> str:
    """Return the name for the middle of a sentence."""
    return name(option, f"the option {option}")
