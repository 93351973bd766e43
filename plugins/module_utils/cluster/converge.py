# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(cluster)."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from ..core import errors, identifiers
from ..core.effects import Change, Declared
from ..core.wait import Deadline
from ..machine.machine import Machine, require_root
from .join import Enrollment
from .membership import Membership, read_membership
from .peer import Connections, find_peer
from .plan import Action, ClusterSettings, Link

if TYPE_CHECKING:
    from ..definitions.running_module import RunningModule

ARGUMENTS: dict[str, Any] = {
    "name": {"type": "str", "required": True},
    "links": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "number": {"type": "int", "required": True, "choices": list(range(8))},
            "address": {"type": "str", "required": True},
            "priority": {"type": "int"},
        },
    },
    "votes": {"type": "int"},
    "nodeid": {"type": "int"},
    "peer": {
        "type": "dict",
        "options": {
            "address": {"type": "str"},
            "fingerprint": {"type": "str"},
            "ticket": {"type": "str", "no_log": True},
            "password": {"type": "str", "no_log": True},
            "use_ssh": {"type": "bool", "default": False},
            "name": {"type": "str"},
            "node": {"type": "str"},
            "authkey_sha256": {"type": "str", "no_log": False},
            "corosync_conf": {"type": "str"},
            "corosync_authkey": {"type": "str", "no_log": True},
            "online": {"type": "list", "elements": "str"},
            "certificates": {"type": "list", "elements": "str"},
        },
    },
    "rejoin": {"type": "bool", "default": False},
    "members": {"type": "list", "elements": "str", "default": []},
    "timeout": {"type": "int", "default": 300},
}


def converge(module: RunningModule) -> dict[str, Any]:
    require_root()
    params, machine, api = module.params, Machine(), Connections()
    wanted = _wanted(params)
    before = read_membership(machine)
    if not machine.has_proxmox and not module.check_mode:
        raise errors.NotInstalled(f"{machine.hostname}: Proxmox VE is not installed.")
    given = params["peer"]
    undefined = given is not None and not given["address"]
    if module.check_mode and (undefined or not machine.has_proxmox):
        reason = f"it has not contacted the cluster '{wanted.name}'" if given else "Proxmox VE is not installed yet"
        module.warn(f"{machine.hostname}: this is a prediction, because {reason}.")
        return _result(wanted, Action.JOIN if given else Action.CREATE, before, before, changed=True, members=[])
    if undefined:
        raise errors.InputError("peer: address is required.")
    peer = find_peer(given, machine, api) if given else None
    run = Enrollment(machine, api, wanted, peer, Deadline(params["timeout"]))
    step, after = run.predict() if module.check_mode else run.run()
    if params["members"] and (others := sorted(set(after.members) - set(params["members"]))):
        run.warnings.append(f"The cluster '{wanted.name}' has unexpected nodes: {', '.join(others)}.")
    for warning in run.warnings:
        module.warn(warning)
    return _result(wanted, step, before, after, changed=run.changed, members=list(peer.conf.nodes) if peer else [])


def _wanted(params: dict[str, Any]) -> ClusterSettings:
    links = {link["number"]: Link(link["address"], link["priority"]) for link in params["links"]}
    problems = []
    if not identifiers.CLUSTER.fullmatch(params["name"]):
        problems.append(f"name: expected {identifiers.CLUSTER_MEANING}")
    addresses = [("links.address", link.address) for link in links.values()]
    if params["peer"] and params["peer"]["address"]:
        addresses.append(("peer.address", params["peer"]["address"]))
    problems += [
        f"{option}: expected an IP address or a host name, found '{address}'"
        for option, address in addresses
        if not identifiers.HOST.fullmatch(address)
    ]
    if len(links) != len(params["links"]):
        problems.append("links: duplicate number")
    problems += [
        f"links: expected a priority from 0 to 255, found {link.priority}"
        for link in links.values()
        if link.priority is not None and not 0 <= link.priority <= 255
    ]
    problems += [
        f"{key}: expected 1 or more" for key in ("votes", "nodeid") if params[key] is not None and params[key] < 1
    ]
    if problems:
        raise errors.InputError("; ".join(problems) + ".")
    return ClusterSettings(params["name"], links, params["votes"], params["nodeid"], params["rejoin"])


def _result(
    wanted: ClusterSettings,
    step: Action,
    before: Membership,
    after: Membership,
    *,
    changed: bool,
    members: list[str],
) -> dict[str, Any]:
    conf = after.known_conf
    nodes = sorted({*(conf.nodes if conf else members), *([after.hostname] if step is not Action.NONE else [])})
    result = {
        "changed": changed,
        "cluster": {
            "name": wanted.name,
            "node": after.hostname,
            "nodeid": conf.nodes[after.hostname].nodeid if conf and after.listed else None,
            "action": step.value,
            "nodes": nodes,
            "quorate": after.quorate,
        },
        "diff": {
            "before": _view(before, sorted(before.known_conf.nodes) if before.known_conf else []),
            "after": {"cluster": wanted.name, "nodes": nodes, "ready": True} if changed else _view(before, nodes),
        },
    }
    if step is Action.NONE:
        return Declared(result)
    links = [f"corosync link {number} on {link.address}" for number, link in sorted(wanted.links.items())]
    return Declared(result, Change(step.value, f"cluster {wanted.name}", summary=", ".join(links)))


def _view(local: Membership, nodes: list[str]) -> dict[str, Any]:
    return {"cluster": local.name, "nodes": nodes, "ready": local.online and local.unfinished is None}
