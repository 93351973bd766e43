# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A storage whose server, LUN, pool or kernel driver is missing becomes a directory with the same name and content."""

from __future__ import annotations

import re
from collections.abc import Iterator

from pve_rehearsal.rehearsal.model import Host
from pve_rehearsal.rehearsal.replacements import backups, entries, images
from pve_rehearsal.rehearsal.replacements.datasets import keep_datasets
from pve_rehearsal.rehearsal.replacements.draft import Draft, Item, as_list, is_on, spelled, texts, without

DEFINITIONS = "pve_storage_definitions"
ROOT = "/srv/rehearsal"
_GUESTS = ["images", "rootdir"]
_EVERYTHING = [*_GUESTS, "vztmpl", "iso", "backup", "snippets"]
# By type: the options that Proxmox never changes, and the default content (the plugins in PVE/Storage)
_TYPES = {
    "btrfs": ("path", _GUESTS),
    "cephfs": ("", ["backup"]),
    "cifs": ("server share", ["images"]),
    "esxi": ("", ["import"]),
    "glusterfs": ("volume", ["images"]),
    "iscsi": ("portal target", ["images"]),
    "iscsidirect": ("portal target", ["images"]),
    "lvm": ("vgname", ["images"]),
    "lvmthin": ("vgname thinpool", _GUESTS),
    "nfs": ("server export", ["images"]),
    "pbs": ("server datastore", ["backup"]),
    "rbd": ("", ["images"]),
    "zfs": ("portal target pool", ["images"]),
    "zfspool": ("pool", _GUESTS),
}
_LOCAL = ("btrfs", "lvm", "lvmthin", "zfspool")
_KEPT = ("nodes", "disable", "shared", "prune_backups", "max_protected_backups", "maxfiles", "bwlimit", "recreate")
_INSTALLER: dict[str, Item] = {
    "local-lvm": {"type": "lvmthin", "vgname": "pve", "thinpool": "data"},
    "local-zfs": {"type": "zfspool", "pool": "rpool/data"},
    "local-btrfs": {"type": "btrfs", "path": "/var/lib/pve/local-btrfs", "content": _EVERYTHING},
}


def replace(draft: Draft) -> None:
    listed = {str(one["storage"]): one for one in draft.items(DEFINITIONS)}
    implied = {str(one["storage"]): (variable, one) for variable, one in _implied(draft, set(listed))}
    result, without_zfs = [], set()
    for name in dict.fromkeys([*listed, *implied]):
        variable, base = implied.get(name, (DEFINITIONS, {}))
        storage = base | spelled(listed.get(name, {}))
        if storage.get("type") in _TYPES and (base or not _works(draft, storage)):
            result.append(_directory(storage))
            draft.note(variable, f"{name} ({storage['type']}) is a directory")
            without_zfs |= {name} if storage["type"] == "zfspool" else set()
        else:
            result.append(_unmounted(draft, base | listed.get(name, {})))
    _define(draft, result)
    _leave_out_datasets_and_logins(draft)
    _leave_out(draft)
    local = {str(guest.vmid) for guest in entries.every(draft) if entries.storages(draft, guest) & without_zfs}
    draft.edit(
        "pve_datacenter_replication_jobs",
        lambda job: (
            (None, f"{job['id']} is left out, because only ZFS can replicate")
            if str(job["id"]).partition("-")[0] in local
            else None
        ),
    )


def _define(draft: Draft, storages: list[Item]) -> None:
    if storages == draft.items(DEFINITIONS):
        return
    if draft.get(DEFINITIONS) is None:
        # Without a list, the state had no effect
        draft.set("pve_storage_state", "merged")
    draft.set(DEFINITIONS, storages)


def _is_possible(draft: Draft, local: Item) -> bool:
    return not draft.container or local.get("type") == "ext4"


def _leave_out(draft: Draft) -> None:
    """The items that have become definitions. They have their notes already."""
    draft.edit("pve_storage_local", lambda one: None if _is_possible(draft, one) else (None, ""))
    draft.edit("pve_backup_storages", lambda one: (None, "") if backups.is_external(draft, one) else None)
    consents = ("pve_storage_allow_import", "pve_storage_force_import", "pve_storage_allow_extend")
    for variable in ("pve_storage_shared", "pve_ceph_external", *(consents if draft.container else ())):
        draft.edit(variable, lambda one: (None, ""))


def _leave_out_datasets_and_logins(draft: Draft) -> None:
    """The twin has only the pools that the inventory creates, and no SAN."""
    local = [one for one in draft.host.values.get("pve_storage_local", ()) if _is_possible(draft, one)]
    keep_datasets(draft, "pve_storage_datasets", {one["name"] for one in local if one["type"] == "zfs"})
    draft.edit("pve_storage_iscsi_logins", lambda one: (None, f"the login to {one['target']} is left out"))


