# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The readings of a node, apart from its guests."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import TYPE_CHECKING, cast

from ...cluster import corosync
from ...cluster.membership import LOCAL_CONF, parse_json, parse_members
from ...core.errors import ProxmoxError
from ...hardware import nics as cards
from ...lease import losses
from ...machine import machine as system
from ...network import transfers
from ...network.sdn import readings as sdn_readings
from ...network.sdn import runtime as sdn_runtime
from .. import host_keys, tokens
from .. import mounts as storage_mounts
from ..check import typed
from ..rows.access import TokenExpiry
from ..rows.cluster import MembershipTime, OwnAddress, TransferNetwork
from ..rows.machine import Api, Certificate, HostKey, MissingNic, Zone
from ..rows.storages import Replication, Storage, Unmounted
from . import inactive, machine
from .probe import Blocked, Probe
from .source import Machines, Readings, Sources

if TYPE_CHECKING:
    from ...machine.answer import ApiInfo, NodeInfo

SOURCES = Sources()


def _storages_in(answer: NodeInfo) -> list[Storage]:
    return [typed(Storage, one) for one in answer.get("storage", ())]


@SOURCES.add("mounts", Storage, on=Machines.NODES, from_keys=_storages_in)
def storages(probe: Probe) -> Readings:
    yield from (typed(Storage, one) for one in inactive.with_reasons(probe))
    if probe.hanging:
        raise Blocked(str(probe.hanging[0]["error"]), storage=probe.hanging[0]["storage"])


@SOURCES.add("fstab", Unmounted, on=Machines.NODES)
def unmounted(probe: Probe) -> Readings:
    for name, mount in storage_mounts.find_missing(probe.machine, probe.definitions).items():
        yield Unmounted(name, mount)


def _zones_in(answer: NodeInfo) -> list[Zone]:
    return [typed(Zone, one) for one in answer.get("sdn", ())]


@SOURCES.add("sdn", Zone, on=Machines.NODES, from_keys=_zones_in)
def zones(probe: Probe) -> Readings:
    yield from _zones_in(probe.ask("sdn"))


def _jobs_in(answer: NodeInfo) -> list[Replication]:
    return [typed(Replication, one) for one in answer.get("replication", ())]


@SOURCES.add("replication", Replication, on=Machines.NODES, from_keys=_jobs_in)
def replication(probe: Probe) -> Readings:
    answer = probe.ask("replication")
    losses.mark_paused(probe.machine, answer.get("replication", ()))
    yield from _jobs_in(answer)


def _nics_in(answer: NodeInfo) -> Iterator[MissingNic]:
    for name, sentence in zip(answer.get("missing_nic_names", ()), answer.get("missing_nics", ()), strict=True):
        yield MissingNic(name, sentence, machine.bonds_in(answer))


@SOURCES.add("nics", MissingNic, on=Machines.NODES, from_keys=_nics_in)
def nics(probe: Probe) -> Readings:
    if cards.configured(probe.machine):
        for name, sentence in cards.missing(probe.machine, cards.links(probe.machine)).items():
            yield MissingNic(name, sentence, machine.bonds_in(machine.bonds(probe)))


def _vnets_in(answer: NodeInfo) -> list[object]:
    return [typed(sdn_readings.KINDS[one["kind"]], one) for one in answer.get("sdn_runtime", ())]


@SOURCES.add("vnets", *sdn_readings.KINDS.values(), on=Machines.NODES, from_keys=_vnets_in)
def vnets(probe: Probe) -> Readings:
    return sdn_runtime.read(probe.machine)


def _certificates(api: ApiInfo) -> list[Certificate]:
    return [Certificate(name, days) for name, days in api["certificates"].items()]


@SOURCES.add("certificates", Certificate, on=Machines.NODES, from_keys=lambda answer: _certificates(answer["api"]))
def certificates(probe: Probe) -> Readings:
    yield from _certificates(cast("ApiInfo", probe.ask("api")))


@SOURCES.add("api", Api, on=Machines.NODES, from_keys=lambda answer: [typed(Api, answer["api"])])
def api(probe: Probe) -> Readings:
    connection = probe.connect()
    if isinstance(connection, ProxmoxError):
        yield Api(answers=False, error=str(connection))


@SOURCES.add("totem", MembershipTime, on=Machines.CLUSTER)
def membership_time(probe: Probe) -> Readings:
    if text := probe.machine.read(LOCAL_CONF):
        conf = corosync.parse_conf(text)
        yield MembershipTime(corosync.membership_seconds(conf), len(conf.nodes))


@SOURCES.add("transfers", TransferNetwork, on=Machines.NODES)
def transfer_networks(probe: Probe) -> Readings:
    options = re.findall(r"(?m)^([\w-]+):[ \t]*(.*\S)", probe.machine.read("/etc/pve/datacenter.cfg") or "")
    networks = transfers.list_networks(dict(options))
    if networks and len(probe.member_names) > 1:
        addresses = transfers.list_addresses(probe.machine.links())
        for purpose, network in networks.items():
            yield TransferNetwork(purpose, network, transfers.select_inside(addresses, network))


@SOURCES.add("tokens", TokenExpiry, on=Machines.CLUSTER)
def cluster_tokens(probe: Probe) -> Readings:
    return tokens.of_cluster(probe.machine)


@SOURCES.add("address", OwnAddress, on=Machines.NODES)
def own_address(probe: Probe) -> Readings:
    member = parse_members(parse_json(probe.machine.read("/etc/pve/.members"))).get(probe.name)
    if member and member.address:
        resolved = system.resolve(probe.name)[1]
        yield OwnAddress(member.address, resolved, member.address in probe.machine.addresses())


@SOURCES.add("host-key", HostKey, on=Machines.NODES)
def host_key(probe: Probe) -> Readings:
    if path := host_keys.find_outdated_file(probe.machine):
        yield HostKey(path)
