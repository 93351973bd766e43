"""/nodes/{node}/{qemu,lxc}/{vmid}/snapshot (PVE/API2/Qemu.pm, PVE/API2/LXC/Snapshot.pm)."""

from __future__ import annotations

from typing import Any

from .. import configs, copies, guests, pvefiles, snapshots, tasks
from ..configs import Sort
from ..errors import Failure
from ..registry import Context, endpoint
from ..text import truth
from .guest import TASKS

_RESERVED = {"qemu": ("current", "pending"), "lxc": ("current", "vzdump")}


def _register(sort: Sort) -> None:
    kind, task = sort.kind, TASKS[sort.kind]
    all_of_one = f"/nodes/{{node}}/{kind}/{{vmid}}/snapshot"
    one = f"{all_of_one}/{{snapname}}"

    def begin(ctx: Context, params: dict[str, Any], what: str, work: Any, **more: Any) -> str:
        vmid = str(params["vmid"])
        arguments = {"of": kind, "node": ctx.node, "vmid": vmid, "name": params["snapname"], **more}
        return tasks.start(ctx, f"{task}{what}", vmid, work, **arguments)

    @endpoint("GET", all_of_one)
    def index(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
        return snapshots.listed(kind, ctx.node, str(params["vmid"]))

    @endpoint("POST", all_of_one)
    def create(ctx: Context, params: dict[str, Any]) -> str:
        if params["snapname"] in _RESERVED[kind]:
            raise Failure(f"unable to use snapshot name '{params['snapname']}' (reserved name)")
        about = {"description": params.get("description"), "vmstate": truth(params.get("vmstate"))}
        return begin(ctx, params, "snapshot", snapshots.create, **about)

    @endpoint("GET", f"/nodes/{{node}}/{kind}/{{vmid}}/feature")
    def feature(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
        settings = guests.read(ctx.node, params["vmid"], kind).current
        possible = {
            "snapshot": snapshots.possible(sort, settings),
            "clone": not copies.unlinkable(kind, settings),
            "copy": True,
        }
        nodes = {"nodes": pvefiles.node_names()} if kind == "qemu" else {}
        return {"hasFeature": int(possible[params["feature"]]), **nodes}

    @endpoint("GET", one)
    def subdirectories(ctx: Context, params: dict[str, Any]) -> list[dict[str, str]]:
        return [{"cmd": "rollback"}, {"cmd": "config"}]

    @endpoint("DELETE", one)
    def delete(ctx: Context, params: dict[str, Any]) -> str:
        return begin(ctx, params, "delsnapshot", snapshots.delete)

    @endpoint("POST", f"{one}/rollback")
    def rollback(ctx: Context, params: dict[str, Any]) -> str:
        return begin(ctx, params, "rollback", snapshots.rollback, start=truth(params.get("start")))

    @endpoint("GET", f"{one}/config")
    def read(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
        known = guests.read(ctx.node, params["vmid"], kind).snapshots
        if params["snapname"] not in known:
            raise Failure(f"snapshot '{params['snapname']}' does not exist")
        return known[params["snapname"]]

    @endpoint("PUT", f"{one}/config")
    def update(ctx: Context, params: dict[str, Any]) -> None:
        if params.get("description") is not None:
            snapshots.describe(kind, ctx.node, str(params["vmid"]), params["snapname"], params["description"])


for _sort in configs.SORTS.values():
    _register(_sort)
