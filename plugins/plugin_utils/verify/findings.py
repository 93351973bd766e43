# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Turns the answers of node_info into readings for the table of health."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from ...module_utils.health.check import Data, typed
from ...module_utils.health.rows import disks, ha
from ...module_utils.health.rows.cluster import Corosync, Installation, Members, Quorum, Releases, Shutdown
from ...module_utils.health.rows.machine import Api, Bond, Certificate, MissingNic, Service, Unreachable, Unread, Zone
from ...module_utils.health.rows.storages import Replication, Storage
from ...module_utils.health.table import Examination
from ...module_utils.node import notify_worker
from ...module_utils.node.answer import NodeInfo
from ...module_utils.sdn import readings as sdn
from ..cluster.members import select_speakers


def examine_cluster(
    examination: Examination,
    nodes: Mapping[str, NodeInfo],
    cluster_name: str,
    ha_guests: Sequence[str],
    results: Mapping[str, Data],
    names: Mapping[str, str],
) -> None:
    """All mappings are by host. For one that did not answer, C(results) has the reason and C(names) its node name."""
    answered = {host: node for host, node in nodes.items() if node}
    expected = [node["hostname"] for node in answered.values()]
    examination.judge(Shutdown(any(node.get("shutdown") for node in answered.values())))
    releases = {}
    for host, node in nodes.items():
        if not node:
            examination.judge(Unreachable(_why_unread(results.get(host) or {})), host, names.get(host, host))
            continue
        for reading in _of_node(node, cluster_name, expected):
            examination.judge(reading, host, node["hostname"])
        if node["proxmox"]["installed"]:
            releases[host] = node["proxmox"]["release"]
    _examine_ha(examination, select_speakers(answered, cluster_name), ha_guests)
    examination.judge(Releases(releases))


def bonds(machine: NodeInfo) -> list[Bond]:
    return [typed(Bond, one) for one in machine.get("bonds", ())]


def of_machine(machine: NodeInfo) -> Iterator[object]:
    """Yield the readings that nodes and backup servers have in common, except for bonds."""
    services = dict(machine["services"])
    if machine.get("notify_worker"):
        services[notify_worker.UNIT] = machine["notify_worker"]
    for unit, state in services.items():
        yield Service(unit, state, unit in machine.get("disabled", ()))
    yield from (typed(Storage, one) for one in machine.get("storage", ()))
    yield from (typed(Zone, one) for one in machine.get("sdn", ()))
    yield from (typed(Replication, one) for one in machine.get("replication", ()))
    yield from (typed(disks.FileSystem, one) for one in machine.get("filesystems", ()))
    sentences = machine.get("missing_nics", [])
    # the filter verify_findings also accepts answers from before 0.5.0, which have no names
    for name, sentence in zip(machine.get("missing_nic_names") or sentences, sentences, strict=False):
        yield MissingNic(name, sentence, bonds(machine))
    yield from disks.readings(machine)
    for part, reason in machine.get("unread", {}).items():
        yield Unread(f"{part} {machine['hostname']}", f"cannot read {part}: {reason}")


def _of_node(node: NodeInfo, cluster_name: str, expected: Sequence[str]) -> Iterator[object]:
    cluster = node["cluster"]
    installation = Installation(node["proxmox"]["installed"], cluster["member"], cluster["name"], cluster_name)
    yield installation
    if not installation.installed:
        return
    if installation.has_joined:
        yield Quorum.of(cluster)
        yield Members.of(cluster, expected)
        yield Corosync.of(cluster)
    yield from of_machine(node)
    for one in node.get("sdn_runtime", ()):
        yield typed(sdn.KINDS[one["kind"]], one)
    for name, days in node["api"]["certificates"].items():
        yield Certificate(name, days)
    yield typed(Api, node["api"])


def _examine_ha(examination: Examination, nodes: Mapping[str, NodeInfo], wanted: Sequence[str]) -> None:
    """HA belongs to the cluster, so the first node with an API is enough."""
    disabled = {node["hostname"] for node in nodes.values() if ha.UNITS["lrm"] in node["disabled"]}
    for host, node in nodes.items():
        if node["api"]["answers"]:
            examination.judge(ha.Ha.of(node, disabled, wanted), host, node["hostname"])
            return


def _why_unread(result: Data) -> str:
    if timeout := result.get("timedout"):
        return (
            f"no answer within {timeout['period']} s. The SSH login or a file system hangs. If it is /etc/pve, restart"
            " pve-cluster"
        )
    if result.get("failed") and not result.get("unreachable"):
        return str(result["msg"])
    return "unreachable over SSH"
