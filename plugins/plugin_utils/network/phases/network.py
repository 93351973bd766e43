# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The interfaces of the nodes. Members of a cluster change one at a time, behind the gate."""

from __future__ import annotations

from dataclasses import asdict, dataclass
from typing import Any

from ....module_utils.apt.options import PackageOptions
from ....module_utils.core.effects import Change
from ....module_utils.network.options import NetworkOptions
from ...apt.findings import foreign_member
from ...inventory.values import arguments
from ...steps import gate
from ...steps.context import Data, Host
from ...steps.model import Call, Phase, Problem, Work
from ..pings import Peer, required_pings
from . import own_address, zone_vrfs

PHASE = Phase("network")
_SURVEY, _OVS = "__pve_network_plan", "openvswitch-switch"
_REASON = "network change"


@dataclass(frozen=True)
class Variables:
    """Those of a node or of a backup server."""

    interfaces: str = "pve_network_interfaces"
    state: str = "pve_network_state"


OF_NODE = Variables()


def due(host: Host) -> bool:
    return not host.run.check_mode and bool(host.result(_SURVEY).get("due"))


def _any_due(host: Host) -> bool:
    return any(due(host.run.host(name)) for name in host.run.play)


def any_differs(host: Host) -> bool:
    """Also in check mode."""
    return any(host.run.host(name).result(_SURVEY).get("due") for name in host.run.play)


def _missing(host: Host) -> list[str]:
    return [] if host.run.check_mode else list(host.result(_SURVEY).get("missing_packages", ()))


def _force(host: Host) -> bool:
    return not host.values["pve_network_wait_for_cluster"]


def _member(host: Host) -> bool:
    return bool(host.node["cluster"]["member"])


def config(host: Host, names: Variables) -> list[Any]:
    absent = [{"name": item["name"], "state": "absent"} for item in host.values.absent(names.interfaces)]
    return [*host.values[names.interfaces], *absent]


def options(host: Host, names: Variables = OF_NODE) -> Work:
    if items := config(host, names):
        given = host.values.fill(
            "pve_network",
            NetworkOptions,
            config=items,
            state=host.values[names.state],
            awaited_vrfs=zone_vrfs.list_awaited(host) if names is OF_NODE else [],
            variable=names.interfaces,
            host=host.name,
        )
        yield Call(given)


@PHASE.decision
def alone(host: Host) -> bool:
    return host.run.check_mode or (due(host) and not _member(host))


@PHASE.decision
def in_turn(host: Host) -> bool:
    return due(host) and _member(host)


def _peer(host: Host, names: Variables) -> Peer:
    mtus = host.result(_SURVEY).get("mtus", {})
    held = zone_vrfs.get_held(host)
    interfaces: list[Data] = [
        {**item, "addresses": [], "gateway": None, "gateway6": None} if item["name"] in held else item
        for item in host.values[names.interfaces]
    ]
    return Peer(interfaces, host.node["addresses"], mtus, _member(host))


@PHASE.decision
def pings(host: Host, names: Variables = OF_NODE) -> list[Data]:
    """The addresses that must respond afterwards."""
    if host.run.check_mode:
        return []
    values = host.values
    found = required_pings(
        host.name,
        {name: _peer(host.run.host(name), names) for name in host.run.play if host.run.host(name).node},
        values.get("pve_networks", {}),
        one_by_one=_member(host),
        gateways=values["pve_network_confirm_gateways"],
    )
    held = zone_vrfs.get_held(host)
    given = [ping for ping in values["pve_network_confirm_pings"] if ping.get("interface") not in held]
    return [*map(asdict, found), *given]


@PHASE.step("node_network", reads=True)
def survey(host: Host) -> Work:
    """In check mode, so that the problems of all hosts are known before any of them is changed."""
    return options(host)


@PHASE.step("node_info", reads=True)
def read(host: Host) -> Work:
    """Of all hosts, because those that change check whether they can still reach the others."""
    if any_differs(host):
        yield Call({"gather": ["host", "cluster"]})


@PHASE.step(reads=True)
def check(host: Host) -> Work:
    """The phase host refuses a member of another cluster, too, but the network would be changed by then."""
    if any_differs(host) and (finding := foreign_member(host.node, host.values.get("pve_host_cluster_name", ""))):
        yield Problem(f"{host.name}: {finding}")


@PHASE.step("packages", part_of="network.change")
def package_lists(host: Host) -> Work:
    """A node from the ISO has the enterprise repositories until the phase host."""
    if _missing(host):
        yield Call(arguments(PackageOptions, update=True, subscribed=False), ())


@PHASE.step("ansible.builtin.apt", part_of="network.change")
def packages(host: Host) -> Work:
    """ifupdown2 replaces ifupdown, and their scripts must not restart the network. Open vSwitch has to start."""
    if names := [name for name in _missing(host) if name != _OVS]:
        yield Call(
            {"name": names, "policy_rc_d": 101, "lock_timeout": 300}, [Change("install", name) for name in names]
        )
    if _OVS in _missing(host):
        yield Call({"name": _OVS, "lock_timeout": 300}, [Change("install", _OVS)])


@PHASE.step("packages", part_of="network.change")
def remains(host: Host) -> Work:
    if "ifupdown2" in _missing(host):
        yield Call(arguments(PackageOptions, networking=True), ())


def _leave_address(host: Host) -> Work:
    return own_address.leave(host, host.result(_SURVEY).get("removed_addresses", ()))


@PHASE.step("node_address", part_of="network.change")
def address(host: Host) -> Work:
    """The other nodes change over while both addresses answer. The plan shows this with the phase host."""
    if due(host) and own_address.get_wanted(host) in host.node["addresses"]:
        yield from _leave_address(host)


@PHASE.step("cluster_gate", part_of="network.change")
def lock(host: Host) -> Work:
    if _any_due(host) and _member(host):
        yield gate.call(host, state="locked", reason=_REASON)


@PHASE.step("cluster_gate", part_of="network.change")
def enter(host: Host) -> Work:
    # with time for the rollback
    seconds = host.values["pve_network_confirm_timeout"] + 120
    yield gate.call(host, state="entered", step="network", timeout=seconds, force=_force(host))


@PHASE.step("node_network")
def change(host: Host) -> Work:
    return options(host)


@PHASE.step("node_network_confirm", part_of="network.change")
def confirm(host: Host) -> Work:
    if transaction := host.answer("network.change").get("transaction"):
        yield Call(
            {"transaction": transaction, "pings": pings(host), "cluster": host.values["pve_network_confirm_cluster"]},
            (),
        )


@PHASE.step("cluster_gate", part_of="network.change")
def leave(host: Host) -> Work:
    yield gate.call(host, state="left", force=_force(host))


@PHASE.step("cluster_gate", once=True)
def unlock(host: Host) -> Work:
    """On all hosts. Without a change of the network, it arms the HA that a killed run has left disarmed."""
    call = gate.call(host, state="unlocked", reason=_REASON, force=_force(host))
    yield call if _any_due(host) else Call(call.arguments)


@PHASE.step("node_address", part_of="network.change")
def late_address(host: Host) -> Work:
    """The new address has come with the same change that took the old one."""
    if due(host) and own_address.get_wanted(host) not in host.node["addresses"] and own_address.is_listed(host):
        yield from _leave_address(host)


@PHASE.step(reads=True, run_by="playbooks/network.yml")
def complete(host: Host) -> Work:
    """site.yml only fails at its end, when SDN has been applied."""
    return zone_vrfs.list_unfinished(host)
