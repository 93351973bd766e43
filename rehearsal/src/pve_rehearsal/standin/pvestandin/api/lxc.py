"""POST /nodes/{node}/lxc: new containers (PVE/API2/LXC.pm)."""

from __future__ import annotations

from typing import Any

from .. import configs, containers, devices, guests, paths, pvefiles, reservations, tasks, usercfg, vmids
from ..configs import CONTAINER
from ..errors import ApiError, Failure, forbidden
from ..permissions import Permissions
from ..registry import Context, endpoint
from ..text import truth
from . import restore
from .guest import ABOUT

_CREATION = ("ostemplate", "storage", "password", "ssh-public-keys", "start", "restore", "pool", "bwlimit", "unique")


@endpoint("POST", "/nodes/{node}/lxc")
def create(ctx: Context, params: dict[str, Any]) -> str:
    vmids.take(str(params["vmid"]))
    if truth(params.get("restore")):
        return restore.container(ctx, params)
    vmid = str(params["vmid"])
    allowed = Permissions()
    allowed.check(ctx.user, f"/vms/{vmid}", ["VM.Allocate"])
    if params.get("pool") and params["pool"] not in allowed.config.pools:
        raise forbidden(f"pool '{params['pool']}' does not exist")
    known = pvefiles.guests().get(vmid)
    if known and not truth(params.get("force")):
        kind = "VM" if known["type"] == "qemu" else "CT"
        raise Failure(f"{kind} {vmid} already exists on node '{known['node']}'")
    storage = params.get("storage") or "local"
    settings = {key: value for key, value in params.items() if key not in (*ABOUT, *_CREATION)}
    # Proxmox VE 8 makes privileged ones by default
    settings = {"rootfs": f"{storage}:4", "unprivileged": int(paths.release()[0] >= 9), **settings}
    configs.check_storages(CONTAINER, settings, ctx.node)
    arguments = {"node": ctx.node, "vmid": vmid, "template": params["ostemplate"], "settings": settings}
    about = {"start": truth(params.get("start")), "pool": params.get("pool"), "keys": params.get("ssh-public-keys", "")}
    if not known:
        reservations.reserve("lxc", ctx.node, vmid)
    return tasks.start(ctx, "vzcreate", vmid, create_work, **about, **arguments)


def create_work(
    node: str, vmid: str, template: str, settings: dict[str, Any], start: bool, pool: str | None, keys: str
) -> None:
    try:
        system = configs.template(template)
    except ApiError as error:
        raise Failure(f"unable to create CT {vmid} - {error.message}") from error
    print(f"extracting archive '{template}'")
    made = {"arch": "amd64", "hostname": f"CT{vmid}", "memory": 512, "swap": 512, "ostype": system}
    current = {**made, **devices.written("lxc", vmid, settings, set())}
    if not truth(current["unprivileged"]):
        del current["unprivileged"]
    guests.write(node, vmid, guests.Guest(current), "lxc")
    containers.create(vmid, keys)
    containers.locate(vmid, node, current["rootfs"])
    if pool:
        usercfg.join_pool(vmid, pool)
    guests.switch(vmid, start)
