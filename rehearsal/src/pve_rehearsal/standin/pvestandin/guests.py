"""The configuration of guests, VMID.conf below nodes/NODE, and whether they run (PVE/QemuServer.pm, PVE/LXC/Config.pm).

Only containers have processes, see containers.py. The rack names guests that a machine has from the beginning in a file
outside /etc/pve.
"""

from __future__ import annotations

import json
import re
import time
from dataclasses import dataclass, field

from . import containers, devices, guest_processes, identities, paths, pvefiles
from .devices import Config, mac_address
from .errors import Failure
from .text import decode_text, digest, encode_text

GIVEN = "/etc/pve-standin-guests.json"
ADOPTED = "/var/lib/pve-standin/volumes-adopted"
"""Exists once the guests that the node had before its API first started have their volumes."""
RUNNING = "/run/pve-standin-guests"
"""Which of them run: a file of each node, or for containers with processes a directory. A paused VM has its reason in it."""
_DIRECTORIES = {"qemu": "qemu-server", "lxc": "lxc"}
_PENDING = {"qemu": "PENDING", "lxc": "pve:pending"}
_VARIABLE = "lxc.environment.runtime"
# Proxmox also ignores keys that it does not know
_REFUSED = ("lxc.rootfs.path", "lxc.rootfs.options")
_DISK = re.compile(r"(?:ide|sata|scsi|virtio)\d+")


@dataclass
class Guest:
    """The settings in one file. C(pending) may have `delete`, a list of settings that go at the next start."""

    current: Config
    pending: Config = field(default_factory=dict)
    snapshots: dict[str, Config] = field(default_factory=dict)

    @property
    def volumes(self) -> set[str]:
        """The volumes that it uses, also in snapshots."""
        parts = (self.current, self.pending, *self.snapshots.values())
        return {str(value).partition(",")[0] for part in parts for value in part.values() if ":" in str(value)}


def file(node: str, vmid: int | str, kind: str = "qemu") -> str:
    """Its configuration below /etc/pve."""
    return f"nodes/{node}/{_DIRECTORIES[kind]}/{vmid}.conf"


def read(node: str, vmid: int | str, kind: str = "qemu") -> Guest:
    """The current settings have the file's digest."""
    name = file(node, vmid, kind)
    if not paths.pve(name).exists():
        raise Failure(f"Configuration file '{name}' does not exist")
    raw = pvefiles.read(name)
    first, *rest = re.split(r"^\[([^]]+)\]\s*$", raw, flags=re.MULTILINE)
    sections = {title: _settings(kind, body) for title, body in zip(rest[::2], rest[1::2], strict=True)}
    pending = sections.pop(_PENDING[kind], {})
    return Guest({**_settings(kind, first), "digest": digest(raw)}, pending, sections)


def parse(kind: str, text: str) -> Config:
    """Settings without sections, as a backup has them."""
    return _settings(kind, text)


def _settings(kind: str, text: str) -> Config:
    values: Config = {}
    notes = ""
    for line in text.splitlines():
        if line.startswith("#"):
            notes += f"{decode_text(line[1:])}\n"
        elif match := re.fullmatch(r"(lxc\.[a-z0-9_.-]+)(?::|\s*=)\s*(.*?)\s*", line):
            if match[1] == _VARIABLE:
                values["env"] = "\0".join(filter(None, [values.get("env"), match[2]]))
            elif match[1] not in _REFUSED:
                values.setdefault("lxc", []).append([match[1], match[2]])
        elif match := re.fullmatch(r"([a-z][\w-]*):\s*(.+?)\s*", line):
            values[match[1]] = devices.typed(kind, match[1], match[2])
    # only those of containers end in a line feed
    return {**values, **({"description": notes if kind == "lxc" else notes.rstrip()} if notes else {})}


def write(node: str, vmid: int | str, guest: Guest, kind: str = "qemu") -> None:
    if (smp := guest.current.pop("smp", None)) and not guest.current.get("sockets"):
        guest.current["sockets"] = smp
        guest.current.pop("cores", None)
    if paths.release() >= (9, 3):
        guest.current["meta"] = identities.kept(file(node, vmid, kind), guest.current.get("meta"))
    parts = [text(guest.current)]
    if guest.pending:
        parts.append(f"[{_PENDING[kind]}]\n{text(guest.pending)}")
    parts += [f"[{name}]\n{text(values)}" for name, values in sorted(guest.snapshots.items())]
    name = file(node, vmid, kind)
    paths.pve(name).parent.mkdir(parents=True, exist_ok=True)
    pvefiles.write(name, "\n".join(parts))
    if kind == "lxc" and "rootfs" in guest.current:
        containers.locate(vmid, node, str(guest.current["rootfs"]))


def text(values: Config) -> str:
    notes = "".join(f"#{encode_text(line)}\n" for line in str(values.get("description", "")).splitlines())
    pairs = [(key, values[key]) for key in sorted(values) if key not in ("description", "digest", "env", "lxc")]
    pairs += [(_VARIABLE, one) for one in values.get("env", "").split("\0") if one]
    return notes + "".join(f"{key}: {value}\n" for key, value in (*pairs, *values.get("lxc", ())))


def given(node: str) -> dict[str, str]:
    """Path below /etc/pve → content of the guests that the rack gave this machine."""
    source = paths.at(GIVEN)
    listed = json.loads(source.read_text()) if source.exists() else []
    return {file(node, one["vmid"], one["type"]): text(_FIRST[one["type"]](one)) for one in listed}


