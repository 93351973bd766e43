# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Moves a node to another address of its own.

Three things keep the address that the node's name once resolved to:

* pmxcfs tells it to the other nodes, for API calls, migrations and replication (lookup_node_ip in pmxcfs.c).
* The node's certificate names it (gen_pve_ssl_cert in PVE/Cluster/Setup.pm).
* pve-firewall lets the network of that address manage the node (local_network in PVE/Firewall.pm).
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ..api.connection import Api
from ..cluster.membership import await_quorum, read_membership
from ..core import identifiers, wording
from ..core.errors import InputError
from ..core.reader import require_reader
from ..core.wait import Deadline
from ..gate import checks
from ..gate.arming import Arming
from ..lease import lock
from ..lease.record import Record
from ..machine import commands, hosts_file
from ..machine.files import write
from ..machine.hosts_file import HOSTS, Address, parse_address
from ..machine.machine import Machine, resolve
from .options import AddressOptions

_QUORUM_SECONDS = 60


class Move:
    def __init__(self, machine: Machine, connect: Callable[[], Api], options: AddressOptions) -> None:
        self.machine, self.node, self.connect = machine, machine.hostname, connect
        self.fqdn, self.patience = options.fqdn, options.patience
        self.address = self._parse_own(options.address)
        name, *labels = self.fqdn.removesuffix(".").split(".")
        if name != self.node or not all(map(identifiers.HOST.fullmatch, labels)):
            raise InputError(f"{self.node}: fqdn: expected {self.node}, with or without a domain, found {self.fqdn!r}.")

    def _parse_own(self, text: str) -> Address:
        address = parse_address(text)
        if address is None or address.is_loopback or address not in map(parse_address, self.machine.addresses()):
            raise InputError(
                f"{self.node}: address: expected an address of this node, found {text!r}.",
                hint="Add it to an interface first.",
            )
        return address

    def run(self, *, check_mode: bool) -> dict[str, Any]:
        self.machine.require_pmxcfs()
        before = self.machine.read(HOSTS) or ""
        after = hosts_file.without_node(before, self.fqdn, self._is_replaced)
        after = hosts_file.with_node(after, self.fqdn, str(self.address), set())
        announced = self._read_announced()
        wanted = self._choose(announced)
        restarts, renews = announced not in (None, wanted), not self._is_certified(wanted)
        changes = [
            *([wording.item("write", HOSTS)] if after != before else []),
            *([wording.item("restart", "pve-cluster")] if restarts else []),
            *([wording.item("renew", "the node's certificate")] if renews else []),
        ]
        if changes and not check_mode:
            self._require_quorum()
            with lock.held(self.machine, f"new address of {self.node}", alone=True):
                if restarts:
                    checks.until_idle(self.connect(), self.node, Deadline(self.patience))
                    require_reader()
                write(self.machine.path(HOSTS), after)
                resolved = self._require_resolved()
                if restarts:
                    self._restart(resolved)
                self._resume_ha()
                if renews:
                    self.machine.cli.run(commands.PVECM_UPDATECERTS, force=True)
                self.machine.cli.run(
                    commands.SYSTEMCTL, verb="try-reload-or-restart", units=["pveproxy", "pve-firewall"]
                )
        diff = {"before_header": HOSTS, "after_header": HOSTS, "before": before, "after": after}
        return {"changed": bool(changes), "changes": changes, "diff": diff}

    def _is_replaced(self, other: Address) -> bool:
        return other != self.address and other.version == self.address.version and not other.is_loopback

    def _read_announced(self) -> str | None:
        """None on a standalone node, which looks its name up each time."""
        member = read_membership(self.machine).members.get(self.node)
        return member.address if member else None

    def _list_resolved(self) -> list[str]:
        return [one for one in resolve(self.node)[1] if not hosts_file.is_loopback(one)]

    def _choose(self, announced: str | None) -> str:
        """The address that Proxmox VE is to use. If the name has both families, it may have chosen the other one."""
        used = announced or "".join(self._list_resolved()[:1])
        parsed = parse_address(used)
        is_other_family = parsed is not None and parsed.version != self.address.version
        stays = is_other_family and used in self._list_resolved() and used in self.machine.addresses()
        return used if stays else str(self.address)

    def _is_certified(self, address: str) -> bool:
        return parse_address(address) in map(parse_address, self.machine.list_certificate_names())

    def _require_quorum(self) -> None:
        local = await_quorum(self.machine, min(self.patience, _QUORUM_SECONDS))
        if local.listed and not local.online:
            raise InputError(
                f"{self.node} has no quorum, so it cannot take the address {self.address}. Nothing was changed.",
                hint="Bring the other nodes back first.",
            )

    def _require_resolved(self) -> str:
        """Return the address that pmxcfs will take. It does not start at all without one."""
        first = "".join(self._list_resolved()[:1])
        if first != self._choose(first):
            raise InputError(
                f"{self.node} resolves to {first or 'nothing'} instead of {self.address}, so pve-cluster is not restarted.",
                hint=f"Check {HOSTS}, /etc/nsswitch.conf and the DNS.",
            )
        return first

    def _restart(self, wanted: str) -> None:
        def is_back() -> tuple[bool, str]:
            local = read_membership(self.machine)
            return local.online and self._read_announced() == wanted, "see 'journalctl -u pve-cluster'"

        # HA would fence the node if pmxcfs stayed away
        Arming(self.connect(), Record(self.machine)).disarm_own_node(Deadline(self.patience))
        self.machine.cli.run(commands.SYSTEMCTL, verb="restart", units=["pve-cluster"])
        Deadline(self.patience).until(f"{self.node} to be in the cluster as {wanted}", is_back, interval=1)

    def _resume_ha(self) -> None:
        """Also after a call that has failed. What a step of the gate has stopped is left to that step."""
        record = Record(self.machine)
        done = record.read().ha
        if done and not done.run and {node for node, _service in done.services} == {self.node}:
            Arming(self.connect(), record).arm(Deadline(self.patience))
