# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Takes a guest out of the HA manager's hands and gives it back (PVE/HA/Manager.pm). Its resource and its rules stay."""

from __future__ import annotations

import contextlib
from collections.abc import Collection, Mapping

from ..api.connection import Api
from ..core.errors import ApiError, Timeout
from ..core.wait import Deadline
from ..maintenance.ha import Ha

RESOURCES = "/cluster/ha/resources"
# Three rounds of the manager, after it has taken over the lock of a dead one
_SECONDS = 240


def _read_services(ha: Ha) -> Mapping[str, Mapping[str, object]]:
    return ha.status().get("service_status") or {}


def change(api: Api, path: str, settings: Mapping[str, object]) -> bool:
    """Return False for a guest in the state error, which Proxmox only lets be disabled."""
    try:
        api.put(path, **settings)
    except ApiError as error:
        if "error state" not in error.reason:
            raise
        return False
    return True


def take(api: Api, ha: Ha, sid: str) -> None:
    """The manager forgets a guest that is ignored."""

    def is_forgotten() -> tuple[bool, object]:
        state = _read_services(ha).get(sid, {}).get("state")
        wanted = "disabled" if state == "error" else "ignored"
        if api.get(f"{RESOURCES}/{sid}").get("state") != wanted and not change(
            api, f"{RESOURCES}/{sid}", {"state": wanted}
        ):
            return False, "error"
        return state is None, state

    Deadline(_SECONDS).until(f"the HA manager to let go of {sid}", is_forgotten, interval=1)


def give_back(api: Api, sid: str, state: str) -> None:
    if any(row["sid"] == sid for row in api.get(RESOURCES)):
        api.put(f"{RESOURCES}/{sid}", state=state)


def await_failover(ha: Ha, nodes: Collection[str], sids: Collection[str], seconds: float) -> None:
    """Wait until these guests have left the nodes, but no longer than the given time."""

    def have_left() -> tuple[bool, None]:
        services = _read_services(ha)
        return not any(services.get(sid, {}).get("node") in nodes for sid in sids), None

    with contextlib.suppress(Timeout):
        Deadline(seconds).until("the HA manager", have_left, interval=2)


def await_starts(ha: Ha, sids: Collection[str], seconds: float) -> list[str]:
    """Wait until the manager is done with these guests. Return those that it has failed to start, or not started in time."""
    if not sids:
        return []
    with contextlib.suppress(Timeout):
        ha.until_settled(Deadline(seconds), lambda sid, _service: sid in sids)
    services = {sid: service for sid, service in _read_services(ha).items() if sid in sids}
    return [sid for sid, service in services.items() if service["state"] != "stopped" and not service.get("running")]
