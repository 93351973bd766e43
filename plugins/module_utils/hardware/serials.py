# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which serial numbers tell one machine from another."""

from __future__ import annotations

import re
import string

from .sysfs import meaningful

_COUNTING = (string.digits * 4, string.digits[::-1] * 4, string.digits + string.ascii_lowercase)
_FILLER = re.compile(r"(.)\1*|.*(123456789|serial|default|invalid).*|na|null|oem|tbd|notset|undefined")


def is_distinctive(serial: str | None) -> bool:
    """Return False for a number that a factory leaves on all its boards, such as 0123456789."""
    plain = re.sub(r"[\W_]", "", meaningful(serial) or "").lower()
    if not plain or _FILLER.fullmatch(plain):
        return False
    return not any(plain in row for row in _COUNTING)
