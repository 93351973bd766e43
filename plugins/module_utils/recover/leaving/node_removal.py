# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Removes the nodes that never return, once their guests are elsewhere. M(baremetal.proxmox.node_remove) does the work."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from functools import partial

from ...ceph.connection import Ceph
from ...cluster import qdevice
from ...cluster.membership import corosync_status
from ...control import ha
from ...core import variables, wording
from ...core.errors import ProxmoxError
from ...core.findings import Finding, listed
from ...core.wait import despite_lost_answers
from ...guest_config.guest import Guest
from ...history import recording
from ...view.ha import HA_RESOURCES
from ..config_stash import FOLDER, ConfigStash
from ..ledger import Ledger
from ..outage import Outage
from ..rescue import LEAVE_TO_HA, STAY, Rescue
from .removal import Removal


def _refuse(findings: Iterable[Finding]) -> None:
    """The guests may have been recovered by now."""
    if problems := [str(one).rstrip(".") for one in findings if not one.warning]:
        raise ProxmoxError(f"The removal is refused: {'. '.join(problems)}.", problems=problems)


class NodeRemoval:
    """C(rescues): what has become of the guests, or will in a preview."""

    def __init__(self, outage: Outage, ledger: Ledger, ceph: Ceph | None, rescues: Sequence[Rescue]) -> None:
        self._outage, self._ledger, self._ceph, self._rescues = outage, ledger, ceph, rescues
        self._nodes = list(outage.request.remove)
        self._hopeless = [one.guest for one in rescues if one.is_hopeless and self._has_left_behind(one.guest)]

    def _has_left_behind(self, guest: Guest) -> bool:
        """HA may have moved the configuration to another node."""
        affected = self._ledger.state.guests.get(guest.vmid)
        return (affected.origin if affected else guest.node) in self._nodes

    def list_locations(self) -> list[dict[str, object]]:
        """Return the guests that outlast the removal. In a preview, those that HA has yet to move have no node."""
        planned = {rescue.guest.vmid: rescue.node for rescue in self._rescues}
        found: list[dict[str, object]] = []
        for guest in self._outage.guests.values():
            node = planned.get(guest.vmid, guest.node)
            if guest.vmid not in {one.vmid for one in self._hopeless}:
                found.append(
                    {"vmid": int(guest.vmid), "name": guest.name, "node": None if node in self._nodes else node}
                )
        return found

    def _prepare(self, node: str) -> Removal:
        removal = Removal(self._outage.api, self._outage.machine, self._ceph, node, with_ceph=True, others=self._nodes)
        removal.places |= {int(rescue.guest.vmid): rescue.node for rescue in self._rescues}
        return removal

    def _list_remaining_guests(self) -> Iterator[Finding]:
        waiting = (STAY,) if self._ledger.is_preview else (STAY, LEAVE_TO_HA)
        rescues = [one for one in self._rescues if one.action in waiting and one.node in self._nodes]
        titles = [one.guest.title for one in rescues if not one.is_hopeless]
        # their node was back for a moment when the rescues were planned
        planned = {one.guest.vmid for one in self._rescues}
        guests = self._outage.guests.values()
        titles += [guest.title for guest in guests if guest.node in self._nodes and guest.vmid not in planned]
        if titles:
            yield Finding(
                variables.name("remove"), f"{listed(titles)} can still be recovered, and would be lost with the node"
            )

    def run(self, stash: ConfigStash) -> None:
        ledger = self._ledger
        removals = [removal for removal in map(self._prepare, self._nodes) if removal.is_due]
        for removal in removals:
            removal.require_offline()
        findings = [*self._list_remaining_guests(), *(one for removal in removals for one in removal.dependents())]
        if ledger.is_preview:
            obstacles = (one for one in findings if not one.warning)
            ledger.findings += [replace(one, path="the removal will be refused", warning=True) for one in obstacles]
        else:
            _refuse(findings)
        ledger.findings += [one for one in findings if one.warning]
        self._give_up_guests(stash)
        for removal in removals:
            if not ledger.is_preview:
                recording.announce(f"remove node {removal.node}")
                despite_lost_answers(partial(self._remove, removal.node))
            ledger.changes += [change for change in removal.summary() if change not in ledger.changes]
        self._remove_qdevice()

    def _remove(self, node: str) -> None:
        """Read again, because the removal of another node has changed what names this one."""
        removal = self._prepare(node)
        _refuse(removal.dependents())
        removal.apply()

    def _give_up_guests(self, stash: ConfigStash) -> None:
        for guest in self._hopeless:
            values = {"action": "give up", "vmid": int(guest.vmid), "name": guest.name}
            change = wording.guest(values, "give up", place=f"and keep its configuration in {FOLDER}")
            self._ledger.make(change, partial(self._give_up, guest, stash))

    def _give_up(self, guest: Guest, stash: ConfigStash) -> None:
        if guest.sid in self._outage.view.fresh().ha.resources:
            ha.take(self._outage.api, guest.sid)
            self._outage.api.delete(f"{HA_RESOURCES}/{guest.sid}")
        stash.archive(guest.vmid, guest.config_file)

    def _remove_qdevice(self) -> None:
        """A single node needs none, and would lose its quorum with it."""
        machine = self._outage.machine
        device = (corosync_status(machine)[1] or {}).get("qdevice")
        is_alone = len(self._outage.list_hosts()) == 1 and not self._outage.list_absent_nodes()
        if device and is_alone:
            self._ledger.make(
                wording.item("remove", "the QDevice"), partial(qdevice.remove, machine, self._outage.request.timeout)
            )
