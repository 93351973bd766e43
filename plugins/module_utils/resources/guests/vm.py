# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Virtual machines (PVE/API2/Qemu.pm, PVE/QemuServer.pm, PVE/QemuServer/Drive.pm of qemu-server).

- The asynchronous change (POST) has no time limit, unlike PUT, which allocates volumes while the client waits.
- An imported image or a clone has the size of its source. It grows, and gets the other settings, in a second step.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any
from urllib.parse import quote, unquote

from ...core.findings import Finding
from ...core.identifiers import GUEST, GUEST_MEANING
from ...core.kinds import (
    BOOL,
    INT,
    MEBIBYTES,
    NUMBER,
    STR,
    Kind,
    parse_property_string,
    properties,
    read_bool,
    split_list,
    within,
)
from ...core.parsers import read_keys, read_mac
from ...core.resource import Field, Item
from . import arm, cloud_init, foreign, passwords, vm_fields
from .common import ManagedGuest
from .container import SERVERS
from .fields import ADDRESSING, CREATION, FIELDS, Part
from .formats import Formats
from .slots import GIB, Entry, device, given, keyed, number_of_bytes, origin, read_size, slots

MODELS = (
    "e1000", "e1000-82540em", "e1000-82544gc", "e1000-82545em", "e1000e", "i82551", "i82557b", "i82559er", "ne2k_isa",
    "ne2k_pci", "pcnet", "rtl8139", "virtio", "vmxnet3",
)  # fmt: skip
_LIMITS = [
    f"{unit}{kind}{rest}"
    # Proxmox stores bps as mbps
    for unit, rests in (("mbps", ("", "_max")), ("iops", ("", "_max", "_max_length")), ("bps", ("_max_length",)))
    for kind in ("", "_rd", "_wr")
    for rest in rests
]


def _read_discard(value: Any) -> str:
    """YAML takes C(on) for true."""
    return "on" if value != "ignore" and read_bool(value) else "ignore"


def _read_pci_id(value: Any) -> str:
    """YAML takes C(0x10de) for a number."""
    return f"{value:#06x}" if isinstance(value, int) else str(STR.read(value))


DRIVE = properties(
    "disk",
    {
        **dict.fromkeys(("storage", "source", "file", "media", "import-from", "format"), STR.read),
        "size": read_size,
        "discard": _read_discard,
        **dict.fromkeys(
            ("iothread", "ssd", "backup", "replicate", "ro", "shared", "snapshot", "scsiblock", "detect_zeroes"),
            read_bool,
        ),
        **dict.fromkeys(("cache", "aio", "serial", "wwn", "rerror", "werror", "vendor", "product", "model"), STR.read),
        "queues": INT.read,
        **dict.fromkeys(_LIMITS, NUMBER.read),
    },
)
EFI = properties(
    "EFI disk",
    {
        "storage": STR.read,
        "size": read_size,
        "source": STR.read,
        "format": STR.read,
        "efitype": STR.read,
        "pre-enrolled-keys": read_bool,
        "ms-cert": STR.read,
    },
)
TPM = properties(
    "TPM state", {"storage": STR.read, "size": read_size, "source": STR.read, "format": STR.read, "version": STR.read}
)
# Not in Proxmox's text for a disk, but in front of it
_PLACE = ("storage", "size", "source", "file", "media", "import_from", "format")
NETWORK = properties(
    "network interface",
    {
        **dict.fromkeys(("model", "bridge"), STR.read),
        "macaddr": read_mac,
        "tag": within(1, 4094),
        "trunks": split_list,
        "mtu": within(1, 65520),
        "queues": within(0, 64),
        "rate": NUMBER.read,
        **dict.fromkeys(("firewall", "link_down"), read_bool),
    },
    short="model",
)
ADDRESS = properties("addresses", ADDRESSING)
PCI = properties(
    "PCI device",
    {
        **dict.fromkeys(("host", "mapping", "mdev", "romfile", "driver"), STR.read),
        **dict.fromkeys(("vendor-id", "device-id", "sub-vendor-id", "sub-device-id"), _read_pci_id),
        **dict.fromkeys(("pcie", "rombar", "x-vga", "legacy-igd"), read_bool),
    },
    short="host",
)
USB = properties("USB device", {"host": STR.read, "mapping": STR.read, "usb3": read_bool}, short="host")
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


