# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What has to hold before a recovery changes anything."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from functools import cached_property

from ..backups.catalog import reason
from ..ceph.connection import Ceph
from ..cluster.membership import Membership
from ..core import variables
from ..core.errors import ProxmoxError
from ..core.findings import Finding, listed, missing
from ..guest_config.values import get_text
from ..machine.machine import MARKS
from ..upgrade import answers
from .leaving import signs_of_life
from .outage import Outage


def check_names(outage: Outage, local: Membership, recorded: set[str], vmids: set[str]) -> Iterator[Finding]:
    """C(recorded): the nodes, and C(vmids): the guests that an earlier run has dealt with."""
    request, members = outage.request, list(local.conf.nodes) if local.conf else []
    for node in request.nodes:
        is_known = node in members or node in recorded or outage.machine.lstat(f"/etc/pve/nodes/{node}")
        if not (is_known or node in request.remove or request.is_rejoining):
            yield Finding(variables.name("nodes"), f"{missing('node', node, members)} in this cluster")
    for node in request.remove:
        if node not in request.nodes:
            yield Finding(variables.name("remove"), f"{node} is not one of the lost nodes ({listed(request.nodes)})")
        elif outage.view.nodes.is_online(node):
            hint = "Leave it out of the removal to keep it. Otherwise, see 'Remove a node' in docs/hardware.md"
            yield Finding(variables.name("remove"), f"{node} is online", hint)
    known = {*vmids, *outage.guests, *(guest.name for guest in outage.guests.values())}
    for option, names in (("guests", request.guests), ("exclude", request.exclude)):
        yield from (
            Finding(variables.name(option), missing("guest", name, known)) for name in names if name not in known
        )


def check_quorum(outage: Outage, local: Membership) -> Iterator[Finding]:
    """The other nodes may form a cluster of their own, unless all of them are gone."""
    absent = sorted(name for name, member in local.members.items() if not member.online)
    gone = outage.request.nodes if outage.request.is_rejoining else outage.request.remove
    if not local.quorate and not (absent and set(absent) <= set(gone)):
        hint = "Start them, or repair the corosync links. If they never return, name all of them"
        hint += f" in {variables.mention('nodes')} and {variables.name('remove')}: {','.join(absent)}"
        yield Finding("", f"the cluster has no quorum without {listed(absent) or 'corosync'}", hint)


class FencingCheck:
    """Looks for signs that a lost node still runs. C(unproven): by VMID, why a guest's images may still be in use."""

    def __init__(self, outage: Outage, local: Membership, ceph: Ceph | None) -> None:
        self._outage, self._local, self._ceph = outage, local, ceph
        self._nodes = [
            node for node in outage.request.nodes if not (node in local.members and local.members[node].online)
        ]
        self._guests = [guest for guest in outage.guests.values() if guest.node in self._nodes]
        self.unproven: dict[str, str] = {}
        self.is_ceph_silent = False

    def check(self) -> Iterator[Finding]:
        if not self._nodes:
            return
        hint = f"If another machine has such an address, list it in {variables.mention('ignore_addresses')}"
        answering = self._of_addresses()
        yield from self._refuse(answering, hint)
        try:
            signs = [sign for node in self._nodes if self._ceph for sign in signs_of_life.of_ceph(self._ceph, node)]
        except ProxmoxError as error:
            signs, self.is_ceph_silent = [], True
            yield Finding("", f"Ceph does not answer: {reason(error)}", warning=True)
        if any(name.startswith("ceph-quorum-") for name in self._outage.machine.listdir(MARKS)):
            # ceph_quorum was interrupted before it could tell Ceph what it has missed
            signs, self.is_ceph_silent = [], True
        if not (answering or signs):
            signs = signs_of_life.list_lasting(self._list_watchers, None if self.is_ceph_silent else self._ceph)
        yield from self._refuse(signs, "Ceph takes a minute to notice a dead node, or 15 with only one other host")

    def _refuse(self, signs: list[str], hint: str) -> Iterator[Finding]:
        remedy = signs_of_life.TURN_IT_OFF
        if not self._local.quorate:
            own = self._outage.machine.hostname
            remedy = f"They may have quorum without {own}. Run 'pvecm status' there, and keep the side that has quorum"
        if signs:
            yield Finding("", f"{listed(self._nodes)} is not off: {'; '.join(signs)}", f"{remedy}. {hint}")

    def _of_addresses(self) -> list[str]:
        """A node with a new boot disk answers, but its old guests must not."""
        request = self._outage.request
        owners: dict[str, str] = {}
        for guest in self._guests:
            owners |= dict.fromkeys(
                signs_of_life.list_guest_addresses(self._outage.view.guests.read_settings(guest)), guest.title
            )
        # a stopped copy of a guest often has the same address
        for other in self._outage.guests.values():
            if other.node not in self._nodes and other.status == "running":
                for address in signs_of_life.list_guest_addresses(self._outage.view.guests.read_settings(other)):
                    owners.pop(address, None)
        if not request.is_rejoining:
            owners |= dict.fromkeys(answers.resolve(request.addresses), "the inventory")
            for node in self._nodes:
                owners |= dict.fromkeys(signs_of_life.list_addresses(self._local, node), node)
        for address in answers.resolve(request.ignore_addresses):
            owners.pop(address, None)
        # one of several nodes may be back
        for node in set(request.nodes) - set(self._nodes):
            for address in self._list_own_addresses(node):
                owners.pop(address, None)
        return signs_of_life.of_addresses(self._outage.machine, owners)

    def _list_own_addresses(self, node: str) -> set[str]:
        """Return those of a node that is online."""
        addresses = signs_of_life.list_addresses(self._local, node)
        with contextlib.suppress(ProxmoxError):
            for row in self._outage.view.nodes.read_interfaces(node).values():
                addresses |= answers.resolve([get_text(row, "address"), get_text(row, "address6")])
        return addresses

    @cached_property
    def _other_machines(self) -> dict[str, str]:
        """By address, the machines that are not lost."""
        names = dict.fromkeys(answers.resolve(self._outage.request.ignore_addresses), "that machine")
        for node, member in self._local.members.items():
            if member.online:
                names |= dict.fromkeys(self._list_own_addresses(node), node)
        return names

    def _list_watchers(self) -> list[signs_of_life.Watcher]:
        """Return those that may be on a lost node. Any other only holds back its guest."""
        outage = self._outage
        suspects = []
        self.unproven = {}
        on_ceph = {storage.name for storage in outage.view.storages.list_of_ceph("rbd", "cephfs")}
        for guest in self._guests:
            config = outage.view.guests.read_settings(guest)
            if self.is_ceph_silent and config.list_data_storages() & on_ceph and not config.is_template:
                self.unproven[guest.vmid] = "Ceph does not answer"
                continue
            try:
                for watcher in signs_of_life.of_images(outage.view, guest):
                    if name := self._other_machines.get(watcher.address):
                        self.unproven[guest.vmid] = f"{watcher}. Stop or unmap what uses it on {name}"
                    else:
                        suspects.append(watcher)
            except ProxmoxError as error:
                self.unproven[guest.vmid] = reason(error)
        return suspects
