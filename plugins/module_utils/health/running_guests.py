# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The guests that really run on this machine. Proxmox's own lists start from the configurations, and miss one that has none."""

from __future__ import annotations

import os
import re
import time
from collections.abc import Iterator
from dataclasses import dataclass, replace

from ..machine.machine import Machine, NotMounted

_FOLDERS = {"qemu": "qemu-server", "lxc": "lxc"}
_PID_FILES = "/var/run/qemu-server"
_COMMAND_SOCKET = re.compile(r" (\d+) @/var/lib/lxc/(\d+)/command$", re.MULTILINE)
# update_lxc_config in PVE/LXC.pm writes this line for every container
_WRITTEN_BY_PROXMOX = "lxc.monitor.unshare = 1"
# A failed migration removes its lock before it stops the target (phase2_cleanup in PVE/QemuMigrate.pm)
CLEANUP_SECONDS = 5.0
# Without a configuration, Proxmox unmaps nothing. map_volume in RBDPlugin.pm later reuses the device, which Ceph has blocked.
STALE_MAPPINGS = "With Ceph, unmap its disks that 'rbd showmapped' lists there, or it cannot return to that node"


@dataclass(frozen=True)
class RunningGuest:
    """C(kind): V(qemu) or V(lxc). C(pid): that of QEMU or of LXC's monitor, or None if the monitor is not visible.

    C(node): for a stray guest, the node that has its configuration, or None if no node has it.
    """

    kind: str
    vmid: str
    pid: int | None
    node: str | None = None

    @property
    def stop_command(self) -> str:
        """C(pct stop) and C(qm stop) need the configuration."""
        return f"lxc-stop --kill -n {self.vmid}" if self.kind == "lxc" else f"kill {self.pid}"


def list_stray_guests(machine: Machine) -> list[RunningGuest]:
    """Return the guests that run here, although their configuration is on another node or nowhere.

    Raises NotMounted, Hangs or Unreadable if guests run and /etc/pve cannot be read. A node without quorum may not know yet
    that a configuration has moved.
    """
    suspects = _find_strays(machine)
    if not suspects:
        return []
    if any(guest.pid and "-incoming" in _read_arguments(machine, guest.pid) for guest in suspects):
        time.sleep(CLEANUP_SECONDS)
    # a migration may have ended between reading the processes and reading the configurations
    confirmed = [guest for guest in _find_strays(machine) if guest in suspects]
    return _with_monitors(machine, confirmed)


def _find_strays(machine: Machine) -> list[RunningGuest]:
    running = [*_list_vms(machine), *_list_containers(machine)]
    if not running:
        return []
    nodes = machine.listdir("/etc/pve/nodes")
    strays = []
    for guest in running:
        if machine.lstat(_config_file(guest, machine.hostname)):
            continue
        owner = _find_owner(machine, guest, nodes)
        if owner is None or not _is_migrating(machine, guest, owner):
            strays.append(replace(guest, node=owner))
    # pmxcfs may also have stopped meanwhile
    if not nodes or not machine.listdir("/etc/pve/nodes"):
        raise NotMounted
    return strays


def _config_file(guest: RunningGuest, node: str) -> str:
    return f"/etc/pve/nodes/{node}/{_FOLDERS[guest.kind]}/{guest.vmid}.conf"


def _find_owner(machine: Machine, guest: RunningGuest, nodes: list[str]) -> str | None:
    for node in nodes:
        if machine.lstat(_config_file(guest, node)):
            return node
    return None


def _is_migrating(machine: Machine, guest: RunningGuest, owner: str) -> bool:
    """The lock lasts from before the target's QEMU starts until the source's has ended. A container is stopped first."""
    if guest.kind != "qemu":
        return False
    text = machine.read(_config_file(guest, owner)) or ""
    current = text.partition("\n[")[0]
    return "lock: migrate" in current.splitlines()


def _list_vms(machine: Machine) -> Iterator[RunningGuest]:
    """As vm_running_locally in PVE/QemuServer/Helpers.pm: the process of a PID file must be a QEMU that names this file."""
    for name in machine.listdir(_PID_FILES):
        vmid, _dot, suffix = name.partition(".")
        if not vmid.isdigit() or suffix != "pid":
            continue
        file = f"{_PID_FILES}/{name}"
        pid = (machine.read(file) or "").strip()
        if not pid.isdigit():
            continue
        arguments = _read_arguments(machine, int(pid))
        if file in arguments and re.search(r"kvm$|(?:^|/)qemu-[^/]+$", arguments[0]):
            yield RunningGuest("qemu", vmid, int(pid))


def _list_containers(machine: Machine) -> Iterator[RunningGuest]:
    """As list_active_containers in PVE/LXC.pm. The sockets of nested containers are in another network namespace."""
    for vmid in sorted(set(_read_command_sockets(machine).values()), key=int):
        config = machine.read(f"/var/lib/lxc/{vmid}/config")
        if config is None or _WRITTEN_BY_PROXMOX in config:
            yield RunningGuest("lxc", vmid, None)


def _read_command_sockets(machine: Machine) -> dict[str, str]:
    """Return VMIDs by the name that the socket has in /proc/PID/fd."""
    sockets = _COMMAND_SOCKET.findall(machine.read("/proc/net/unix") or "")
    return {f"socket:[{inode}]": vmid for inode, vmid in sockets}


def _with_monitors(machine: Machine, guests: list[RunningGuest]) -> list[RunningGuest]:
    if not any(guest.kind == "lxc" for guest in guests):
        return guests
    monitors = _find_monitors(machine)
    return [replace(guest, pid=guest.pid or monitors.get(guest.vmid)) for guest in guests]


def _find_monitors(machine: Machine) -> dict[str, int]:
    """Return PIDs by VMID. A nested container's monitor may have the same arguments, but it has another socket."""
    sockets = _read_command_sockets(machine)
    monitors: dict[str, int] = {}
    for name in machine.listdir("/proc"):
        if not name.isdigit():
            continue
        program = _read_arguments(machine, int(name))[0]
        if not (program.endswith("lxc-start") or program.startswith("[lxc monitor]")):
            continue
        for target in sockets.keys() & _list_open_files(machine, int(name)):
            monitors[sockets[target]] = int(name)
    return monitors


def _read_arguments(machine: Machine, pid: int) -> list[str]:
    """A process that has ended has one empty argument."""
    try:
        return machine.path(f"/proc/{pid}/cmdline").read_text(errors="replace").split("\0")
    except OSError:
        return [""]


def _list_open_files(machine: Machine, pid: int) -> set[str]:
    try:
        return {os.readlink(link) for link in machine.path(f"/proc/{pid}/fd").iterdir()}
    except OSError:
        return set()
