# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""playbooks/recover.yml: finds out what has happened to the lost nodes, and has one survivor act on it."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Literal

from ....module_utils.core.findings import listed, missing
from ....module_utils.core.parsers import read_list
from ....module_utils.guest_config.guest import KINDS
from ....module_utils.health.running_guests import STALE_MAPPINGS, RunningGuest
from ....module_utils.lease.lost_node import LOGIN_NEEDS_CLUSTER, advice
from ....module_utils.recover.options import RecoverOptions
from ...backups.phases import survivors
from ...shutdown.phases import power
from ...steps import gate, members
from ...steps.context import READ, Data, Host
from ...steps.membership import has_joined
from ...steps.model import Call, Note, Phase, Problem, Work

PHASE = Phase("recover", run_by="playbooks/recover.yml")
# What has happened to a node
OFF, REINSTALLED, BACK = "does not answer", "was installed anew", "is online"
# The exit code of a shell that has not found a program
_NO_PYTHON = 127
_REASON = "return of a node with a new boot disk"


def _node_name(host: Host, name: str) -> str:
    """A node that has left the inventory has no other name."""
    return str(host.run.host(name).values["pve_host_name"]) if name in host.run.nodes else name


def inventory_name(host: Host, name: str) -> str:
    return next((one for one in host.run.nodes if name in (one, _node_name(host, one))), name)


def named(host: Host, variable: str = "pve_recover_node") -> list[str]:
    """Return the inventory's names of the nodes in a variable."""
    return list(dict.fromkeys(inventory_name(host, name) for name in host.values.get(variable, ())))


def node_names(host: Host, variable: str = "pve_recover_node") -> list[str]:
    return [_node_name(host, name) for name in named(host, variable)]


def is_confirmed(host: Host) -> bool:
    return set(named(host, "pve_recover_confirm")) == set(named(host))


def situations(host: Host) -> dict[str, str]:
    """Return what has happened to each lost node."""
    return dict(host.answer("recover.situation").get("nodes", {}))


def leader(host: Host) -> str:
    return str(host.answer("recover.situation").get("leader", ""))


def is_rejoin(host: Host) -> bool:
    return bool(host.answer("recover.situation").get("rejoining"))


@PHASE.step(reads=True)
def request(host: Host) -> Work:
    if not named(host):
        yield Problem("pve_recover_node: required. Name the lost node, such as -e pve_recover_node=pve3.")
    if left_out := [name for name in host.run.nodes if name not in [*host.run.play, *named(host)]]:
        yield Problem(f"--limit leaves out {listed(left_out)}. A recovery needs all nodes that are left.")
    if named(host, "pve_recover_confirm") and not is_confirmed(host):
        found = listed(host.values["pve_recover_confirm"])
        yield Problem(f"pve_recover_confirm: expected the lost nodes ({listed(named(host))}), found {found}.")
    for name in (name for name in named(host, "pve_recover_remove") if name not in named(host)):
        yield Problem(f"pve_recover_remove: {missing('lost node', name, named(host))} in pve_recover_node.")


@PHASE.step("host_connection")
def login(host: Host) -> Work:
    if host.name in named(host):
        accepts = is_confirmed(host) or host.run.check_mode
        yield Call({"host_keys": host.values["pve_recover_host_key"] if accepts else []})


@PHASE.step("node_info", reads=True)
def read(host: Host) -> Work:
    if host.name not in named(host):
        yield Call({"gather": ["cluster"]})
    elif host.answer("recover.login").get("up"):
        yield Call({"gather": ["cluster", "strays"]})


def _list_survivors(host: Host) -> list[Host]:
    """Return the members that are not lost, those with quorum first."""
    others = (host.run.host(name) for name in host.run.play if name not in named(host))
    found = [other for other in others if has_joined(other.node, members.cluster_name(host))]
    return sorted(found, key=lambda other: not other.node["cluster"]["quorate"])


