"""Pauses a virtual machine, and lets it go on (PVE/API2/Qemu.pm, PVE/QemuServer/RunState.pm)."""

from __future__ import annotations

from typing import Any

from .. import configs, guests, tasks
from ..errors import Failure, bad_parameters, not_implemented
from ..registry import Context, endpoint
from ..text import truth

_STATUS = "/nodes/{node}/qemu/{vmid}/status"


@endpoint("POST", f"{_STATUS}/suspend")
def suspend(ctx: Context, params: dict[str, Any]) -> str:
    if truth(params.get("todisk")):
        raise not_implemented("POST", f"/nodes/{ctx.node}/qemu/{params['vmid']}/status/suspend with todisk")
    return _begin(ctx, params, "qmpause", "paused")


@endpoint("POST", f"{_STATUS}/resume")
def resume(ctx: Context, params: dict[str, Any]) -> str:
    return _begin(ctx, params, "qmresume", "running")


def _begin(ctx: Context, params: dict[str, Any], task: str, state: str) -> str:
    vmid, skiplock = str(params["vmid"]), truth(params.get("skiplock"))
    if skiplock and ctx.user != "root@pam":
        raise bad_parameters({"skiplock": "Only root may use this option."})
    guests.read(ctx.node, vmid)
    if not guests.running(vmid):
        raise Failure(f"VM {vmid} not running")
    return tasks.start(ctx, task, vmid, work, node=ctx.node, vmid=vmid, state=state, skiplock=skiplock)


def work(node: str, vmid: str, state: str, skiplock: bool) -> None:
    """QEMU keeps the reason of a machine that is already paused."""
    current, before = guests.read(node, vmid).current, guests.run_state(vmid)
    if before == state == "running":
        return
    if not skiplock and current.get("lock") != "backup":
        configs.require_unlocked(configs.MACHINE, current)
    if "running" in (before, state):
        guests.set_run_state(vmid, state)
