# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(ceph_rgw)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...core.effects import INTERRUPTS, Declared, effects_of
from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ...lease.lock import held
from ...machine.machine import Machine, require_root
from ..options import GatewayOptions
from ..rgw import Gateway


class CephRgw(Operation):
    module = "ceph_rgw"
    options = GatewayOptions
    relations = {"required_together": [("certificate", "key")]}
    planned = True
    lock = True

    def converge(self, module: AnsibleModule) -> Result:
        require_root()
        options, machine = read_options(GatewayOptions, module.params), Machine()

        def work(*, check: bool) -> Declared:
            gateway = Gateway(machine, options, check=check)
            return gateway.present() if options.state == "present" else gateway.absent()

        if not module.check_mode and machine.has_proxmox and INTERRUPTS in effects_of(work(check=True)):
            with held(machine, f"change of the object gateway on {machine.hostname}", alone=True):
                return work(check=False)
        return work(check=module.check_mode)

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
