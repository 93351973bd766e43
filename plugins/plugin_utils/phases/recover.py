# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""playbooks/recover.yml: finds out what has happened to the lost nodes, and has one survivor act on it."""

from __future__ import annotations

from collections.abc import Iterator

from ...module_utils.core.effects import Change
from ...module_utils.core.findings import listed, missing
from ...module_utils.core.lost_node import advice
from ...module_utils.core.parsers import read_list
from ..cluster import inventory_edits
from ..cluster.members import has_joined
from ..validation.raw import plain
from . import gate, hints, members, power, survivors
from .context import READ, Data, Host
from .model import Call, Note, Phase, Problem, Work

PHASE = Phase("recover", run_by="playbooks/recover.yml")
# What has happened to a node
OFF, REINSTALLED, BACK = "is off", "was installed anew", "is online"
# The exit code of a shell that has not found a program
_NO_PYTHON = 127
_REASON = "return of a node with a new boot disk"


def _node_name(host: Host, name: str) -> str:
    """A node that has left the inventory has no other name."""
    return str(host.run.host(name).values["pve_host_name"]) if name in host.run.nodes else name


def _inventory_name(host: Host, name: str) -> str:
    return next((one for one in host.run.nodes if name in (one, _node_name(host, one))), name)


def named(host: Host, variable: str = "pve_recover_node") -> list[str]:
    """Return the inventory's names of the nodes in a variable."""
    return list(dict.fromkeys(_inventory_name(host, name) for name in host.values.get(variable, ())))


def node_names(host: Host, variable: str = "pve_recover_node") -> list[str]:
    return [_node_name(host, name) for name in named(host, variable)]


def is_confirmed(host: Host) -> bool:
    return set(named(host, "pve_recover_confirm")) == set(named(host))


def situations(host: Host) -> dict[str, str]:
    """Return what has happened to each lost node."""
    return dict(host.answer("recover.situation").get("nodes", {}))


def _leader(host: Host) -> str:
    return str(host.answer("recover.situation").get("leader", ""))


def _is_rejoin(host: Host) -> bool:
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
    if host.name not in named(host) or host.answer("recover.login").get("up"):
        yield Call({"gather": ["cluster"]})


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
            return Problem(f"{lost.name} is on, but refuses the login: {answer['error']} Give it your SSH key first.")
        return OFF
    if not lost.node and lost.result(READ).get("rc") != _NO_PYTHON:
        reason = " ".join(str(lost.result(READ).get("msg", "no answer")).split()).rstrip(".")
        return Problem(
            f"{lost.name} is not off: it accepts logins, but cannot be read ({reason}). Repair it, or turn it off."
        )
    if has_joined(lost.node, members.cluster_name(survivor)) and not lost.node["cluster"]["unfinished"]:
        return Problem(
            f"{lost.name} is not off: it accepts logins, and is only cut off from the cluster. Its guests may still run."
            " Repair its corosync links, or turn it off."
        )
    return REINSTALLED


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
    leader, found = others[0], {}
    for name in named(host):
        outcome = _judge(host.run.host(name), leader)
        if isinstance(outcome, Problem):
            yield outcome
        found[name] = outcome
        if outcome == REINSTALLED:
            yield from _check_host_key(host, host.run.host(name))
    unfinished = leader.node["cluster"].get("rejoining", ())
    rejoining = [name for name, one in found.items() if one == REINSTALLED]
    rejoining += [name for name, one in found.items() if one == BACK and _node_name(host, name) in unfinished]
    if rejoining:
        yield from _check_rejoin(host, {**found, **dict.fromkeys(rejoining, REINSTALLED)})
    yield Call(returns={"nodes": found, "leader": leader.name, "rejoining": rejoining})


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


def _options(host: Host, state: str) -> Data:
    lost = [host.run.host(name) for name in named(host) if name in host.run.nodes]
    names = ("guests", "exclude", "ignore_addresses", "storages", "workers", "timeout")
    options = host.values.pick(**{name: f"pve_recover_{name}" for name in names})
    options |= {"nodes": node_names(host), "state": state, "remove": node_names(host, "pve_recover_remove")}
    options["running"] = [str(guest.vmid) for guest in survivors.guests(host) if guest.item.get("running")]
    options["addresses"] = sorted({str(address) for one in lost for address in _list_addresses(one)})
    options["surviving_storages"] = sorted({item["name"] for one in lost for item in one.values["pve_storage_local"]})
    return options


