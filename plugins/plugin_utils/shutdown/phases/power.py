# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""playbooks/shutdown.yml and playbooks/startup.yml. All machines are in one play, and each step picks its own."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from pathlib import Path
from typing import Literal

from ....module_utils.apt.options import PackageOptions
from ....module_utils.bmc.options import BmcOrder
from ....module_utils.core.effects import Change
from ....module_utils.core.findings import listed
from ....module_utils.shutdown.options import ClusterPowerOptions, NodePowerOptions, NodeState
from ...apt import debian
from ...install.phases import install
from ...inventory.values import Filled, arguments
from ...steps import members
from ...steps.context import Data, Host
from ...steps.model import Call, Note, Phase, Problem, Work

SHUTDOWN = Phase("shutdown", run_by="playbooks/shutdown.yml")
STARTUP = Phase("startup", run_by="playbooks/startup.yml")
_FOUND, _POWER = "__pve_power_found", "__pve_power_bmc"
_STOPPED, _STARTED = "__pve_power_stopped", "__pve_power_started"
_STILL = "__pve_power_still"


def _nodes(host: Host) -> list[Host]:
    absent = [*host.values["pve_power_offline"], *members.left_out(host)]
    return [host.run.host(name) for name in host.run.nodes if name not in absent]


def _is_node(host: Host) -> bool:
    return host.name in host.run.nodes


def _up(host: Host) -> bool:
    return bool(host.result(_FOUND).get("up") and host.result(_STILL).get("up", True))


def _leads(host: Host) -> bool:
    """The node that acts for the cluster. A monitor has Ceph."""
    up = [one.name for one in _nodes(host) if _up(one)]
    return [*(name for name in up if name in host.values["pve_ceph_mons"]), *up][:1] == [host.name]


def _goes_off(host: Host) -> bool:
    return (_is_node(host) or host.name in host.values["pve_power_others"]) and _expected(host)


def _expected(host: Host) -> bool:
    return host.name not in host.values["pve_power_offline"]


def _machine(host: Host, state: NodeState) -> Call:
    accept, patience = host.values["pve_power_ceph_accept"], host.values["pve_power_timeout"]
    return Call(host.values.fill("pve_power", NodePowerOptions, state=state, accept=accept, patience=patience))


def _cluster(host: Host, state: Literal["stopped", "started"]) -> Call:
    names, stops = host.values["pve_power_offline"], state == "stopped"
    options = host.values.fill(
        "pve_power",
        ClusterPowerOptions,
        state=state,
        nodes=[one.result(_FOUND)["hostname"] for one in _nodes(host) if _up(one)] if stops else None,
        offline=[host.run.host(name).values["pve_host_name"] if host.run.knows(name) else name for name in names],
        controller_macs=_own_macs() if stops else [],
        accept=host.values["pve_power_ceph_accept"],
        patience=host.values["pve_power_timeout"],
    )
    return Call(options)


def has_bmc(host: Host) -> bool:
    return "pve_power_bmc" in host.values or bool(install.has_bmc(host))


def bmc_options(host: Host, order: Data | None = None) -> Data:
    own = {key: value for key, value in host.values.get("pve_power_bmc", {}).items() if value is not None}
    if not own:
        return install.bmc_options(host, order)
    options = Filled(own | dict(order or {}))
    options.variables = {name: f"pve_power_bmc.{name}" for name in ("protocol", "serial")}
    return options


def _wait(host: Host, state: str, hint: str) -> Call:
    return Call({"wait_for": state, "timeout": host.values["pve_power_timeout"], "hint": hint})


def _left_out(host: Host, names: list[str]) -> Iterator[Problem]:
    if left := [name for name in names if name not in host.run.play]:
        yield Problem(f"--limit leaves out {listed(left)}. A cluster is stopped and started as a whole.")


