# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Turns the option C(ha) of the module C(resources) into options of the HA modules that this cluster has."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from copy import deepcopy
from dataclasses import replace
from typing import Any, NamedTuple

from ..api.client import Client
from ..api.connection import Api
from ..definitions.changes import Wanted, read_present, refuse
from ..resources.relations.cluster_state import LiveState
from ..resources.relations.state import LiveItems
from ..resources.run import version_of
from ..view.answers import Row
from ..view.cluster import ClusterView
from ..view.ha import Rule
from . import placement
from .moves import read_rule
from .objects import HaGroup, HaRule
from .pins import Pins, make_entry, select_pins


class Expansion(NamedTuple):
    modules: dict[str, placement.Options]
    notes: list[str]
    warnings: list[str]

    @classmethod
    def of(cls, given: Mapping[str, Any], api: Api) -> Expansion:
        client = api.client
        rules = _existing_rules(client)
        given = {**given, "guests": _with_stopped_states(given, client)}
        # this also refuses what is wrong with the lists themselves
        modules = placement.options(given, rules=rules)
        warnings = []
        if modules and client.installed:
            pins = _choose_pins(given, api, rules, modules)
            leaving = _in_absent_groups([*(given["placement"] or ()), *pins], client) if rules is None else set()
            modules = placement.options(given, rules=rules, leaving=leaving, pins=pins)
            if rules is None:
                warnings = list(_warn_of_failback(given["guests"] or (), modules, api))
        return cls(modules, placement.notes(given["placement"] or (), rules or ()), warnings)


def _warn_of_failback(
    guests: Sequence[Mapping[str, Any]], modules: Mapping[str, placement.Options], api: Api
) -> Iterator[str]:
    """A guest gets no group of its own while nothing tells where it can run."""
    items = {item["sid"]: item for item in modules["ha_resource"]["config"]}
    for guest in guests:
        sid = guest["sid"]
        if guest.get("failback") is not False or guest.get("state") == "absent" or items[sid].get("group"):
            continue
        if "group" in items[sid] or not ClusterView(api).ha.resources.get(sid, {}).get("group"):
            reason = (
                "before Proxmox VE 9, it is a setting of a group, and the guest gets none while its nodes are unknown"
            )
            yield f"pve_ha_guests[{sid}].failback: has no effect, because {reason}."


def _existing_rules(client: Client) -> dict[str, Row] | None:
    """Return None for a release that has groups instead."""
    version = version_of(client)
    if version and not HaRule.known_in(version):
        return None
    if not client.installed:
        return {}
    return {str(row["rule"]): row for row in client.get(HaRule.path)}


def _choose_pins(
    given: Mapping[str, Any], api: Api, rules: Mapping[str, Row] | None, modules: Mapping[str, placement.Options]
) -> list[placement.Options]:
    """Return the entries for the automatic pins. Raises C(Refused)."""
    view = ClusterView(api)
    if rules is not None and view.ha.groups:
        # Proxmox takes no rule until all nodes are upgraded
        return [make_entry(sid, nodes) for sid, nodes in select_pins(rules).items()]
    existing = select_pins({str(row["group"]): row for row in api.get(HaGroup.path)} if rules is None else rules)
    guests = {str(one["sid"]): one for one in given["guests"] or () if one.get("state") != "absent"}
    released = {str(one["sid"]) for one in given["guests"] or ()} - guests.keys()
    listed = _list_own_groups(modules) if rules is None else _list_own_rules(api, modules["ha_rule"], rules)
    own = {rule.name: rule for rule in listed}
    others = list(_list_other_rules(view, modules, has_groups=rules is None))
    if given.get("excludes"):
        # an unlisted guest may be an excluded one, which no state takes out of its rules
        unlisted = view.ha.resources.keys() - guests.keys() - released
        for rule in view.ha.rules:
            if rule.name in own:
                own[rule.name] = replace(own[rule.name], guests=own[rule.name].guests | (rule.guests & unlisted))
            elif rules is not None and rule.guests & unlisted and not rule.is_pin:
                others.append(rule)
    state = LiveState(api, api.forecast, LiveItems(api, api.forecast).items)
    pins = Pins(view, state, guests, [*own.values(), *others], own)
    if not given.get("recovering"):
        refuse([*pins.check_entries(), *pins.check_failback()])
    names = {one["name"] for one in given["placement"] or ()}
    return [entry for entry in pins.list_entries(existing, released) if entry["name"] not in names]


def _list_own_groups(modules: Mapping[str, placement.Options]) -> Iterator[Rule]:
    for group in modules["ha_group"]["config"]:
        if group.get("state") != "absent":
            guests = [one["sid"] for one in modules["ha_resource"]["config"] if one.get("group") == group["group"]]
            yield read_rule(group, guests)


def _list_own_rules(api: Api, options: placement.Options, existing: Mapping[str, Row]) -> Iterator[Rule]:
    """With the guests that somebody else has added, and that stay."""
    items = {item["rule"]: item for item in options["config"] if item.get("state") != "absent"}
    wanted = [Wanted(name, "", None, {"resources": item["resources"]}) for name, item in items.items()]
    present = read_present(HaRule(), existing.values())
    if api.memory and wanted:
        wanted = deepcopy(api.memory).keep_members(HaRule(), options["state"], wanted, present, lambda _text: None)
    for item in wanted:
        yield read_rule(items[item.key], item.values["resources"])


def _list_other_rules(
    view: ClusterView, modules: Mapping[str, placement.Options], *, has_groups: bool
) -> Iterator[Rule]:
    """Yield the unlisted rules or groups that stay, apart from pins."""
    options = modules["ha_group" if has_groups else "ha_rule"]
    if options["state"] == "overridden":
        return
    names = {item["group" if has_groups else "rule"] for item in options["config"]}
    regrouped = {item["sid"] for item in modules["ha_resource"]["config"] if "group" in item}
    for rule in view.ha.rules:
        if rule.name not in names and not rule.is_pin:
            yield replace(rule, guests=rule.guests - regrouped)


def _with_stopped_states(given: Mapping[str, Any], client: Client) -> Sequence[Mapping[str, Any]] | None:
    """V(stopped) only takes the place of Proxmox's default, so V(merged) keeps a state such as V(ignored)."""
    guests: Sequence[Mapping[str, Any]] | None = given["guests"]
    stopped = set(given["stopped"] or ())
    if stopped and given["state"] == "merged" and client.installed:
        stopped -= ClusterView(Api(client)).ha.resources.keys()
    return guests and [{**guest, "state": "stopped"} if guest.get("sid") in stopped else guest for guest in guests]


def _in_absent_groups(entries: Sequence[Mapping[str, Any]], client: Client) -> set[str]:
    absent = {str(one.get("name")) for one in entries if one.get("state") == "absent"}
    if not absent:
        return set()
    return {sid for sid, row in ClusterView(Api(client)).ha.resources.items() if row.get("group") in absent}
