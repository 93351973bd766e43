# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The identity that a guest has in its setting C(meta), since Proxmox VE 9.3 (PVE/GuestIdentity.pm).

A guest without one gets it with its next change. Older nodes would erase it, so Proxmox refuses to migrate the guest there.
"""

from __future__ import annotations

import re
from collections.abc import Mapping

SINCE = (9, 2, 33)


def uid(settings: Mapping[str, object]) -> str | None:
    found = re.search(r"(?:^|,)uid=([a-z2-7]{20})(?:,|$)", str(settings.get("meta", "")))
    if found is None:
        return None
    return found[1]


def conflict(existing: Mapping[str, object], saved: Mapping[str, object]) -> bool:
    """Whether overwriting a guest with a backup requires C(allow-identity-mismatch)."""
    return bool(uid(existing) and uid(saved)) and uid(existing) != uid(saved)
