# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The firewall of the cluster and of its nodes. It is enabled last, and stays so only if the controller gets through."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from ....module_utils.firewall.feature_rules import Request
from ....module_utils.firewall.options import FirewallOptions
from ...common.switches import read_switch
from ...inventory import inventory
from ...inventory.resources import readable
from ...steps import removals, selection
from ...steps.context import Data, Host
from ...steps.model import Call, Phase, Work
from ...steps.recovering import is_recovering
from .. import features

PHASE = Phase("firewall", title="resources")
OBJECTS = {"firewall_alias": "aliases", "firewall_ipset": "ipsets", "firewall_group": "groups"}


def _options(host: Host, variable: str) -> dict[str, Any]:
    names = {"state": "pve_firewall_state", "allow_lockout": "pve_firewall_allow_lockout"}
    if host.values["pve_firewall_allow_disconnect"]:
        names["allow_disconnect"] = "pve_firewall_allow_disconnect"
    return dict(host.values.pick(config=f"pve_firewall_{variable}", **names))


def _declared(host: Host, variables: Iterable[str]) -> inventory.Host:
    return inventory.Host(host.name, {name: host.values.get(name) for name in variables})


def _read_options(host: Host) -> dict[str, Any]:
    """Return the settings that the inventory gives to the firewall of the cluster."""
    given = next(iter(readable(_declared(host, [FirewallOptions.variable]), FirewallOptions()).values()), None)
    defaults = {"enable": False, "policy_in": "DROP", "policy_out": "ACCEPT"}
    if given is None:
        return {}
    resets = host.values["pve_firewall_state"] != "merged"
    return {name: given.get(name) or default for name, default in defaults.items() if resets or name in given}


def is_disabled_on_purpose(host: Host) -> bool:
    return read_switch((host.values.get("pve_firewall_options") or {}).get("enable")) is False


def require_for_guests(host: Host) -> Data:
    """Return the option of C(guest_firewall) that says whether it has to find the cluster's firewall enabled."""
    enable = _read_options(host).get("enable")
    comes_later = enable and not selection.active(host) and "firewall" in (host.run.only or ["firewall"])
    return {"require_cluster_firewall": not (is_disabled_on_purpose(host) or comes_later or is_recovering(host))}


def _read_nodes(host: Host, cluster: inventory.Host) -> dict[str, inventory.Host]:
    """Most clusters have no feature that depends on the names or addresses of their nodes."""
    hosts = [host.run.host(name) for name in host.run.nodes]
    has_nftables = any(features.uses_nftables(_declared(node, ["pve_firewall_node_options"])) for node in hosts)
    has_server = not set(host.run.servers).isdisjoint(host.run.nodes)
    if not (has_nftables or has_server or features.names_nodes(cluster)):
        return {}
    nodes = {}
    for node in hosts:
        # the validation reports a value that cannot be read
        nodes[node.name] = inventory.Host(node.name, {name: node.values.read(name).value for name in features.OF_NODE})
    return nodes


def _cluster_rules(host: Host) -> dict[str, Any]:
    given = _options(host, "rules")
    if not host.values[features.ADD_RULES]:
        return given
    cluster = _declared(host, features.OF_CLUSTER)
    nodes = _read_nodes(host, cluster)
    ipsets, state = host.values.get("pve_firewall_ipsets"), host.values["pve_firewall_state"]
    request = Request(
        needs=features.needs(cluster, nodes, host.run.servers),
        options=_read_options(host),
        nftables=[features.node_name(node) for node in nodes.values() if features.uses_nftables(node)],
        drops_blacklist=features.drops_blacklist(ipsets, host.values.absent("pve_firewall_ipsets"), state),
    )
    config = features.with_needed(cluster, list(request.needs), list(given.get("config", ())))
    if request.nftables and not request.drops_blacklist:
        config = features.with_blacklist(config)
    if "config" in given:
        given["config"] = config
    elif config:
        # the inventory does not manage the other rules
        given |= {"config": config, "state": "merged"}
    return {**given, "features": request.export()}


def modules(host: Host) -> Data:
    """Unlisted objects are removed after the rules of the nodes, which may use them."""
    kept = {"state": "replaced"} if host.values["pve_firewall_state"] == "overridden" else {}
    objects = {module: _options(host, variable) | kept for module, variable in OBJECTS.items()}
    return {**objects, "firewall_rule": _cluster_rules(host)}


def node_modules(host: Host) -> Data:
    return {"firewall_node_rule": _options(host, "node_rules"), "firewall_node_options": _options(host, "node_options")}


@PHASE.step("resources", once=True, leaf=True, after=["resources.cluster", "node_options.node"])
def unlisted(host: Host) -> Work:
    config = {}
    for module, variable in OBJECTS.items():
        if host.values["pve_firewall_state"] == "overridden":
            config[module] = _options(host, variable)
        elif host.values.absent(f"pve_firewall_{variable}"):
            config[module] = {**_options(host, variable), "config": []}
    if config:
        yield Call({"config": removals.added(host, config)})


@PHASE.step("firewall_options", once=True, leaf=True)
def options(host: Host) -> Work:
    """A firewall that this enables turns itself off after 60 seconds."""
    if "config" in (given := _options(host, "options")):
        yield Call({**given, "config": {"trial": True, **given["config"]}})


@PHASE.step("firewall_confirm", reads=True)
def confirm(host: Host) -> Work:
    if host.result("__pve_firewall").get("after", {}).get("trial"):
        yield Call()


@PHASE.step("firewall_options", part_of="firewall.options", checkable=False)
def keep(host: Host) -> Work:
    return (Call(_options(host, "options"), ()) for _call in confirm(host))
