"""Clones, templates and volumes that move (PVE/API2/Qemu.pm, PVE/API2/LXC.pm)."""

from __future__ import annotations

from typing import Any

from .. import configs, copies, guests, identities, pvefiles, tasks, vmids
from ..configs import CONTAINER, MACHINE, Sort
from ..devices import Config
from ..errors import Failure, bad_parameters, not_implemented
from ..registry import Context, endpoint
from ..storage import config as storage
from ..text import truth
from .guest import TASKS


def _require_free(sort: Sort, new: str) -> None:
    known = pvefiles.guests().get(new)
    if known and sort is MACHINE:
        raise Failure(f"unable to create VM {new}: config file already exists")
    if known:
        raise Failure(f"{configs.SORTS[known['type']].title} {new} already exists on node '{known['node']}'")


def _require_shared(sort: Sort, source: Config, target: str) -> None:
    sections = storage.read()
    volumes = [str(value) for key, value in source.items() if sort.volume.fullmatch(key)]
    local = [one for one in volumes if not truth(sections.ids.get(one.partition(":")[0], {}).get("shared"))]
    if any(":" in one.partition(",")[0] for one in local):
        raise Failure(f"can't clone {sort.title} to node '{target}' ({sort.title} uses local storage)")


def _require_storage(name: str, node: str, target: str) -> None:
    section = storage.get(storage.read(), name)
    for one in (node, target):
        if not storage.on_node(section, one):
            raise Failure(f"storage '{name}' is not available on node '{one}'")
    if target != node and not truth(section.get("shared")):
        raise Failure(f"can't clone to non-shared storage '{name}'")


def _require_linked_clones(sort: Sort, source: Config) -> None:
    for key, volid in copies.unlinkable(sort.kind, source).items():
        if sort is CONTAINER:
            raise Failure(f"Linked clone feature for '{volid}' is not available")
        if key != "tpmstate0":
            raise Failure(f"Linked clone feature is not supported for '{volid}' ({key})")


def _register(sort: Sort) -> None:
    kind, task = sort.kind, TASKS[sort.kind]
    one = f"/nodes/{{node}}/{kind}/{{vmid}}"
    title = {"qemu": "name", "lxc": "hostname"}[kind]

    @endpoint("POST", f"{one}/clone")
    def clone(ctx: Context, params: dict[str, Any]) -> str:
        vmid, new, target = str(params["vmid"]), str(params["newid"]), params.get("target") or ctx.node
        if params.get("storage"):
            _require_storage(params["storage"], ctx.node, target)
        guest = guests.read(ctx.node, vmid, kind)
        configs.require_unlocked(sort, guest.current)
        snapshot = params.get("snapname")
        if snapshot and snapshot not in guest.snapshots:
            raise Failure(f"snapshot '{snapshot}' does not exist")
        full = truth(params.get("full", not truth(guest.current.get("template"))))
        for name in ("storage", "format"):
            if params.get(name) and not full:
                raise Failure(f"parameter '{name}' not allowed for linked clones")
        if sort is CONTAINER:
            _require_free(sort, new)
        if sort is CONTAINER and full and not snapshot and guests.running(vmid):
            raise Failure("Full clone of a running container is only possible from a snapshot")
        if not full:
            _require_linked_clones(sort, guest.current)
        if target != ctx.node:
            # of a container, only the storage of the copy counts
            if sort is MACHINE or not params.get("storage"):
                _require_shared(sort, guest.current, target)
            identities.require_support(target)
        vmids.take(new)
        _require_free(sort, new)
        return tasks.start(
            ctx,
            f"{task}clone",
            vmid,
            copies.clone,
            of=kind,
            node=ctx.node,
            vmid=vmid,
            new=new,
            target=target,
            changes={key: params[key] for key in (title, "description") if params.get(key)},
            pool=params.get("pool"),
            storage=params.get("storage"),
            form=params.get("format"),
            snapshot=snapshot,
            full=full,
        )

    @endpoint("POST", f"{one}/template")
    def template(ctx: Context, params: dict[str, Any]) -> str | None:
        vmid = str(params["vmid"])
        guest = guests.read(ctx.node, vmid, kind)
        configs.require_unlocked(sort, guest.current)
        if guest.snapshots:
            raise Failure(f"unable to create template, because {sort.title} contains snapshots")
        if truth(guest.current.get("template")):
            raise Failure("you can't convert a template to a template")
        if guests.running(vmid):
            raise Failure(
                f"you can't convert a {sort.title} to template if {'VM' if sort is MACHINE else 'the CT'} is running"
            )
        upid = tasks.start(ctx, f"{task}template", vmid, copies.template, of=kind, node=ctx.node, vmid=vmid)
        # that of a container is not told
        return upid if sort is MACHINE else None

    def move(ctx: Context, params: dict[str, Any], slot: str) -> str:
        vmid, to, form = str(params["vmid"]), params.get("storage"), params.get("format")
        if params.get("target-vmid") or not to:
            raise not_implemented("POST", f"/nodes/{ctx.node}/{kind}/{vmid} to another guest")
        guest = guests.read(ctx.node, vmid, kind)
        configs.require_unlocked(sort, guest.current)
        if sort is CONTAINER and guests.running(vmid):
            raise Failure("cannot move volumes of a running container")
        if slot not in guest.current:
            raise Failure(f"disk '{slot}' does not exist")
        value = str(guest.current[slot])
        if "media=cdrom" in value and "-cloudinit" not in value:
            raise Failure("you can't move a cdrom")
        volid = value.partition(",")[0]
        if sort is MACHINE and volid.partition(":")[0] == to and (not form or volid.endswith(f".{form}")):
            raise Failure("you can't move to the same storage with same format")
        if sort.content[0] not in storage.get(storage.read(), to)["content"]:
            raise bad_parameters({"storage": f"storage '{to}' does not support {sort.content[1]}"})
        delete = truth(params.get("delete"))
        if delete and any(volid in str(value) for one in guest.snapshots.values() for value in one.values()):
            what = "disk" if sort is MACHINE else "volume"
            raise Failure(f"you can't move a {what} with snapshots and delete the source")
        arguments = {"of": kind, "node": ctx.node, "vmid": vmid, "slot": slot, "storage": to, "form": form}
        name = "qmmove" if sort is MACHINE else "move_volume"
        return tasks.start(ctx, name, vmid, copies.move, delete=delete, **arguments)

    if sort is MACHINE:

        @endpoint("POST", f"{one}/move_disk")
        def move_disk(ctx: Context, params: dict[str, Any]) -> str:
            return move(ctx, params, params["disk"])

    else:

        @endpoint("POST", f"{one}/move_volume")
        def move_volume(ctx: Context, params: dict[str, Any]) -> str:
            return move(ctx, params, params["volume"])


for _sort in configs.SORTS.values():
    _register(_sort)
