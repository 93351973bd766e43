"""Finds the storage of a backup, and checks who may use it (PVE/Storage.pm)."""

from __future__ import annotations

from .. import paths, schema
from ..errors import Failure
from ..formats import PROPERTY_FORMATS
from ..permissions import Permissions
from ..storage import config, probe
from ..storage.activation import enabled
from ..text import truth
from .directory import Directory
from .model import Keep, Store
from .server import Server


def get(storage: str, *, activate: bool = False) -> Store:
    section = enabled(storage)
    if activate or section.get("path"):
        probe.activate(storage, section)
    if section["type"] == "pbs":
        return Server(storage, section)
    if not section.get("path"):
        raise Failure(f"storage '{storage}' does not support backups")
    return Directory(storage, section)


def find(volid: str) -> tuple[Store, str]:
    """The storage and the name in it. The path of a file is accepted if it is in a storage."""
    if volid.startswith("/"):
        for storage, section in config.read().ids.items():
            if section.get("path") and Directory(storage, section).path == paths.at(volid).parent:
                return get(storage), f"backup/{paths.at(volid).name}"
        raise Failure(f"can't find file '{volid}'")
    storage, colon, name = volid.partition(":")
    if not colon:
        raise Failure(f"unable to parse volume ID '{volid}'")
    return get(storage), name


def check_access(user: str, volid: str, vmid: str | None = None) -> None:
    """check_volume_access for a backup."""
    if volid.startswith("/") and user != "root@pam":
        raise Failure("Only root can pass arbitrary filesystem paths.")
    store, name = find(volid)
    if name.partition("/")[0] in ("iso", "vztmpl", "import", "snippets"):
        raise Failure(f"unable to use volume {volid} - content type needs to be 'backup'")
    owner, allowed, path = store.owner(name), Permissions(), f"/storage/{volid.partition(':')[0]}"
    if user == "root@pam" or allowed.allowed(user, path, ["Datastore.Allocate"]) or (owner and owner == vmid):
        return
    if not owner:
        raise Failure(f"missing privileges to access {volid}")
    allowed.check(user, path, ["Datastore.AllocateSpace"])
    allowed.check(user, f"/vms/{owner}", ["VM.Backup"])


def retention(text: str) -> Keep:
    found = schema.parse_property_string(PROPERTY_FORMATS["prune-backups"], text)
    keep = {rule: int(truth(count) if rule == "keep-all" else count) for rule, count in found.items()}
    return keep if any(keep.values()) else {"keep-all": 1}
