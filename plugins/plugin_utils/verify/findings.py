# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check the health of a running cluster."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ...module_utils.core.findings import Finding
from ...module_utils.health import cluster as cluster_health
from ...module_utils.health import node as node_health
from ...module_utils.node import shutdown_record

# The result of node_info, empty if the host did not answer
Node = Mapping[str, Any]

# can be disabled if HA or the firewall is not used; all other services have to run on every node
OPTIONAL = {"pve-firewall", "pve-ha-crm", "pve-ha-lrm"}
# of the data or the metadata of an LVM-thin pool, in percent. Guests get I/O errors at 100.
THIN_POOL_FULL = 90
UNITS = {"lrm": "pve-ha-lrm", "master": "pve-ha-crm"}


def _cluster(cluster: Mapping[str, Any], cluster_name: str, names: dict[str, str]) -> list[str]:
    if not cluster["member"] or cluster["name"] != cluster_name:
        other = f", but in '{cluster['name']}'" if cluster["name"] else ""
        return [f"not in the cluster '{cluster_name}'{other}"]
    problems = [one.text for one in cluster_health.quorum(cluster)]
    if not cluster["writable"]:
        problems.append("/etc/pve is read-only")
    others = (
        *cluster_health.members(cluster, names.values()),
        *cluster_health.links(cluster),
        *cluster_health.qdevice(cluster),
    )
    return problems + [one.text for one in others]


def _node(node: Node) -> list[str]:
    problems = [
        f"service {service} is not running ({state})"
        for service, state in node["services"].items()
        if state not in ("active", "reloading") and not (service in OPTIONAL and service in node["disabled"])
    ]
    problems += [
        f"storage {storage['storage']} is inactive" + (f": {storage['error']}" if storage.get("error") else "")
        for storage in node["storage"]
        if storage["enabled"] and not storage["active"]
    ]
    problems += [
        f"SDN zone {zone['zone']} is in state {zone['status']}" + (f": {zone['error']}" if zone["error"] else "")
        for zone in node["sdn"]
        if zone["status"] != "available"
    ]
    problems += [f"replication job {job['id']} failed: {job['error']}" for job in node["replication"] if job["error"]]
    problems += [
        f"file system {one['path']} is {'read-only' if one['read_only'] else 'full'}"
        for one in node["filesystems"]
        if one["read_only"] or one["free"] * 100 < one["size"] or one["free_inodes"] == 0
    ]
    problems += node.get("missing_nics", [])
    problems += _disks(node)
    api = node["api"]
    problems += [one.text for one in node_health.certificates(node["hostname"], api["certificates"])]
    if not api["answers"]:
        problems.append("the API does not answer on port 8006" + (f": {api['error']}" if api["error"] else ""))
    elif api["error"]:
        problems.append(f"API call failed: {api['error']}")
    return problems


def _disks(node: Node) -> list[str]:
    problems = [f"SMART predicts the failure of {disk}. Replace the disk" for disk in node["failing_disks"]]
    for pool in node["thin_pools"]:
        for kind, hint in (
            ("data", "Delete or move disks of guests, or extend it (lvextend)"),
            ("metadata", f"Extend it (lvextend --poolmetadatasize +1G {pool['pool']})"),
        ):
            used = pool[f"{kind}_percent"]
            if used >= THIN_POOL_FULL:
                problems.append(f"{kind} of the LVM-thin pool {pool['pool']} is {used:.0f}% full. {hint}")
    for pool in node["zfs"]:
        problems += [f"ZFS pool {pool['pool']}: {problem}" for problem in _pool(pool)]
    return problems


def _pool(pool: Mapping[str, Any]) -> list[str]:
    """States from zpoolconcepts(7). A disk that is being replaced is not listed."""
    problems = []
    for disk in pool["disks"]:
        if disk["state"] != "ONLINE":
            reason = f" ({disk['reason']})" if disk["reason"] else ""
            hint = "To replace it, put the new disk in its place in pve_storage_local"
            problems.append(f"{disk['disk']} is {disk['state']}{reason}. {hint}")
        elif disk["errors"]:
            hint = f"Check its cable and SMART data, then run 'zpool clear {pool['pool']}'"
            problems.append(f"{disk['disk']} had {disk['errors']} errors. {hint}")
    if pool["errors"]:
        hint = f"Restore the files that 'zpool status -v {pool['pool']}' lists, then scrub the pool"
        problems.append(f"{pool['errors'].partition(',')[0]}. {hint}")
    # a pool without a failed disk is degraded while a new disk does not have all data
    if not problems and pool["state"] not in ("ONLINE", "DEGRADED"):
        problems.append(f"state {pool['state']}. Check 'zpool status {pool['pool']}'")
    return problems


