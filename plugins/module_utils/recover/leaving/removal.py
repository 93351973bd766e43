# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(node_remove): takes a node that is off out of its cluster, with everything that would still name it.

The order is that of Proxmox's manual (pve-docs, pvecm.adoc). C(pvecm delnode) checks none of this.
"""

from __future__ import annotations

import contextlib
import re
import shutil
from collections.abc import Collection, Iterator
from typing import Any

from ...api.connection import Api
from ...ceph import conf as ceph_conf
from ...ceph import redundancy
from ...ceph.connection import Ceph
from ...ceph.daemon_states import addresses_of
from ...ceph.sparing import Daemons
from ...ceph.verdicts import inactive
from ...cluster.membership import Membership, await_quorum, corosync_status, read_membership
from ...core import wording
from ...core.errors import ProxmoxError, Timeout
from ...core.findings import Finding, listed
from ...core.reader import require_reader
from ...core.wait import Deadline
from ...drain.guests import Guests
from ...drain.ha import HaMaintenance
from ...gate.checks import advise_without_quorum
from ...lease.lost_node import advice
from ...lease.record import Record
from ...machine.files import write
from ...machine.machine import Machine
from ...view.cluster import ClusterView
from . import expected_votes, references, signs_of_life

_KEYS, _HOSTS = "/etc/pve/priv/authorized_keys", "/etc/pve/priv/known_hosts"
_PASSING = re.compile("peering|activating")


def _remove_lines(machine: Machine, path: str, pattern: str) -> None:
    text = machine.read(path) or ""
    kept = "".join(line for line in text.splitlines(keepends=True) if not re.search(pattern, line.rstrip("\n")))
    if kept != text:
        write(machine.path(path), kept)


def has_key(machine: Machine, node: str) -> bool:
    return any(line.endswith(f" root@{node}") for line in (machine.read(_KEYS) or "").splitlines())


def revoke_key(machine: Machine, node: str) -> None:
    """Root's SSH key of a node opens all others, and a join only adds the new one (PVE/Cluster/Setup.pm)."""
    _remove_lines(machine, _KEYS, rf" root@{re.escape(node)}$")


def _read_inactive(ceph: Ceph) -> str | None:
    """Placement groups that have just lost a node, or its purged OSDs, first have to agree on the rest of their copies."""

    def settled() -> tuple[bool, str | None]:
        states = inactive(ceph.command("status"))
        return not (states and _PASSING.search(states)), states

    with contextlib.suppress(Timeout):
        Deadline(60).until("the placement groups to peer", settled, interval=1)
    return inactive(ceph.command("status"))


def _list_unused_addresses(ceph: Ceph, sections: ceph_conf.Sections) -> list[str]:
    """Return those in mon_host that no monitor has. Proxmox refuses them for a new one (PVE/API2/Ceph/MON.pm).

    The section of a monitor only has the first of its addresses.
    """
    used = {address for monitor in ceph.command("mon dump")["mons"] for address in addresses_of(monitor)}
    for name, section in sections.items():
        if name.startswith("mon."):
            used.update(ceph_conf.addresses(section.get("public_addr") or section.get("mon_addr") or ""))
    known = ceph_conf.addresses(sections["global"].get("mon_host", ""))
    return [address for address in known if address not in used]


