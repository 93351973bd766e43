# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A problem as the ledger of the watch stores it. A further field needs a new number of the ledger's format."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Literal


@dataclass(frozen=True)
class Trouble:
    """C(key) stays the same for as long as it lasts, whichever node sees it.

    after     beginnings of the keys of troubles that explain this one
    patience  seconds that it has to last, if not the usual time
    tell      which of its messages are wanted
    """

    key: str
    text: str
    severe: bool = False
    after: Sequence[str] = ()
    patience: float | None = None
    tell: Literal["both", "end", "none"] = "both"