def _ha(nodes: Mapping[str, Node], wanted: Sequence[str]) -> list[Finding]:
    """HA belongs to the cluster, so the first node with an API is enough. States from PVE/HA/Manager.pm."""
    host, node = next(((host, node) for host, node in nodes.items() if node and node["api"]["answers"]), (None, None))
    if host is None or node is None:
        return []
    states = {guest["sid"]: guest for guest in node["ha"]}
    problems = [f"{sid} is not an HA resource" for sid in wanted if sid not in states]
    problems += [
        f"HA resource {sid} on {guest['node']} is in state {guest['state']}"
        for sid, guest in states.items()
        if guest["state"] in ("error", "fence", "freeze", "recovery")
    ]
    if node.get("ha_disarmed"):
        problems.append(
            "HA is disarmed, and recovers no guests. After an interrupted run, run site.yml or network.yml again."
            " Otherwise, run 'ha-manager crm-command arm-ha'"
        )
    disabled = {one["hostname"] for one in nodes.values() if one and UNITS["lrm"] in one["disabled"]}
    return [Finding("", problem, host=host) for problem in problems] + _ha_managers(node, disabled)


def _ha_managers(node: Node, disabled: set[str]) -> list[Finding]:
    """States from PVE/API2/HA/Status.pm.

    It also lists removed nodes, and those with a disabled LRM. Offline nodes have their own finding.
    """
    online = {one["name"] for one in node["cluster"]["nodes"] if one["online"]}
    # without managed guests there is no master, and the LRM of a new node may not have reported yet
    managed = any(guest["state"] not in ("queued", "ignored", "deleting") for guest in node["ha"])
    return [
        Finding(
            "",
            f"{UNITS[one['role']]} is in state '{one['state']}'",
            f"Check journalctl -u {UNITS[one['role']]}",
            one["node"],
        )
        for one in node["ha_managers"]
        if one["node"] in online
        and one["state"].startswith(("old timestamp", "detected time drift", "unable to read", "lost_agent_lock"))
        and (
            managed
            or (one["role"] == "lrm" and one["node"] not in disabled and not one["state"].startswith("unable to read"))
        )
    ]


def degraded_bonds(nodes: Mapping[str, Node]) -> list[str]:
    return [
        f"{host}: {one.text}" for host, node in nodes.items() for one in node_health.bonds(host, node.get("bonds", ()))
    ]


def _unread(result: Mapping[str, Any]) -> str:
    if timeout := result.get("timedout"):
        return (
            f"no answer within {timeout['period']} s. The SSH login or a file system hangs. If it is /etc/pve, restart"
            " pve-cluster"
        )
    if result.get("failed") and not result.get("unreachable"):
        return result["msg"]
    return "unreachable over SSH"


def cluster_problems(
    nodes: Mapping[str, Node], cluster_name: str, ha_guests: Sequence[str], results: Mapping[str, Any]
) -> list[Finding]:
    """C(results): those of the task that has read the nodes, by host. They tell why a host did not answer."""
    findings = []
    names = {host: node["hostname"] for host, node in nodes.items() if node}
    for host, node in nodes.items():
        if not node:
            problems = [_unread(results.get(host) or {})]
        elif not node["proxmox"]["installed"]:
            problems = ["Proxmox VE is not installed"]
        else:
            problems = (_cluster(node["cluster"], cluster_name, names) if cluster_name else []) + _node(node)
        findings += [Finding("", problem, host=host) for problem in problems]
    if any(node and node.get("shutdown") for node in nodes.values()):
        findings.insert(0, Finding("", shutdown_record.OPEN, shutdown_record.REMEDY))
    findings += _ha(nodes, ha_guests)
    releases = {
        host: node["proxmox"]["release"] for host, node in nodes.items() if node and node["proxmox"]["installed"]
    }
    if len({(release or "").split(".")[0] for release in releases.values()}) > 1:
        found = ", ".join(f"{host} {release}" for host, release in releases.items())
        findings.append(Finding("", f"the nodes have different major releases of Proxmox VE: {found}"))
    return findings
