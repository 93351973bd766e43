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

from ...core.errors import TaskError
from ...core.findings import Finding
from ...core.resource import Field, Item
from . import arm, cloud_init, foreign, lock_timeouts, passwords, vm_devices
from .common import ManagedGuest
from .fields import Part
from .formats import Formats
from .slots import Entry, given
from .vm_devices import DRIVE, EFI, MODELS, NETWORK, PARTS
from .vm_options import BOOT, OPTIONS

# What a VM is created with, unless the user says otherwise
_NEW = {"ostype": "l26", "scsihw": "virtio-scsi-single", "cpu": "x86-64-v2-AES"}
# Windows VMs get one when they are created (check_and_pin_machine_string of PVE/QemuServer/Machine.pm): pc-q35-10.0+pve1
_VERSION = re.compile(r"^(?:pc-)?(q35|pc)(?:-i440fx)?-\d[^,]*")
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
    fields = OPTIONS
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
        return vm_devices.described(part, text)

    def written(self, part: Part, entry: Entry, volume: str = "") -> str:
        return vm_devices.written(part, entry, volume)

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

    def convert(self, api: Any, path: str) -> None:
        try:
            super().convert(api, path)
        except TaskError as error:
            if not lock_timeouts.has_timed_out(error):
                raise
            lock_timeouts.finish_template(api, path)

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
