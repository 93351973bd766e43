# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the API of the cluster configures, in one call, so that the order follows what refers to what."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

from ....module_utils.catalog.all import RESOURCES
from ....module_utils.resources.tracking.grants import GRANTING
from ....module_utils.sdn.objects import TABLES as SDN_LISTS
from ...alerts.phases import alerts
from ...backups.phases import backup
from ...certificates.phases import certificate
from ...firewall.phases import firewall
from ...guests.phases import guest
from ...ha.phases import ha
from ...steps import exclusion, members, removals, selection
from ...steps.context import Data, Host
from ...steps.joining_nodes import list_unknown_files
from ...steps.model import Call, Phase, Problem, Unknown, Work
from ...storage.phases import storage
from .. import removed_guests
from ..guest_pools import pick_guest_pools


def lists(host: Host, role: str, *, of_node: bool = False) -> dict[str, dict[str, Any]]:
    """The options of the modules whose variables belong to a role. A list that is not set is not managed."""
    own = [one for one in RESOURCES if one.state_variable == f"{role}_state" and (one.part == "node") == of_node]
    return {one.module: host.values.pick(config=one.variable, state=f"{role}_state") for one in own if one.variable}


def _including(options: dict[str, Any], others: Data) -> None:
    """Settings whose variable belongs to another role, so that the state C(replaced) keeps them."""
    if "config" in options:
        options["config"] = {**options["config"], **others}


def _access(host: Host) -> Data:
    found = lists(host, "pve_access")
    found["pool"] |= pick_guest_pools(host)
    if any(one.get("sync") for one in found["realm"].get("config") or ()):
        found["realm"]["needed"] = sorted({str(one["ugid"]) for one in found["acl"].get("config") or ()})
    return found


def _datacenter(host: Host) -> Data:
    found = lists(host, "pve_datacenter")
    _including(found["datacenter_options"], ha.datacenter_options(host))
    alerts.make_room(host, found, alerts.OF_CLUSTER)
    return found


def _node_options(host: Host) -> Data:
    found = lists(host, "pve_datacenter", of_node=True)
    _including(found["node_options"], certificate.node_options(host))
    return found


def _sdn(host: Host) -> Data:
    names = (*SDN_LISTS, "state", "apply_pending")
    return {"sdn": host.values.pick(**{name: f"pve_sdn_{name}" for name in names})}


Parts = Mapping[str, Callable[[Host], Data]]
# By their tags
OF_CLUSTER: Parts = {
    "mapping": lambda host: lists(host, "pve_mapping"),
    "storage": storage.modules,
    "guest": guest.modules,
    "access": _access,
    "datacenter": _datacenter,
    "sdn": _sdn,
    "firewall": firewall.modules,
    "backup": backup.modules,
}
# What changes nothing that node_info reads: the first word of its subjects in a plan, and the part that configures it
RECORDS = {
    "user": "access",
    "group": "access",
    "role": "access",
    "ACL": "access",
    "token": "access",
    "pool": "access",
    "notification": "datacenter",
}
# If the plan has only those, the comparison has just found the other parts in order
_OF_RECORDS: Parts = {tag: OF_CLUSTER[tag] for tag in RECORDS.values()}
OF_NODE: Parts = {"datacenter": _node_options, "firewall": firewall.node_modules}
CLUSTER, NODE = Phase("resources", tags=tuple(OF_CLUSTER)), Phase("node_options", tags=tuple(OF_NODE))


def _selected(host: Host, parts: Parts) -> Data:
    """Ahead of a restore, only what a guest needs to start."""
    wanted = (part for tag, part in parts.items() if host.run.only is None or tag in host.run.only)
    found = {module: options for part in wanted for module, options in part(host).items()}
    if host.run.variables.get("__pve_before_guests") and parts is OF_CLUSTER:
        needed = {name for tag in ("mapping", "storage", "sdn", "firewall") for name in parts[tag](host)}
        return {name: one for name, one in found.items() if name in {*needed, "guest_image", "guest_snippet"}}
    if selection.active(host):
        return found
    # the step firewall.unlisted removes these objects, after the rules of the nodes
    modules = found.keys() - firewall.OBJECTS.keys()
    if "vm" in found:
        modules.add("guest_firewall")
        # for the rules that the inventory has dropped
        found.setdefault("guest_firewall", {})
    return removals.added(host, found, modules)


def _owner(host: Host) -> str:
    """Files below /etc/pve/priv exist on all nodes. Any other file must be on the same node regardless of --limit."""
    tokens = [*host.values.get("pve_access_tokens", ()), *host.values.absent("pve_access_tokens")]
    files = [one["secret_file"] for one in tokens if one.get("secret_file")]
    shared = all(file.startswith("/etc/pve/priv/") for file in files)
    return str(host.name if shared else host.run.in_order(host.values["pve_access_members"])[0])


def _is_owner_away(host: Host) -> bool:
    found, owner = members.membership(host), _owner(host)
    return owner in (*host.run.postponed, *found.outsiders) or (owner != host.name and owner in found.cut_off)


@CLUSTER.decision
def keeper(host: Host) -> str:
    return host.name if _is_owner_away(host) else _owner(host)


def _without_tokens(host: Host) -> Work:
    """A new token's secret would end up on another node, and a token that should go would stay in a run that succeeds."""
    if host.run.check_mode:
        yield Unknown(f"the API tokens, whose files are on {_owner(host)}")
    elif _owner(host) in members.membership(host).cut_off:
        reason = members.describe_absence(host, _owner(host))
        yield Problem(f"pve_access_tokens: {reason}. It keeps the files of the tokens. {members.RECONNECT}")
    else:
        yield Problem(
            f"{_owner(host)}: pve_access_tokens: this host keeps the files of the tokens, but is not a member of the cluster."
            " Run site.yml without tags to join it, or set pve_cluster_first_node to a member."
        )


@CLUSTER.step("resources", once=True, leaf=True)
def cluster(host: Host) -> Work:
    only_records_differ = host.run.keeps_readings and not host.run.planning
    # a pool waits for a new guest only if the same call has postponed that guest
    may_postpone = members.list_absent(host) or host.run.limited
    parts = _OF_RECORDS if only_records_differ and not may_postpone else OF_CLUSTER
    if selection.active(host):
        if host.run.variables.get("__pve_before_guests") or "guest" not in (host.run.only or ["guest"]):
            raise selection.misplaced(host)
        parts = {"guest": OF_CLUSTER["guest"]}
    config = dict(_selected(host, parts))
    yield from removed_guests.still_named(host, config)
    if "vm" in config:
        yield from guest.refuse_power_conflicts(host)
    yield from list_unknown_files(host, config)
    if host.run.planning and "vm" in config:
        # if such a node gets its quorum back, the run has to look at them
        yield from (Unknown(f"the guests on {name}, which is cut off") for name in members.membership(host).cut_off)
    if "token" in config and _is_owner_away(host):
        tokens = config.pop("token")
        if tokens.get("config") and _owner(host) not in host.run.postponed:
            yield from _without_tokens(host)
    elif host.run.planning and "token" in config and keeper(host) != host.name:
        del config["token"]
        yield Unknown(f"the API tokens, whose files are on {keeper(host)}")
    if config:
        yield Call({"config": exclusion.added(host, config)})


@NODE.step("resources", leaf=True)
def node(host: Host) -> Work:
    selected = _selected(host, OF_NODE)
    if config := {module: options for module, options in selected.items() if "config" in options or module in GRANTING}:
        yield Call({"config": config})
