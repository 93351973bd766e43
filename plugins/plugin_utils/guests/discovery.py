# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The guests of a cluster, their addresses, and names for them that are unique.

Proxmox VE lists all guests in one answer (PVE/API2/Cluster.pm). Everything else is asked of the node that has the guest.
"""

from __future__ import annotations

import re
import time
from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from ipaddress import IPv4Address, IPv6Address, ip_address
from itertools import groupby
from typing import Any

from ...module_utils.api.client import Client
from ...module_utils.core.errors import ProxmoxError

Row = dict[str, Any]
# {reason: VMIDs}
Failures = dict[str, list[int]]

# A node is asked about its guests for this long
PATIENCE = 60
# The status of an answer that a node did not give itself
_NO_ANSWER = 502


def listed(client: Client, connect: Callable[[], Client]) -> tuple[list[Row], Failures]:
    """All guests but templates, and those that neither the cluster nor their node knows anything about.

    Nodes announce their guests every 10 seconds (PVE/Service/pvestatd.pm), and the cluster forgets that after 5 minutes (status.c
    of pmxcfs). A new guest and those of a node that is down therefore have neither a name nor a status.
    """
    rows = client.get("/cluster/resources", type="vm")
    new = [row for row in rows if "name" not in row]
    answers, failures = ask(connect, new, _status)
    known = [_harmless({**row, **answers.get(row["vmid"], {})}) for row in rows]
    return [row for row in known if "name" in row and not row.get("template")], failures


def _harmless(row: Row) -> Row:
    """In a saved copy of the inventory, a text with braces may become a template. Only a compromised node has any."""
    return {name: re.sub("[{}]", "_", value) if isinstance(value, str) else value for name, value in row.items()}


def _status(client: Client, row: Row) -> Row:
    now = client.get(f"{_path(row)}/status/current")
    status = {"name": f"{row['type']}{row['vmid']}", **now, "status": now.get("qmpstatus") or now["status"]}
    return {name: status[name] for name in ("name", "status", "template", "tags") if name in status}


def variables(row: Row) -> Row:
    return {
        "proxmox_vmid": row["vmid"],
        "proxmox_name": row["name"],
        "proxmox_type": row["type"],
        "proxmox_node": row["node"],
        "proxmox_status": row["status"],
        "proxmox_pool": row.get("pool"),
        "proxmox_tags": [tag for tag in re.split(r"[;, ]+", row.get("tags") or "") if tag],
    }


def unique(names: Mapping[int, str], taken: Collection[str]) -> dict[int, str]:
    """Appends the VMID to names that are taken or occur more than once, until all are unique."""
    result = dict(names)
    while True:
        times = Counter(result.values())
        unclear = [vmid for vmid, name in result.items() if times[name] > 1 or name in taken]
        if not unclear:
            return result
        result |= {vmid: f"{result[vmid]}-{vmid}" for vmid in unclear}


def ask(
    connect: Callable[[], Client], rows: Iterable[Row], read: Callable[[Client, Row], Any]
) -> tuple[dict[int, Any], Failures]:
    """C(read(client, row)) for each guest, by VMID, and why some have no answer.

    All nodes at the same time, but each about one guest after the other: a guest agent that does not answer blocks one of the
    three processes that serve the API of a node.
    """
    if not (rows := sorted(rows, key=_node)):
        return {}, {}
    with closing(connect()) as client:
        offline = {row["node"] for row in client.get("/nodes") if row["status"] == "offline"}

    def of_node(guests: Sequence[Row]) -> tuple[dict[int, Any], Failures]:
        answers, failures = {}, Failures()
        node, end = guests[0]["node"], time.monotonic() + PATIENCE
        gone = f"{node} is offline" if node in offline else ""
        with closing(connect()) as client:
            for row in guests:
                try:
                    if gone:
                        raise ProxmoxError(gone)
                    answers[row["vmid"]] = read(client, row)
                except ProxmoxError as error:
                    # the same for all guests
                    reason = re.sub(rf"\b{row['vmid']}\b", "VMID", getattr(error, "reason", "") or str(error))
                    failures.setdefault(reason, []).append(row["vmid"])
                    if getattr(error, "status", _NO_ANSWER) >= _NO_ANSWER:
                        gone = reason
                    elif time.monotonic() > end:
                        gone = f"{node} took longer than {PATIENCE} seconds"
        return answers, failures

    nodes = [list(group) for _node, group in groupby(rows, _node)]
    answers, failures = {}, Failures()
    with ThreadPoolExecutor(max_workers=16) as pool:
        for found, missing in pool.map(of_node, nodes):
            answers |= found
            for reason, vmids in missing.items():
                failures.setdefault(reason, []).extend(vmids)
    return answers, failures


def _node(row: Row) -> str:
    return str(row["node"])


def _path(row: Row) -> str:
    return f"/nodes/{row['node']}/{row['type']}/{row['vmid']}"


# -- addresses


def configured(client: Client, row: Row) -> list[str]:
    """Fixed addresses of containers, or those that a VM gets from cloud-init."""
    config = client.get(f"{_path(row)}/config", current=True)
    slot = "net" if row["type"] == "lxc" else "ipconfig"
    texts = [str(config[name]) for name in (f"{slot}{number}" for number in range(32)) if name in config]
    interfaces = (dict(part.partition("=")[::2] for part in text.split(",")) for text in texts)
    return _usable([one.get("ip", ""), one.get("ip6", "")] for one in interfaces)


def current(client: Client, row: Row) -> list[str]:
    """The addresses of a running guest. Containers need no guest agent."""
    if row["type"] == "lxc":
        interfaces = client.get(f"{_path(row)}/interfaces") or []
    else:
        interfaces = client.get(f"{_path(row)}/agent/network-get-interfaces")["result"]
        if not isinstance(interfaces, list):
            # an error of the agent itself comes with HTTP status 200
            return []
    return _usable([entry.get("ip-address", "") for entry in one.get("ip-addresses") or ()] for one in interfaces)


SOURCES: Mapping[str, Callable[[Client, Row], list[str]]] = {"config": configured, "agent": current}


def _usable(interfaces: Iterable[Iterable[str]]) -> list[str]:
    """In the order of the interfaces, IPv4 first. A guest must not send Ansible to the controller itself."""
    return [
        str(one)
        for texts in interfaces
        for one in sorted(_addresses(texts), key=lambda address: address.version)
        if not (one.is_loopback or one.is_link_local or one.is_multicast or one.is_unspecified or one.is_reserved)
    ]


def _addresses(texts: Iterable[str]) -> Iterator[IPv4Address | IPv6Address]:
    for text in texts:
        try:
            yield ip_address(text.partition("/")[0])
        except ValueError:
            # such as dhcp
            continue
