# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compares what usage_info has found in firewalls, HA and replication with what the inventory lists."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from ....module_utils.firewall import guest_effect, rules, shadows
from ....module_utils.health.check import typed
from ....module_utils.health.rows.machine import Unread
from ....module_utils.health.rows.settings import IdleFirewall, MisdirectedJob, RiskyFailover, ShadowedRule
from ....module_utils.view.replication import guest_of
from ...common.switches import read_switch
from ...firewall.phases import firewall
from ...resources import declarations
from ...steps.context import Data, Host


def readings(host: Host, usage: Data) -> Iterator[object]:
    found = usage.get("settings")
    if not found:
        return
    if "error" in found:
        yield Unread("settings", f"Cannot check firewalls, HA and replication: {found['error']}")
        return
    for failover in found["failovers"]:
        yield typed(RiskyFailover, failover)
    yield from _list_misdirected_jobs(host, dict(found["replicas"]), usage["guests"])
    if not (found["guest_firewalls"] or found["shadowed_rules"]):
        return
    items = dict(declarations.list_items(host, "guest_firewall"))
    for vmid in sorted(items.keys() & found["guest_firewalls"].keys()):
        yield from _judge_firewall(host, vmid, items[vmid], found)
    for pair in found["shadowed_rules"]:
        listed = [rule for rule in _list_rules(host, pair["place"], items) if rule.get("state") != "absent"]
        keys = {rules.key(rules.read_rule({**rule, "state": None})) for rule in listed}
        if shadows.is_unintended(pair["first"], pair["rule"], keys):
            yield ShadowedRule(pair["place"], *shadows.describe(pair["first"], pair["rule"]))


def _list_rules(host: Host, place: str, guests: Data) -> Iterable[Data]:
    kind, _slash, name = place.partition("/")
    if kind == "cluster":
        return list(host.values.get("pve_firewall_rules", ()))
    if kind == "guest":
        return list(guests.get(name, {}).get("rules") or ())
    for node in map(host.run.host, host.run.nodes):
        if node.values.get("pve_host_name", node.name) == name:
            return list(node.values.get("pve_firewall_node_rules", ()))
    return ()


def _judge_firewall(host: Host, vmid: str, item: Data, found: Data) -> Iterator[IdleFirewall]:
    state = found["guest_firewalls"][vmid]
    if not (read_switch(item.get("enable")) or guest_effect.asks_to_filter(dict(item))):
        return
    if not state["is_enabled"]:
        yield IdleFirewall(vmid, "it is disabled", guest_effect.DECIDE)
    elif firewall.is_disabled_on_purpose(host):
        return
    elif not found["cluster_firewall"]:
        yield IdleFirewall(vmid, "that of the cluster is disabled", guest_effect.ENABLE_CLUSTER)
    elif state["lacks_flags"]:
        yield IdleFirewall(vmid, "no interface uses it", "Set firewall: true or firewall: false in its networks")


def _list_misdirected_jobs(host: Host, targets: dict[str, str], guests: Iterable[Data]) -> Iterator[MisdirectedJob]:
    homes = {str(guest["vmid"]): guest["node"] for guest in guests}
    for job, item in declarations.list_items(host, "replication_job"):
        vmid, wanted = guest_of(job), item.get("target")
        holders = [target for other, target in targets.items() if guest_of(other) == vmid]
        if wanted and job in targets and wanted not in (*holders, homes.get(vmid)):
            yield MisdirectedJob(job, wanted, targets[job])
