"""What a node says of its guests (vmstatus of PVE/QemuServer.pm and PVE/LXC.pm). They do nothing, so the counters are 0."""

from __future__ import annotations

import re

from . import devices, guests, paths
from .devices import Config
from .storage import activation
from .text import truth

_ZERO = ("cpu", "disk", "mem", "netin", "netout", "uptime")
_PRESSURE = tuple(f"pressure{what}{how}" for what in ("cpu", "io", "memory") for how in ("some", "full"))


def _only_for_backup(kind: str, vmid: str, values: Config) -> bool:
    """vzdump reads the disks of a stopped VM or a template through a paused QEMU (PVE/VZDump/QemuServer.pm)."""
    if kind != "qemu" or values.get("lock") != "backup" or guests.running(vmid):
        return False
    try:
        for key in values:
            if devices.VOLUMES[kind].fullmatch(key) and "media=cdrom" not in str(values[key]):
                activation.require(devices.parse(str(values[key]))[0])
    except activation.Lost:
        return False
    return True


def vmstatus(kind: str, vmid: str, values: Config) -> Config:
    new = paths.release()[0] >= 9
    has_process = guests.running(vmid) or _only_for_backup(kind, vmid, values)
    found = {
        **dict.fromkeys(_ZERO, 0),
        "vmid": int(vmid),
        "name": guests.name(vmid, kind, values),
        "status": "running" if has_process else "stopped",
        "cpus": guests.cores(values),
        "maxdisk": guests.disk_size(kind, values),
        "maxmem": guests.memory(values),
        **{key: values[key] for key in ("tags", "lock") if key in values},
        **({"template": 1} if truth(values.get("template")) else {}),
    }
    if has_process:
        found |= {"pid": 1, "uptime": 1, **(dict.fromkeys(_PRESSURE, 0) if new else {})}
    if kind == "lxc":
        return {
            **found,
            "type": "lxc",
            "maxswap": int(values.get("swap", 0)) << 20,
            "swap": 0,
            "diskread": 0,
            "diskwrite": 0,
        }
    found |= {"memhost": 0} if new else {}
    found |= {"serial": 1} if any(re.fullmatch(r"serial\d", key) for key in values) else {}
    if truth(values.get("balloon")):
        found |= {"balloon_min": int(values["balloon"]) << 20, "shares": int(values.get("shares", 1000))}
    return found


def full(kind: str, vmid: str, values: Config) -> Config:
    """With what QEMU says."""
    found = vmstatus(kind, vmid, values)
    if kind == "lxc":
        return found
    found["qmpstatus"] = "prelaunch" if _only_for_backup(kind, vmid, values) else guests.run_state(vmid)
    if found["status"] == "running" and (networks := [key for key in values if re.fullmatch(r"net\d+", key)]):
        found["nics"] = {f"tap{vmid}i{key[3:]}": {"netin": 0, "netout": 0} for key in sorted(networks)}
    return found


def current(kind: str, vmid: str, values: Config) -> Config:
    """The answer of status/current, without HA."""
    found = full(kind, vmid, values)
    return {**found, **({"agent": 1} if re.match(r"1|enabled=1", str(values.get("agent", ""))) else {})}
