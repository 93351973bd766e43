# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the user calls an option: a step says which variable of the inventory has filled it, so that messages name that."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, MutableMapping
from typing import Any

# Among the options of a call from a step: the variable of each option
KEY = "_baremetal_proxmox_variables"
_VARIABLES: dict[str, str] = {}


def adopt(options: MutableMapping[str, Any]) -> None:
    """Take the variables out of the options of the module."""
    _VARIABLES.clear()
    _VARIABLES.update(options.pop(KEY, {}))


@contextlib.contextmanager
def of_call(options: MutableMapping[str, Any]) -> Iterator[None]:
    """The same for one of several calls in a comparison."""
    outer = {KEY: dict(_VARIABLES)}
    adopt(options)
    try:
        yield
    finally:
        adopt(outer)


def are_known() -> bool:
    """Return whether a step makes the call, and not a task of the user."""
    return bool(_VARIABLES)


def name(option: str, otherwise: str = "") -> str:
    return _VARIABLES.get(option, otherwise or option)


def mention(option: str) -> str:
    """Return the name for the middle of a sentence."""
    return name(option, f"the option {option}")


def advise_consent(option: str, word: str, module: str = "") -> str:
    """A list of the inventory may have other consents, which "set" would overwrite."""
    variable = _VARIABLES.get(f"{module}.{option}") or _VARIABLES.get(option)
    return f"add to {variable}: ['{word}']" if variable else f"set {option}: ['{word}']"


def advise_deleted() -> str:
    """No variable has that state."""
    return "call its module with state deleted" if are_known() else "use state deleted"
