# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(node_recover)."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from functools import partial
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..api.connection import Api
from ..ceph.connection import Ceph
from ..cluster.membership import await_quorum
from ..core import identifiers, wording
from ..core.changes import judge
from ..core.errors import InputError, ProxmoxError
from ..core.findings import Invalid
from ..guests.guest import Guest
from ..maintenance import expected_votes
from ..node.machine import Machine
from ..restores.session import Session, opened
from ..restores.space import read_mapping
from . import ha_guests, holds, proof
from .farewell import Farewell
from .ledger import Ledger
from .moving import Mover
from .parking import Parking
from .planning import Planner
from .release import Release
from .rescue import LEAVE_TO_HA, MOVE, RESTORE, STAY, Rescue
from .scene import Request, Scene, sid_of

_NAMES: dict[str, Any] = {"type": "list", "elements": "str", "default": []}
ARGUMENTS: dict[str, Any] = {
    "nodes": {"type": "list", "elements": "str", "required": True},
    "state": {"type": "str", "choices": ["recovered", "rejoining"], "default": "recovered"},
    "guests": _NAMES,
    "exclude": _NAMES,
    "running": _NAMES,
    "addresses": _NAMES,
    "ignore_addresses": _NAMES,
    "surviving_storages": _NAMES,
    "storages": {"type": "dict", "default": {}},
    "remove": _NAMES,
    "workers": {"type": "int", "default": 4},
    "timeout": {"type": "int", "default": 600},
}


def _read_request(options: Mapping[str, Any], machine: Machine) -> Request:
    for option in ("nodes", "remove"):
        for name in options[option]:
            identifiers.require(option, name, identifiers.NODE, f"a node name ({identifiers.NODE_MEANING})")
    if not options["nodes"]:
        raise InputError("nodes: expected the name of at least one node.")
    if machine.hostname in options["nodes"]:
        raise InputError(f"nodes: run the module on another node than {machine.hostname}.")
    is_rejoining = options["state"] == "rejoining"
    if is_rejoining and options["remove"]:
        raise InputError("remove: a node that is taken back cannot be removed.")
    for option in ("workers", "timeout"):
        if options[option] < 1:
            raise InputError(f"{option}: expected 1 or more, found {options[option]}.")
    try:
        storages = read_mapping(options["storages"])
    except Invalid as error:
        raise InputError(f"{error.finding.inside('storages')}.") from None
    lists: dict[str, Any] = {
        name: list(dict.fromkeys(options[name])) for name, spec in ARGUMENTS.items() if spec["type"] == "list"
    }
    if not is_rejoining:
        lists["surviving_storages"] = []
    limits = {name: options[name] for name in ("workers", "timeout")}
    return Request(**lists, **limits, storages=storages, is_rejoining=is_rejoining)