def _selection(host: Host) -> Iterator[Problem]:
    run, values = host.run, host.values
    for name in values["pve_power_others"]:
        if not run.knows(name):
            yield Problem(f"{host.name}: pve_power_others: {name} is not a host of the inventory.")
    yield from _left_out(host, [*run.nodes, *others(host)])
    if not _nodes(host):
        yield Problem(f"{host.name}: pve_power_offline: no node is left.")


@SHUTDOWN.decision
def others(host: Host) -> list[str]:
    """The hosts besides the nodes that take part: those that go off, and object gateways."""
    names = [*host.values["pve_power_others"], *host.values["pve_ceph_rgw"]]
    return [name for name in dict.fromkeys(names) if name not in host.run.nodes and host.run.knows(name)]


@SHUTDOWN.step(reads=True)
def limit(host: Host) -> Work:
    """On any host, because a play without hosts succeeds."""
    return _left_out(host, host.run.nodes)


@SHUTDOWN.step(reads=True)
def request(host: Host) -> Work:
    yield from _selection(host)
    if not (host.values.get("pve_power_confirm") or host.run.check_mode):
        yield Problem(
            "pve_power_confirm: required. To shut the cluster down, run with -e pve_power_confirm=CLUSTER_NAME."
        )


@SHUTDOWN.step("host_connection", reads=True)
def survey(_host: Host) -> Work:
    yield Call()


@SHUTDOWN.step("bmc", reads=True)
def silent(host: Host) -> Work:
    """Only a BMC can tell a cluster that is off from one that is out of reach."""
    if _is_node(host) and _expected(host) and has_bmc(host) and not any(map(_up, _nodes(host))):
        yield Call(bmc_options(host))


@SHUTDOWN.step(reads=True)
def reach(host: Host) -> Work:
    if host.result(_FOUND).get("controller") and _goes_off(host):
        yield Problem(f"{host.name} is the controller. Run the playbook on a machine that stays on.")
    if _up(host) and not _expected(host):
        yield Problem(f"{host.name}: pve_power_offline: this host is on.")
    if not _up(host) and _expected(host) and not _is_node(host):
        yield Note(f"{host.name} does not answer, and is left alone: {host.result(_FOUND)['error']}")
    if any(map(_up, _nodes(host))) or not (_is_node(host) and _expected(host)):
        return
    if host.result(_POWER).get("machine", {}).get("power") != "off":
        yield Problem(f"No node answers. Check whether {host.name} is off: {host.result(_FOUND)['error']}")
    name = host.values.get("pve_cluster_name") or host.values["pve_host_name"]
    if host.values.get("pve_power_confirm", name) != name:
        yield Problem(f"{host.name}: pve_power_confirm: expected the name of the cluster, '{name}'.")


def _own_macs() -> list[str]:
    found = set()
    for file in Path("/sys/class/net").glob("*/address"):
        with contextlib.suppress(OSError):
            found.add(file.read_text().strip())
    return sorted(found - {""})


@SHUTDOWN.step("cluster_power")
def cluster(host: Host) -> Work:
    if _leads(host):
        yield _cluster(host, "stopped")


@SHUTDOWN.step("cluster_power", reads=True)
def obstacles(host: Host) -> Work:
    """In check mode, before the first change."""
    return cluster(host)


@SHUTDOWN.step("packages")
def libraries(host: Host) -> Work:
    """A node that was taken over gets them with its first change."""
    if _leads(host):
        yield Call(arguments(PackageOptions, name=list(debian.PYTHON_PACKAGES)))


@SHUTDOWN.step("node_power")
def hold(host: Host) -> Work:
    if _is_node(host) and _up(host):
        yield _machine(host, "held")


@SHUTDOWN.step("host_connection", reads=True)
def remaining(host: Host) -> Work:
    """The other hosts may have been guests."""
    if _up(host) and not _is_node(host):
        yield Call()


