# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: ceph_release
short_description: Choose the Ceph release for the nodes' repository
version_added: 0.2.0
description:
  - If any member has Ceph, the result is its release.
  - A new cluster gets O(release), or else the release that O(url) names, or else the newest one that Proxmox VE supports.
options:
  _input:
    description: RV(baremetal.proxmox.node_info#module:node) of each member by its inventory name, empty if it could not be read.
    type: dict
    required: true
  release:
    description: Requested release (variable C(pve_ceph_release)).
    type: str
  url:
    description: URL of a mirror (variable C(pve_ceph_repository_url)).
    type: str
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
release: "{{ (nodes | baremetal.proxmox.ceph_release).name }}"
"""

RETURN = r"""
_value:
  description: The choice.
  type: dict
  contains:
    name:
      description: Name of the release. Empty if the installed one is newer than those that this collection knows.
      type: str
    certain:
      description: False if the inventory contradicts it, or if an unread member or an update of Proxmox VE may change it.
      type: bool
"""

from typing import Any

from ..module_utils.node.answer import NodeInfo
from ..plugin_utils.ceph.release import choose


def ceph_release(nodes: dict[str, NodeInfo], release: str | None = None, url: str | None = None) -> dict[str, Any]:
    choice = choose(nodes, release, url)
    return {"name": choice.name, "certain": choice.certain}


class FilterModule:
    def filters(self) -> dict[str, Any]:
        return {"ceph_release": ceph_release}
