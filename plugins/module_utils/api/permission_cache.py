# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A backup server takes permissions from a cache that is up to 5 seconds old (pbs-config/src/cached_user_info.rs)."""

from __future__ import annotations

from collections.abc import Callable
from typing import TypeVar

from ..core.errors import ProxmoxError
from ..core.wait import Deadline

# The cache, and time for a busy server
SECONDS = 12.0
Result = TypeVar("Result")


def once_granted(attempt: Callable[[], Result], denied: Callable[[ProxmoxError], bool]) -> Result:
    """Repeats an attempt for as long as its denial can come from the cache, and then raises that denial."""
    deadline = Deadline(SECONDS)

    def probe() -> tuple[bool, Result | None]:
        last = not deadline.left
        try:
            return True, attempt()
        except ProxmoxError as error:
            if last or not denied(error):
                raise
            return False, None

    result: Result = deadline.until("the permissions to take effect", probe, interval=1)
    return result