def _machine(one: Config) -> Config:
    values = {
        "agent": "enabled=1",
        "cores": 1,
        "memory": 128,
        "name": one["name"],
        "net0": f"virtio={mac_address()},bridge=vmbr0",
        "onboot": 1,
        "ostype": "l26",
        "scsi0": f"local:{one['vmid']}/vm-{one['vmid']}-disk-0.raw,iothread=1,size=1G",
        "scsihw": "virtio-scsi-single",
    }
    return completed(values)


def _container(one: Config) -> Config:
    return {
        "arch": "amd64",
        "cores": 1,
        "hostname": one["name"],
        "memory": 128,
        "net0": f"name=eth0,bridge=vmbr0,hwaddr={mac_address()},ip=dhcp,type=veth",
        "onboot": 1,
        "ostype": "debian",
        "rootfs": f"local:{one['vmid']}/vm-{one['vmid']}-disk-0.raw,size=1G",
        "swap": 128,
        "unprivileged": 1,
    }


_FIRST = {"qemu": _machine, "lxc": _container}


def completed(values: Config) -> Config:
    """What is written for a new virtual machine besides its settings: boot order and identities."""
    order = _bootable(values)
    qemu = ".".join(str(part) for part in ((10, 0, 13) if paths.release()[0] >= 9 else (9, 2, 0)))
    made = {
        "boot": f"order={';'.join(order)}" if order else " ",
        "meta": f"creation-qemu={qemu},ctime={int(time.time())}",
        "smbios1": f"uuid={devices.identity()}",
        "vmgenid": devices.identity(),
    }
    return {**made, **values, **_pinned(values, qemu)}


def _pinned(values: Config, qemu: str) -> Config:
    """Windows keeps the version of its machine type (check_and_pin_machine_string of PVE/QemuServer/Machine.pm)."""
    kind, _comma, rest = str(values.get("machine", "pc")).partition(",")
    if kind not in ("pc", "q35") or not str(values.get("ostype", "")).startswith("w"):
        return {}
    version = ".".join(qemu.split(".")[:2])
    return {"machine": ",".join(filter(None, [f"pc-{'q35' if kind == 'q35' else 'i440fx'}-{version}+pve1", rest]))}


def _bootable(values: Config) -> list[str]:
    """The first disk, CD drive and network interface (get_default_bootdevices of PVE/QemuServer.pm)."""
    drives = [
        key for name in ("ide", "scsi", "virtio", "sata") for key in sorted(values) if re.fullmatch(rf"{name}\d+", key)
    ]
    disks = [key for key in drives if "media=cdrom" not in str(values[key])]
    networks = sorted(key for key in values if re.fullmatch(r"net\d+", key))
    return [*disks[:1], *[key for key in drives if key not in disks][:1], *networks[:1]]


def running(vmid: int | str) -> bool:
    return (paths.at(RUNNING) / str(vmid)).exists()


def run_state(vmid: int | str) -> str:
    """As QEMU names it: running, paused or io-error. Otherwise stopped."""
    try:
        return (paths.at(RUNNING) / str(vmid)).read_text().strip() or "running"
    except IsADirectoryError:
        return "running"
    except FileNotFoundError:
        return "stopped"


def set_run_state(vmid: int | str, state: str) -> None:
    if not running(vmid):
        raise Failure(f"VM {vmid} not running")
    (paths.at(RUNNING) / str(vmid)).write_text(state)


def switch(vmid: int | str, on: bool) -> None:
    """A guest that runs is started again."""
    if containers.home(vmid).exists():
        containers.switch(vmid, on)
    else:
        marker = paths.at(RUNNING) / str(vmid)
        marker.parent.mkdir(parents=True, exist_ok=True)
        marker.write_text("") if on else marker.unlink(missing_ok=True)
    if on:
        is_container = paths.pve(file(paths.node_name(), vmid, "lxc")).exists()
        guest_processes.start(str(vmid), "lxc" if is_container else "qemu")
    else:
        guest_processes.stop(str(vmid))


def summary(vmid: str, kind: str, values: Config) -> Config:
    """What pvestatd tells of a guest, without its status."""
    zero = ("cpu", "disk", "diskread", "diskwrite", "mem", "netin", "netout", "uptime")
    return {
        **dict.fromkeys(zero, 0),
        **({"memhost": 0} if paths.release()[0] >= 9 else {}),
        "maxcpu": cores(values),
        "maxdisk": disk_size(kind, values),
        "maxmem": memory(values),
        "name": name(vmid, kind, values),
        "template": int(values.get("template", 0)),
    }


def memory(values: Config) -> int:
    first, named = devices.parse(str(values.get("memory", 512)))
    return int(first or named["current"]) << 20


def cores(values: Config) -> int:
    return int(values.get("cores", 1)) * int(values.get("sockets", 1))


def name(vmid: int | str, kind: str, values: Config) -> str:
    return str(values.get("hostname") or f"CT{vmid}") if kind == "lxc" else str(values.get("name") or f"VM {vmid}")


def disk_size(kind: str, values: Config) -> int:
    """Of the first disk that a machine boots from, or a container's root."""
    if kind == "lxc":
        return devices.size_of(str(values.get("rootfs", ""))) or 4 << 30
    order = str(values.get("boot", "")).removeprefix("order=").split(";")
    disks = [str(values[key]) for key in order if _DISK.fullmatch(key) and key in values]
    return next((devices.size_of(disk) for disk in disks if "media=cdrom" not in disk), 0)
