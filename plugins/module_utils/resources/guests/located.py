# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Guests of both kinds, wherever they are."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ...lease.away import in_maintenance
from ..cluster import KINDS

Row = Mapping[str, Any]


def guests(api: Any, vmids: Collection[str] | None = None) -> dict[str, Row]:
    """The rows of GET /cluster/resources by VMID; those of C(vmids), or all."""
    rows = {str(row["vmid"]): row for row in api.get("/cluster/resources", type="vm")}
    return {vmid: row for vmid, row in sorted(rows.items()) if vmids is None or vmid in vmids}


def path(row: Row) -> str:
    """Of a guest in the API."""
    return f"/nodes/{row['node']}/{row['type']}/{row['vmid']}"


def node_in(path: str) -> str:
    """Return the node in the API path of a guest."""
    return path.split("/")[2]


def title(row: Row) -> str:
    """C(VM 110 web), as it is called in a sentence."""
    return " ".join(filter(None, [KINDS[row["type"]], str(row["vmid"]), row.get("name")]))


def drained(api: Any) -> dict[str, str]:
    """The nodes that take no guests, each with a sentence that says why."""
    return {node: f"{node} is in maintenance ({why})" for node, why in in_maintenance(api).items()}


def offline(api: Any, found: Sequence[Row]) -> list[Row]:
    """Those that nobody can ask: calls to a node that is offline would only end after a long time.

    Their own status does not tell: pmxcfs keeps the last one for five minutes (status.c).
    """
    far = [row for row in found if not api.client.runs_on(row["node"])]
    nodes = {str(row["node"]) for row in api.get("/nodes") if row["status"] == "offline"} if far else set()
    return [row for row in far if row["node"] in nodes]
