# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Settings that every node has to understand. During an upgrade, the nodes of a cluster have different versions."""

from __future__ import annotations

from collections.abc import Iterator

from ..api.connection import Api
from ..core.findings import Finding, dotted, listed
from ..definitions.changes import Change
from ..definitions.resource import Version
from ..view.answers import Answers
from ..view.nodes import Nodes


def on_all_nodes(api: Api, change: Change, option: str, what: str, since: Version) -> Iterator[Finding]:
    """Refuse a setting that an older node would ignore or misread. C(since) is a version of pve-manager."""
    nodes = Nodes(Answers(api))
    versions = {node: nodes.read_version(node) for node in nodes.online}
    needs = f"{what} requires Proxmox VE {dotted(since)} or later on all nodes"
    older = [f"{node} has {dotted(version)}" for node, version in versions.items() if version < since]
    if older:
        yield change.finding(option, f"{needs}, but {listed(older)}", "Upgrade first")
    elif away := list(filter(nodes.is_offline, nodes.by_name)):
        problem = f"{needs}, which cannot be checked for {listed(away)} (offline)"
        yield change.finding(
            option, problem, "Set it when all nodes are online", warning=bool(api.memory and api.memory.repairs)
        )