def _judge(lost: Host, survivor: Host) -> str | Problem:
    answer, name = lost.answer("recover.login"), _node_name(survivor, lost.name)
    is_online = any(one["name"] == name and one["online"] for one in survivor.node["cluster"]["nodes"])
    if is_online:
        return BACK
    if not answer.get("up"):
        if answer.get("host_key"):
            return REINSTALLED
        if "Permission denied" in answer.get("error", ""):
            return Problem(
                f"{lost.name} is on, but refuses the login: {answer['error']} {LOGIN_NEEDS_CLUSTER}"
                " If it was installed anew, give it your SSH key."
            )
        return OFF
    # without quorum here, the other side may be the cluster
    has_quorum = survivor.node["cluster"]["quorate"]
    if not lost.node and lost.result(READ).get("rc") != _NO_PYTHON:
        reason = " ".join(str(lost.result(READ).get("msg", "no answer")).split()).rstrip(".")
        remedy = "Repair it, or turn it off." if has_quorum else "Check with 'pvecm status' whether it has quorum."
        return Problem(f"{lost.name} is not off: it accepts logins, but cannot be read ({reason}). {remedy}")
    if not has_joined(lost.node, members.cluster_name(survivor)) or lost.node["cluster"]["unfinished"]:
        return REINSTALLED
    if lost.node["cluster"]["quorate"] and not has_quorum:
        return Problem(
            f"{lost.name} is not lost: it has quorum, and {survivor.name} is cut off from it. Leave {lost.name} running,"
            f" and repair the corosync links of {survivor.name}."
        )
    remedy = "Repair its corosync links" + ("." if lost.node["cluster"]["quorate"] else ", or turn it off.")
    return Problem(
        f"{lost.name} is not off: it accepts logins, and is only cut off from the cluster. Its guests may still run."
        f" {remedy}"
    )


def _check_strays(host: Host, name: str) -> Iterator[Problem | Note]:
    """A node that was only cut off rejoins with its guests running, although their configurations have moved."""
    node = host.run.host(name).node if name in host.run.play else {}
    if not node:
        yield Note(f"{name} was not read. Check with 'lxc-ls --active' and 'pgrep -a kvm' what runs there.")
    for row in node.get("strays", ()):
        guest = RunningGuest(**row)
        elsewhere = f"is on {guest.node}, where it may run too" if guest.node else "is gone"
        yield Problem(
            f"{KINDS[guest.kind].noun} {guest.vmid} still runs on {name}, although its configuration {elsewhere}."
            f" Stop it on {name} with '{guest.stop_command}'. {STALE_MAPPINGS}. Then run again. Nothing was changed."
        )


def _check_host_key(host: Host, lost: Host) -> Iterator[Problem | Note]:
    key = lost.answer("recover.login").get("host_key")
    if not key or key["listed"]:
        return
    text = (
        f"{lost.name} has the unknown SSH host key {key['fingerprint']}. Run 'ssh-keygen -lf {key['file']}' on its"
        " console, and give the fingerprint that it prints as pve_recover_host_key."
    )
    yield Problem(f"{text} Nothing was changed.") if is_confirmed(host) and not host.run.check_mode else Note(text)


def _check_rejoin(host: Host, found: dict[str, str]) -> Iterator[Problem]:
    """The phases of site.yml need all hosts."""
    new = [name for name, situation in found.items() if situation == REINSTALLED]
    for name in (name for name in named(host, "pve_recover_remove") if name in new):
        yield Problem(f"pve_recover_remove: {name} answers with a new installation. To take it back, leave that out.")
    silent = [name for name in host.run.play if name not in found and not host.run.host(name).node]
    if off := [*silent, *(name for name, situation in found.items() if situation == OFF)]:
        yield Problem(
            f"{listed(new)} can only be taken back while all other nodes answer, and {listed(off)} does not."
            f" {advice(','.join(off))}, and start or remove that node first."
        )


