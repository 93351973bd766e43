# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The running guests that a change of the firewall would cut off from their network or their disks."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cached_property
from http import HTTPStatus
from ipaddress import ip_network

from ..api.connection import Api
from ..ceph import conf as ceph_conf
from ..core import variables
from ..core.errors import ApiError, ConnectionLost
from ..core.findings import Finding, first_of, listed
from ..resources import attached
from ..sdn.layout import Layout
from ..sdn.staging import View
from ..view.cluster import ClusterView
from . import traffic
from .gaps import Gap, Network, addresses_of, as_yaml, gaps
from .reachability import OF_NODES, Firewall
from .traffic import Features, Need

_NAMED = 5


class Dependents:
    """The features that the cluster runs, whether an inventory lists them or not, and the guests that use them."""

    def __init__(self, api: Api) -> None:
        self.api = api

    @cached_property
    def needs(self) -> list[Need]:
        if not ClusterView(self.api).guests.by_vmid:
            return []
        return list(traffic.needs(Features(sdn=self._sdn, ceph=self._ceph_networks())))

    def read_features(self) -> Features:
        """Include a Ceph that no storage uses."""
        return Features(sdn=self._sdn, ceph=self._read_ceph_networks())

    def findings(self, before: Firewall, after: Firewall) -> Iterator[Finding]:
        for need in self.needs:
            old = set(self._breaking(before, need))
            new = [gap for gap in self._breaking(after, need) if gap not in old]
            if new and (guests := self._running(need, new)):
                yield _finding(need, new, guests)

    def _breaking(self, firewall: Firewall, need: Need) -> list[Gap]:
        """Return the gaps that stop a feature. Some others only close a way that it can do without."""
        found = list(gaps(firewall, need))
        if need.service.match == traffic.CEPH.match:
            return [gap for gap in found if gap.packet.direction == "out" or self._ceph_listens(gap)]
        if need.service == traffic.BGP:
            return _closed_both_ways(found, self._owners(firewall))
        return found

    def _owners(self, firewall: Firewall) -> dict[Network, str]:
        """Return the nodes by their addresses."""
        owners = {}
        for node in firewall.nodes:
            owners.update(dict.fromkeys(addresses_of(node), node.name))
        for member in self._sdn.all("fabric_nodes").values():
            for address in filter(None, (member.get("ip"), member.get("ip6"))):
                owners[ip_network(address)] = member["node_id"]
        return owners

    @cached_property
    def _ceph_daemons(self) -> set[tuple[str, str]] | None:
        """Each kind of daemon with its node (PVE/API2/Cluster/Ceph.pm), or None if Ceph does not tell."""
        try:
            metadata = self.api.get("/cluster/ceph/metadata")
        except (ApiError, ConnectionLost):
            return None
        found = {("osd", str(osd.get("hostname")).partition(".")[0]) for osd in metadata["osd"]}
        for kind in ("mon", "mgr", "mds"):
            found |= {(kind, name.rpartition("@")[2]) for name in metadata[kind]}
        return found

    def _ceph_listens(self, gap: Gap) -> bool:
        """A node that is only a client opens all of its connections itself."""
        daemons = self._ceph_daemons
        kinds = ("mon",) if gap.packet.port == traffic.CEPH.ports[0] else ("osd", "mgr", "mds")
        return daemons is None or any((kind, gap.node) in daemons for kind in kinds)

    @cached_property
    def _sdn(self) -> Layout:
        try:
            return View.read(self.api).running()
        except ApiError as error:
            # Proxmox VE 8 may lack SDN, and a token may lack the privilege
            if error.status not in (HTTPStatus.NOT_IMPLEMENTED, HTTPStatus.FORBIDDEN):
                raise
            return Layout()

    @cached_property
    def _ceph_storages(self) -> set[str]:
        return {storage.name for storage in ClusterView(self.api).storages.list_of_ceph("rbd")}

    def _ceph_networks(self) -> list[str] | None:
        return self._read_ceph_networks() if self._ceph_storages else None

    def _read_ceph_networks(self) -> list[str]:
        try:
            settings = ceph_conf.parse(self.api.get("/nodes/{node}/ceph/cfg/raw")).get("global", {})
        except ApiError:
            # on a node without Ceph's packages, the ports are still checked
            return []
        return ceph_conf.networks(settings.get("public_network")) + ceph_conf.networks(settings.get("cluster_network"))

    @cached_property
    def _guests(self) -> list[attached.Attached]:
        return list(attached.read(self.api))

    def _running(self, need: Need, new: list[Gap]) -> list[str]:
        """Traffic between nodes matters to the guests at both ends, and DHCP only to those on the same node."""
        nodes = {gap.node for gap in new}
        storages = self._ceph_storages if need.service.match == traffic.CEPH.match else set()
        names = []
        for guest in self._guests:
            depends = guest.bridges.intersection(need.vnets) or guest.storages & storages
            if depends and (need.mutual or guest.node in nodes) and guest.is_running(self.api):
                names.append(guest.name)
        return sorted(names)


def _closed_both_ways(found: list[Gap], owners: dict[Network, str]) -> list[Gap]:
    """Either side may open a BGP session. The unknown peer on the link of a fabric is taken to have the same rules."""
    ways = {}
    for gap in found:
        peer = owners.get(gap.packet.remote, str(gap.packet.remote))
        ways[gap] = (peer, gap.node) if gap.packet.direction == "in" else (gap.node, peer)
    closed = set(ways.values())
    return [gap for gap, (start, end) in ways.items() if (end, start) in closed or gap.packet.remote is None]


def _finding(need: Need, new: list[Gap], guests: list[str]) -> Finding:
    who = first_of(guests, _NAMED)
    nodes = listed(sorted({gap.node for gap in new}))
    rules = " and ".join(sorted({as_yaml(need, gap.packet.direction) for gap in new}))
    problem = f"{who} would be cut off, because the firewall of {nodes} would drop {need.feature}{new[0].blocker}"
    # an earlier task may still add the rule
    hint = f"Put {rules} first in the rules, or set {variables.name('allow_disconnect')}: true"
    return Finding("", problem, hint, pending=True, awaits=OF_NODES)
