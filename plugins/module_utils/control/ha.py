# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Takes guests out of the HA manager's hands, gives them back, and waits for it (PVE/HA/Manager.pm)."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping

from ..api.connection import Api
from ..core.errors import ApiError, Timeout
from ..core.findings import listed
from ..core.wait import Deadline
from ..view.cluster import ClusterView
from ..view.ha import HA_RESOURCES, UNSETTLED, HaService, HaStatus, Rule

# Three rounds of the manager, after it has taken over the lock of a dead one
_SECONDS = 240
HA_HINT = "See 'ha-manager status' and the task log."


def await_manager(api: Api, deadline: Deadline, what: str, list_open: Callable[[HaStatus], Collection[str]]) -> None:
    """Wait until C(list_open) finds nothing more to wait for."""

    def is_done() -> tuple[bool, str]:
        left = list_open(ClusterView(api).ha.status)
        return not left, listed(sorted(left))

    deadline.until(f"the HA manager to {what}", is_done, interval=1)


def await_settled(api: Api, deadline: Deadline, matters: Callable[[str, HaService], bool]) -> None:
    """Wait until the manager has nothing left to move, start or stop of the services that C(matters) accepts."""

    def list_busy(status: HaStatus) -> list[str]:
        busy = []
        for sid, service in status.services.items():
            if status.nodes.get(service.node) not in ("online", "maintenance") or not matters(sid, service):
                continue
            if service.state in UNSETTLED:
                busy.append(f"{sid} ({service.state})")
            elif service.state == "started" and not service.runs:
                busy.append(f"{sid} (starting)")
        return busy

    try:
        await_manager(api, deadline, "finish moving and starting guests", list_busy)
    except Timeout as error:
        error.hint = HA_HINT
        raise


def await_release(api: Api, deadline: Deadline, sids: Collection[str]) -> None:
    """Wait until the manager has forgotten resources that are ignored or removed. A disarmed one does not look at them."""

    def list_held(status: HaStatus) -> set[str]:
        if status.is_disarmed:
            return set()
        return status.services.keys() & sids

    await_manager(api, deadline, "release its resources", list_held)


def change(api: Api, path: str, settings: Mapping[str, object]) -> bool:
    """Return False for a guest in the state error, which Proxmox only lets be disabled."""
    try:
        api.put(path, **settings)
    except ApiError as error:
        if "error state" not in error.reason:
            raise
        return False
    return True


def take(api: Api, sid: str) -> None:
    """The manager forgets a guest that is ignored. Its resource and its rules stay."""

    def is_forgotten() -> tuple[bool, str]:
        view = ClusterView(api)
        state = view.ha.status.services.get(sid, HaService()).state
        wanted = "disabled" if state == "error" else "ignored"
        if view.ha.get_requested_state(sid) not in ("", wanted) and not change(
            api, f"{HA_RESOURCES}/{sid}", {"state": wanted}
        ):
            return False, "error"
        return not state, state

    Deadline(_SECONDS).until(f"the HA manager to let go of {sid}", is_forgotten, interval=1)


def clear_error(api: Api, sid: str) -> None:
    """The manager takes no request for a guest in the state error before it has seen it disabled."""

    def list_failed(status: HaStatus) -> list[str]:
        return [sid] if status.services.get(sid, HaService()).state == "error" else []

    api.put(f"{HA_RESOURCES}/{sid}", state="disabled")
    await_manager(api, Deadline(_SECONDS), "clear the state error", list_failed)


def set_pin(api: Api, pin: Rule, nodes: Collection[str]) -> None:
    if api.client.version[0] < 9:
        api.put(f"/cluster/ha/groups/{pin.name}", nodes=",".join(sorted(nodes)))
    else:
        api.put(f"/cluster/ha/rules/{pin.name}", nodes=",".join(sorted(nodes)), type="node-affinity")


def give_back(api: Api, sid: str, state: str) -> None:
    """A guest that a failed run has not taken yet may have reached the state error since."""
    view = ClusterView(api)
    guest, pin = view.guests.by_vmid.get(sid.partition(":")[2]), view.ha.find_pin(sid)
    if guest and pin and guest.node not in pin.nodes:
        set_pin(api, pin, [guest.node])
    if sid in view.ha.resources and not change(api, f"{HA_RESOURCES}/{sid}", {"state": state}):
        take(api, sid)
        api.put(f"{HA_RESOURCES}/{sid}", state=state)
