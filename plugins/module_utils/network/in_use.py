# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The addresses and peers that corosync and Ceph use on this node. Needs neither quorum nor an answer from Ceph."""

from __future__ import annotations

import contextlib
import functools
import ipaddress
import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any, NamedTuple

from ..ceph import conf as ceph_conf
from ..cluster import running
from ..cluster.corosync import Conf, parse_conf
from ..cluster.membership import LOCAL_CONF, corosync_status
from ..core.findings import Finding
from ..machine.commands import Command
from ..machine.machine import Hangs, Machine, Unreadable
from .interfaces.address_checks import addresses
from .interfaces.plan import InterfacesPlan

SOCKETS = Command(("ss", "--no-header", "--tcp", "--all", "--numeric", "--processes"))
MONITOR_PORTS = (3300, 6789)
# from ms_bind_port_min to ms_bind_port_max
DAEMON_PORTS = range(6800, 7569)
QNETD_PORT = 5403
MOVE_LINK = "Keep it next to any new address until playbooks/cluster.yml has changed the link (pve_cluster_links)"
MOVE_CEPH = "Keep it next to any new address until Ceph has moved"


class Use(NamedTuple):
    user: str
    hint: str


class Peer(NamedTuple):
    what: str
    address: str
    port: int


class _Socket(NamedTuple):
    local: str
    peer: str
    # None if it listens
    peer_port: int | None
    # empty for other programs than Ceph's
    daemon: str