def _first_call(host: Host) -> Work:
    if host.name == _leader(host):
        yield Call(_options(host, "rejoining" if _is_rejoin(host) else "recovered"))


def _list_powered(host: Host) -> list[str]:
    off = [name for name, one in situations(host).items() if one == OFF and name in host.run.nodes]
    return [name for name in off if power.has_bmc(host.run.host(name))]


@PHASE.decision
def acts(host: Host) -> bool:
    return is_confirmed(host) and not host.run.check_mode


@PHASE.decision
def rejoins(host: Host) -> bool:
    return acts(host) and _is_rejoin(host)


@PHASE.decision
def previews(host: Host) -> bool:
    """A confirmed run only looks first if it is about to cut the power, or to change Ceph's monitors."""
    return not acts(host) or bool(_list_powered(host) or named(host, "pve_recover_remove"))


@PHASE.step("node_recover", reads=True)
def preview(host: Host) -> Work:
    """In check mode."""
    return _first_call(host)


def _describe(host: Host, result: Data) -> Iterator[Note]:
    yield from (Note(hints.reworded("node_recover", f"{guest['text']}.")) for guest in result.get("guests", ()))
    for node, volumes in result.get("kept", {}).items():
        yield Note(f"{node} keeps {listed(volumes)}. That data may be newer than what the guests have now.")
    if names := named(host, "pve_recover_remove"):
        written = {name: plain(host.run.variables[name]) for name in host.run.variables if _is_site_variable(name)}
        hosts = [name for name in names if name in host.run.nodes]
        edits = inventory_edits.list_edits(written, hosts, node_names(host, "pve_recover_remove"), result)
        yield from (Note(f"Edit the inventory: {edit}.") for edit in edits)
        yield Note("After these edits, run site.yml. It also adapts a QDevice to the new number of nodes.")


def _is_site_variable(name: str) -> bool:
    return name.startswith("pve_") and not name.startswith("pve_recover_")


@PHASE.step(reads=True)
def page(host: Host) -> Work:
    result = host.run.host(_leader(host)).answer("recover.preview")
    lines = [f"{name} {one}." for name, one in situations(host).items()]
    if _is_rejoin(host):
        lines.append("It is set up as by site.yml, and rejoins under its name with the data on its other disks.")
    lines += [f"The BMC of {name} will cut its power." for name in _list_powered(host)]
    if acts(host):
        yield from map(Note, lines)
        return
    lines += _describe(host, result)
    lines += [f"Will {change}." for change in result.get("other_changes", ())]
    if host.run.check_mode:
        yield from map(Note, lines)
    if not is_confirmed(host):
        go_on = f"To go on, run with -e pve_recover_confirm={','.join(named(host))}."
        yield Note(go_on) if host.run.check_mode else Problem("\n".join([*lines, f"Nothing was changed. {go_on}"]))


@PHASE.step("bmc")
def cut_power(host: Host) -> Work:
    if acts(host) and host.name in _list_powered(host):
        yield Call(power.bmc_options(host, power="off"), [Change("turn off", host.name)])


@PHASE.step(reads=True)
def dark(host: Host) -> Work:
    """A machine without power has no BMC either."""
    if host.name in _list_powered(host) and "machine" not in (answer := host.answer("recover.cut_power")) and answer:
        text = f"The BMC of {host.name} does not confirm that it is off: {answer.get('msg')}"
        yield Call(returns={"warnings": [f"{text} The recovery goes on, because nothing else shows that it runs."]})


@PHASE.step("node_recover")
def hold(host: Host) -> Work:
    return _first_call(host)


@PHASE.step("cluster_gate")
def lock(host: Host) -> Work:
    if host.name == _leader(host):
        yield gate.call(host, "locked", reason=_REASON)


@PHASE.step("node_recover")
def guests(host: Host) -> Work:
    if host.name == _leader(host):
        yield Call(_options(host, "recovered"))


@PHASE.step("cluster_gate")
def unlock(host: Host) -> Work:
    if host.name == _leader(host) and _is_rejoin(host):
        yield gate.call(host, "unlocked", reason=_REASON)


@PHASE.step(reads=True)
def outcome(host: Host) -> Work:
    yield from _describe(host, host.run.host(_leader(host)).answer("recover.guests"))
    leaving = named(host, "pve_recover_remove")
    for name in (name for name, one in situations(host).items() if one == OFF and name not in leaving):
        yield Note(f"{name} stays a member. Run the same command when it is back, with its old or a new boot disk.")
