# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Why a storage is inactive. Proxmox only logs that, but fails with the reason when it is asked for some content."""

from __future__ import annotations

import time
from typing import TYPE_CHECKING

from ...api.status import NO_REASON
from ...core.errors import ApiError, ProxmoxError
from ..check import key_from
from ..problem import reason_for
from ..rows.storages import inactive
from .probe import Blocked, Probe

if TYPE_CHECKING:
    from ...machine.answer import StorageInfo

# For all storages together
SECONDS = 15.0


def with_reasons(probe: Probe) -> list[StorageInfo]:
    """Return the storages of the node. One that is known to be away is left in peace."""
    deadline = time.monotonic() + SECONDS
    found = [one.copy() for one in probe.storages]
    for one in found:
        key = key_from(inactive.pattern, {"storage": one["storage"], "node": probe.name})
        if one["error"] == NO_REASON and not reason_for(key, probe.accepted) and time.monotonic() < deadline:
            one["error"] = _ask(probe, one["storage"], deadline - time.monotonic()) or NO_REASON
    return found


def _ask(probe: Probe, storage: str, seconds: float) -> str:
    try:
        with probe.client.limited_to(seconds):
            probe.view.storages.list_volumes(probe.name, storage, "snippets")
    except ApiError as error:
        if error.status == 500:
            return " ".join(error.reason.removeprefix(f"{storage}: ").split()).rstrip(".!")
    except (Blocked, ProxmoxError):
        pass  # the storage is reported anyway
    return ""
