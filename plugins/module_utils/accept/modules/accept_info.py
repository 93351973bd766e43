# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(accept_info)."""

from __future__ import annotations

import contextlib

from ansible.module_utils.basic import AnsibleModule

from ...api.client import Client
from ...api.connection import Api
from ...ceph import connection
from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ...machine.machine import Machine, require_root
from .. import survey
from ..options import InfoOptions


class AcceptInfo(Operation):
    module = "accept_info"
    options = InfoOptions

    def converge(self, module: AnsibleModule) -> Result:
        require_root()
        machine = Machine()
        if read_options(InfoOptions, module.params).gather == "node":
            ceph = machine.has_proxmox and connection.installed() and connection.has_monitors()
            return {"changed": False, "node": {**survey.of_node(machine), "ceph": ceph}}
        machine.require_pmxcfs()
        with contextlib.closing(Api(Client.local(reads=True))) as api:
            return {"changed": False, "cluster": survey.of_cluster(api, machine)}

    documentation = """
short_description: Read what the acceptance tests need to know
description: For C(playbooks/accept.yml). It changes nothing.
extends_documentation_fragment:
  - baremetal.proxmox.node
  - baremetal.proxmox.internal
"""
    examples = """
- name: Read the state of the bonds
  baremetal.proxmox.accept_info:
  register: found
"""
    returns = """
node:
  description:
    - Hardware with its firmware, the configured C(interfaces), the kernel's C(links), and the C(bonds). Each member of a bond has
      C(up), its LACP C(partner), and whether it C(works).
  returned: with O(gather=node)
  type: dict
cluster:
  description: Nodes, votes, corosync links, guests with their bridges and VLANs, VNets and storages.
  returned: with O(gather=cluster)
  type: dict
"""
