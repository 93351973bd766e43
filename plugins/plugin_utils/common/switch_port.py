# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The name of a switch port, from what the switch announces with LLDP."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

_MAC = re.compile(r"(?i)[0-9a-f]{2}([:\- ][0-9a-f]{2}){5}")
# Such as Eth1/7, xe-1/0/4, swp3 or 1/1/4
_LABEL = re.compile(r"(?i)[a-z][a-z -]*\d[\d/:.]*|.*\d/\d.*")


def title(neighbor: Mapping[str, Any]) -> str:
    """Some switches identify a port by a MAC address or an internal number, and put its label into the description."""
    port, description = str(neighbor["port"] or ""), str(neighbor.get("description") or "").strip()
    if description and (not port or _MAC.fullmatch(port)):
        port = description
    elif description not in ("", port) and not _LABEL.fullmatch(port):
        port = f"{port}, {description}"
    return f"{neighbor['switch'] or 'unnamed switch'} {port}".strip()
