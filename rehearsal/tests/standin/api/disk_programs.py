"""A made-up /sys, and what udev, lsblk and LVM say of it. tests/contracts/test_disk_listing.py checks these answers."""

from __future__ import annotations

import json
from pathlib import Path

GIB = 1 << 30
EFI = "c12a7328-f81f-11d2-ba4b-00a0c93ec93b"


def write(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"{text}\n")


class DiskPrograms:
    """`run` replaces that of pvestandin.disks. Devices are named without /dev."""

    def __init__(self, root):
        self.root = root
        self.udev, self.smart, self.devices = {}, {}, {}
        self.pvs, self.lvs = [], []
        write(root / "proc/mounts", "/dev/sdz9 / ext4 rw 0 0")

    def disk(self, name, *parts, rotational="0", udev="", gib=10):
        path = self.root / "sys/block" / name
        write(path / "size", str(gib * GIB // 512))
        write(path / "queue/rotational", rotational)
        write(path / "device/vendor", "ACME    ")
        write(self.root / "dev" / name, "")
        for part in parts:
            write(path / part / "size", str(GIB // 512))
        table = "E: ID_PART_TABLE_TYPE=gpt\n" if parts else ""
        self.udev[name] = f"E: DEVTYPE=disk\nE: DEVNAME=/dev/{name}\n{table}{udev}"
        for device in (name, *parts):
            self.devices[device] = {"path": f"/dev/{device}", "parttype": None, "fstype": None}
        return path

    def format(self, device, fstype, parttype=None):
        self.devices[device].update(fstype=fstype, parttype=parttype)

    def mount(self, device):
        with (self.root / "proc/mounts").open("a") as mounts:
            mounts.write(f"/dev/{device} /mnt ext4 rw 0 0\n")

    def physical_volume(self, device):
        self.format(device, "LVM2_member")
        self.pvs.append(f"  /dev/{device}\n")

    def logical_volume(self, device, name, *tags):
        self.lvs.append(f"  /dev/{device}({len(self.lvs)});{name};{','.join(tags)}\n")

    def run(self, command):
        if command[0] == "udevadm":
            return self.udev.get(Path(command[3]).name, "")
        if command[0] == "smartctl":
            return self.smart.get(command[-1], "")
        if command[0] == "lsblk":
            return json.dumps({"blockdevices": list(self.devices.values())})
        return "".join({"pvs": self.pvs, "lvs": self.lvs, "zpool": []}[command[0]])