class InUse:
    def __init__(self, machine: Machine) -> None:
        self.machine = machine

    @functools.cached_property
    def corosync(self) -> Conf | None:
        """The file that corosync itself reads, if this machine is in a cluster."""
        text = self.machine.read(LOCAL_CONF)
        conf = parse_conf(text) if text else None
        return conf if conf and self.machine.hostname in conf.nodes else None

    @functools.cached_property
    def addresses(self) -> dict[str, Use]:
        """Those of this machine's present addresses that are in use."""
        found: dict[str, Use] = {}
        for address, use in [*self._of_corosync(), *self._of_ceph()]:
            if address in self._own:
                found.setdefault(address, use)
        return found

    def list_users(self) -> dict[str, list[str]]:
        """Return what uses each of the present addresses according to the configuration files. It asks no daemon."""
        users: dict[str, list[str]] = {}
        if conf := self.corosync:
            for number, name in conf.nodes[self.machine.hostname].links.items():
                users.setdefault(running.resolve(name, conf.ip_version), []).append(f"corosync link {number}")
        for kind in ("public", "cluster"):
            networks = ceph_conf.networks(self._ceph.get("global", {}).get(f"{kind}_network"))
            for address in _inside(self._own, networks) if networks else ():
                users.setdefault(address, []).append(f"Ceph's {kind} network")
        return users

    def peers(self) -> list[Peer]:
        """One TCP port for each other address of Ceph, also of an external cluster, and the QDevice."""
        ports = dict.fromkeys(self._monitors(), MONITOR_PORTS[0])
        for one in self._sockets:
            if one.peer_port and (one.peer_port in MONITOR_PORTS or (one.daemon and one.peer_port in DAEMON_PORTS)):
                ports[one.peer] = one.peer_port
        found = [Peer("Ceph", address, port) for address, port in sorted(ports.items()) if address not in self._own]
        if self.corosync and self.corosync.qdevice:
            found.append(Peer("the QDevice", self.corosync.qdevice, QNETD_PORT))
        return found

    def find_removed(self, plan: InterfacesPlan) -> set[str]:
        """The present addresses that the plan removes, now or with the next boot."""
        return ((_static(plan.before.values()) | self._ended_leases(plan)) & self._own) - _kept(plan)

    def findings(self, plan: InterfacesPlan) -> list[Finding]:
        """One for each address in use that the plan removes."""
        removed, kept = self.find_removed(plan), _kept(plan)
        if not removed:
            return []
        uses = {**dict(self._last_in_ceph_networks(removed, (self._own - removed) | kept)), **self.addresses}
        return [
            Finding("", f"cannot remove {address}, which {uses[address].user} uses", uses[address].hint)
            for address in sorted(removed & set(uses))
        ]

    @functools.cached_property
    def _own(self) -> set[str]:
        return set(self.machine.addresses())

    @functools.cached_property
    def _ceph(self) -> ceph_conf.Sections:
        # a network fault can block pmxcfs, and its repair must remain possible
        with contextlib.suppress(Hangs, Unreadable):
            return ceph_conf.parse(self.machine.read(ceph_conf.PATH) or "")
        return {}

    @functools.cached_property
    def _sockets(self) -> list[_Socket]:
        if not self.machine.has_proxmox:
            return []
        end = r"\[?([0-9a-f.:*]+)\]?(?:%\S+)?:([\d*]+)"
        pattern = rf'^(?:LISTEN|ESTAB) +\d+ +\d+ +{end} +{end} *(?:users:\(\("(ceph-\w+)")?'
        return [
            _Socket(local, peer, int(port) if port.isdigit() else None, daemon)
            for local, _port, peer, port, daemon in re.findall(
                pattern, self.machine.cli.run(SOCKETS).stdout, re.MULTILINE
            )
        ]

    def _monitors(self) -> list[str]:
        return ceph_conf.addresses(self._ceph.get("global", {}).get("mon_host", ""))

    def _of_corosync(self) -> Iterator[tuple[str, Use]]:
        if conf := self.corosync:
            links = list(conf.nodes[self.machine.hostname].links.items())
            # a name may have had another address when corosync started
            links += [(link["number"], link["address"]) for link in corosync_status(self.machine)[0] if link["address"]]
            for number, address in links:
                yield running.resolve(address, conf.ip_version), Use(f"corosync link {number}", MOVE_LINK)

    def _of_ceph(self) -> Iterator[tuple[str, Use]]:
        yield from ((address, Use("a Ceph monitor", MOVE_CEPH)) for address in self._monitors())
        yield from (
            (one.local, Use(one.daemon, MOVE_CEPH)) for one in self._sockets if one.daemon and not one.peer_port
        )
        for name, section in self._ceph.items():
            for key in ("public_addr", "cluster_addr"):
                yield from (
                    (one, Use(f"Ceph's {name}", MOVE_CEPH)) for one in ceph_conf.addresses(section.get(key, ""))
                )

    def _last_in_ceph_networks(self, removed: set[str], left: set[str]) -> Iterator[tuple[str, Use]]:
        """Clients and stopped daemons need some address in these networks."""
        has_osds = any(self.machine.path("/var/lib/ceph/osd").glob("*"))
        for key in ("public_network", "cluster_network") if has_osds else ("public_network",):
            networks = ceph_conf.networks(self._ceph.get("global", {}).get(key))
            if not _inside(left, networks):
                yield from ((address, Use(f"Ceph's {key}", MOVE_CEPH)) for address in _inside(removed, networks))

    def _ended_leases(self, plan: InterfacesPlan) -> set[str]:
        """Addresses from DHCP or router advertisements on interfaces that get none after the change."""
        found = set()
        for link in self.machine.links():
            before, after = (items.get(link["ifname"], {}) for items in (plan.before, plan.after))
            for info in link.get("addr_info", []):
                key = "method6" if info.get("family") == "inet6" else "method"
                if before.get(key) in ("dhcp", "auto") and after.get(key) != before[key] and "local" in info:
                    found.add(info["local"])
        return found


def _kept(plan: InterfacesPlan) -> set[str]:
    stopped = {name for name, item in plan.before.items() if not item["autostart"] and item["addresses"]}
    return _static(item for name, item in plan.after.items() if item["autostart"] or name in stopped)


def _static(items: Iterable[Mapping[str, Any]]) -> set[str]:
    return {str(address.ip) for item in items for address in addresses(item)}


def _inside(candidates: set[str], networks: Iterable[str]) -> set[str]:
    found: set[str] = set()
    for network in networks:
        with contextlib.suppress(ValueError):
            found |= {one for one in candidates if ipaddress.ip_address(one) in ipaddress.ip_network(network)}
    return found
