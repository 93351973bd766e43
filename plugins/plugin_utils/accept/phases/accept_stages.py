# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The steps that make the calls of the plan of accept.yml. Those of the stage C(failure) also depend on earlier answers."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ....module_utils.accept.options import CanaryOptions
from ....module_utils.core.effects import Change
from ...steps import gate
from ...steps.context import Host
from ...steps.model import Call, Problem, Work
from ..model import error_of
from .accept import PHASE, answers, bmc_options, planned

_FAULT_SECONDS = 300
_LOGIN_SECONDS = 180


def _calls(host: Host, step: str) -> Work:
    return (Call(one["arguments"], item=one["item"]) for one in planned(host, step))


def _counted(host: Host, step: str, *, named: bool = False) -> Iterator[Call]:
    """C(named): the calls change nothing, so that only their names can show the progress."""
    calls = planned(host, step)
    for number, one in enumerate(calls, 1):
        shown = {
            "progress": f"{number} of {len(calls)}",
            **({"notes": [f"{host.name}: {one['item']}"]} if named else {}),
        }
        yield Call(one["arguments"], item=one["item"], returns=shown)


def _of_canary(host: Host, step: str) -> Work:
    for call in _counted(host, step):
        spare_vmid = host.values["pve_accept_spare_vmid"]
        options = host.values.fill("pve_accept", CanaryOptions, **{**call.arguments, "spare_vmid": spare_vmid})
        yield replace(call, arguments=options)


def _everywhere(host: Host, step: str) -> list[str]:
    """The hosts that have calls."""
    plans = host.answer("accept.plan")["stages"].values()
    return [name for one in plans for name in one["calls"].get(step, ())]


def _succeeded(host: Host, step: str, key: str, hosts: list[str]) -> bool:
    found = [answer for name in hosts for answer in answers(host, step, name)]
    return bool(found) and all(key in answer for answer in found)


def _was_lost(host: Host, name: str) -> bool:
    """Whether a node has missed a step of this run. It may be down, or have rebooted."""
    plans = host.answer("accept.plan")["stages"].values()
    steps = {"clear_node", "tools", "enter", "leave", *(step for one in plans for step in one["calls"])}
    found = (answer for step in steps for answer in answers(host, step, name))
    return name not in host.run.play or any(answer.get("unreachable") for answer in found)


# -- cabling


@PHASE.step("accept_frames", reads=True)
def listen(host: Host) -> Work:
    return _calls(host, "listen")


@PHASE.step("accept_frames", reads=True)
def send(host: Host) -> Work:
    return _calls(host, "send")


@PHASE.step("accept_frames", reads=True)
def collect(host: Host) -> Work:
    return _calls(host, "collect") if "listening" in host.answer("accept.listen") else ()


# -- network


@PHASE.decision
def networks(host: Host) -> list[str]:
    return list(dict.fromkeys(one["item"] for name in _everywhere(host, "load") for one in planned(host, "load", name)))


@PHASE.step("accept_network", reads=True)
def receive(host: Host) -> Work:
    return _calls(host, "receive")


@PHASE.step("accept_network", reads=True)
def load(host: Host) -> Work:
    return _calls(host, "load")


@PHASE.step(reads=True)
def kept(host: Host) -> Work:
    """The next network registers the same variables again."""
    earlier = host.answer("accept.kept").get("networks", [])
    name = networks(host)[len(earlier)]
    now = {step: {**host.answer(f"accept.{step}"), "item": name} for step in ("receive", "load")}
    yield Call(returns={"networks": [*earlier, now]})


# -- disks


@PHASE.step("accept_disks", reads=True)
def latency(host: Host) -> Work:
    """After a reboot, the names of the disks in the plan may be those of others."""
    return () if _was_lost(host, host.name) else _calls(host, "latency")


@PHASE.step("accept_disks", reads=True)
def osds(host: Host) -> Work:
    return _calls(host, "osds")


@PHASE.step("accept_pool")
def pool(host: Host) -> Work:
    return _calls(host, "pool")


@PHASE.step("accept_disks", reads=True)
def burn(host: Host) -> Work:
    return () if _was_lost(host, host.name) else _counted(host, "burn", named=True)


# -- function


@PHASE.step("accept_canary")
def canary(host: Host) -> Work:
    return _of_canary(host, "canary")


# -- failure


@PHASE.decision
def fails(host: Host) -> bool:
    return not host.answer("accept.plan")["stages"]["failure"]["state"]


