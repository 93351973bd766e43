# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Values that must not be written to an inventory, because a URL or a header in them may have a secret."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from ..core.secrecy.url_secrets import BODY_KEY, is_header_key, is_url_key, mask_values

REASON = "a URL or a header may contain a password or a token"
_SECRET_IN_NOTES = re.compile(r"(?i)://[^/\s@]*:[^/\s]*@|://\S*[?&][\w.-]*(?:token|key|sig|pass|secret|auth)[\w.-]*=")


def find_options(item: Mapping[Any, Any]) -> list[str]:
    """Return the keys with such values. A link in a comment needs a clear sign of a secret."""
    masked = mask_values(item)
    found = []
    for key, value in item.items():
        if is_url_key(key) or is_header_key(key) or key == BODY_KEY:
            if masked[key] != value:
                found.append(key)
        elif _SECRET_IN_NOTES.search(str(value)):
            found.append(key)
    return found