class Recovery:
    """One run. C(rescues): by VMID, what has become of each guest."""

    def __init__(self, api: Api, machine: Machine, request: Request, ledger: Ledger, session: Session) -> None:
        self._api, self._machine, self._request = api, machine, request
        self._ledger, self._session = ledger, session
        self.parking = Parking(ledger, session)
        self.rescues: dict[str, Rescue] = {}
        self.failures: dict[str, str] = {}
        self.locations: list[dict[str, object]] = []

    def look(self) -> Scene:
        return Scene(self._api, self._machine, self._request)

    def bring_back(self, scene: Scene, unproven: Mapping[str, str]) -> None:
        """First all that need not wait for HA. Then those that HA has put on a node without their disks."""
        holds.note_guests(scene, self._ledger)
        holds.hold_failed_over(scene, self._ledger)
        self._rescue(scene, unproven)
        awaited = [sid_of(one.guest) for one in self.rescues.values() if one.action == LEAVE_TO_HA]
        if awaited and not self._ledger.is_preview:
            ha_guests.await_failover(scene.ha, self._request.nodes, awaited, self._request.timeout)
            scene = self.look()
            for rescue in self.rescues.values():
                if rescue.action == LEAVE_TO_HA and (guest := scene.guests.get(rescue.guest.vmid)):
                    rescue.node = guest.node
                    rescue.remarks = [f"It is on {guest.node} now"]
            self._rescue(scene, unproven, only={sid.partition(":")[2] for sid in awaited})

    def prepare_rejoin(self, scene: Scene) -> None:
        """From the moment that the node is a member, HA would move guests to it and start those that are still there."""
        ledger = self._ledger
        holds.note_guests(scene, ledger)
        holds.hold_failed_over(scene, ledger)
        away = [node for node in self._request.nodes if not scene.view.is_online(node)]
        with ledger.editing() as state:
            state.rejoining |= dict.fromkeys(self._request.nodes, True)
        for guest in scene.guests.values() if away else ():
            for node in away:
                holds.pin(scene, ledger, guest, node)
            requested = scene.requested_state(guest)
            if guest.node in away and guest.vmid in ledger.state.guests and requested:
                affected = ledger.state.guests[guest.vmid]
                with ledger.editing():
                    if requested != "ignored" and not affected.ha_state:
                        affected.ha_state, affected.start = requested, requested == "started"
                if affected.ha_state:
                    sid = sid_of(guest)
                    ledger.make(
                        wording.item("suspend", f"HA for {sid}"), partial(ha_guests.take, self._api, scene.ha, sid)
                    )
        self.rescues |= {rescue.guest.vmid: rescue for rescue in self._plan(scene, {})}

    def _rescue(self, scene: Scene, unproven: Mapping[str, str], only: set[str] | None = None) -> None:
        rescues = list(self._plan(scene, unproven, only))
        self.rescues |= {rescue.guest.vmid: rescue for rescue in rescues}
        for rescue in rescues:
            if rescue.action == LEAVE_TO_HA and _has_local_volumes(scene, rescue.guest):
                holds.hold(scene, self._ledger, rescue.guest, rescue.guest.node)
        mover = Mover(scene, self._ledger, self._session)
        mover.run(rescues)
        self.failures |= mover.failures

    def _plan(self, scene: Scene, unproven: Mapping[str, str], only: set[str] | None = None) -> Iterator[Rescue]:
        """The largest guests choose first."""
        planner = Planner(scene)
        guests = [guest for guest in scene.guests.values() if only is None or guest.vmid in only]
        for guest in sorted(guests, key=lambda guest: (-scene.settings(guest).memory, int(guest.vmid))):
            if not self._needs_help(scene, planner, guest):
                continue
            affected, requested = self._ledger.state.guests.get(guest.vmid), scene.requested_state(guest)
            is_off = not scene.will_be_online(guest.node)
            if is_off and scene.will_ha_recover(guest) and not (affected and affected.ha_state):
                yield _leave_to_ha(scene, guest)
            elif not self._request.selects(guest):
                yield Rescue(guest, STAY, guest.node, remarks=["It was left out"])
            elif is_off and guest.vmid in unproven:
                yield Rescue(guest, STAY, guest.node, remarks=[unproven[guest.vmid]])
            else:
                start = requested == "started" or bool(affected and affected.start)
                start = start and not scene.settings(guest).is_template
                rescue = planner.plan(guest, start, affected.outdated if affected else ())
                if affected and affected.start is None and rescue.action != STAY and not rescue.start:
                    rescue.remarks.append("Nothing tells whether it was running")
                yield rescue

    def _needs_help(self, scene: Scene, planner: Planner, guest: Guest) -> bool:
        affected = self._ledger.state.guests.get(guest.vmid)
        is_ours = bool(affected and affected.origin in self._request.nodes)
        if not scene.view.is_online(guest.node):
            return guest.node in self._request.nodes
        if affected and is_ours and (affected.ha_state or self._ledger.state.rejoining.get(guest.node)):
            return bool(affected.ha_state) or not scene.view.running.get(guest.path)
        is_managed = scene.requested_state(guest) in ("started", "stopped")
        is_waiting = bool(affected and is_ours and affected.start and not is_managed)
        is_suspect = is_managed or guest.node in self._request.nodes
        # the status of a guest that has just been moved is still that of its old node
        if not (is_waiting or (is_suspect and not scene.is_being_changed(guest) and not planner.is_intact(guest))):
            return False
        if scene.view.running.get(guest.path):
            if affected:
                with self._ledger.editing():
                    affected.start = False
            return False
        return True


def _has_local_volumes(scene: Scene, guest: Guest) -> bool:
    return any(scene.view.get_storage(name).is_local for name in scene.settings(guest).list_data_storages())