@PHASE.step("accept_pool")
def probe_pool(host: Host) -> Work:
    return _calls(host, "probe_pool")


@PHASE.step("accept_frames", reads=True)
def answer(host: Host) -> Work:
    return _calls(host, "answer")


@PHASE.decision
def linked(host: Host) -> list[str]:
    return _everywhere(host, "link")


def _halt(host: Host) -> list[Call | Problem]:
    """The gate does not look at bonds. A switch that disables one port would disable the next, too."""
    if lost := [name for name in host.run.variables["ansible_play_hosts_all"] if _was_lost(host, name)]:
        return [Problem(f"{name} was lost during the tests") for name in lost]
    found = ((name, one) for name in linked(host) for one in answers(host, "link", name))
    if down := [f"{name} {one['item']}" for name, one in found if one.get("returned") is False]:
        return [Problem(f"{link} has not come back") for link in down]
    # Each node would wait as long for a cluster that is ill
    gates = (one for name in linked(host) for one in answers(host, "enter", name))
    refused = any("msg" in one and "changes" not in one for one in gates)
    return [Problem("the gate has refused an earlier step")] if refused else []


@PHASE.step("accept_timer")
def timer(host: Host) -> Work:
    """On all nodes, because any of them may be reset or lose its quorum."""
    if linked(host):
        yield Call()


@PHASE.step("cluster_gate")
def enter(host: Host) -> Work:
    if "msg" in (started := host.answer("accept.timer")):
        yield Problem(f"the timer that would arm HA again has not started: {error_of(started)}")
        return
    yield from _halt(host) or [
        gate.call(host, state="entered", step="network", timeout=len(planned(host, "link")) * _FAULT_SECONDS)
    ]


@PHASE.step("accept_fault")
def link(host: Host) -> Work:
    return _counted(host, "link") if "changes" in host.answer("accept.enter") else ()


@PHASE.step("cluster_gate")
def leave(host: Host) -> Work:
    if "changes" in host.answer("accept.enter"):
        yield gate.call(host, state="left")


@PHASE.step("cluster_gate")
def arm(host: Host) -> Work:
    """The gate has disarmed HA for the links. With another reason, the cluster stays locked."""
    if planned(host, "ha_canary"):
        yield gate.call(host, state="unlocked", reason="link faults")


@PHASE.step("accept_canary")
def ha_canary(host: Host) -> Work:
    return _of_canary(host, "ha_canary") if "changes" in host.answer("accept.arm") and not _halt(host) else ()


@PHASE.step("cluster_gate")
def reset_gate(host: Host) -> Work:
    if not planned(host, "reset"):
        return
    if reasons := _halt(host):
        yield from reasons
    elif _succeeded(host, "ha_canary", "seconds", _everywhere(host, "ha_canary")):
        seconds = planned(host, "watch", _everywhere(host, "watch")[0])[0]["arguments"]["timeout"]
        yield gate.call(host, state="entered", step="reboot", timeout=seconds + _FAULT_SECONDS)


@PHASE.step("accept_watch", reads=True)
def watch(host: Host) -> Work:
    return _calls(host, "watch") if _succeeded(host, "reset_gate", "changes", _everywhere(host, "reset")) else ()


def _is_due(host: Host) -> bool:
    return bool(planned(host, "reset")) and _succeeded(host, "watch", "watching", _everywhere(host, "watch"))


@PHASE.step("accept_fault")
def reset(host: Host) -> Work:
    return _calls(host, "reset") if _is_due(host) and not bmc_options(host) else ()


@PHASE.step("bmc")
def bmc(host: Host) -> Work:
    if _is_due(host) and bmc_options(host):
        yield Call(bmc_options(host, reset=True), [Change("reset", host.name)])


@PHASE.step("accept_watch", reads=True)
def watched(host: Host) -> Work:
    """Also if the reset seems to have failed: its answer may just have been lost."""
    return _calls(host, "watched") if "watching" in host.answer("accept.watch") else ()


@PHASE.step("host_connection", reads=True)
def booted(host: Host) -> Work:
    if _is_due(host):
        yield Call({"wait_for": "up", "timeout": _LOGIN_SECONDS})


@PHASE.step("cluster_gate")
def reset_leave(host: Host) -> Work:
    if "changes" in host.answer("accept.reset_gate"):
        yield gate.call(host, state="left")
