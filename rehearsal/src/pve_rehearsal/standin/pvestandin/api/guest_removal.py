"""DELETE of a guest (destroy_vm of PVE/API2/Qemu.pm and PVE/API2/LXC.pm)."""

from __future__ import annotations

from typing import Any

from .. import configs, guests, ha, tasks, usercfg
from ..errors import Failure, bad_parameters
from ..registry import Context
from ..text import truth
from . import backup, replication
from .ha import delete_resource


def start(ctx: Context, kind: str, params: dict[str, Any]) -> str:
    """The lock of a container is an error of the call, that of a virtual machine one of the task."""
    if truth(params.get("skiplock")) and ctx.user != "root@pam":
        raise bad_parameters({"skiplock": "Only root may use this option."})
    _check(kind, ctx.node, params)
    name = "vzdestroy" if kind == "lxc" else "qmdestroy"
    return tasks.start(ctx, name, str(params["vmid"]), work, of=kind, node=ctx.node, params=params)


def _check(kind: str, node: str, params: dict[str, Any]) -> None:
    sort, vmid = configs.SORTS[kind], str(params["vmid"])
    current = guests.read(node, vmid, kind).current
    configs.require_unprotected(current, f"can't remove {sort.title} {vmid}")
    if kind == "lxc":
        configs.require_unlocked(sort, current)
    if not truth(params.get("purge")):
        if f"{ha.TYPES[kind]}:{vmid}" in ha.read(ha.RESOURCES).ids:
            raise Failure(f"unable to remove {sort.title} {vmid} - used in HA resources and purge parameter not set.")
        for job in replication.jobs_of(vmid):
            raise Failure(f"There is a replication job '{job}' for guest '{vmid}' - Please remove that first.")
    if guests.running(vmid) and not truth(params.get("force")):
        what = f"VM {vmid} is running - destroy failed"
        raise Failure(f"unable to destroy CT {vmid} - container is running" if kind == "lxc" else what)


def work(of: str, node: str, params: dict[str, Any]) -> None:
    sort, vmid = configs.SORTS[of], str(params["vmid"])
    with configs.exclusive(of, vmid):
        _check(of, node, params)
        current = guests.read(node, vmid, of).current
        if not truth(params.get("skiplock")) and current.get("lock") != "suspended":
            configs.require_unlocked(sort, current)
        configs.destroy(of, node, vmid, unreferenced=truth(params.get("destroy-unreferenced-disks")))
    usercfg.forget_guest(vmid)
    if not truth(params.get("purge")):
        return
    print(f"purging {sort.title} {vmid} from related configurations..")
    ctx, service = Context("root@pam", node), f"{ha.TYPES[of]}:{vmid}"
    for job in replication.jobs_of(vmid):
        replication.delete(ctx, {"id": job, "force": 1})
    backup.forget_guest(vmid)
    if service in ha.read(ha.RESOURCES).ids:
        delete_resource(ctx, {"sid": service})
        print(f"NOTE: removed {sort.title} {vmid} from HA resource configuration.")