@SHUTDOWN.step("node_power")
def clients(host: Host) -> Work:
    if _up(host) and (_is_node(host) or host.name in host.values["pve_ceph_rgw"]):
        yield _machine(host, "idle")


@SHUTDOWN.step("host_connection", reads=True)
def absent(host: Host) -> Work:
    """Before each group of machines goes off, because the last group follows the nodes."""
    if _is_node(host) and not _up(host) and not host.run.check_mode:
        yield Call()


@SHUTDOWN.step(reads=True)
def returned(host: Host) -> Work:
    if host.answer("shutdown.absent").get("up"):
        yield Problem(
            f"{host.name} was off when this run began, but is on now, and may have started its guests."
            " Run shutdown.yml again, without it in pve_power_offline."
        )


def _wave(host: Host) -> str:
    if not _is_node(host):
        return "other hosts"
    monitors = [name for one in _nodes(host) for name in one.result(_STOPPED).get("monitors", ())]
    found = host.result(_FOUND)["hostname"] in monitors if monitors else host.name in host.values["pve_ceph_mons"]
    return "nodes with monitors" if found else "nodes without monitors"


@SHUTDOWN.decision
def its_turn(host: Host) -> bool:
    return _goes_off(host) and _up(host) and _wave(host) == host.run.variables["__pve_power_wave"]


@SHUTDOWN.step("node_power")
def off(host: Host) -> Work:
    yield _machine(host, "off")


@SHUTDOWN.step("host_connection", reads=True)
def gone(host: Host) -> Work:
    yield _wait(host, "down", "Its console shows what it is waiting for. Run shutdown.yml again to go on.")


@SHUTDOWN.step("bmc", reads=True)
def dark(host: Host) -> Work:
    if has_bmc(host):
        order = arguments(BmcOrder, wait_for="off", timeout=host.values["pve_power_timeout"])
        yield Call(bmc_options(host, order))
    elif not host.run.check_mode:
        yield Note(f"{host.name} no longer answers. Check that it is off before you cut the power.")


@STARTUP.step(reads=True)
def selection(host: Host) -> Work:
    return _selection(host)


@STARTUP.decision
def early(host: Host) -> bool:
    """The reverse of the shutdown."""
    return not _is_node(host) or host.name in host.values["pve_ceph_mons"]


@STARTUP.step("bmc")
def power(host: Host) -> Work:
    if _up(host) or not _goes_off(host):
        return
    if has_bmc(host):
        yield Call(bmc_options(host, arguments(BmcOrder, power="on")), [Change("turn on", host.name)])
    else:
        yield Note(f"{host.name} has no BMC in the inventory. Press its power button.")


def _boot(host: Host) -> Call:
    return _wait(host, "up", "Turn it on, or add it to pve_power_offline. Then run startup.yml again.")


@STARTUP.step("host_connection", reads=True)
def booted(host: Host) -> Work:
    yield _boot(host) if _is_node(host) and _expected(host) else Call()


@STARTUP.step("node_power")
def ready(host: Host) -> Work:
    if _up(host):
        yield _machine(host, "ready")


@STARTUP.step("cluster_power")
def guests(host: Host) -> Work:
    if _leads(host):
        yield _cluster(host, "started")


@STARTUP.step("host_connection", reads=True)
def rest(host: Host) -> Work:
    """After the guests: the cluster starts without these hosts, and they may be guests themselves."""
    yield _boot(host) if not _is_node(host) and _expected(host) else Call()


@STARTUP.step("node_power")
def release(host: Host) -> Work:
    if _up(host):
        yield _machine(host, "released")


@STARTUP.step(reads=True)
def outcome(host: Host) -> Work:
    if host.result(_STARTED).get("recorded") is False:
        yield Note("The cluster has no record of a shutdown, so Proxmox starts the guests with onboot or HA by itself.")
    elif _is_node(host) and _expected(host) and not _up(host):
        yield Note(f"{host.name} is off, so check mode cannot show its guests.")
