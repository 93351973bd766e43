# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A module, or what stands for one in a comparison."""

from __future__ import annotations

from typing import Any, Protocol


class RunningModule(Protocol):
    """What a run needs of its module. C(given) has what C(ResourceModule.written) returned."""

    params: dict[str, Any]
    given: Any
    check_mode: bool

    def warn(self, warning: str) -> None:
        pass
