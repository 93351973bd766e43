"""Disks that become directories for datastores (src/api2/node/disks/directory.rs, src/tools/disks/mod.rs)."""

from __future__ import annotations

from typing import Any

from pvestandin import mountunits, paths

from .. import kinds, tasks
from ..errors import bad_parameter, refused
from ..table import Context, endpoint

_DISKS = "/nodes/{node}/disks"
MOUNTS = "/mnt/datastore"


@endpoint("GET", f"{_DISKS}/directory")
def directories(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    return [
        {
            "unitfile": told["unitfile"],
            # with its leading slash, since 3.3
            "name": told["Where"].removeprefix(MOUNTS),
            "removable": False,
            "path": told["Where"],
            "device": told["What"],
            "filesystem": told.get("Type"),
            "options": told.get("Options"),
        }
        for told in mountunits.listed(MOUNTS)
    ]


@endpoint("POST", f"{_DISKS}/directory")
def make_directory(ctx: Context, params: dict[str, Any]) -> str:
    name, kind = params["name"], params.get("filesystem", "ext4")
    disk, place = paths.at(f"/dev/{params['disk']}"), paths.at(f"{MOUNTS}/{name}")
    if params.get("add-datastore") or params.get("removable-datastore"):
        raise bad_parameter("add-datastore", "the stand-in makes directories only")
    if not disk.exists():
        raise refused(f"no such disk '{params['disk']}'")
    if mountunits.used(disk):
        raise refused(f"disk '{params['disk']}' is already in use.")
    if place.is_mount():
        raise refused(f"path {str(place)!r} already exists and is mountpoint")
    if place.exists() and any(place.iterdir()):
        raise refused(f"path {str(place)!r} already exists and is not empty")

    def work(worker: tasks.Worker) -> None:
        worker.log(f"create datastore '{name}' on disk {params['disk']}")
        mountunits.create(disk, f"{MOUNTS}/{name}", kind, f"Mount datatstore '{name}' under '{MOUNTS}/{name}'")

    return tasks.start(ctx, "dircreate", name, work)


@endpoint("DELETE", f"{_DISKS}/directory/{{name}}")
def forget_directory(ctx: Context, params: dict[str, Any]) -> None:
    path = f"{MOUNTS}/{params['name']}"
    for store, data in kinds.DATASTORE.read().all("datastore").items():
        if data["path"] == path:
            raise refused(f"Can't remove '{path}' since it's required by datastore '{store}'")
    unit = mountunits.unit(path)
    mountunits.run("systemctl", "disable", unit.name)
    unit.unlink()
    mountunits.run("umount", path)


@endpoint("GET", f"{_DISKS}/zfs")
def pools(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    """No machine of the rack has ZFS."""
    return []
