# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(node_settings)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ...definitions.option import read_options
from ...machine.configuration import Configuration, Context
from ...machine.machine import Machine, require_root
from ..options import SettingsOptions
from ..settings import build_settings


class NodeSettings(Operation):
    module = "node_settings"
    options = SettingsOptions
    planned = True

    def converge(self, module: AnsibleModule) -> Result:
        options = read_options(SettingsOptions, module.params)
        require_root()
        context = Context(Machine(), module.check_mode)
        return Configuration(context.machine, build_settings(options.config, context)).result(check=module.check_mode)

    documentation = """
short_description: Manage host settings outside the Proxmox VE API
description:
  - Configures the host name, time, the kernel with its parameters and modules, sysctl, the ZFS cache, swap, the watchdog,
    unattended upgrades, iSCSI and multipath, on machines with or without Proxmox VE.
  - Options that are not set are not changed.
  - All settings are validated before the first change.
  - Settings take effect immediately if possible. RV(reboot_required) lists the others until the machine is rebooted.
  - If a command such as C(update-grub) fails, the previous files are restored.
notes:
  - Containers share the kernel of their host, so only files are written there, and kernel parameters are ignored.
  - No packages are installed. Time servers require C(chrony), unattended upgrades C(unattended-upgrades), the iSCSI initiator
    C(open-iscsi), and multipath C(multipath-tools). A pinned kernel has to be installed.
extends_documentation_fragment:
  - baremetal.proxmox.node
"""
    examples = """
- name: Set the host name
  baremetal.proxmox.node_settings:
    config: {fqdn: pve1.example.org, address: 192.0.2.11}

- name: Configure a node for PCI passthrough
  baremetal.proxmox.node_settings:
    config:
      timezone: Europe/Vienna
      ntp_servers: [192.0.2.1, ntp.example.org iburst nts]
      cmdline: [intel_iommu=on, iommu=pt]
      modules: [vfio, vfio_iommu_type1, vfio_pci]
      module_options: {vfio-pci: 'ids=10de:1eb8'}
      module_blacklist: [nouveau]
      sysctl: {net.ipv4.tcp_keepalive_time: 600}
      swappiness: 10
      zfs_arc_max: 16G
      watchdog: ipmi_watchdog
      unattended_upgrades: security
  register: settings

- name: Use a LUN of a SAN through all its paths
  baremetal.proxmox.node_settings:
    config:
      iscsi_initiator: iqn.2026-01.org.example:pve1
      multipath_wwids: [3600144f028f88a0000005037a95d0001]

- name: Show why a reboot is required
  ansible.builtin.debug:
    msg: "{{ settings.reboot_required }}"
  when: settings.reboot_required | length > 0
"""
    returns = """
files:
  description: Changed and removed files.
  returned: success
  type: list
  elements: str
  sample: [/etc/default/grub]
reboot_required:
  description: Settings that only take effect after a reboot.
  returned: success
  type: list
  elements: str
  sample: ['kernel command line: intel_iommu=on iommu=pt']
not_in_force:
  description: Settings that had no effect although the machine was rebooted. It may use another boot loader configuration.
  returned: success
  type: list
  elements: str
  sample: []
"""