def _on_disks(draft: Draft) -> Iterator[tuple[Host, Item]]:
    return ((host, one) for host in draft.cluster for one in host.values.get("pve_storage_local", ()))


def _implied(draft: Draft, listed: set[str]) -> Iterator[tuple[str, Item]]:
    """(variable, definition) of the missing storages that other variables or Proxmox's installer would define."""
    impossible = [(host, one) for host, one in _on_disks(draft) if not _is_possible(draft, one)]
    for _host, local in impossible:
        name = local["name"]
        nodes = sorted(host.values["pve_host_name"] for host, one in impossible if one["name"] == name)
        kinds: dict[str, Item] = {
            "zfs": {"type": "zfspool", "pool": name},
            "lvm": {"type": "lvm", "vgname": name, "content": _GUESTS},
            "lvmthin": {"type": "lvmthin", "vgname": name, "thinpool": name},
            "btrfs": {"type": "btrfs", "path": f"/mnt/pve/{name}", "content": _EVERYTHING},
            "xfs": {"type": "dir", "path": f"/mnt/pve/{name}", "content": _EVERYTHING},
        }
        if local["type"] == "xfs":
            draft.note("pve_storage_local", f"{name} (xfs) is a directory")
        yield "pve_storage_local", {"storage": name, "nodes": nodes, **kinds[local["type"]]}
    for lun in draft.items("pve_storage_shared"):
        group = {"type": "lvm", "vgname": lun.get("vgname") or lun["name"], "shared": True, "content": _GUESTS}
        yield "pve_storage_shared", {"storage": lun["name"], **group}
    for external in draft.items("pve_ceph_external"):
        yield "pve_ceph_external", external
    for storage in draft.items("pve_backup_storages"):
        if backups.is_external(draft, storage):
            yield "pve_backup_storages", {"type": "pbs", "server": storage["host"], **storage}
    used = set(texts([draft.get(one) for one in ("pve_access_pools", "pve_backup_jobs", "pve_guest_images")]))
    used = used.union(*(entries.storages(draft, guest) for guest in entries.every(draft) if not guest.absent))
    if images.STORAGE in used:
        templates = {"type": "dir", "path": f"{ROOT}/{images.STORAGE}", "content": ["vztmpl"]}
        yield DEFINITIONS, {"storage": images.STORAGE, **templates}
    # A real run removes those of the installer that are not listed
    exclusive = draft.get("pve_storage_state") == "overridden" and draft.get(DEFINITIONS) is not None
    own = {one["name"] for _host, one in _on_disks(draft)}
    untyped = {one["storage"] for one in draft.items(DEFINITIONS) if not one.get("type")}
    for name, storage in _INSTALLER.items():
        if name not in own and (name in untyped or (name in used - listed and not exclusive)):
            yield DEFINITIONS, {"storage": name, **storage}


def _works(draft: Draft, storage: Item) -> bool:
    """Whether the inventory creates on the twin what a definition refers to."""
    kind = storage["type"]
    if kind in ("rbd", "cephfs"):
        return bool(draft.get("pve_ceph_mons")) and not storage.get("monhost")
    if kind not in _LOCAL or draft.container:
        return False
    name = str(storage.get("pool") or storage.get("vgname") or storage.get("path") or storage["storage"])
    return name.removeprefix("/mnt/pve/").partition("/")[0] in {one["name"] for _host, one in _on_disks(draft)}


def _directory(storage: Item) -> Item:
    """Its path tells what Proxmox never changes, so a newer inventory that changes this is refused on the twin, too."""
    fixed, default = _TYPES[storage["type"]]
    origin = " ".join([storage["type"], *(str(storage.get(option) or "") for option in fixed.split())])
    return {
        "storage": storage["storage"],
        "type": "dir",
        "path": f"{ROOT}/{storage['storage']}/{'-'.join(re.findall(r'[A-Za-z0-9_.]+', origin))}",
        "content": [one for one in as_list(storage.get("content")) if one != "none"] or default,
        **{option: storage[option] for option in _KEPT if option in storage},
        **({} if storage["type"] in _LOCAL else {"shared": True}),
    }


def _unmounted(draft: Draft, storage: Item) -> Item:
    """A directory that somebody has created or mounted on the real nodes."""
    options = spelled(storage)
    mounted = str(options.get("is_mountpoint") or "no").lower() not in ("no", "0", "off", "false")
    existing = any(options.get(one) is not None and not is_on(options[one]) for one in ("mkdir", "create_base_path"))
    made = [f"/mnt/pve/{one['name']}/" for _host, one in _on_disks(draft) if _is_possible(draft, one)]
    path = options.get("path") or f"/mnt/pve/{storage['storage']}"
    if not (mounted or existing) or f"{path}/".startswith(tuple(made)):
        return storage
    draft.note(DEFINITIONS, f"{storage['storage']} is created on the system disk")
    return without(storage, "is_mountpoint", "mkdir", "create_base_path")
