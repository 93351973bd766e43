"""/nodes/{node}/disks: the list, wiping one, and storage on them (PVE/API2/Disks.pm, PVE/API2/Disks/*.pm)."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from .. import disks, mountunits, paths, tasks, volumes
from ..ceph import backend
from ..ceph import disks as wiping
from ..errors import Failure
from ..registry import Context, endpoint
from ..text import truth

MOUNTS = "/mnt/pve"


@endpoint("GET", "/nodes/{node}/disks")
def index(ctx: Context, params: dict[str, Any]) -> list[dict[str, str]]:
    return [{"name": name} for name in ("list", "initgpt", "smart", "lvm", "lvmthin", "directory", "wipedisk", "zfs")]


@endpoint("GET", "/nodes/{node}/disks/list")
def listed(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    found = disks.listed(smart=not truth(params.get("skipsmart")), partitions=truth(params.get("include-partitions")))
    return [disk for _name, disk in sorted(found.items()) if _wanted(disk, params.get("type"))]


@endpoint("PUT", "/nodes/{node}/disks/wipedisk")
def wipe(ctx: Context, params: dict[str, Any]) -> str:
    disk = wiping.verify(params["disk"])
    wiping.assert_free(disk)
    sparse = isinstance(backend.chosen(), backend.Raw)
    return tasks.start(ctx, "wipedisk", disk.rpartition("/")[2], wiping.wipe_task, path=disk, sparse=sparse)


@endpoint("GET", "/nodes/{node}/disks/directory")
def directories(ctx: Context, params: dict[str, Any]) -> list[dict[str, str]]:
    return [
        {
            "unitfile": told["unitfile"],
            "path": told["Where"],
            "device": told["What"],
            "type": told["Type"],
            "options": told["Options"],
        }
        for told in mountunits.listed(MOUNTS)
    ]


@endpoint("POST", "/nodes/{node}/disks/directory")
def make_directory(ctx: Context, params: dict[str, Any]) -> str:
    name, disk, path = params["name"], wiping.verify(params["device"]), f"{MOUNTS}/{params['name']}"
    _without_storage(params)
    if mountunits.used(paths.at(disk)):
        raise Failure(f"device '{disk}' is already in use")
    if mountunits.unit(path).exists():
        raise Failure(f"a systemd mount unit already exists: {mountunits.unit(path)}")
    return tasks.start(ctx, "dircreate", name, _make, name=name, disk=disk, filesystem=params.get("filesystem", "ext4"))


def _make(name: str, disk: str, filesystem: str) -> None:
    mountunits.create(paths.at(disk), f"{MOUNTS}/{name}", filesystem, f"Mount storage '{name}' under /mnt/pve")


@endpoint("GET", "/nodes/{node}/disks/lvm")
def volume_groups(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    return {"leaf": 0, "children": volumes.groups()}


@endpoint("POST", "/nodes/{node}/disks/lvm")
def make_group(ctx: Context, params: dict[str, Any]) -> str:
    return _on_volume(ctx, params, "lvmcreate", volumes.create_group)


@endpoint("GET", "/nodes/{node}/disks/lvmthin")
def thin_pools(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    return volumes.thin_pools()


@endpoint("POST", "/nodes/{node}/disks/lvmthin")
def make_thin_pool(ctx: Context, params: dict[str, Any]) -> str:
    return _on_volume(ctx, params, "lvmthincreate", volumes.create_thin_pool)


def _on_volume(ctx: Context, params: dict[str, Any], kind: str, work: Callable[..., None]) -> str:
    _without_storage(params)
    device = wiping.verify(params["device"])
    volumes.assert_unused(device)
    return tasks.start(ctx, kind, params["name"], work, name=params["name"], device=device)


@endpoint("GET", "/nodes/{node}/disks/zfs")
def pools(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    return volumes.pools()


@endpoint("GET", "/nodes/{node}/disks/zfs/{name}")
def pool(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    return volumes.pool(params["name"])


@endpoint("POST", "/nodes/{node}/disks/zfs")
def make_pool(ctx: Context, params: dict[str, Any]) -> str:
    name, level = params["name"], params["raidlevel"]
    _without_storage(params)
    devices = [wiping.verify(device) for device in params["devices"].split(",")]
    for device in devices:
        volumes.assert_unused(device)
    if any(one["name"] == name for one in volumes.pools()):
        raise Failure(f"pool '{name}' already exists on node '{ctx.node}'")
    known = disks.listed(smart=False)
    return tasks.start(
        ctx,
        "zfscreate",
        name,
        volumes.create_pool,
        name=name,
        level=level,
        devices=[known[device.removeprefix("/dev/")].get("by_id_link", device) for device in devices],
        draid=params.get("draid-config", ""),
        ashift=int(params.get("ashift", 12)),
        compression=params.get("compression", "on"),
    )


def _without_storage(params: dict[str, Any]) -> None:
    if truth(params.get("add_storage")):
        raise Failure("the stand-in does not add storages to the cluster")


def _wanted(disk: disks.Disk, kind: str | None) -> bool:
    used = disk.get("used")
    if kind == "journal_disks":
        free = not used or (used == "partitions" and disk["gpt"]) or used == "LVM"
        return int(disk["osdid"]) < 0 and bool(free)
    return not used if kind == "unused" else True
