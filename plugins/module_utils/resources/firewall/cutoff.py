# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The running guests that a change of the firewall would cut off from their network or their disks."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cached_property
from http import HTTPStatus

from ...api.connection import Api
from ...ceph import conf as ceph_conf
from ...core.errors import ApiError
from ...core.findings import Finding, listed
from .. import attached
from ..sdn.layout import Layout
from ..sdn.staging import View
from . import traffic
from .gaps import Gap, as_yaml, gaps
from .reachability import Firewall
from .traffic import Features, Need

_NAMED = 5


class Dependents:
    """The features that the cluster runs, whether an inventory lists them or not, and the guests that use them."""

    def __init__(self, api: Api) -> None:
        self.api = api

    @cached_property
    def needs(self) -> list[Need]:
        if not self.api.get("/cluster/resources", type="vm"):
            return []
        return list(traffic.needs(Features(sdn=self._sdn(), ceph=self._ceph_networks())))

    def findings(self, before: Firewall, after: Firewall) -> Iterator[Finding]:
        for need in self.needs:
            old = set(gaps(before, need))
            new = [gap for gap in gaps(after, need) if gap not in old]
            if new and (guests := self._running(need, new)):
                yield _finding(need, new, guests)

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
        """Those of an external Ceph cluster name its monitors."""
        return {row["storage"] for row in self.api.get("/storage") if row["type"] == "rbd" and not row.get("monhost")}

    def _ceph_networks(self) -> list[str] | None:
        if not self._ceph_storages:
            return None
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


def _finding(need: Need, new: list[Gap], guests: list[str]) -> Finding:
    who = listed(guests[:_NAMED])
    if len(guests) > _NAMED:
        who += f" and {len(guests) - _NAMED} more"
    nodes = listed(sorted({gap.node for gap in new}))
    rules = " and ".join(sorted({as_yaml(need, gap.packet.direction) for gap in new}))
    problem = f"{who} would be cut off, because the firewall of {nodes} would drop {need.feature}{new[0].blocker}"
    # an earlier task may still add the rule
    return Finding("", problem, f"Put {rules} first in the rules, or set allow_disconnect: true", pending=True)
