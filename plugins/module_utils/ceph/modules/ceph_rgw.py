# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(ceph_rgw)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ..rgw import ARGUMENTS, REQUIRED_TOGETHER, converge


class CephRgw(Operation):
    module = "ceph_rgw"
    arguments = ARGUMENTS
    relations = {"required_together": REQUIRED_TOGETHER}
    planned = True
    lock = True

    def converge(self, module: AnsibleModule) -> Result:
        return converge(module)

    documentation = """
short_description: Manage an object gateway
description:
  - Installs and configures a Ceph Object Gateway (RADOS Gateway) on this machine, and waits until it answers over HTTPS.
  - Several gateways can share an address. keepalived gives it to one of them, and to another one if the gateway or its machine
    fails.
  - Restarts the gateway if its configuration, its key or its certificate has changed.
notes:
  - Proxmox VE does not manage gateways. This one has its own configuration file (C(/etc/ceph/rgw.conf)) and key.
  - The first gateway of a cluster creates its pools. Removing a gateway keeps them.
  - To change further settings, use M(baremetal.proxmox.ceph_config) with C(who=client.rgw).
options:
  name:
    description: Name of the gateway. The default is the name of the machine.
  state:
    description: Whether the gateway exists on this machine.
  ceph_key:
    description:
      - Key of the Ceph user C(client.rgw.NAME), as C(ceph auth get-or-create-key) prints it.
      - Only required for a new gateway.
  monitors:
    description: Addresses of the monitors, as C(mon_host) in C(ceph.conf). Only required outside of the cluster.
  port:
    description: TCP port for HTTPS.
  memory:
    description: Maximum memory. The number of simultaneous transfers depends on it.
  certificate:
    description:
      - Certificate in PEM format, followed by its chain.
      - The default is the certificate of the Proxmox VE node.
  key:
    description: Private key of the certificate in PEM format, without a passphrase.
  address:
    description:
      - IPv4 address that this gateway shares with others. Its last octet is the VRRP router ID.
      - The machine needs its own address in the same network.
  timeout:
    description: Seconds to wait for the gateway.
extends_documentation_fragment:
  - baremetal.proxmox.node
seealso:
  - module: baremetal.proxmox.ceph_rgw_user
  - module: baremetal.proxmox.ceph_rgw_bucket
"""
    examples = """
- name: Create a key for the gateway
  ansible.builtin.command:
    argv:
      - ceph
      - auth
      - get-or-create-key
      - client.rgw.pve1
      - mon
      - allow rw
      - mgr
      - allow rw
      - osd
      - allow rwx tag rgw *=*
  changed_when: false
  no_log: true
  register: key

- name: Run an object gateway on this node
  baremetal.proxmox.ceph_rgw:
    name: pve1
    ceph_key: "{{ key.stdout }}"
    address: 192.0.2.50
"""
    returns = """
files:
  description: Changed files.
  returned: success
  type: list
  elements: str
  sample: [/etc/ceph/rgw.conf]
shared:
  description: Whether this machine has the shared address now.
  returned: success
  type: bool
"""
