# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Turns the option C(ha) of the module C(resources) into options of the HA modules that this cluster has."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

from ...api.client import Client
from ...api.connection import Api
from ...view.cluster import ClusterView
from ..run import version_of
from . import placement
from .objects import HaRule


class Expansion(NamedTuple):
    modules: dict[str, placement.Options]
    notes: list[str]

    @classmethod
    def of(cls, given: Mapping[str, Any], client: Client) -> Expansion:
        rules = _existing_rules(client)
        leaving = _in_absent_groups(given, client) if rules is None else set()
        given = {**given, "guests": _with_stopped_states(given, client)}
        modules = placement.options(given, rules=rules, leaving=leaving)
        return cls(modules, placement.notes(given["placement"] or (), rules or ()))


def _existing_rules(client: Client) -> set[str] | None:
    """Return None for a release that has groups instead."""
    version = version_of(client)
    if version and not HaRule.known_in(version):
        return None
    if not client.installed:
        return set()
    return {str(row["rule"]) for row in client.get(HaRule.path)}


def _with_stopped_states(given: Mapping[str, Any], client: Client) -> Sequence[Mapping[str, Any]] | None:
    """V(stopped) only takes the place of Proxmox's default, so V(merged) keeps a state such as V(ignored)."""
    guests: Sequence[Mapping[str, Any]] | None = given["guests"]
    stopped = set(given["stopped"] or ())
    if stopped and given["state"] == "merged" and client.installed:
        stopped -= ClusterView(Api(client)).ha_resources.keys()
    return guests and [{**guest, "state": "stopped"} if guest.get("sid") in stopped else guest for guest in guests]


def _in_absent_groups(given: Mapping[str, Any], client: Client) -> set[str]:
    absent = {str(one.get("name")) for one in given["placement"] or () if one.get("state") == "absent"}
    if not (absent and client.installed):
        return set()
    return {sid for sid, row in ClusterView(Api(client)).ha_resources.items() if row.get("group") in absent}
