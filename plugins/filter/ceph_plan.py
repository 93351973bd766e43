# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: ceph_plan
short_description: Plan which Ceph daemons are created on which hosts
version_added: 0.1.0
description:
  - Compares all members with the inventory before anything is changed on any of them.
  - Ceph is initialized on the host of the first monitor, and only if every member was read and none belongs to a Ceph cluster.
  - One host administers the cluster, if possible one whose monitor is in quorum.
options:
  _input:
    description:
      - RV(baremetal.proxmox.node_info#module:node) of each member by its inventory name, in the order of the inventory.
      - Empty or V(none) for a member that could not be read.
    type: dict
    required: true
  ceph:
    description: RV(baremetal.proxmox.node_info#module:node.ceph) of each member by its inventory name.
    type: dict
    required: true
  mons:
    description: Hosts with a monitor (variable C(pve_ceph_mons)).
    type: list
    elements: str
    required: true
  mgrs:
    description: Hosts with a manager.
    type: list
    elements: str
    default: []
  mds:
    description: Hosts with a metadata server.
    type: list
    elements: str
    default: []
  rgw:
    description: Hosts with an object gateway.
    type: list
    elements: str
    default: []
  osds:
    description: Disks for OSDs (variable C(pve_ceph_osds)) by host.
    type: dict
    default: {}
  osds_remove:
    description: Disks whose OSDs are removed (variable C(pve_ceph_osds_remove)) by host.
    type: dict
    default: {}
  remove:
    description: Hosts whose daemons are removed, by C(mons), C(mgrs), C(mds) and C(rgw).
    type: dict
    default: {}
  hosts:
    description: Members that take part in this run. The default is all of them.
    type: list
    elements: str
  network:
    description: Public network of Ceph (variable C(pve_ceph_network)).
    type: str
  cluster_network:
    description: Network for replication between OSDs (variable C(pve_ceph_cluster_network)).
    type: str
  networks:
    description: Networks of the rack (variable C(pve_networks)), used for O(network) and O(cluster_network) by their purposes.
    type: dict
    default: {}
  release:
    description: Ceph release (variable C(pve_ceph_release)), which Proxmox VE has to offer and an installed Ceph has to match.
    type: str
  url:
    description: URL of a mirror (variable C(pve_ceph_repository_url)). It must not name another release than the installed one.
    type: str
  repository:
    description: Source of the packages. With V(manual), any O(release) is accepted.
    type: str
  early:
    description: Whether to skip the check of addresses, as in check mode, when the run has yet to configure them.
    type: bool
    default: false
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
plan: "{{ nodes | baremetal.proxmox.ceph_plan(ceph=known, mons=['pve1', 'pve2', 'pve3'], network='192.0.2.0/24') }}"
"""

RETURN = r"""
_value:
  description: The plan. Hosts are inventory names and take part in this run.
  type: dict
  contains:
    new:
      description: Whether there is no Ceph cluster yet.
      type: bool
    first:
      description: Host on which Ceph is initialized, and which administers the cluster.
      type: str
    network:
      description: Public network of Ceph.
      type: str
    cluster_network:
      description: Network for replication between OSDs, null if it is the public one.
      type: str
    mons:
      description: Hosts whose monitor is created or repaired, in this order.
      type: list
      elements: str
    mgrs:
      description: Hosts whose manager is created or repaired.
      type: list
      elements: str
    mds:
      description: Hosts whose metadata server is created or repaired.
      type: list
      elements: str
    rgw:
      description: Names of the object gateways by host.
      type: dict
    remove:
      description: Hosts whose daemons are removed, by C(mons), C(mgrs), C(mds) and C(rgw).
      type: dict
    osds_remove:
      description: Disks whose OSDs are removed by host, as O(baremetal.proxmox.ceph_osd#module:config) takes them.
      type: dict
    silent:
      description: Members that did not answer. Without them, Ceph may not become healthy.
      type: list
      elements: str
    findings:
      description: One sentence for each reason not to start.
      type: list
      elements: str
    notes:
      description: One sentence for each thing that the inventory does not mention and that stays as it is.
      type: list
      elements: str
"""

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ..module_utils.node.answer import CephInfo, NodeInfo
from ..plugin_utils.ceph.layout import KINDS, Daemons, Layout, Networks, Source
from ..plugin_utils.ceph.members import Members
from ..plugin_utils.ceph.plan import plan_ceph
from ..plugin_utils.common.filters import switch


def ceph_plan(
    nodes: Mapping[str, NodeInfo],
    ceph: Mapping[str, CephInfo],
    mons: Sequence[str],
    mgrs: Sequence[str] | None = None,
    mds: Sequence[str] | None = None,
    rgw: Sequence[str] | None = None,
    osds: Mapping[str, Any] | None = None,
    osds_remove: Mapping[str, Any] | None = None,
    remove: Mapping[str, Any] | None = None,
    hosts: Sequence[str] | None = None,
    network: str | None = None,
    cluster_network: str | None = None,
    networks: Mapping[str, Any] | None = None,
    release: str | None = None,
    repository: str | None = None,
    early: bool = False,
    url: str | None = None,
) -> dict[str, Any]:
    layout = Layout(
        daemons=Daemons(mons, mgrs or (), mds or (), rgw or ()),
        networks=Networks.choose(network, cluster_network, networks or {}),
        source=Source(release, repository, url),
        leaving=Daemons(**{kind: (remove or {}).get(kind) or () for kind in KINDS}),
        osds=osds or {},
        leaving_osds=osds_remove or {},
    )
    plan = plan_ceph(
        Members(nodes, ceph), layout, list(nodes) if hosts is None else hosts, early=switch(early, "early")
    )
    return {
        "new": plan.new,
        "first": plan.first,
        "network": plan.networks.public,
        "cluster_network": plan.networks.cluster,
        "mons": list(plan.create.mons),
        "mgrs": list(plan.create.mgrs),
        "mds": list(plan.create.mds),
        "rgw": plan.gateways,
        "remove": {kind: list(plan.remove.of(kind)) for kind in KINDS},
        "osds_remove": {host: [{"device": one} for one in devices] for host, devices in plan.remove_osds.items()},
        "silent": plan.silent,
        "findings": [str(one) for one in plan.findings],
        "notes": [str(one) for one in plan.notes],
    }


class FilterModule:
    def filters(self) -> dict[str, Callable[..., object]]:
        return {"ceph_plan": ceph_plan}
