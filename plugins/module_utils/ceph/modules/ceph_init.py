# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(ceph_init)."""

from __future__ import annotations

from collections.abc import Callable

from ansible.module_utils.basic import AnsibleModule

from ...api.client import Client
from ...definitions.operation import Operation, Result
from ..init import ARGUMENTS, converge, local


class CephInit(Operation):
    module = "ceph_init"
    arguments = ARGUMENTS
    planned = True

    def __init__(self, connect: Callable[[], Client] = local) -> None:
        self.connect = connect

    def converge(self, module: AnsibleModule) -> Result:
        return converge(module, self.connect)

    documentation = """
short_description: Initialize Ceph in a Proxmox VE cluster
description:
  - Creates C(/etc/pve/ceph.conf), the key of C(client.admin) and the link C(/etc/ceph/ceph.conf) on this node, as
    C(pveceph init) does.
  - A cluster is initialized once, on any node. On further nodes, the module only creates the link.
  - Completes an interrupted initialization with the same C(fsid).
  - Changes the networks only while there is no monitor. Afterwards, other networks are an error, where Proxmox itself would
    write them and cut off the running monitors.
extends_documentation_fragment:
  - ansible.builtin.action_common_attributes
attributes:
  check_mode:
    support: full
  diff_mode:
    support: full
  platform:
    platforms: debian
    support: full
options:
  network:
    description: Public network of Ceph, for monitors and clients. By default, that of the node's address.
  cluster_network:
    description: Network for replication between OSDs. The default is O(network).
  size:
    description: Default number of copies in new pools, 3 unless set.
  min_size:
    description: Default number of copies that a new pool needs to accept writes, 2 unless set.
  disable_cephx:
    description:
      - Whether authentication is disabled, so that everybody in the network can read and write all data.
      - Cannot be changed later.
requirements:
  - python3-proxmoxer
  - python3-requests
seealso:
  - module: baremetal.proxmox.ceph_mon
"""
    examples = """
- name: Initialize Ceph with separate networks
  baremetal.proxmox.ceph_init:
    network: 10.98.0.0/24
    cluster_network: 10.97.0.0/24
  run_once: true
"""
    returns = """
ceph:
  description:
    - The configuration, with C(fsid), C(network), C(cluster_network), C(size), C(min_size), C(cephx), and C(linked) for the link
      on this node.
  returned: success
  type: dict
  sample: {fsid: 5b5a..., network: 10.98.0.0/24, cluster_network: 10.97.0.0/24, size: 3, min_size: 2, cephx: true, linked: true}
missing:
  description: Files and options that were missing or different before.
  returned: success
  type: list
  elements: str
  sample: [/etc/pve/ceph.conf]
"""
