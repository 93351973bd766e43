# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Settings that every node has to understand. During an upgrade, the nodes of a cluster have different versions."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ..api.connection import Api
from ..core.changes import Change
from ..core.findings import Finding, listed
from ..core.resource import Version


def of_node(api: Api, node: str) -> Version:
    return tuple(map(int, re.findall(r"\d+", api.get(f"/nodes/{node}/version")["version"])[:3]))


def _of_nodes(api: Api) -> dict[str, Version | None]:
    """Return the version of each node, or None if it is offline."""
    rows = sorted(api.get("/nodes"), key=lambda one: str(one["node"]))
    return {row["node"]: None if row.get("status") == "offline" else of_node(api, row["node"]) for row in rows}


def on_all_nodes(api: Api, change: Change, option: str, what: str, since: Version) -> Iterator[Finding]:
    """Refuse a setting that an older node would ignore or misread. C(since) is a version of pve-manager."""
    versions = _of_nodes(api)
    needs = f"{what} requires Proxmox VE {dotted(since)} or later on all nodes"
    older = [f"{node} has {dotted(version)}" for node, version in versions.items() if version and version < since]
    if older:
        yield change.finding(option, f"{needs}, but {listed(older)}", "Upgrade first")
    elif away := [node for node, version in versions.items() if version is None]:
        yield change.finding(option, f"{needs}, which cannot be checked for {listed(away)} (offline)", warning=True)


def dotted(version: Version) -> str:
    return ".".join(map(str, version))
