"""The guest agent of a virtual machine (PVE/API2/Qemu/Agent.pm). The only programs in a guest are `true` and `false`."""

from __future__ import annotations

import re
from typing import Any

from .. import devices, guests
from ..devices import Config
from ..errors import Failure
from ..registry import Context, endpoint
from ..storage import volumes

_AGENT = "/nodes/{node}/qemu/{vmid}/agent"
_PROCESSES = {"true": 1000, "false": 1001}


def require(node: str, vmid: str) -> Config:
    """The settings of a machine whose agent answers: it is enabled, and the machine runs and can boot."""
    config = guests.read(node, vmid).current
    if "agent" not in config:
        raise Failure("No QEMU guest agent configured")
    if not guests.running(vmid):
        raise Failure(f"VM {vmid} is not running")
    order = str(config.get("boot", "")).removeprefix("order=").split(";")
    drives = [str(config[key]) for key in order if key in config and devices.VOLUMES["qemu"].fullmatch(key)]
    disks = [devices.parse(drive)[0] for drive in drives if "media=cdrom" not in drive]
    answers = re.search(r"^1|enabled=1", str(config["agent"])) and guests.run_state(vmid) == "running"
    if not answers or not all(map(volumes.boots, disks[:1])):
        raise Failure("QEMU guest agent is not running")
    return config


@endpoint("POST", f"{_AGENT}/ping")
def ping(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    require(ctx.node, str(params["vmid"]))
    return {"result": {}}


@endpoint("POST", f"{_AGENT}/exec")
def execute(ctx: Context, params: dict[str, Any]) -> dict[str, int]:
    require(ctx.node, str(params["vmid"]))
    program = params["command"] if isinstance(params["command"], str) else params["command"][0]
    if program.rpartition("/")[2] not in _PROCESSES:
        problem = f"Failed to execute child process “{program}” (No such file or directory)"
        raise Failure(f"Agent error: Guest agent command failed, error was '{problem}'")
    return {"pid": _PROCESSES[program.rpartition("/")[2]]}


@endpoint("GET", f"{_AGENT}/exec-status")
def execution_status(ctx: Context, params: dict[str, Any]) -> dict[str, int]:
    require(ctx.node, str(params["vmid"]))
    if int(params["pid"]) not in _PROCESSES.values():
        raise Failure(f"Agent error: PID {params['pid']} does not exist")
    return {"exited": 1, "exitcode": int(params["pid"]) - _PROCESSES["true"]}
