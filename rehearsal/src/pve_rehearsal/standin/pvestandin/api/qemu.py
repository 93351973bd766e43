"""New virtual machines, and the asynchronous change of their settings (PVE/API2/Qemu.pm of qemu-server)."""

from __future__ import annotations

from typing import Any

from .. import configs, devices, guests, pvefiles, reservations, tasks, usercfg, vmids
from ..configs import MACHINE
from ..errors import Failure, forbidden
from ..permissions import Permissions
from ..registry import Context, endpoint
from ..text import hash_order, split_list, truth
from . import restore
from .guest import ABOUT, wanted_change

_ONE = "/nodes/{node}/qemu/{vmid}"
_CREATION = ("start", "pool", "storage", "bwlimit", "import-working-storage")


@endpoint("POST", "/nodes/{node}/qemu")
def create(ctx: Context, params: dict[str, Any]) -> str:
    vmids.take(str(params["vmid"]))
    if params.get("archive"):
        return restore.machine(ctx, params)
    vmid = str(params["vmid"])
    allowed = Permissions()
    allowed.check(ctx.user, f"/vms/{vmid}", ["VM.Allocate"])
    if params.get("pool") and params["pool"] not in allowed.config.pools:
        raise forbidden(f"pool '{params['pool']}' does not exist")
    known = pvefiles.guests().get(vmid)
    if known:
        kind = "VM" if known["type"] == "qemu" else "CT"
        raise Failure(f"unable to create VM {vmid} - {kind} {vmid} already exists on node '{known['node']}'")
    values = {key: value for key, value in params.items() if key not in (*ABOUT, *_CREATION)}
    configs.check_storages(MACHINE, values, ctx.node)
    about = {"start": truth(params.get("start")), "pool": params.get("pool")}
    reservations.reserve("qemu", ctx.node, vmid)
    return tasks.start(ctx, "qmcreate", vmid, create_work, node=ctx.node, vmid=vmid, values=values, **about)


def create_work(node: str, vmid: str, values: dict[str, Any], start: bool, pool: str | None) -> None:
    guests.write(node, vmid, guests.Guest(guests.completed(devices.written("qemu", vmid, values, set()))))
    if pool:
        usercfg.join_pool(vmid, pool)
    guests.switch(vmid, start)


@endpoint("POST", f"{_ONE}/config")
def update(ctx: Context, params: dict[str, Any]) -> str:
    vmid = str(params["vmid"])
    change = wanted_change(params)
    configs.check_change(MACHINE, ctx.node, vmid, **change)
    return tasks.start(ctx, "qmconfig", vmid, configs.change, of="qemu", node=ctx.node, vmid=vmid, **change)


@endpoint("PUT", f"{_ONE}/unlink")
def unlink(ctx: Context, params: dict[str, Any]) -> None:
    """Removes disks. With `force`, their volumes are destroyed."""
    delete, force = split_list(params["idlist"]), truth(params.get("force"))
    configs.change("qemu", ctx.node, str(params["vmid"]), {}, delete, force=force)


@endpoint("GET", f"{_ONE}/cloudinit")
def cloud_init(ctx: Context, params: dict[str, Any]) -> list[dict[str, str]]:
    """Only the addresses. The stand-in has no drive that could be outdated, so nothing is pending."""
    settings = guests.read(ctx.node, params["vmid"], "qemu").current
    return [{"key": key, "value": value} for key, value in settings.items() if key.startswith("ipconfig")]


@endpoint("GET", _ONE)
def subdirectories(ctx: Context, params: dict[str, Any]) -> list[dict[str, str]]:
    return [{"subdir": name} for name in hash_order(("config", "pending"))]
