#!/usr/bin/python

# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: node_facts
short_description: Gather hardware facts of a machine
version_added: 0.1.0
description:
  - Reads hardware, network, boot configuration and the contents of all disks.
  - Only requires Python and Debian's essential packages. Network facts need C(iproute2), disk health C(smartmontools), and switch
    ports C(lldpd). Unknown values are null, never guessed.
  - A disk only counts as empty if all checks agree. These checks wake sleeping disks.
options:
  gather:
    description: Groups of facts to read.
    type: list
    elements: str
    choices: [cpu, memory, system, disks, network, boot, identity, host]
    default: [cpu, memory, system, disks, network, boot, identity, host]
extends_documentation_fragment:
  - baremetal.proxmox.node.read_only
seealso:
  - module: baremetal.proxmox.node_info
author:
  - The baremetal.proxmox authors (@baremetal-proxmox)
"""

EXAMPLES = r"""
- name: Read the disks
  baremetal.proxmox.node_facts:
    gather: [disks]
  register: machine

- name: Show the stable names of all empty disks
  ansible.builtin.debug:
    msg: "{{ machine.facts.disks | selectattr('empty', 'eq', true) | map(attribute='stable_id') }}"
"""

RETURN = r"""
facts:
  description: Facts of the requested groups.
  returned: success
  type: dict
  contains:
    hostname:
      description: Host name up to the first dot. Always returned.
      type: str
    virtualization:
      description: Hypervisor of a virtual machine, such as V(kvm), null on bare metal. Always returned.
      type: str
    container:
      description: Whether the machine is a container. It then has the hardware of its host. Always returned.
      type: bool
    proxmox:
      description: C(installed), C(version) and C(release) of Proxmox VE. Always returned.
      type: dict
    cpu:
      description:
        - C(model), C(vendor), C(sockets), C(cores), C(threads), C(microcode), and C(hypervisor) (true in a virtual machine).
        - C(virtualization) is the processor flag V(vmx) or V(svm), null if missing or disabled in the firmware.
        - C(kvm) has C(present), C(usable), C(error) and C(nested).
        - C(iommu) has C(enabled) and the number of C(groups).
      type: dict
    memory:
      description:
        - Size in bytes as usable by the kernel (C(total)) and as reported by the firmware (C(installed)).
        - C(ecc), null if unknown, and C(ecc_source), V(edac) or V(dmi).
      type: dict
    system:
      description: C(vendor), C(product), C(serial), C(uuid), C(board), and C(firmware) with C(vendor), C(version) and C(date).
      type: dict
    bmc:
      description: Whether a management controller is C(present), its C(interface) such as V(KCS), and its C(device).
      type: dict
    disks:
      description: All disks.
      type: list
      elements: dict
      contains:
        name:
          description: Kernel name, which can change at every boot.
          type: str
        device:
          description: Device path.
          type: str
        by_id:
          description: Links in C(/dev/disk/by-id), except those that depend on the contents.
          type: list
          elements: str
        by_path:
          description: Links in C(/dev/disk/by-path), which identify the slot.
          type: list
          elements: str
        stable_id:
          description: The preferred link of C(by_id) for an inventory, null if there is none.
          type: str
        size:
          description: Size in bytes.
          type: int
        sector:
          description: C(logical) and C(physical) sector size in bytes.
          type: dict
        rotational:
          description: Whether the kernel considers it a hard disk, which is often true for virtual disks.
          type: bool
        transport:
          description: Interface, such as V(sata), V(sas), V(nvme), V(usb) or V(virtio).
          type: str
        model:
          description: Model name.
          type: str
        vendor:
          description: Vendor, if available.
          type: str
        serial:
          description: Serial number.
          type: str
        wwn:
          description: World Wide Name.
          type: str
        read_only:
          description: Whether it is read-only.
          type: bool
        removable:
          description: Whether the medium is removable.
          type: bool
        smart:
          description:
            - C(passed), C(worn_percent), C(hours) and C(celsius). Null without C(smartctl) or SMART support, or if asleep.
            - If the disk reports any, also C(counters) of errors and C(alarms).
          type: dict
        contents:
          description:
            - Everything on the disk, each with C(device), C(what), a readable C(text), and details.
            - C(what) is V(partition_table), V(partition), V(filesystem), V(swap), V(lvm), V(zfs), V(raid), V(ceph_osd),
              V(ceph_remains) or V(luks). For a disk in use, it can also be V(mounted), V(swap_active), V(held) or V(busy).
            - V(ceph_osd) has C(osd_id), C(osd_fsid), C(cluster_fsid) and C(role); V(lvm) has C(volume_group) and
              C(logical_volumes); V(zfs) has C(pool).
            - If the disk records them, V(lvm) and V(zfs) have the C(host) that wrote to the group or pool last, V(lvm) has its
              C(system_id), and V(zfs) has C(exported).
          type: list
          elements: dict
        empty:
          description: True if the disk has no signatures or partitions and is not in use. Null if this cannot be determined.
          type: bool
        reason:
          description: Why C(empty) is null.
          type: str
        blank:
          description: Whether the first and last 2 MiB are zeros. An empty disk can still have old data.
          type: bool
        boot:
          description: Whether the running system is on this disk or boots from it.
          type: bool
    ceph:
      description:
        - Cluster ID (C(fsid)) in the machine's Ceph configuration, or null. With V(disks).
        - C(readable) is false if C(/etc/pve) is not mounted, so that the configuration is unknown.
      type: dict
    nics:
      description:
        - All NICs with C(name), C(altnames), C(driver), C(mac) (permanent), C(current_mac), C(pci), C(up), C(carrier),
          C(speed) in Mbit/s, C(duplex), C(mtu), C(max_mtu), C(master), C(virtual_function) and C(sriov).
        - C(lldp) has C(switch), C(port), C(description) and C(vlan) of the connected switch port.
      type: list
      elements: dict
    interfaces:
      description: All other interfaces with C(name), C(kind), C(mtu), C(up), C(master), and the interfaces below in C(lower).
      type: list
      elements: dict
    addresses:
      description:
        - All addresses with C(interface), C(address), C(prefix), C(scope) and C(sdn). The latter is true if an SDN zone has the
          address on every node, as for the gateway of a subnet.
      type: list
      elements: dict
    configured_interfaces:
      description:
        - The interfaces in C(/etc/network/interfaces) and the files that it includes, with C(name), C(type), C(autostart),
          C(addresses) and C(ports). With V(network).
      type: list
      elements: dict
      version_added: 0.3.0
    cluster_name:
      description: The name of the cluster in C(corosync.conf), or null. With V(network).
      type: str
      version_added: 0.5.0
    corosync_addresses:
      description: The addresses of all links and nodes in C(corosync.conf). With V(network).
      type: list
      elements: str
      version_added: 0.3.0
    gateways:
      description: Default gateways for IPv4, each with C(interface) and C(address). With V(network).
      type: list
      elements: dict
    boot:
      description:
        - C(mode) (V(uefi) or V(bios)), C(secure_boot), C(loader) (V(grub) or V(systemd-boot)), C(managed_by), the kernel's
          C(command_line), and C(proxmox_boot_uuids).
      type: dict
    watchdogs:
      description: All watchdogs with C(name), C(identity), C(driver), C(timeout) in seconds, and C(active).
      type: list
      elements: dict
    machine_id:
      description: Content of C(/etc/machine-id). With V(identity).
      type: str
    host_keys:
      description: Fingerprints of the SSH host keys by type. With V(identity).
      type: dict
    iscsi_initiator:
      description: iSCSI initiator name. With V(identity).
      type: str
    clock:
      description: Running time C(services), and whether the kernel's clock is C(synchronized). With V(identity).
      type: dict
    fqdn:
      description: See RV(baremetal.proxmox.node_info#module:node.fqdn). With V(host).
      type: str
    resolves_to:
      description: See RV(baremetal.proxmox.node_info#module:node.resolves_to). With V(host).
      type: list
      elements: str
    debian:
      description: See RV(baremetal.proxmox.node_info#module:node.debian). With V(host).
      type: dict
    architecture:
      description: See RV(baremetal.proxmox.node_info#module:node.architecture). With V(host).
      type: str
    kernel:
      description: See RV(baremetal.proxmox.node_info#module:node.kernel). With V(host).
      type: dict
    apt:
      description:
        - C(cdrom_sources), the files that have a CD or DVD as a package source without marking it as trusted. With V(host).
        - C(grub_problem), the reason why an upgrade of C(grub-pc) would fail, or null.
      type: dict
      version_added: 0.5.0
    filesystems:
      description: See RV(baremetal.proxmox.node_info#module:node.filesystems). With V(host).
      type: list
      elements: dict
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.core import errors
from ..module_utils.core.prepared import PreparedModule
from ..module_utils.hardware.devices import Devices
from ..module_utils.host.facts import PARTS, read_facts
from ..module_utils.machine.machine import Machine, require_root


def main_facts(module: AnsibleModule) -> dict[str, Any]:
    require_root()
    machine = Machine()
    return {"changed": False, "facts": read_facts(machine, Devices(machine), module.params["gather"])}


def main() -> None:
    parts = list(PARTS)
    module = PreparedModule(
        argument_spec={"gather": {"type": "list", "elements": "str", "choices": parts, "default": parts}},
        supports_check_mode=True,
    )
    errors.run(module, main_facts)


if __name__ == "__main__":
    main()
