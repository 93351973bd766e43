# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Turns the answers of node_info into readings for the table of health."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace

from ...module_utils.guest_config.volume_id import VolumeId
from ...module_utils.health.check import Data
from ...module_utils.health.rows import ha
from ...module_utils.health.rows.cluster import Corosync, Installation, Members, Quorum, Releases, Shutdown, Versions
from ...module_utils.health.rows.guests import Down, Stray
from ...module_utils.health.rows.machine import Bond, Unreachable, Unread
from ...module_utils.health.rows.volumes import Orphans
from ...module_utils.health.sources import declared
from ...module_utils.health.sources.source import Machines
from ...module_utils.health.table import Examination
from ...module_utils.machine.answer import NodeInfo
from ..steps.membership import select_speakers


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
    readings = {host: list(_of_node(node, cluster_name, expected)) for host, node in answered.items()}
    releases, versions = {}, {}
    for host, node in nodes.items():
        if not node:
            examination.judge(Unreachable(_why_unread(results.get(host) or {})), host, names.get(host, host))
            continue
        for reading in _without_volumes_of_strays(host, readings):
            examination.judge(reading, host, node["hostname"])
        if node["proxmox"]["installed"]:
            releases[host] = node["proxmox"]["release"]
        if version := node["proxmox"].get("version"):
            versions[host] = version
    speakers = select_speakers(answered, cluster_name)
    _examine_ha(examination, speakers, ha_guests)
    _examine_common(
        examination, speakers, [node["hostname"] for node in answered.values() if node["cluster"]["member"]]
    )
    examination.judge(Releases(releases))
    examination.judge(Versions(versions))


def of_machine(machine: NodeInfo, machines: Machines) -> Iterator[object]:
    """Yield the declared readings of a node or a backup server, except for bonds, which are not always judged alike."""
    for source in declared.select(machines):
        if Bond not in source.kinds:
            yield from source.parse(machine)
    for part, reason in machine.get("unread", {}).items():
        yield Unread(f"{part} {machine['hostname']}", f"cannot read {part}: {reason}")


def of_server_on_node(machine: NodeInfo) -> Iterator[object]:
    """Yield the readings of a backup server that the node on the same machine has not taken."""
    for source in declared.SOURCES:
        if source.machines is Machines.SERVERS:
            yield from source.parse(machine)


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
    yield from of_machine(node, Machines.NODES)


def _without_volumes_of_strays(host: str, readings: Mapping[str, Sequence[object]]) -> Iterator[object]:
    """Yield the readings of a host. A stray guest still uses its volumes, although no configuration names them."""
    strays = set()
    for name, found in readings.items():
        strays |= {(name, reading.vmid) for reading in found if isinstance(reading, Stray)}
    for reading in readings[host]:
        if not isinstance(reading, Orphans):
            yield reading
            continue
        vmids = {vmid for name, vmid in strays if reading.shared or name == host}
        if volumes := [volume for volume in reading.volumes if _find_owner(volume) not in vmids]:
            yield replace(reading, volumes=volumes)


def _find_owner(volume: str) -> str | None:
    parsed = VolumeId.parse(volume)
    return parsed.owner if parsed else None


def _examine_common(examination: Examination, speakers: Mapping[str, NodeInfo], alive: Collection[str]) -> None:
    """Judge what one node has read for the cluster. C(alive): members that have answered, and so still run their guests."""
    answering = [(host, node) for host, node in speakers.items() if node["api"]["answers"]]
    for host, node in sorted(answering, key=lambda one: not one[1]["cluster"]["quorate"])[:1]:
        for source in declared.select(Machines.CLUSTER):
            for reading in source.parse(node):
                if not (isinstance(reading, Down) and reading.node in alive):
                    examination.judge(reading, host, node["hostname"])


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
