# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Virtual machines (PVE/API2/Qemu.pm, PVE/QemuServer.pm, PVE/QemuServer/Drive.pm of qemu-server)."""

from __future__ import annotations

from ..definitions.resource import Field
from ..guest_config.guest import VM
from .common import ManagedGuest
from .options.vm_devices import PARTS
from .options.vm_options import OPTIONS


class VirtualMachine(ManagedGuest):
    name = "VM"
    plural = "VMs"
    module = "vm"
    variable = "pve_guest_vms"
    state_variable = "pve_guest_state"
    description = (
        "Creates, changes and removes the virtual machines of a Proxmox VE cluster.",
        "A VM is identified by its VMID, on whatever node it runs. A VM that was moved stays where it is.",
        "Only the options that you set are managed. This also applies to each disk, network interface and device,"
        " and to the keys of O(config[].agent) and O(config[].startup).",
        "No state resets the omitted options of a clone or an imported VM.",
    )
    notes = (
        "Disks only grow. Removing a disk keeps its volume as an unused disk of the VM.",
        "Settings that Proxmox cannot apply to a running VM are pending until it restarts. The module returns them as"
        " RV(pending), and restarts the VM only with O(config[].restart).",
        "New VMs use VirtIO, the CPU type V(x86-64-v2-AES) and the OS type V(l26), unless you set others."
        " On arm64, they get the CPU type V(host) and the firmware V(ovmf).",
        "New volumes are V(qcow2) on storages that need it for snapshots, unless the volume or the storage has a C(format).",
        "The C(size) of an EFI disk or a TPM state is ignored, because Proxmox sets it.",
        "To remove a VM, repeat its VMID and name in O(allow_remove), such as V(110 web). Its disks are destroyed, and it is"
        " removed from backup jobs, replication jobs and HA. A protected VM is never removed.",
    )
    examples = """
- name: Create a VM from a cloud image, and an empty one to install from an ISO image
  baremetal.proxmox.vm:
    config:
      - vmid: 110
        name: web
        node: pve1
        cores: 4
        memory: 8192
        disks:
          scsi0: {storage: local-lvm, size: 40G, import_from: 'local:import/debian-13-generic-amd64.qcow2', discard: 'on'}
          scsi30: {storage: local-lvm, media: cloudinit}
        networks:
          net0: {bridge: vmbr0, tag: 30}
        ipconfig:
          ipconfig0: {ip: 192.0.2.10/24, gw: 192.0.2.1}
        ciuser: admin
        sshkeys: ["{{ lookup('ansible.builtin.file', '~/.ssh/id_ed25519.pub') }}"]
        serial0: socket
        agent: {enabled: true}
        onboot: true
        running: true
      - vmid: 111
        name: win11
        ostype: win11
        bios: ovmf
        machine: q35
        cores: 4
        memory: 8192
        efidisk: {storage: local-lvm, efitype: 4m, pre_enrolled_keys: true}
        tpmstate: {storage: local-lvm, version: v2.0}
        disks:
          scsi0: {storage: local-lvm, size: 80G, discard: 'on', iothread: true}
          ide0: {media: cdrom, file: 'local:iso/win11.iso'}
          ide1: {media: cdrom, file: 'local:iso/virtio-win.iso'}
        networks:
          net0: {bridge: vmbr0}
  run_once: true

- name: Clone a template with more memory and a larger disk
  baremetal.proxmox.vm:
    config:
      - vmid: 112
        name: build
        clone: 9000
        memory: 16384
        disks: {scsi0: {size: 100G}}
        running: true
  run_once: true

- name: Import a VM from VMware ESXi
  baremetal.proxmox.vm:
    config:
      - vmid: 113
        name: erp
        source: {volume: 'esxi:ha-datacenter/datastore1/erp/erp.vmx', storage: local-lvm}
        networks:
          net0: {tag: 30}
  run_once: true

- name: Remove a VM with its disks
  baremetal.proxmox.vm:
    config:
      - vmid: 112
    state: deleted
    allow_remove: [112 build]
  run_once: true
"""
    path = "/nodes/{node}/qemu"
    kind = VM
    new_size = "32G"
    parts = PARTS
    workers = frozenset(
        {
            "qmcreate",
            "qmconfig",
            "qmclone",
            "qmtemplate",
            "qmstart",
            "qmshutdown",
            "qmreboot",
            "qmdestroy",
            "resize",
            "qmmove",
        }
    )
    key = Field("vmid", "VMID of the VM.", pattern=r"[1-9][0-9]{2,8}", meaning="a number from 100 to 999999999")
    fields = OPTIONS
    compound = {
        "agent": "enabled",
        "startup": "order",
        **dict.fromkeys(("smbios1", "audio0", "ivshmem", "spice_enhancements")),
    }