@PHASE.step(reads=True)
def situation(host: Host) -> Work:
    if not (others := _list_survivors(host)):
        yield Problem(
            f"pve_recover_node: no member of the cluster answers besides {listed(named(host))}."
            " If the whole cluster is lost, use playbooks/restore.yml."
        )
        return
    survivor, found = others[0], {}
    for name in named(host):
        outcome = _judge(host.run.host(name), survivor)
        if isinstance(outcome, Problem):
            yield outcome
        found[name] = outcome
        if outcome == REINSTALLED:
            yield from _check_host_key(host, host.run.host(name))
        if outcome == BACK:
            yield from _check_strays(host, name)
    unfinished = survivor.node["cluster"].get("rejoining", ())
    rejoining = [name for name, one in found.items() if one == REINSTALLED]
    rejoining += [name for name, one in found.items() if one == BACK and _node_name(host, name) in unfinished]
    if rejoining:
        yield from _check_rejoin(host, {**found, **dict.fromkeys(rejoining, REINSTALLED)})
    yield Call(returns={"nodes": found, "leader": survivor.name, "rejoining": rejoining})


def _list_addresses(lost: Host) -> Iterator[object]:
    """Return those that the inventory has for a node. That of its connection may be a tunnel, and has been tried."""
    values = lost.values
    # the default may need facts of the node
    yield from filter(None, [values.read("pve_host_address").value])
    if not values.read("pve_cluster_links").findings:
        yield from (link["address"] for link in values.get("pve_cluster_links", ()))
    if not values.read("pve_network_interfaces").findings:
        for interface in values.get("pve_network_interfaces", ()):
            yield from read_list(interface.get("addresses") or ())


def _options(host: Host, state: Literal["recovered", "rejoining"]) -> Data:
    lost = [host.run.host(name) for name in named(host) if name in host.run.nodes]
    away = [one for one in lost if situations(host).get(one.name) != BACK]
    options: Data = host.values.fill(
        "pve_recover",
        RecoverOptions,
        nodes=node_names(host),
        state=state,
        remove=node_names(host, "pve_recover_remove"),
        running=[str(guest.vmid) for guest in survivors.guests(host) if guest.item.get("running")],
        addresses=sorted({str(address) for one in away for address in _list_addresses(one)}),
        surviving_storages=sorted({item["name"] for one in lost for item in one.values["pve_storage_local"]}),
    )
    return options


def _first_call(host: Host) -> Work:
    if host.name == leader(host):
        yield Call(_options(host, "rejoining" if is_rejoin(host) else "recovered"))


def list_powered(host: Host) -> list[str]:
    off = [name for name, one in situations(host).items() if one == OFF and name in host.run.nodes]
    return [name for name in off if power.has_bmc(host.run.host(name))]


@PHASE.decision
def acts(host: Host) -> bool:
    return is_confirmed(host) and not host.run.check_mode


@PHASE.decision
def rejoins(host: Host) -> bool:
    return acts(host) and is_rejoin(host)


@PHASE.decision
def previews(host: Host) -> bool:
    """A confirmed run only looks first if it is about to cut the power, or to change Ceph's monitors."""
    has_returned = BACK in situations(host).values()
    return not acts(host) or has_returned or bool(list_powered(host) or named(host, "pve_recover_remove"))


@PHASE.step("node_recover", reads=True)
def preview(host: Host) -> Work:
    """In check mode."""
    return _first_call(host)


@PHASE.step("node_recover")
def hold(host: Host) -> Work:
    return _first_call(host)


@PHASE.step("cluster_gate")
def lock(host: Host) -> Work:
    if host.name == leader(host):
        yield gate.call(host, state="locked", reason=_REASON)


@PHASE.step("node_recover")
def guests(host: Host) -> Work:
    if host.name == leader(host):
        yield Call(_options(host, "recovered"))


@PHASE.step("cluster_gate")
def unlock(host: Host) -> Work:
    if host.name == leader(host) and is_rejoin(host):
        yield gate.call(host, state="unlocked", reason=_REASON)
