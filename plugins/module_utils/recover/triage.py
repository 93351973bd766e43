# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which guests a recovery has to look after, and which of them it leaves to HA or to the user."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace

from ..guest_config.guest import Guest
from ..lease.losses import Affected
from .failovers import Failovers
from .ledger import Ledger
from .outage import Outage
from .planning import Planner
from .rescue import LEAVE_TO_HA, STAY, Rescue


class Triage:
    """C(unproven): by VMID, why a guest's images may still be in use."""

    def __init__(self, outage: Outage, ledger: Ledger, unproven: Mapping[str, str]) -> None:
        self._outage, self._ledger, self._unproven = outage, ledger, unproven
        self._request, self._planner = outage.request, Planner(outage)
        self._failovers = Failovers(outage)

    def plan(self, vmids: Collection[str]) -> Iterator[Rescue]:
        """The largest guests choose their nodes first."""
        outage = self._outage
        guests = [guest for guest in outage.guests.values() if guest.vmid in vmids]
        for guest in sorted(
            guests, key=lambda guest: (-outage.view.guests.read_settings(guest).memory, int(guest.vmid))
        ):
            if self._needs_help(guest):
                yield self._decide(guest)

    def _needs_help(self, guest: Guest) -> bool:
        outage, state = self._outage, self._ledger.state
        if not outage.view.nodes.is_online(guest.node):
            return guest.node in self._request.nodes
        affected = state.guests.get(guest.vmid)
        if affected and affected.origin not in self._request.nodes:
            affected = None
        if affected and affected.ha_state:
            return True
        is_managed = outage.view.ha.get_requested_state(guest.sid) in ("started", "stopped")
        is_waiting = affected and (state.rejoining.get(guest.node) or (affected.start and not is_managed))
        is_suspect = (is_managed or guest.node in self._request.nodes) and not outage.is_being_changed(guest)
        if not (is_waiting or (is_suspect and not self._planner.is_intact(guest))):
            return False
        # the cluster's list still has the status that the old node of a moved guest has reported
        is_running = outage.view.guests.read_status(guest).is_running
        if is_running and affected:
            with self._ledger.editing():
                affected.start = False
        return not is_running

    def _decide(self, guest: Guest) -> Rescue:
        outage, affected = self._outage, self._ledger.state.guests.get(guest.vmid)
        is_off = not outage.will_be_online(guest.node)
        if is_off and outage.will_ha_recover(guest) and not (affected and affected.ha_state):
            return self._leave_to_ha(guest, affected)
        if not self._request.selects(guest):
            return Rescue(guest, STAY, guest.node, remarks=["It was left out"])
        if is_off and guest.vmid in self._unproven:
            return Rescue(guest, STAY, guest.node, remarks=[self._unproven[guest.vmid]], may_pass=True)
        start = outage.view.ha.get_requested_state(guest.sid) == "started" or bool(affected and affected.start)
        start = start and not outage.view.guests.read_settings(guest).is_template
        rescue = self._planner.plan(guest, start, affected)
        if affected and affected.start is None and rescue.action != STAY and not rescue.start:
            rescue.remarks.append("Nothing tells whether it was running")
        return rescue

    def _leave_to_ha(self, guest: Guest, affected: Affected | None) -> Rescue:
        outage, loss = self._outage, self._planner.find_loss(guest, affected)
        if outage.view.ha.status.is_disarmed:
            remark = "HA is disarmed. Run 'ha-manager crm-command arm-ha'"
            return loss or Rescue(guest, STAY, guest.node, remarks=[remark], may_pass=True)
        rules = {outage.view.ha.find_forbidding_rule(guest.sid, node) for node in outage.list_hosts()}
        if all(rules):
            return loss or Rescue(guest, STAY, guest.node, remarks=[f"T{min(rules)[1:]} allows no other node"])
        if loss:
            # the manager moves its configuration all the same
            return replace(loss, action=LEAVE_TO_HA)
        rescue = Rescue(guest, LEAVE_TO_HA, guest.node)
        if outage.has_local_volumes(guest):
            rescue.remarks += self._failovers.foresee(guest)
            rescue.remarks.append("If HA puts it on a node without its disks, it is rescued from there")
        return rescue