def _leave_to_ha(scene: Scene, guest: Guest) -> Rescue:
    if scene.ha_status.get("disarm"):
        return Rescue(guest, STAY, guest.node, remarks=["HA is disarmed. Run 'ha-manager crm-command arm-ha'"])
    rules = {scene.find_forbidding_rule(guest, node) for node in scene.list_hosts()}
    if all(rules):
        return Rescue(guest, STAY, guest.node, remarks=[f"{min(rules).capitalize()} allows no other node"])
    remarks = ["If HA puts it on a node without its disks, it is rescued from there"]
    return Rescue(guest, LEAVE_TO_HA, guest.node, remarks=remarks if _has_local_volumes(scene, guest) else [])


def converge(module: AnsibleModule, api: Api, machine: Machine, ceph: Ceph | None) -> dict[str, Any]:
    request, local = _read_request(module.params, machine), await_quorum(machine, 0)
    if not local.listed:
        raise InputError(f"{machine.hostname} is not in a cluster. To restore its guests, use playbooks/restore.yml.")
    scene, ledger = Scene(api, machine, request), Ledger(machine, is_preview=module.check_mode)
    known = set(ledger.state.rejoining), set(ledger.state.guests)
    judge(module, [*proof.check_names(scene, local, *known), *proof.check_quorum(scene, local)])
    silence = proof.Silence(scene, local, ceph)
    judge(module, silence.check())
    changes: list[dict[str, Any]] = []
    if not local.quorate:
        changes.append(wording.item("lower", "the expected votes to those of the remaining nodes"))
        if not module.check_mode:
            expected_votes.lower(machine)
    if silence.is_ceph_silent and module.check_mode and request.remove:
        scene.reviving_storages, silence.unproven = silence.list_ceph_storages(), {}
    with opened(module, api, machine, f"recovery of {', '.join(request.nodes)}", alone=True) as session:
        # another run may have changed the record while this one waited for the lock
        ledger = Ledger(machine, is_preview=module.check_mode)
        ledger.changes = session.changes = [*changes, *session.changes]
        recovery = Recovery(api, machine, request, ledger, session)
        try:
            _recover(recovery, scene, ledger, silence, None if silence.is_ceph_silent and module.check_mode else ceph)
        finally:
            judge(module, ledger.findings)
        rescues = [recovery.rescues[vmid] for vmid in sorted(recovery.rescues, key=int)]
        result: dict[str, Any] = {"guests": [rescue.as_dict() for rescue in rescues], "kept": ledger.kept}
        if recovery.failures:
            hint = "Correct that and run again, or leave the guest out with the option exclude."
            raise ProxmoxError("; ".join(recovery.failures.values()) + ".", hint=hint, **result)
    moved = [rescue for rescue in rescues if rescue.node != rescue.guest.node]
    diff = {
        "before": {rescue.guest.title: rescue.guest.node for rescue in moved},
        "after": {rescue.guest.title: rescue.node for rescue in moved},
    }
    entries = (entry for entry in ledger.changes if entry["action"] not in (MOVE, RESTORE, "start"))
    result |= {"other_changes": [str(change) for entry in entries for change in wording.changes_in(entry)]}
    if request.remove:
        result["locations"] = recovery.locations
    return {"changed": bool(ledger.changes), "changes": ledger.changes, "diff": diff, **result}


def _recover(recovery: Recovery, scene: Scene, ledger: Ledger, silence: proof.Silence, ceph: Ceph | None) -> None:
    if ledger.is_preview:
        for vmid in (vmid for vmid, guest in ledger.state.guests.items() if guest.parked):
            ledger.changes.append(wording.guest({"action": "resume", "vmid": int(vmid)}, "resume the restore of"))
    else:
        recovery.parking.settle([node for node in scene.request.nodes if not scene.view.is_online(node)])
        scene = recovery.look()
    if scene.request.is_rejoining:
        recovery.prepare_rejoin(scene)
        return
    recovery.bring_back(scene, silence.unproven)
    if scene.request.remove and not recovery.failures:
        farewell = Farewell(recovery.look(), ledger, ceph, list(recovery.rescues.values()))
        recovery.locations = farewell.list_locations()
        farewell.run(recovery.parking)
    Release(recovery.look(), ledger).run()
