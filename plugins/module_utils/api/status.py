# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the API of a node reports: its storages, HA, SDN zones, replication jobs and certificates."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Callable, Iterable, Mapping
from typing import Any

from ..apt import ceph_keys
from ..core.errors import ApiError, ProxmoxError
from ..core.timed_calls import TimedCalls
from ..machine import hangs
from ..machine.certificates import fingerprint
from ..machine.machine import Machine
from .client import Client, local_session
from .direct import DirectReader

VERSION_SECONDS = 10.0
# PVE/Storage.pm asks every enabled storage in turn, and a dead NFS server takes its time
STORAGE_SECONDS = 60.0
CALL_SECONDS = 20.0
DAY = 86400
NO_REASON = "not active on this node"
# Without these files, Proxmox would answer with an empty list
_CONFIGURED_IN = {"sdn": "/etc/pve/sdn/.running-config", "replication": "/etc/pve/replication.cfg"}

Reader = Callable[[Client, str], dict[str, Any]]


def read_status(machine: Machine, readers: Mapping[str, Reader]) -> dict[str, Any]:
    """Whether this node's API answers, and what it reports for each part, as in C(READERS).

    A failed call leaves its part empty, and is named in C(error).
    """
    read: dict[str, Any] = {name: [] for part in readers for name in RETURNED.get(part, (part,)) if part != "api"}
    read |= {"ha_disarmed": False} if "ha" in readers else {}
    api: dict[str, Any] = {"fingerprint": None, "answers": False, "error": "no Proxmox VE", "certificates": {}}
    api["backup_fingerprint"] = fingerprint(machine.read("/etc/proxmox-backup/proxy.pem") or "")
    if not machine.has_proxmox:
        return {"api": api, **read}
    errors = []
    try:
        api["fingerprint"] = machine.certificate(machine.hostname)
        session = DirectReader(local_session())
        first = _ask_first(Client(session, timeout=VERSION_SECONDS, local=True), machine.hostname, readers)
    except ProxmoxError as error:
        return {"api": {**api, "error": str(error)}, **read}
    read |= first
    for part, reader in sorted(readers.items()):
        if part == "api" and first:
            continue
        if part in _CONFIGURED_IN and not (machine.read(_CONFIGURED_IN[part]) or "").strip():
            continue
        # hung pvedaemon workers never answer, and only storages are worth a long wait
        seconds = STORAGE_SECONDS if part == "storage" else CALL_SECONDS
        try:
            read |= reader(Client(session, timeout=seconds, local=True), machine.hostname)
            if "error" in read:
                errors.append(read.pop("error"))
            if part == "storage":
                _explain(machine, read["storage"])
        except ProxmoxError as error:
            errors.append(str(error))
    api |= {"answers": True, "error": "; ".join(errors) or None, "certificates": read.pop("certificates", {})}
    return {"api": api, **read}


def _ask_first(client: Client, node: str, readers: Mapping[str, Reader]) -> dict[str, Any]:
    """Raise if the API does not answer. Return the part C(api) if its call has shown that it does.

    pveproxy answers both calls without pvedaemon (PVE/API2/Certificates.pm).
    """
    if "api" in readers:
        with contextlib.suppress(ApiError):
            return readers["api"](client, node)
    client.get("/version")
    return {}


def _explain(machine: Machine, storages: Iterable[dict[str, Any]]) -> None:
    for one in storages:
        if one["error"]:
            one["error"] = ceph_keys.storage_error(machine, one["storage"], one["type"]) or one["error"]


