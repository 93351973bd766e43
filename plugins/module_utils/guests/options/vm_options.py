# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The options of a VM (PVE/QemuServer.pm). The less common ones are in C(vm_fields)."""

from __future__ import annotations

from urllib.parse import quote, unquote

from ...core.identifiers import GUEST, GUEST_MEANING
from ...core.parsers import read_keys
from ...definitions.kinds import BOOL, INT, MEBIBYTES, STR, Kind, properties, read_bool, split_list
from ...definitions.resource import Field
from ...resources.secrets.places import Place, read_cloud_init_password
from .. import foreign
from ..fields import CREATION, FIELDS, SERVERS
from ..slots import device, keyed, slots
from . import vm_fields
from .vm_devices import ADDRESS, DRIVE, EFI, NETWORK, PARTS, PCI, TPM, USB

AGENT = properties(
    "guest agent",
    {
        **dict.fromkeys(
            ("enabled", "fstrim_cloned_disks", "freeze-fs", "freeze-fs-on-backup", "guest-fsfreeze"), read_bool
        ),
        "type": STR.read,
    },
    short="enabled",
)


def _read_boot(value: object) -> list[str] | None:
    """Ansible turns a text such as C(order=scsi0;ide2) into a list with one element."""
    return split_list(";".join(split_list(value)).removeprefix("order=")) or None


def _read_keys(value: object) -> list[str] | None:
    """The API encodes them."""
    if isinstance(value, str):
        value = unquote(value)
    return read_keys(value) or None


_LIST = {"type": "list", "elements": "str"}
BOOT = Kind("boot order", _read_boot, lambda devices: f"order={';'.join(devices)}", _LIST)
KEYS = Kind("public keys", _read_keys, lambda keys: quote("\n".join(keys), safe=""), _LIST)
_SLOTS = {part.option: part.slot for part in PARTS}

OPTIONS = (
    Field("name", "Name of the VM.", generated=True, pattern=GUEST, meaning=GUEST_MEANING),
    *CREATION,
    Field(
        "source",
        "VM of another hypervisor to import: a C(volume) with an OVA or OVF file, or on a storage of type V(esxi). Its disks"
        " are copied to C(storage), and its network interfaces connected to C(bridge), V(vmbr0) by default. An OVA file is"
        " extracted on its own storage, or on C(working_storage). Only used at creation.",
        foreign.SOURCE,
        transient=True,
    ),
    Field(
        "disks",
        "Disks by slot, such as C(scsi0). New disks require C(storage). C(import_from) names a volume to copy. C(size) defaults"
        " to the size of that volume, or otherwise to V(32G). C(media) is V(cdrom) for an ISO image in C(file), or V(cloudinit)"
        " for the cloud-init drive.",
        slots("disks", _SLOTS["disks"], DRIVE),
        generated=True,
    ),
    Field(
        "efidisk",
        "Disk for EFI variables. C(pre_enrolled_keys) enables Secure Boot.",
        device("EFI disk", EFI),
        generated=True,
    ),
    Field(
        "tpmstate",
        "Disk for the state of the TPM. Windows 11 requires C(version) V(v2.0).",
        device("TPM state", TPM),
        generated=True,
    ),
    Field(
        "networks",
        "Network interfaces by slot, C(net0) to C(net31). C(model) is V(virtio) by default, and C(tag) is the VLAN tag."
        " C(host_tunnel) offloads UDP tunnels of a VirtIO interface, and requires Proxmox VE 9.2.4.",
        slots("network interfaces", _SLOTS["networks"], NETWORK, "model"),
        generated=True,
    ),
    Field(
        "ipconfig",
        "Cloud-init: addresses by slot. C(ipconfig0) belongs to C(net0).",
        slots("addresses", _SLOTS["ipconfig"], ADDRESS),
        generated=True,
    ),
    Field(
        "pci",
        "PCI devices by slot, C(hostpci0) to C(hostpci15). C(mapping) names a hardware mapping.",
        slots("PCI devices", _SLOTS["pci"], PCI, "host"),
        generated=True,
    ),
    Field(
        "usb",
        "USB devices by slot, C(usb0) to C(usb13). C(mapping) names a hardware mapping.",
        slots("USB devices", _SLOTS["usb"], USB, "host"),
        generated=True,
    ),
    Field("sockets", "Number of CPU sockets.", INT, default=1, limits=(1, 4096)),
    Field("cores", "Number of cores per socket.", INT, default=1, limits=(1, 4096)),
    Field("cpu", "CPU type, such as V(host) or V(x86-64-v3).", generated=True),
    Field("numa", "Enable NUMA.", BOOL, default=False),
    Field("memory", "Memory in MiB, or a size such as V(2G).", MEBIBYTES, default=512, limits=(16, 2**31)),
    Field("hugepages", "Size of hugepages in MiB.", choices=["any", "2", "1024"]),
    Field("balloon", "Minimum memory in MiB with ballooning. V(0) disables ballooning.", MEBIBYTES, limits=(0, 2**31)),
    Field("ostype", "Operating system, such as V(l26) for Linux or V(win11).", generated=True),
    Field("bios", "Firmware.", default="seabios", choices=["seabios", "ovmf"], generated=True),
    Field(
        "machine",
        "Machine type, such as V(q35). Without a version, Windows VMs keep the machine version that they were created with.",
        generated=True,
    ),
    Field("scsihw", "SCSI controller.", generated=True),
    Field("agent", "QEMU guest agent.", keyed(AGENT, "enabled")),
    Field("vga", "Display, such as V(virtio) or V(serial0)."),
    Field("serial0", "First serial port, such as V(socket)."),
    Field("boot", "Boot devices, in boot order.", BOOT, generated=True),
    Field("hotplug", "Devices that can be changed while the VM runs, such as V(disk,network,usb)."),
    Field("localtime", "Set the real-time clock to local time, as Windows expects.", BOOL, generated=True),
    Field("affinity", "Host CPUs that run the VM, such as V(0-3,8)."),
    Field("tablet", "USB tablet as pointing device.", BOOL, default=True),
    Field("kvm", "Use hardware virtualization.", BOOL, default=True),
    Field("acpi", "Enable ACPI.", BOOL, default=True),
    Field("rng0", "Random number generator, such as V(source=/dev/urandom)."),
    Field("watchdog", "Watchdog, such as V(model=i6300esb,action=reset)."),
    Field("ciuser", "Cloud-init: user. Defaults to the image's default user."),
    Field(
        "cipassword",
        "Cloud-init: password of the user. Stored as a hash, except for Windows.",
        secret=True,
        stored=Place(read_cloud_init_password, hashed=True),
        marker=True,
    ),
    Field("sshkeys", "Cloud-init: SSH keys of the user.", KEYS),
    Field("ciupgrade", "Cloud-init: upgrade packages at the first boot.", BOOL, default=True),
    Field("citype", "Cloud-init: format of the drive.", choices=["configdrive2", "nocloud", "opennebula"]),
    Field("cicustom", "Cloud-init: custom configuration files, such as V(vendor=local:snippets/vendor.yml)."),
    Field("nameserver", "Cloud-init: DNS servers.", SERVERS),
    Field("searchdomain", "Cloud-init: DNS search domains.", SERVERS),
    *vm_fields.FIELDS,
    *FIELDS,
)