def _read_boot(value: Any) -> list[str] | None:
    return split_list(value.removeprefix("order=") if isinstance(value, str) else value) or None


def _read_keys(value: Any) -> list[str] | None:
    """The API encodes them."""
    return read_keys(unquote(value) if isinstance(value, str) else value) or None


_LIST = {"type": "list", "elements": "str"}
BOOT = Kind("boot order", _read_boot, lambda devices: f"order={';'.join(devices)}", _LIST)
KEYS = Kind("public keys", _read_keys, lambda keys: quote("\n".join(keys), safe=""), _LIST)

PARTS = (
    Part("disks", r"(?:ide|sata|scsi|virtio)[0-9]+", DRIVE, volume=True),
    Part("efidisk", "efidisk0", EFI, volume=True, single=True),
    Part("tpmstate", "tpmstate0", TPM, volume=True, single=True),
    Part("networks", r"net[0-9]+", NETWORK),
    Part("ipconfig", r"ipconfig[0-9]+", ADDRESS),
    Part("pci", r"hostpci[0-9]+", PCI, short="host"),
    Part("usb", r"usb[0-9]+", USB, short="host"),
    *vm_fields.PARTS,
)
_SLOTS = {part.option: part.slot for part in PARTS}
# What a VM is created with, unless the user says otherwise
_NEW = {"ostype": "l26", "scsihw": "virtio-scsi-single", "cpu": "x86-64-v2-AES"}
# Windows VMs get one when they are created (check_and_pin_machine_string of PVE/QemuServer/Machine.pm): pc-q35-10.0+pve1
_VERSION = re.compile(r"^(?:pc-)?(q35|pc)(?:-i440fx)?-\d[^,]*")
# drive_is_cloudinit in PVE/QemuServer/Drive.pm
_CLOUD_INIT = re.compile(r"[:/](vm-\d+-)?cloudinit(\.(raw|qcow2?|vmdk))?$")
# One setting of the agent, which Proxmox takes under only one of its names (PVE/QemuServer/Agent.pm)
_FREEZE = {"freeze_fs", "freeze_fs_on_backup", "guest_fsfreeze"}


def _imports(disks: Mapping[str, Entry] | None) -> bool:
    """Whether some are copied from an image, whose size they have then."""
    return any("import_from" in disk for disk in given(disks).values())


def _imported_isos(change: Any) -> Iterator[Finding]:
    for slot, disk in given(change.to_set.get("disks")).items():
        if re.match(r"[^/:]+:iso/", disk.get("import_from", "")):
            hint = "Download it with type: import, or under a name that ends in .qcow2"
            yield change.finding(f"disks.{slot}.import_from", "Proxmox imports no volume of the type iso", hint)


