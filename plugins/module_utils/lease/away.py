# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The nodes that are in maintenance, whoever has begun it."""

from __future__ import annotations

import re
from typing import Any

from ..api.connection import Api
from ..core.errors import ApiError
from ..node.machine import Machine
from .record import Record

# Of a guest that has left the node of this name for its maintenance
HOME_TAG = "back-to-"


def in_maintenance(api: Api, machine: Machine | None = None) -> dict[str, str]:
    """Each with who or what says so. The API does not serve the record, so a remote client only sees HA and the tags."""
    found = {node: f"guests have the tag {HOME_TAG}{node}" for node in by_tags(api)}
    found |= dict.fromkeys(by_ha(api), "maintenance mode of the HA manager")
    if api.host is None:
        found |= {node: str(one) for node, one in Record(machine or Machine()).read().nodes.items()}
    return found


def by_tags(api: Api) -> set[str]:
    """Proxmox may have changed the case of a tag."""
    rows = api.get("/cluster/resources", type="vm")
    tags = {tag for row in rows for tag in re.split("[;,]", str(row.get("tags") or "").lower())}
    if not any(tag.startswith(HOME_TAG) for tag in tags):
        return set()
    return {str(row["node"]) for row in api.get("/nodes") if f"{HOME_TAG}{row['node']}".lower() in tags}


def by_ha(api: Api) -> set[str]:
    try:
        status: dict[str, Any] = api.get("/cluster/ha/status/manager_status")["manager_status"]
    except ApiError as error:
        # a token that manages guests needs no Sys.Audit
        if error.status != 403:
            raise
        return set()
    asked = {node for node, request in (status.get("node_request") or {}).items() if request.get("maintenance")}
    return asked | {node for node, state in (status.get("node_status") or {}).items() if state == "maintenance"}
