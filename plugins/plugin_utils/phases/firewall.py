# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The firewall of the cluster and of its nodes. It is enabled last, and stays so only if the controller gets through."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from ..validation import features, inventory
from . import removals
from .context import Data, Host
from .model import Call, Phase, Work

PHASE = Phase("firewall", title="resources")
OBJECTS = {"firewall_alias": "aliases", "firewall_ipset": "ipsets", "firewall_group": "groups"}


def _options(host: Host, variable: str) -> dict[str, Any]:
    names = {"state": "pve_firewall_state", "allow_lockout": "pve_firewall_allow_lockout"}
    if host.values["pve_firewall_allow_disconnect"]:
        names["allow_disconnect"] = "pve_firewall_allow_disconnect"
    return dict(host.values.pick(config=f"pve_firewall_{variable}", **names))


def _declared(host: Host, variables: Iterable[str]) -> inventory.Host:
    return inventory.Host(host.name, {name: host.values.get(name) for name in variables})


def _cluster_rules(host: Host) -> dict[str, Any]:
    given = _options(host, "rules")
    if not host.values[features.ADD_RULES]:
        return given
    if "config" not in given:
        # the inventory does not manage the other rules
        given["state"] = "merged"
    cluster = _declared(host, features.OF_CLUSTER)
    nodes = {name: _declared(host.run.host(name), features.OF_NODE) for name in host.run.nodes}
    needed = features.needs(cluster, nodes, host.run.servers)
    return {**given, "config": features.with_needed(cluster, needed, list(given.get("config", ())))}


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