def _media(disks: Mapping[str, Entry] | None) -> bool:
    """Whether there are CD drives, which Proxmox adds to the boot order when they change."""
    return any(disk.get("media") == "cdrom" for disk in given(disks).values())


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
    type = "qemu"
    new_size = "32G"
    title = "name"
    parts = PARTS
    asynchronous = True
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
    fields = (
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
            "Disks by slot, such as C(scsi0). New ones require C(storage). C(size) is V(32G) by default, or that of the image in"
            " C(import_from), a volume to copy. C(media) is V(cdrom) for an ISO image in C(file), or V(cloudinit) for the"
            " cloud-init drive.",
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
            "Network interfaces by slot, C(net0) to C(net31). C(model) is V(virtio) by default, C(tag) a VLAN.",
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
        Field(
            "balloon", "Minimum memory in MiB with ballooning. V(0) disables ballooning.", MEBIBYTES, limits=(0, 2**31)
        ),
        Field("ostype", "Operating system, such as V(l26) for Linux or V(win11).", generated=True),
        Field("bios", "Firmware.", default="seabios", choices=["seabios", "ovmf"], generated=True),
        Field(
            "machine",
            "Machine type, such as V(q35). Without a version, Windows VMs keep the one that they were created with.",
            generated=True,
        ),
        Field("scsihw", "SCSI controller.", generated=True),
        Field("agent", "QEMU guest agent.", keyed(AGENT, "enabled")),
        Field("vga", "Display, such as V(virtio) or V(serial0)."),
        Field("serial0", "First serial port, such as V(socket)."),
        Field("boot", "Devices to boot from, in their order.", BOOT, generated=True),
        Field("hotplug", "Devices that can be changed while the VM runs, such as V(disk,network,usb)."),
        Field("localtime", "Set the clock to local time, as Windows expects.", BOOL, generated=True),
        Field("affinity", "Host CPUs that run the VM, such as V(0-3,8)."),
        Field("tablet", "USB tablet as pointing device.", BOOL, default=True),
        Field("kvm", "Use hardware virtualization.", BOOL, default=True),
        Field("acpi", "Enable ACPI.", BOOL, default=True),
        Field("rng0", "Random number generator, such as V(source=/dev/urandom)."),
        Field("watchdog", "Watchdog, such as V(model=i6300esb,action=reset)."),
        Field("ciuser", "Cloud-init: user. Defaults to that of the image."),
        Field(
            "cipassword",
            "Cloud-init: password of the user. Stored as a hash, except for Windows.",
            secret=True,
            marker=True,
        ),
        Field("sshkeys", "Cloud-init: SSH keys of the user.", KEYS),
        Field("ciupgrade", "Cloud-init: upgrade packages at the first boot.", BOOL, default=True),
        Field("citype", "Cloud-init: format of the drive.", choices=["configdrive2", "nocloud", "opennebula"]),
        Field("cicustom", "Cloud-init: own files, such as V(vendor=local:snippets/vendor.yml)."),
        Field("nameserver", "Cloud-init: DNS servers.", SERVERS),
        Field("searchdomain", "Cloud-init: DNS search domains.", SERVERS),
        *vm_fields.FIELDS,
        *FIELDS,
    )
    compound = {
        "agent": "enabled",
        "startup": "order",
        **dict.fromkeys(("smbios1", "audio0", "ivshmem", "spice_enhancements")),
    }

    def amend(self, api: Any, row: Item) -> None:
        pairs = str(row.get("memory", "")).split(",")
        if current := next((one for one in pairs if re.fullmatch(r"(current=)?\d+", one)), None):
            row["memory"] = current.removeprefix("current=")
            row["unknown"]["memory"] = [one for one in pairs if one and one != current]
        row["stored_boot"] = boot = str(row.pop("boot", "")).strip()
        if order := re.search(r"(?:^|,)(order=[^,]*)", boot):
            row["boot"] = order[1]
        elif boot:
            row["omitted"]["boot"] = f"'{boot}' is the old form of the boot order"

    def inventory_value(self, items: Sequence[Item]) -> Any:
        """A rollback or a restore changes the generation ID, and no run may undo that."""
        return super().inventory_value(
            [{**one, "vmgenid": "1"} if one.get("vmgenid", "0") != "0" else one for one in items]
        )

    def settle(self, api: Any, items: Sequence[Any]) -> Sequence[Any]:
        """A boot order in the old form is no change for a VM that has it."""
        found = []
        for item in items:
            row, values = self._rows.get(item.key, {}), dict(item.values)
            if row and row["stored_boot"] != row.get("boot") and values.get("boot") == BOOT.read(row["stored_boot"]):
                values.pop("boot", None)
            # the password of a new clone is that of its source
            inherits = self.copied(values) and (not row or self._unfinished(values, dict(row)))
            found.append(replace(item, values=values, always=item.always or inherits))
        return super().settle(api, found)

    def ignored(self, api: Any, items: Sequence[Any]) -> Iterable[Finding]:
        yield from super().ignored(api, items)
        for item in items:
            rewritten = passwords.OPTION in item.values and (item.always or not item.values[passwords.OPTION])
            if item.key in self._rows and not rewritten and not self.gone(item.values):
                yield from (one.inside(item.where) for one in passwords.stored_in_clear(api, self._rows[item.key]))

    # -- devices

    def described(self, part: Part, text: str) -> Item:
        if part.option == "networks":
            given = parse_property_string(text, "model")
            model = next((name for name in MODELS if name in given), None)
            return {"model": model, "macaddr": given.pop(model), **given} if model else given
        if not part.volume:
            return super().described(part, text)
        values: Item = parse_property_string(text, "file")
        volume = str(values.pop("file", "") or values.pop("volume", ""))
        storage = volume.partition(":")[0]
        if values.get("media") == "cdrom":
            values.pop("size", None)
            return values | (
                {"media": "cloudinit", "storage": storage}
                if _CLOUD_INIT.search(volume)
                else {"media": "cdrom", "file": volume or "none"}
            )
        return {**values, **origin(volume)}

    def written(self, part: Part, entry: Entry, volume: str = "") -> str:
        if not part.volume:
            return super().written(part, entry)
        rest = super().written(part, {key: value for key, value in entry.items() if key not in _PLACE})
        if entry.get("media") in ("cloudinit", "cdrom"):
            drive = f"{volume or entry.get('file', 'none')},media=cdrom"
            if entry["media"] == "cloudinit" and not volume:
                drive = f"{entry['storage']}:cloudinit"
            return ",".join(filter(None, [drive, entry.get("format") and f"format={entry['format']}", rest]))
        size = number_of_bytes(entry["size"]) / GIB if entry.get("size") and part.option == "disks" else 1
        new = f"{entry.get('storage')}:{0 if entry.get('import_from') else size:.17g}"
        once = [f"{key.replace('_', '-')}={entry[key]}" for key in ("import_from", "format", "media") if key in entry]
        size_now = f"size={entry['size']}" if volume and entry.get("size") else ""
        return ",".join(filter(None, [volume or entry.get("source") or new, *once, rest, size_now]))

    def combine(self, values: Item, present: Item | None) -> Item:
        if present is not None or not self.copied(values):
            known = (present or {}).get("networks") or {}
            for slot, entry in (values.get("networks") or {}).items():
                if entry and slot not in known and any(value is not None for value in entry.values()):
                    entry.setdefault("model", "virtio")
        if present is None and not self.copied(values):
            values = {**_NEW, **values}
        now = str((present or {}).get("machine"))
        if str((present or {}).get("ostype")).startswith("w") and values.get("machine") == _VERSION.sub(r"\1", now):
            values["machine"] = now
        if present and values.get("vmgenid") == "1" and present.get("vmgenid", "0") != "0":
            values["vmgenid"] = present["vmgenid"]
        if _FREEZE.intersection(values.get("agent") or ()):
            values["agent"] = {**dict.fromkeys(_FREEZE), **values["agent"]}
        return super().combine(values, present)

    def prepare_volume(self, place: str, entry: Entry, old: Entry | None) -> None:
        if old is not None:
            for name in ("import_from", "format"):
                entry.pop(name, None)
            entry.update({"format": old["format"]} if "format" in old else {})
            if place in ("efidisk", "tpmstate"):
                # it depends on the storage, and changes with a restore
                entry.pop("size", None)
        if old is not None or entry.get("media") != "cdrom":
            super().prepare_volume(place, entry, old)

    def copied(self, values: Item) -> bool:
        return super().copied(values) or bool(values.get("source"))

    def has_size(self, place: str, entry: Entry) -> bool:
        return place.startswith("disks") and not {"media", "import_from"} & entry.keys()

    def check(self, item: Item) -> Iterable[Finding]:
        yield from super().check(item)
        for name in ("volume", "storage"):
            if name not in item.get("source", {name: ""}):
                yield Finding(f"source.{name}", "required")
        yield from foreign.malformed(item.get("source") or {})
        for slot, disk in given(item.get("disks")).items():
            if disk.get("media", "cdrom") not in ("cdrom", "cloudinit", "disk"):
                yield Finding(f"disks.{slot}.media", "expected cdrom or cloudinit")
            if "file" in disk and disk.get("media") != "cdrom":
                yield Finding(
                    f"disks.{slot}.file", "only valid with media cdrom", "For an image to copy, use import_from"
                )
        for slot, network in given(item.get("networks")).items():
            if network.get("model", "virtio") not in MODELS:
                yield Finding(f"networks.{slot}.model", f"expected one of {', '.join(MODELS)}")
        for option, name in (("virtiofs", "dirid"), ("numa_nodes", "cpus")):
            for slot, entry in given(item.get(option)).items():
                if name not in entry and not self.copied(item):
                    yield Finding(f"{option}.{slot}.{name}", "required")
        cpu = str(item.get("cpu", ""))
        # which is a type
        if cpu.isdecimal() and cpu != "486":
            yield Finding(
                "cpu", f"expected a CPU type such as host, found '{cpu}'", "For the number of CPUs, use cores"
            )

    def advice(self, item: Item) -> Iterator[Finding]:
        if item.get("bios") == "ovmf" and "efidisk" not in item and not self.copied(item):
            yield Finding("efidisk", "missing, so EFI settings are lost at every start", warning=True)

    # -- creation

    def files(self, values: Item) -> Iterator[tuple[str, str]]:
        # a VM on an ESXi storage is not in a list of files
        if re.match(r"[^/:]+:import/", volume := str((values.get("source") or {}).get("volume", ""))):
            yield "source", volume
        for slot, disk in given(values.get("disks")).items():
            for name in ("file", "import_from"):
                if re.match(r"[^/:]+:", str(disk.get(name, ""))):
                    # an OVA file is listed without its disks
                    yield f"disks.{slot}.{name}", re.sub(r"(?<=\.ova)/.*", "", str(disk[name]))

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        for change in (one for one in changes if one.action == "update"):
            if not self._unfinished(change.goal.values, change.present.values):
                yield from cloud_init.warnings(change)
        for change in (one for one in changes if one.action == "create" and one.goal.values.get("source")):
            yield from foreign.findings(api, self._node(api, change), change)
        for change in (one for one in changes if one.action != "delete"):
            yield from _imported_isos(change)
            if change.present or self.copied(change.goal.values):
                yield from passwords.hashed_again(change)
            if change.present:
                yield from cloud_init.hidden_drives(change, change.present.values)
            elif not change.goal.values.get("clone"):
                yield from cloud_init.hidden_drives(change, {})

    def fit(self, change: Any, architecture: str | None) -> Iterable[Finding]:
        if not self.copied(change.goal.values):
            yield from arm.adapt(change, self._given.get(change.key, change.goal).values, architecture)

    def create(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        values = change.goal.values
        if values.get("source"):
            self._import(api, change)
            self.complete(api, change)
            return
        if not values.get("clone"):
            change = Formats(api, self._node(api, change)).of_change(change, self.parts)
        clear = passwords.is_clear(values.get(passwords.OPTION))
        if values.get("clone") or not (clear or _imports(values.get("disks"))):
            super().create(api, change, form)
            return
        # the system finds its password and its whole disk at the first start
        later = {"running", "template", passwords.OPTION} if clear else {"running", "template"}
        settings = {name: value for name, value in change.to_set.items() if name not in later}
        super().create(api, replace(change, to_set=settings), {name: form[name] for name in settings})
        self.complete(api, change)

    def update(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        change = Formats(api, change.present.raw["location"]).of_change(change, self.parts)
        disks = change.to_set.get("disks")
        if not (_imports(disks) or (_media(disks) and "boot" in change.goal.values)):
            super().update(api, change, form)
            return
        # the disks of a template cannot grow
        settings = {name: value for name, value in change.to_set.items() if name != "template"}
        super().update(api, replace(change, to_set=settings), form)
        self.complete(api, replace(change, wanted=replace(change.goal, always=False)))

    def _import(self, api: Any, change: Any) -> None:
        values, node = change.goal.values, self._node(api, change)
        found = foreign.described(api, node, values["source"]["volume"])
        disks, networks = foreign.devices(found, values["source"], values)
        kinds = {part.option: part for part in self.parts}
        formats = Formats(api, node)
        form = {
            slot: self.written(kinds["disks"], formats.of_volume(slot, DRIVE.read(one))) for slot, one in disks.items()
        }
        form |= {slot: self.written(kinds["networks"], NETWORK.read(one)) for slot, one in networks.items()}
        if "efidisk0" in (found.get("disks") or {}):
            efi = {"storage": values["source"]["storage"], "efitype": "4m", **(values.get("efidisk") or {})}
            form["efidisk0"] = self.written(kinds["efidisk"], formats.of_volume("efidisk0", EFI.read(efi)))
        form |= foreign.missing_hardware(found, {**_NEW, **values})
        form["import-working-storage"] = values["source"].get("working_storage")
        if values.get("name"):
            form["name"] = values["name"]
        form |= self.mark(values, foreign.settings(found, ()).get("description"))
        api.post(f"/nodes/{node}/qemu", vmid=change.key, **foreign.settings(found, form), **form)
