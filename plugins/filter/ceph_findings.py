# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: ceph_findings
short_description: Find problems in a running Ceph cluster
version_added: 0.1.0
description:
  - Compares what M(baremetal.proxmox.node_info) read on every node with the inventory and with a healthy Ceph cluster.
  - Covers monitors, managers, metadata servers, object gateways, OSDs, file systems, versions and health checks.
options:
  _input:
    description:
      - RV(baremetal.proxmox.node_info#module:node.ceph) of each node by its inventory name, empty for a node that did not answer.
    type: dict
    required: true
  names:
    description: Node names by inventory name.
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
  accept:
    description: Health checks that do not matter (variable C(pve_ceph_health_accept)).
    type: list
    elements: str
    default: []
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
findings: "{{ known | baremetal.proxmox.ceph_findings(names=names, mons=['pve1', 'pve2', 'pve3']) }}"
"""

RETURN = r"""
_value:
  description: One sentence for each problem.
  type: list
  elements: str
"""

from collections.abc import Callable, Mapping, Sequence

from ..module_utils.health.check import Consumer
from ..module_utils.health.table import Examination
from ..module_utils.node.answer import CephInfo
from ..plugin_utils.ceph.findings import examine_ceph
from ..plugin_utils.ceph.layout import Daemons


def ceph_findings(
    ceph: Mapping[str, CephInfo],
    names: Mapping[str, str],
    mons: Sequence[str],
    mgrs: Sequence[str] | None = None,
    mds: Sequence[str] | None = None,
    rgw: Sequence[str] | None = None,
    accept: Sequence[str] | None = None,
) -> list[str]:
    wanted = Daemons(mons, mgrs or (), mds or (), rgw or ())
    examination = Examination(Consumer.VERIFY)
    examine_ceph(examination, ceph, names, wanted, accept or ())
    return [str(one) for one in examination.problems if one.fails]


class FilterModule:
    def filters(self) -> dict[str, Callable[..., object]]:
        return {"ceph_findings": ceph_findings}
