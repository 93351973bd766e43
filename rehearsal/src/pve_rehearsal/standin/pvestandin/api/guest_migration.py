"""/nodes/{node}/{qemu,lxc}/{vmid}/migrate (PVE/API2/Qemu.pm, PVE/API2/LXC.pm)."""

from __future__ import annotations

from typing import Any

from .. import configs, guests, migration, pvefiles, tasks
from ..configs import MACHINE, Sort
from ..errors import Failure, bad_parameters
from ..registry import Context, endpoint
from ..storage import config as storage
from ..text import truth
from .guest import managed


@endpoint("GET", "/nodes/{node}/qemu/{vmid}/migrate")
def preconditions(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    vmid = str(params["vmid"])
    configs.require_unlocked(MACHINE, guests.read(ctx.node, vmid).current)
    service = managed(MACHINE, vmid)
    dependent = {"dependent-ha-resources": migration.together(service)} if service else {}
    return {**migration.preconditions(ctx.node, vmid, service), **dependent}


@endpoint("GET", "/nodes/{node}/lxc/{vmid}/migrate")
def container_preconditions(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    vmid, sort = str(params["vmid"]), configs.SORTS["lxc"]
    configs.require_unlocked(sort, guests.read(ctx.node, vmid, "lxc").current)
    service = managed(sort, vmid)
    refused = migration.blocked(service, ctx.node)
    return {
        "running": int(guests.running(vmid)),
        "allowed-nodes": [node for node in pvefiles.node_names() if node not in (ctx.node, *refused)],
        "not-allowed-nodes": refused,
        **({"dependent-ha-resources": migration.together(service)} if service else {}),
    }


@endpoint("GET", "/nodes/{node}/capabilities/qemu/migration")
def capabilities(ctx: Context, params: dict[str, Any]) -> dict[str, int]:
    return {"has-dbus-vmstate": True}


def _register(sort: Sort) -> None:
    kind = sort.kind

    @endpoint("POST", f"/nodes/{{node}}/{kind}/{{vmid}}/migrate")
    def migrate(ctx: Context, params: dict[str, Any]) -> str:
        vmid, target = str(params["vmid"]), params["target"]
        if target == ctx.node:
            raise bad_parameters({"target": "target is local node."})
        if target not in pvefiles.node_names():
            raise Failure(f"no such cluster node '{target}'")
        current = guests.read(ctx.node, vmid, kind).current
        running = guests.running(vmid)
        if sort is MACHINE:
            configs.require_unlocked(sort, current)
            if running and not truth(params.get("online")):
                raise Failure("can't migrate running VM without --online")
        elif running and not (truth(params.get("online")) or truth(params.get("restart"))):
            raise Failure("can't migrate running container without --online or --restart")
        storages = params.get("targetstorage" if sort is MACHINE else "target-storage")
        if sort is MACHINE and not storages:
            for name in migration.unavailable_storages(storage.read(), current, target):
                raise Failure(f"storage '{name}' is not available on node '{target}'")
        if service := managed(sort, vmid):
            return tasks.start(ctx, "hamigrate", vmid, migration.ask_ha, service=service, target=target)
        arguments = {"of": kind, "node": ctx.node, "vmid": vmid, "target": target, "storages": storages}
        disks = truth(params.get("with-local-disks"))
        return tasks.start(
            ctx,
            "qmigrate" if sort is MACHINE else "vzmigrate",
            vmid,
            migration.migrate,
            running=running,
            with_disks=disks,
            **arguments,
        )


for _sort in configs.SORTS.values():
    _register(_sort)