class Removal:
    """C(others): all nodes that a recovery removes. With them, a local storage that no other node has is removed too."""

    def __init__(
        self, api: Api, machine: Machine, ceph: Ceph | None, node: str, with_ceph: bool, others: Collection[str] = ()
    ) -> None:
        self.others = others
        self.api, self.machine, self.ceph = api, machine, ceph
        self.node, self.with_ceph = node, with_ceph
        self.local: Membership = await_quorum(machine, 0)
        self.daemons = Daemons(ceph, self.node) if ceph else None
        self.view = ClusterView(api, machine)
        # by VMID, the node that each guest will be on
        self.places = {int(vmid): guest.node for vmid, guest in self.view.guests.by_vmid.items()}
        self.edits: list[references.Edit] = []

    @property
    def member(self) -> bool:
        return self.local.conf is not None and self.node in self.local.conf.nodes

    @property
    def folder(self) -> str:
        return f"/etc/pve/nodes/{self.node}"

    @property
    def is_due(self) -> bool:
        return self.member or self.machine.lstat(self.folder) is not None

    @property
    def has_daemons(self) -> bool:
        return self.daemons is not None and bool(self.daemons.osds or self.daemons.monitor)

    # -- before

    def findings(self) -> Iterator[Finding]:
        member = self.local.members.get(self.node)
        if self.member and member and member.online:
            yield Finding(
                "name", f"{self.node} is online", "Shut it down, and make sure that it never starts again as it is"
            )
        else:
            yield from self._of_life()
        yield from self._quorum()
        yield from self._of_guests()
        yield from self.dependents()

    def _of_life(self) -> Iterator[Finding]:
        """A node that still runs does no harm, because it has no guests."""
        addresses = signs_of_life.list_addresses(self.local, self.node)
        signs = signs_of_life.of_addresses(self.machine, dict.fromkeys(addresses, self.node))
        if signs and signs_of_life.is_installed_anew(self.machine, self.node, addresses):
            hint = f"To keep its OSDs and the volumes of its guests: {advice(self.node)}"
            yield Finding("name", f"{self.node} seems to be installed anew", hint, warning=True)
            return
        for sign in signs:
            yield Finding("name", f"{self.node} is not off: {sign}", "Turn it off, or repair its links", warning=True)

    def dependents(self) -> Iterator[Finding]:
        yield from self._of_ceph()
        for one in references.find(self.api, self.node, self.places, drops_storages=bool(self.others)):
            if isinstance(one, Finding):
                yield one
            else:
                self.edits.append(one)

    def _quorum(self) -> Iterator[Finding]:
        quorum = corosync_status(self.machine)[1] or {}
        if quorum and not quorum["quorate"]:
            hint = f"Bring the other nodes back first. If they are dead, run 'pvecm expected {quorum['total']}' on this one"
            yield Finding("", "the cluster has no quorum", advise_without_quorum(hint))
        if self.local.conf and self.local.conf.qdevice:
            # Proxmox VE only changes it while all nodes are online
            hint = "Run site.yml afterwards, which adapts it to the number of nodes"
            yield Finding("", "the cluster has a QDevice", hint, warning=True)

    def _of_guests(self) -> Iterator[Finding]:
        guests = [guest for guest in self.view.guests.by_vmid.values() if guest.node == self.node]
        known = {guest.config_file for guest in guests}
        for path in sorted(set(self._configs()) - known):
            yield Finding("", f"{path} is the configuration of a guest", "Move it to another node or out of /etc/pve")
        for guest in guests:
            hint = f"Migrate it before the node is shut down. If the node is dead: {advice(self.node)}"
            yield Finding("", f"{guest.title} is still on {self.node}", hint)

    def _configs(self) -> list[str]:
        """From the files, because the API may not list every guest."""
        folder = self.machine.path(self.folder)
        found = (path for kind in ("qemu-server", "lxc", "openvz") for path in folder.glob(f"{kind}/*.conf"))
        return sorted(f"{self.folder}/{path.relative_to(folder)}" for path in found)

    def _of_ceph(self) -> Iterator[Finding]:
        if self.ceph is None or self.daemons is None or not self.has_daemons:
            return
        names = [f"osd.{number}" for number in self.daemons.osds]
        names += [f"the monitor {self.node}"] if self.daemons.monitor else []
        if not self.with_ceph:
            hint = f"Remove them first (docs/ceph.md), or set ceph: true. If the node is dead: {advice(self.node)}"
            yield Finding("ceph", f"Ceph has {listed(names)} on {self.node}", hint)
            return
        up = {int(one["osd"]) for one in self.ceph.command("osd dump")["osds"] if one["up"]}
        if running := [f"osd.{number}" for number in self.daemons.osds if number in up]:
            yield Finding("ceph", f"{listed(running)} of {self.node} is running", "Is the node really off?")
        for row in self.ceph.command("osd metadata"):
            number, home = int(row["id"]), row.get("hostname")
            if number in self.daemons.osds and home in self.local.members and home not in (self.node, *self.others):
                problem = f"osd.{number} would be purged, because the CRUSH map has it on {self.node}, but its disk is in {home}"
                yield Finding("ceph", problem, f"Run 'ceph osd crush move osd.{number} host={home}'")
        yield from self._of_pools(self.ceph, self.daemons)
        quorum = self.ceph.command("quorum_status")
        rest = [one["name"] for one in quorum["monmap"]["mons"] if one["name"] != self.node]
        if self.daemons.monitor and 2 * len(set(quorum["quorum_names"]) & set(rest)) <= len(rest):
            yield Finding("ceph", f"without {self.node}, the monitors have no quorum", "Add or repair monitors first")

    def _of_pools(self, ceph: Ceph, daemons: Daemons) -> Iterator[Finding]:
        others = [Daemons(ceph, node) for node in self.others if node != self.node]
        short = redundancy.list_short_pools(ceph, [osd for one in (daemons, *others) for osd in one.osds])
        if problem := _read_inactive(ceph):
            nodes = listed(self.others or [self.node])
            hint = f"Start {nodes} again, or repair the other OSDs first. {redundancy.advise_on_inactive(short)}"
            yield Finding("ceph", f"data would be lost: {problem}", hint)
        if short and daemons.osds:
            hint = "Ceph stays degraded until then"
            yield Finding("ceph", redundancy.describe_shortage(short), hint, warning=True)

    # -- the removal, which can be interrupted after each step

    def require_offline(self) -> None:
        """A node may boot at any moment, long after the checks."""
        member = read_membership(self.machine).members.get(self.node)
        if self.member and member and member.online:
            hint = "To remove it all the same, move its guests, turn it off, and run again."
            raise ProxmoxError(f"{self.node} has come back, so it stays a member.", hint=hint)

    def apply(self) -> None:
        require_reader()
        self.require_offline()
        # a new node of this name would inherit it
        Guests(self.view, self.node, {}).forget()
        with Record(self.machine).edit() as state:
            state.nodes.pop(self.node, None)
            state.steps.pop(self.node, None)
        if self.node in self.view.list_drained_by_ha():
            HaMaintenance(self.api, self.machine.cli, self.node).ask("disable")
        if self.ceph and self.daemons:
            self._forget_ceph(self.ceph, self.daemons)
        for edit in self.edits:
            edit.carry_out(self.api)
        if self.member:
            self.require_offline()
            with expected_votes.kept(self.machine, (corosync_status(self.machine)[1] or {}).get("total")):
                self.api.client.delete(f"/cluster/config/nodes/{self.node}")
        revoke_key(self.machine, self.node)
        _remove_lines(self.machine, _HOSTS, rf"^(?:\S+,)?{re.escape(self.node)}[, ]")
        if left := self._configs():
            raise ProxmoxError(f"{self.folder} was kept, because it now has {listed(left)}.", changed=True)
        if self.machine.lstat(self.folder):
            shutil.rmtree(self.machine.path(self.folder))

    def _forget_ceph(self, ceph: Ceph, daemons: Daemons) -> None:
        """Its daemons, and what they leave behind if they were removed before: a place in the CRUSH map, and keys."""
        for number in daemons.osds:
            ceph.command("osd purge-actual", id=number, yes_i_really_mean_it=True)
        ceph.command("osd crush rm", name=self.node)
        addresses: list[str] = []
        if daemons.monitor:
            mons = ceph.command("quorum_status")["monmap"]["mons"]
            addresses = [address for one in mons if one["name"] == self.node for address in addresses_of(one)]
            ceph.command("mon remove", name=self.node)
        for kind in ("mgr", "mds", "client.rgw"):
            ceph.command("auth rm", entity=f"{kind}.{self.node}")

        def change(sections: ceph_conf.Sections) -> None:
            # by a recovery without quorum, or by an interrupted run
            has_left_map = f"mon.{self.node}" in sections and not daemons.monitor
            for kind in ("mon", "mgr", "mds"):
                sections.pop(f"{kind}.{self.node}", None)
            gone = _list_unused_addresses(ceph, sections) if has_left_map else addresses
            common = sections.get("global", {})
            common["mon_host"] = ceph_conf.without(common.get("mon_host", ""), gone)

        ceph_conf.edit(self.machine.root, change)

    def summary(self) -> list[dict[str, Any]]:
        osds = self.daemons.osds if self.daemons else []
        found = [wording.entry({"action": "remove", "osd": number}, "remove", f"osd.{number}") for number in osds]
        return [*found, *(edit.summary() for edit in self.edits), wording.item("remove", f"node {self.node}")]
