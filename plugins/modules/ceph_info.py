#!/usr/bin/python
# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: ceph_info
short_description: Gather the state of Ceph (deprecated)
version_added: 0.1.0
description:
  - Deprecated, use M(baremetal.proxmox.node_info), which returns the same as C(node.ceph).
extends_documentation_fragment:
  - baremetal.proxmox.node.read_only
options:
  timeout:
    description: Timeout of each request to Ceph, in seconds.
    type: int
    default: 15
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
- name: Read the state of Ceph
  baremetal.proxmox.ceph_info:
    timeout: 30
  register: found
"""

RETURN = r"""
ceph:
  description: The state of Ceph. In C(half_made), the key C(missing) is called C(lacks).
  returned: success
  type: dict
  contains:
    installed: {description: "See RV(baremetal.proxmox.node_info#module:node.ceph.installed).", type: bool}
    version: {description: "See RV(baremetal.proxmox.node_info#module:node.ceph.version).", type: str}
    release: {description: "See RV(baremetal.proxmox.node_info#module:node.ceph.release).", type: str}
    initialised: {description: "See RV(baremetal.proxmox.node_info#module:node.ceph.initialized).", type: bool}
    fsid: {description: "See RV(baremetal.proxmox.node_info#module:node.ceph.fsid).", type: str}
    networks: {description: "See RV(baremetal.proxmox.node_info#module:node.ceph.networks).", type: dict}
    answers: {description: "See RV(baremetal.proxmox.node_info#module:node.ceph.answers).", type: bool}
    error: {description: "See RV(baremetal.proxmox.node_info#module:node.ceph.error).", type: str}
    versions: {description: "See RV(baremetal.proxmox.node_info#module:node.ceph.versions).", type: dict}
    health: {description: "See RV(baremetal.proxmox.node_info#module:node.ceph.health).", type: dict}
    mons: {description: "See RV(baremetal.proxmox.node_info#module:node.ceph.mons).", type: list}
    mgrs: {description: "See RV(baremetal.proxmox.node_info#module:node.ceph.mgrs).", type: list}
    mds: {description: "See RV(baremetal.proxmox.node_info#module:node.ceph.mds).", type: list}
    filesystems: {description: "See RV(baremetal.proxmox.node_info#module:node.ceph.filesystems).", type: list}
    osds: {description: "See RV(baremetal.proxmox.node_info#module:node.ceph.osds).", type: list}
    pools: {description: "See RV(baremetal.proxmox.node_info#module:node.ceph.pools).", type: list}
    pgs: {description: "See RV(baremetal.proxmox.node_info#module:node.ceph.pgs).", type: dict}
    flags: {description: "See RV(baremetal.proxmox.node_info#module:node.ceph.flags).", type: list}
    half_made: {description: "See RV(baremetal.proxmox.node_info#module:node.ceph.incomplete).", type: dict}
"""

from typing import TYPE_CHECKING, cast

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.ceph import info
from ..module_utils.core import errors
from ..module_utils.core.prepared import PreparedModule
from ..module_utils.node.machine import Machine

if TYPE_CHECKING:
    from ..module_utils.node.answer import CephInfo


def _former_keys(ceph: CephInfo) -> dict[str, object]:
    """Return the keys that node_info has renamed."""
    half_made = {
        kind: [{"name": one["name"], "lacks": one["missing"]} for one in daemons]
        for kind, daemons in ceph["incomplete"].items()
    }
    return {"initialised": ceph["initialized"], "half_made": half_made}


def gather(module: AnsibleModule) -> dict[str, object]:
    module.warn("The module ceph_info is deprecated. Use node_info.")
    ceph = info.gather(module, Machine(), float(module.params["timeout"]))
    return {"changed": False, "ceph": ceph | _former_keys(cast("CephInfo", ceph))}


def main() -> None:
    module = PreparedModule(argument_spec={"timeout": {"type": "int", "default": 15}}, supports_check_mode=True)
    errors.run(module, gather)


if __name__ == "__main__":
    main()