def _certificates(client: Client, node: str) -> dict[str, Any]:
    rows = client.get(f"/nodes/{node}/certificates/info")
    return {"certificates": {row["filename"]: int((row["notafter"] - time.time()) // DAY) for row in rows}}


def _storages(client: Client, node: str) -> dict[str, Any]:
    """All storages of the node, or only those that hang, because then Proxmox's own list would hang too.

    C(definitions) saves the health checks a call.
    """
    # Not at the top: the watch does not need it
    from . import backup_proof

    config = client.get("/storage")
    if dead := hanging(Machine(), config, node):
        return {"storage": dead, "definitions": config}
    keys = {row["storage"]: str(row["encryption-key"]) for row in config if row.get("encryption-key")}
    found = [{**one, "encryption_key": keys.get(one["storage"])} for one in storage_states(client, node)]
    servers = {row["storage"]: row for row in config if row.get("type") == "pbs"}
    for one in found:
        if one["storage"] in servers:
            one |= backup_proof.state(Machine(), servers[one["storage"]], active=one["active"])
            one |= {key: servers[one["storage"]].get(key) for key in ("server", "datastore")}
            one["has_master_key"] = bool(servers[one["storage"]].get("master-pubkey"))
    return {"storage": found, "definitions": config}


def storage_states(client: Client, node: str) -> list[dict[str, Any]]:
    rows = sorted(client.get(f"/nodes/{node}/storage"), key=lambda row: str(row["storage"]))
    return [_storage(row) for row in rows]


def hanging(machine: Machine, config: Iterable[Mapping[str, Any]], node: str) -> list[dict[str, Any]]:
    files = TimedCalls(hangs.MOUNT_SECONDS)
    found = []
    for row in config:
        nodes = (row.get("nodes") or node).split(",")
        if not row.get("path") or int(row.get("disable") or 0) or node not in nodes:
            continue
        try:
            hangs.statvfs(machine, files, row["path"])
        except hangs.Hung as error:
            found.append(_storage({**row, "enabled": 1, "active": 0}) | {"error": str(error)})
        except OSError:
            pass  # it answers, and Proxmox reports the error
    return found


def _ha(client: Client, _node: str) -> dict[str, Any]:
    """Resources and managers of the cluster's HA stack (PVE/API2/HA/Status.pm)."""
    rows = client.get("/cluster/ha/status/current")
    return {
        "ha": [
            {"sid": row["sid"], "node": row["node"], "state": row["state"]} for row in rows if row["type"] == "service"
        ],
        "ha_managers": [
            {"role": row["type"], "node": row["node"], "state": _manager_state(row["status"])}
            for row in rows
            if row["type"] in ("lrm", "master")
        ],
        "ha_disarmed": any(str(row.get("armed-state")).startswith("disarm") for row in rows),
    }


def _manager_state(status: str) -> str:
    """The state in C(NODE (STATE, WATCHDOG, TIME)); Proxmox VE 8.4 omits the watchdog."""
    return status.partition("(")[2].partition(",")[0].removesuffix(")")


def _sdn(client: Client, node: str) -> dict[str, Any]:
    """Zones of this node, each with the errors of its VNets (PVE/API2/Network/SDN/Nodes)."""
    try:
        rows = client.get(f"/nodes/{node}/sdn/zones")
    except ApiError as error:
        if error.status != 501:  # Proxmox VE 8 without libpve-network-perl
            raise
        rows = []
    return {"sdn": [{**row, "error": _zone_error(client, node, row)} for row in rows]}


def _replication(client: Client, node: str) -> dict[str, Any]:
    """Replication jobs of the guests on this node (PVE/API2/Replication.pm)."""
    rows = client.get(f"/nodes/{node}/replication")
    jobs = []
    for row in rows:
        target = {"target": row["target"]} if row.get("error") and "target" in row else {}
        jobs.append({"id": row["id"], "error": row.get("error"), **target})
    return {"replication": jobs}


def _zone_error(client: Client, node: str, row: dict[str, Any]) -> str | None:
    if row["status"] == "available":
        return None
    content = client.get(f"/nodes/{node}/sdn/zones/{row['zone']}/content")
    return "; ".join(f"{vnet['vnet']}: {vnet['statusmsg']}" for vnet in content if vnet.get("statusmsg")) or None


def _storage(row: dict[str, Any]) -> dict[str, Any]:
    enabled, active = (bool(int(row.get(name) or 0)) for name in ("enabled", "active"))
    return {
        "storage": row["storage"],
        "type": row["type"],
        "enabled": enabled,
        "active": active,
        "error": NO_REASON if enabled and not active else None,
    }


READERS: dict[str, Reader] = {
    "api": _certificates,
    "storage": _storages,
    "ha": _ha,
    "sdn": _sdn,
    "replication": _replication,
}
RETURNED = {"ha": ("ha", "ha_managers"), "disks": ("zfs", "thin_pools", "failing_disks")}
