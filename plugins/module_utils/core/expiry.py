# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""When an API token is worth a warning, the same for the inventory and for the health checks."""

from __future__ import annotations

import time

WARNING_DAYS = 30
_DAY = 86400


def describe_expiry(expire: int, now: float) -> str:
    """Return nothing for a date that is far away, and for 0, which means never."""
    if not expire or expire - now >= WARNING_DAYS * _DAY:
        return ""
    date = time.strftime("%Y-%m-%d", time.gmtime(expire))
    return f"has expired on {date}" if expire < now else f"expires on {date}"
