# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(node_settings)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ..core.operation import Operation, Result
from ..node.settings import ARGUMENTS, converge


class NodeSettings(Operation):
    module = "node_settings"
    arguments = ARGUMENTS
    planned = True

    def converge(self, module: AnsibleModule) -> Result:
        return converge(module)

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
    C(open-iscsi), and multipath C(multipath-tools).
extends_documentation_fragment:
  - baremetal.proxmox.node
options:
  config:
    description: The settings. V(null) is the same as not set.
    suboptions:
      fqdn:
        description:
          - Host name, with the domain if there is one. The part before the first dot is the name of the Proxmox VE node.
          - C(/etc/hosts) maps it to O(config.address) instead of a loopback or former address, and cloud-init no longer
            changes it.
      address:
        description: IP address of the node, required for O(config.fqdn).
      timezone:
        description: Time zone, such as V(Europe/Vienna) or V(UTC).
      ntp_servers:
        description:
          - Time servers for chrony, as addresses or host names. Options of chrony can follow (V(ntp.example.org iburst nts)), and
            C(pool) can precede.
          - They replace the servers and pools in C(/etc/chrony/chrony.conf). An empty list changes nothing.
      kernel:
        description:
          - The kernel to boot, such as V(6.17.13-2-pve), even if there are newer ones. It has to be installed.
          - V(latest) removes the pin.
        version_added: 0.3.0
      cmdline:
        description:
          - Kernel parameters to set, such as V(intel_iommu=on). Other parameters are kept.
          - They replace all parameters of the same name, so that V(iommu=pt) replaces C(iommu=soft). List all values of a
            parameter that occurs several times, such as C(console).
          - The boot loader is detected. If its command fails, the previous files are restored.
      cmdline_absent:
        description: Kernel parameters to remove, with or without a value.
      modules:
        description: Kernel modules to load now and at every boot.
      module_options:
        description: Options by kernel module, as in modprobe.d(5). A change updates the initramfs.
      module_blacklist:
        description: Kernel modules that are not loaded automatically. A change updates the initramfs.
      sysctl:
        description: Kernel settings by name. They override all other files.
      swappiness:
        description: Value of C(vm.swappiness).
      swap:
        description: V(off) disables swap permanently by masking C(swap.target). V(keep) changes nothing.
      zfs_arc_max:
        description:
          - Maximum size of the ZFS cache in bytes, or with a unit as in V(8G). V(0) is the default of ZFS.
          - Must be above O(config.zfs_arc_min), or ZFS ignores it.
      zfs_arc_min:
        description: Minimum size of the ZFS cache, such as V(1G). V(0) is the default of ZFS, 1/32 of the memory.
      watchdog:
        description:
          - Kernel module of the watchdog for HA, such as V(ipmi_watchdog) or V(iTCO_wdt). The default of Proxmox VE is
            V(softdog).
          - A change requires a reboot, because an active watchdog must not be stopped.
      unattended_upgrades:
        description:
          - V(security) installs Debian's security updates automatically, but no Proxmox packages, and never reboots.
          - V(absent) removes this policy.
      iscsi_initiator:
        description:
          - iSCSI initiator name, such as V(iqn.2026-01.org.example:pve1). It has to be unique, and the SAN has to allow it.
          - A change requires a reboot if the machine is connected to a SAN.
      multipath_wwids:
        description:
          - WWIDs of the LUNs that the machine reaches through several paths. They are added to C(/etc/multipath/wwids).
          - Other WWIDs in this file are kept. To remove one, run C(multipath -w WWID).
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
