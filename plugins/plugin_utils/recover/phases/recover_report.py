# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""playbooks/recover.yml: the preview, the result, and whether the run fails."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils.core.findings import listed
from ....module_utils.lease.lost_node import advice
from ....module_utils.recover.rescue import FAILED_OVER
from ...steps.context import Data, Host, node_of
from ...steps.model import Call, Note, Problem, Work
from . import recover_power, removal_edits
from .recover import (
    BACK,
    OFF,
    PHASE,
    acts,
    inventory_name,
    is_confirmed,
    is_rejoin,
    leader,
    named,
    node_names,
    situations,
)

_INITIATORS = {
    "nvmeof": ("NVMe host NQN", "/etc/nvme/hostnqn"),
    "iscsi": ("iSCSI initiator name", "/etc/iscsi/initiatorname.iscsi"),
}


def _describe(host: Host, result: Data) -> Iterator[Note]:
    yield from (Note(f"{guest['text']}.") for guest in result.get("guests", ()))
    for node, volumes in result.get("kept", {}).items():
        yield Note(f"{node} keeps {listed(volumes)}. That data may be newer than what the guests have now.")
    for node in result.get("unnamed", ()):
        yield Note(f"{node} is offline, and not in pve_recover_node. {advice(inventory_name(host, node))}.")
    if "locations" in result and (names := named(host, "pve_recover_remove")):
        hosts = [name for name in names if name in host.run.nodes]
        edits = removal_edits.list_edits(host, hosts, node_names(host, "pve_recover_remove"), result)
        yield from (Note(f"Edit the inventory: {edit}.") for edit in edits)
        yield Note("After these edits, run site.yml. It also adapts a QDevice to the new number of nodes.")


def _is_idle(host: Host, result: Data) -> bool:
    """Return whether all named nodes are online, and nothing is left of their recovery."""
    if set(situations(host).values()) != {BACK} or is_rejoin(host):
        return False
    for name in set(named(host)).intersection(host.run.play):
        if host.run.host(name).answer("recover.ceph_monitor_preview").get("actions"):
            return False
    return not (result.get("changes") or result.get("guests") or result.get("warnings"))


@PHASE.step(reads=True)
def page(host: Host) -> Work:
    result = host.run.host(leader(host)).answer("recover.preview")
    lines = [f"{name} {one}." for name, one in situations(host).items()]
    if is_rejoin(host):
        lines.append("It is set up as by site.yml, and rejoins under its name with the data on its other disks.")
    obstacles: list[Problem] = []
    for lost in (host.run.host(name) for name, one in situations(host).items() if one == OFF):
        if own := recover_power.list_obstacles(lost):
            obstacles += own
        else:
            lines.append(recover_power.describe(lost))
    if not acts(host):
        lines += _describe(host, result)
        lines += [f"Will {change}." for change in result.get("other_changes", ())]
    if obstacles:
        yield Problem("\n".join([*lines, *obstacles, "Nothing was changed."]))
        return
    if acts(host):
        yield from map(Note, lines)
        return
    if host.run.check_mode:
        yield from map(Note, lines)
    if not is_confirmed(host):
        go_on = f"To go on, run with -e pve_recover_confirm={','.join(named(host))}."
        if _is_idle(host, result):
            go_on = f"There is nothing to recover for {listed(named(host))}."
        yield Note(go_on) if host.run.check_mode else Problem("\n".join([*lines, f"Nothing was changed. {go_on}"]))


@PHASE.step("node_info", reads=True)
def initiators(host: Host) -> Work:
    if host.name in host.answer("recover.situation").get("rejoining", ()):
        yield Call({"gather": ["initiators"]})


@PHASE.step(reads=True)
def new_names(host: Host) -> Work:
    """Before the storages are set up, which fails if a target does not know the node."""
    return _describe_initiators(host)


def _describe_initiators(host: Host) -> Iterator[Note]:
    for lost in (host.run.host(name) for name in named(host) if name in host.run.play):
        for one in node_of(lost.answer("recover.initiators")).get("initiators", ()):
            if one["type"] == "iscsi" and lost.values.get("pve_host_iscsi_initiator"):
                continue
            what, file = _INITIATORS[one["type"]]
            name = f"the new {what} {one['name']}" if one["name"] else f"no {what} in {file} yet"
            yield Note(
                f"{lost.name} has {name}. If the target of {listed(one['storages'])} has an access list, add it there."
            )


@PHASE.step(reads=True)
def outcome(host: Host) -> Work:
    result = _read_result(host)
    # only the first call tells of them
    final = {guest["vmid"] for guest in result.get("guests", ())}
    for guest in host.run.host(leader(host)).answer("recover.hold").get("guests", ()):
        if guest["action"] == FAILED_OVER and guest["vmid"] not in final:
            yield Note(f"{guest['text']}.")
    yield from _describe(host, result)
    yield from (Note(f"{text}.") for text in result.get("waiting", ()))
    yield from _describe_initiators(host)
    leaving = named(host, "pve_recover_remove")
    for name in (name for name, one in situations(host).items() if one == OFF and name not in leaving):
        yield Note(f"{name} stays a member. Run the same command when it is back, with its old or a new boot disk.")


def _read_result(host: Host) -> Data:
    return host.run.host(leader(host)).answer("recover.guests")


@PHASE.step(reads=True)
def failure(host: Host) -> Work:
    """If the module has come to its end, the phases for a node with a new boot disk still run."""
    result = _read_result(host)
    if "other_changes" not in result:
        yield Problem(result.get("msg") or f"{leader(host)} has not answered.")


@PHASE.step(reads=True)
def verdict(host: Host) -> Work:
    result = _read_result(host)
    down = [f"{guest['name']} ({guest['vmid']})" for guest in result.get("guests", ()) if guest["down"]]
    lines = [f"These guests stay down: {listed(down)}."] if down else []
    if result.get("unfinished"):
        yield Problem("\n".join([result["msg"], *lines]))
    elif result.get("unnamed") and _is_idle(host, result):
        offline = [inventory_name(host, node) for node in result["unnamed"]]
        yield Problem(
            f"pve_recover_node: nothing to recover for {listed(named(host))}, but {listed(offline)} is offline."
        )
    else:
        yield from map(Note, lines)
