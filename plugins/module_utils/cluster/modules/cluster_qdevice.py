# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(cluster_qdevice)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ..options import QdeviceOptions
from ..qdevice import set_qdevice


class ClusterQdevice(Operation):
    module = "cluster_qdevice"
    options = QdeviceOptions
    relations = {"required_if": [("state", "present", ["address"])]}

    def converge(self, module: AnsibleModule) -> Result:
        return set_qdevice(module, read_options(QdeviceOptions, module.params))

    documentation = """
short_description: Manage the QDevice of a cluster
description:
  - A QDevice gives a cluster with an even number of nodes another vote, so that one of two nodes keeps quorum without the other.
  - If nodes have joined since the QDevice was set up, the module sets it up again.
notes:
  - All nodes must be online and have the package C(corosync-qdevice), the QNetd host C(corosync-qnetd). This node must be able to
    log in there as root with its SSH key.
  - Remove the QDevice before nodes join or leave.
extends_documentation_fragment:
  - baremetal.proxmox.node
"""
    examples = """
- name: Give the cluster another vote
  baremetal.proxmox.cluster_qdevice:
    address: 192.0.2.20
  run_once: true
"""
    returns = """
qdevice:
  description: IP address of the QNetd host, null without a QDevice. In check mode, a prediction.
  returned: success
  type: str
  sample: 192.0.2.20
"""
