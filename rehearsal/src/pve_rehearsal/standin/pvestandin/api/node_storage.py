"""/nodes/{node}/storage: what a node can do with the storages (PVE/API2/Storage/Status.pm)."""

from __future__ import annotations

from typing import Any

from .. import paths, pvefiles
from ..backups import stores
from ..errors import bad_parameters
from ..formats import VOLUME_TYPES
from ..permissions import Permissions
from ..registry import Context, endpoint
from ..section import Sections
from ..storage import activation, config, files, imports, probe, volumes
from ..storage.types import storage_types
from ..text import hash_order, split_list, truth

_SEEN = ["Datastore.Audit", "Datastore.AllocateSpace"]
_ONE = "/nodes/{node}/storage/{storage}"


@endpoint("GET", "/nodes/{node}/storage")
def index(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    sections, allowed = config.read(), Permissions()
    if params.get("storage") and params["storage"] not in sections.ids:
        raise bad_parameters({"storage": "No such storage."})
    answer = []
    for name in hash_order(sections.ids):
        if _shown(ctx, params, sections, name) and allowed.allowed(ctx.user, f"/storage/{name}", _SEEN, any_of=True):
            answer.append(_entry(sections, name, formats=truth(params.get("format"))))
    return answer


def _shown(ctx: Context, params: dict[str, Any], sections: Sections, name: str) -> bool:
    section = sections.ids[name]
    if params.get("storage") not in (None, name):
        return False
    wanted = set(split_list(params.get("content")))
    if wanted and not (wanted & section["content"] and config.enabled_here(section)):
        return False
    if truth(params.get("enabled")) and truth(section.get("disable")):
        return False
    target = params.get("target")
    if target and target not in (ctx.node, "localhost"):
        return truth(section.get("shared")) and config.on_node(section, ctx.node) and config.on_node(section, target)
    return True


def _entry(sections: Sections, name: str, *, formats: bool = False) -> dict[str, Any]:
    section = sections.ids[name]
    # the recorded answers have a volume group and a pool of Ceph that do not exist
    information = probe.information if section["type"] in ("lvm", "rbd") else _information
    entry = {**information(name, section), "storage": name}
    if entry["total"]:
        entry["used_fraction"] = entry["used"] / entry["total"]
    if formats and entry["enabled"]:
        known = storage_types()[section["type"]].formats
        entry["formats"] = {"supported": sorted(known), "default": section.get("format") or known[0]}
        if section["type"] in ("iscsi", "iscsidirect"):
            entry["select_existing"] = 1
    return entry


@endpoint("GET", _ONE)
def subdirectories(ctx: Context, params: dict[str, Any]) -> list[dict[str, str]]:
    return [
        {"subdir": name}
        for name in (
            "content",
            "download-url",
            "file-restore",
            "import-metadata",
            "prunebackups",
            "rrd",
            "rrddata",
            "status",
            "upload",
        )
    ]


@endpoint("GET", f"{_ONE}/status")
def status(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    sections = config.read()
    if params["storage"] not in sections.ids:
        raise bad_parameters({"storage": "No such storage."})
    return _information(params["storage"], sections.ids[params["storage"]])


def _information(name: str, section: dict[str, Any]) -> dict[str, Any]:
    found = probe.information(name, section)
    if not paths.is_machine() and section["type"] in ("lvm", "lvmthin", "rbd", "zfspool"):
        # in a directory, their volumes are only records, which they always take
        found["active"] = found["enabled"]
    return found


@endpoint("GET", f"{_ONE}/import-metadata")
def import_metadata(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    return imports.metadata(f"{params['storage']}:{params['volume']}")


@endpoint("GET", f"{_ONE}/content")
def content(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    name, kind = params["storage"], params.get("content")
    vmid = str(params["vmid"]) if params.get("vmid") is not None else None
    section = config.get(config.read(), name)
    found = [volume for one in ([kind] if kind else files.LISTED) for volume in files.listed(name, section, one)]
    allowed_types = {VOLUME_TYPES.get(one, one) for one in section["content"]}
    if wanted := allowed_types & {"images", "rootdir"} & ({kind} if kind else allowed_types):
        activation.enabled(name)
        if section["type"] == "dir":
            probe.activate(name, section)
        known = pvefiles.guests()
        # list_volumes of PVE/Storage/Plugin.pm: without a container of its VMID, a volume counts as an image
        for image in sorted(volumes.listed(name, section, vmid), key=lambda one: one["volid"].lower()):
            own = "rootdir" if known.get(str(image["vmid"]), {}).get("type") == "lxc" else "images"
            found += [{**image, "content": own}] if own in wanted else []
    if "backup" in section["content"] and kind in (None, "backup"):
        allowed = Permissions()
        backups = stores.get(name, activate=True).listed(vmid)
        found += [one for one in backups if _may_see(allowed, ctx.user, name, one.get("vmid"))]
    return [volume for volume in found if vmid in (None, str(volume.get("vmid")))]


def _may_see(allowed: Permissions, user: str, storage: str, vmid: int | None) -> bool:
    """Who may only audit a storage sees none of its backups (check_volume_access of PVE/Storage.pm)."""
    if allowed.allowed(user, f"/storage/{storage}", ["Datastore.Allocate"]):
        return True
    may_use = allowed.allowed(user, f"/storage/{storage}", ["Datastore.AllocateSpace"])
    return may_use and vmid is not None and allowed.allowed(user, f"/vms/{vmid}", ["VM.Backup"])
