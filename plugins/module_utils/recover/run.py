# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The stages of one run of a recovery."""

from __future__ import annotations

import contextlib
from collections.abc import Collection, Mapping
from functools import partial

from ..api.connection import Api
from ..ceph.connection import Ceph
from ..control import ha
from ..core import wording
from ..core.errors import Timeout
from ..core.wait import Deadline
from ..guest_config.guest import Guest
from ..machine.machine import Machine
from ..restore.session import Session
from ..view.cluster import ClusterView
from ..view.ha import HaStatus
from . import blocked_pools, holds
from .config_stash import ConfigStash
from .failovers import Failovers
from .goal import Goal
from .leaving.node_removal import NodeRemoval
from .leaving.removal import has_key, revoke_key
from .ledger import Ledger
from .moving import Mover
from .options import RecoverOptions
from .outage import Outage
from .release import Release
from .rescue import LEAVE_TO_HA, Rescue
from .triage import Triage


class Recovery:
    """C(rescues): by VMID, what has become of each guest. C(locations): the guests that outlast a removal.

    C(waiting): what stays in the record, and why.
    """

    def __init__(self, api: Api, machine: Machine, request: RecoverOptions, ledger: Ledger, session: Session) -> None:
        self._api, self._machine, self._request = api, machine, request
        self._ledger, self._session = ledger, session
        self._stash = ConfigStash(ledger, session)
        self.rescues: dict[str, Rescue] = {}
        self.waiting: list[str] = []
        self.locations: list[dict[str, object]] | None = None

    def list_rescues(self) -> list[Rescue]:
        return [self.rescues[vmid] for vmid in sorted(self.rescues, key=int)]

    def list_unfinished(self) -> list[str]:
        """Return what a later run may still achieve. A guest that the user has left out is none of that."""
        unfinished = []
        for rescue in self.list_rescues():
            if rescue.failure or (rescue.may_pass and self._request.selects(rescue.guest)):
                unfinished.append(str(rescue))
        return [*unfinished, *self._ledger.unfinished]

    def _look(self) -> Outage:
        return Outage(ClusterView(self._api, self._machine), self._request)

    def run(self, outage: Outage, unproven: Mapping[str, str], ceph: Ceph | None) -> None:
        """C(unproven): by VMID, why a guest's images may still be in use."""
        ledger = self._ledger
        if ledger.is_preview:
            for vmid in (vmid for vmid, guest in ledger.state.guests.items() if guest.parked):
                ledger.changes.append(wording.guest({"action": "resume", "vmid": int(vmid)}, "resume the restore of"))
        else:
            self._stash.settle(outage.list_lost_nodes())
            outage = self._look()
        holds.note_guests(outage, ledger)
        known = set(ledger.state.guests)
        holds.hold_failed_over(outage, ledger)
        past = Failovers(outage).list_past(ledger.state.guests.keys() - known)
        self.rescues |= {rescue.guest.vmid: rescue for rescue in past}
        if self._request.is_rejoining:
            self._prepare_rejoin(outage)
            return
        self._rescue(outage, unproven, outage.guests, ceph)
        if not ledger.is_preview:
            self._follow_ha(outage, unproven, ceph)
        if self._request.remove and not any(rescue.failure for rescue in self.rescues.values()):
            node_removal = NodeRemoval(self._look(), ledger, ceph, list(self.rescues.values()))
            self.locations = node_removal.list_locations()
            node_removal.run(self._stash)
        Release(self._look(), ledger).run()
        self.waiting = Goal(self._look(), ledger, self.rescues).judge()

    def _rescue(self, outage: Outage, unproven: Mapping[str, str], vmids: Collection[str], ceph: Ceph | None) -> None:
        rescues = list(Triage(outage, self._ledger, unproven).plan(vmids))
        for guest in (rescue.guest for rescue in rescues if rescue.action == LEAVE_TO_HA):
            if outage.has_local_volumes(guest):
                holds.hold(outage, self._ledger, guest, guest.node)
        blocked_pools.warn_of_restores(outage, self._ledger, rescues, ceph)
        Mover(outage, self._ledger, self._session).run(rescues)
        self.rescues |= {rescue.guest.vmid: rescue for rescue in rescues}

    def _follow_ha(self, outage: Outage, unproven: Mapping[str, str], ceph: Ceph | None) -> None:
        """Wait for HA, and rescue the guests that it has put on a node without their disks."""
        awaited = {vmid: rescue for vmid, rescue in self.rescues.items() if rescue.action == LEAVE_TO_HA}
        if not awaited:
            return
        sids, lost = {rescue.guest.sid for rescue in awaited.values()}, self._request.nodes

        def list_stranded(status: HaStatus) -> list[str]:
            return [sid for sid, service in status.services.items() if sid in sids and service.node in lost]

        with contextlib.suppress(Timeout):
            ha.await_manager(self._api, Deadline(self._request.timeout), "recover its guests", list_stranded)
        outage = self._look()
        for guest in (outage.guests[vmid] for vmid in awaited if vmid in outage.guests):
            if guest.node in self._request.nodes:
                self._ledger.warn(f"HA has not recovered {guest.title} yet", "See 'ha-manager status', and run again")
            awaited[guest.vmid].node = guest.node
        self._rescue(outage, unproven, awaited, ceph)
        self._check_ha([rescue for rescue in self.rescues.values() if rescue.action == LEAVE_TO_HA], outage)

    def _check_ha(self, rescues: list[Rescue], outage: Outage) -> None:
        """Note what HA has made of the guests that were left to it."""
        moved = {rescue.guest.sid for rescue in rescues if not outage.view.nodes.is_offline(rescue.node)}
        with contextlib.suppress(Timeout):
            ha.await_settled(self._api, Deadline(self._request.timeout), lambda sid, _service: sid in moved)
        services = outage.view.fresh().ha.status.services
        failed = [sid for sid, service in services.items() if service.state != "stopped" and not service.runs]
        failovers = Failovers(outage)
        for rescue in rescues:
            sid = rescue.guest.sid
            if rescue.is_hopeless:
                continue
            if sid not in moved:
                rescue.remarks, rescue.may_pass = [f"It is still on {rescue.node}. See 'ha-manager status'"], True
                rescue.remarks += failovers.foresee(rescue.guest)
            elif sid in failed:
                rescue.remarks, rescue.may_pass = ["It has not started. See 'ha-manager status'"], True
            else:
                rescue.sources = failovers.find_sources(rescue.guest.on(rescue.node))
                origin = f", {rescue.describe_sources()}" if rescue.sources else ""
                rescue.remarks = [f"It is on {rescue.node} now{origin}"]

    def _prepare_rejoin(self, outage: Outage) -> None:
        """From the moment that the node is a member, HA would move guests to it and start those that are still there."""
        with self._ledger.editing() as state:
            state.rejoining |= dict.fromkeys(self._request.nodes, True)
        for node in (node for node in outage.list_lost_nodes() if has_key(self._machine, node)):
            change = wording.item("revoke", f"the SSH key on the old boot disk of {node}")
            self._ledger.make(change, partial(revoke_key, self._machine, node))
        for guest in outage.guests.values():
            for node in outage.list_lost_nodes():
                holds.pin(outage, self._ledger, guest, node)
            if guest.node in outage.list_lost_nodes() and outage.view.ha.get_requested_state(guest.sid) not in (
                "",
                "ignored",
            ):
                self._suspend_ha(outage, guest)
        self.rescues |= {rescue.guest.vmid: rescue for rescue in Triage(outage, self._ledger, {}).plan(outage.guests)}

    def _suspend_ha(self, outage: Outage, guest: Guest) -> None:
        with self._ledger.editing() as state:
            affected = state.guests[guest.vmid]
            affected.ha_state = affected.ha_state or outage.view.ha.get_requested_state(guest.sid)
            affected.start = affected.ha_state == "started"
        sid = guest.sid
        self._ledger.make(wording.item("suspend", f"HA for {sid}"), partial(ha.take, self._api, sid))
