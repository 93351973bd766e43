"""What each storage type may have, for 8.4 to 9.3 (the plugins under PVE/Storage/ in pve-storage 8.3 and 9.1)."""

from __future__ import annotations

from dataclasses import dataclass
from functools import lru_cache

from .. import paths
from ..section import FIXED, FIXED_OPTIONAL, OPTIONAL, REQUIRED, Option

_ALWAYS = "nodes disable content"
_FILES = "format mkdir create-base-path create-subdirs preallocation prune-backups max-protected-backups"
_ALL_CONTENT = "images rootdir vztmpl iso backup snippets import"


@dataclass(frozen=True)
class StorageType:
    """`content` are the valid content types, `default` those of a definition without any."""

    options: dict[str, Option]
    content: frozenset[str]
    default: tuple[str, ...]
    formats: tuple[str, ...]
    secrets: tuple[str, ...]
    shared: bool
    """The same for all nodes by its nature."""
    own_path: bool
    """It is mounted below /mnt/pve unless a path is given."""


# name: (fixed, required, optional, valid content, default content)
_TYPES: dict[str, tuple[str, str, str, str, str]] = {
    "btrfs": ("path", "", f"{_FILES} is_mountpoint nocow shared", f"{_ALL_CONTENT} none", "images rootdir"),
    "cephfs": (
        "path",
        "",
        "bwlimit content-dirs create-base-path create-subdirs format fs-name fuse keyring "
        "max-protected-backups mkdir monhost options prune-backups subdir username",
        "vztmpl iso backup snippets import",
        "backup",
    ),
    "cifs": (
        "path server share",
        "",
        f"{_FILES} bwlimit content-dirs domain options password smbversion subdir username",
        _ALL_CONTENT,
        "images",
    ),
    "dir": (
        "path",
        "",
        f"{_FILES} bwlimit content-dirs is_mountpoint shared",
        f"{_ALL_CONTENT} none",
        "images rootdir",
    ),
    "esxi": ("", "server username", "password port shared skip-cert-verification", "import", "import"),
    "glusterfs": (
        "path volume",
        "",
        f"{_FILES} bwlimit server server2 transport",
        "images vztmpl iso backup snippets import",
        "images",
    ),
    "iscsi": ("portal target", "", "bwlimit", "images none", "images"),
    "iscsidirect": ("portal target", "", "bwlimit", "images none", "images"),
    "lvm": ("vgname", "", "bwlimit saferemove saferemove_throughput shared tagged_only", "images rootdir", "images"),
    "lvmthin": ("thinpool vgname", "", "bwlimit", "images rootdir", "images rootdir"),
    "nvmeof": ("subsysnqn", "portals", "bwlimit fast-io-fail-tmo", "images none", "images"),
    "nfs": ("path server export", "", f"{_FILES} bwlimit content-dirs options", _ALL_CONTENT, "images"),
    "pbs": (
        "server datastore",
        "",
        "encryption-key fingerprint master-pubkey max-protected-backups namespace password port prune-backups username",
        "backup none",
        "backup",
    ),
    "rbd": ("", "", "bwlimit data-pool keyring krbd monhost namespace pool username", "images rootdir", "images"),
    "zfs": (
        "portal target pool blocksize iscsiprovider",
        "",
        "bwlimit comstar_hg comstar_tg lio_tpg nowritecache sparse",
        "images",
        "images",
    ),
    "zfspool": ("pool", "", "blocksize bwlimit mountpoint sparse", "images rootdir", "images rootdir"),
}
_FORMATS = {
    "dir": "raw qcow2 vmdk subvol",
    "btrfs": "raw subvol",
    "zfspool": "raw subvol",
    **dict.fromkeys(("nfs", "cifs", "glusterfs", "esxi"), "raw qcow2 vmdk"),
}
_SECRETS = {
    "cifs": ("password",),
    "esxi": ("password",),
    "cephfs": ("keyring",),
    "rbd": ("keyring",),
    "pbs": ("encryption-key", "master-pubkey", "password"),
}
_SHARED = {"iscsi", "nfs", "cifs", "rbd", "cephfs", "iscsidirect", "zfs", "pbs", "glusterfs", "nvmeof"}
_OWN_PATH = {"nfs", "cifs", "cephfs", "glusterfs"}
_NEW_IN_9_3 = {
    "esxi": {"server": FIXED},
    "iscsi": {"managed-multipath": OPTIONAL},
    "lvm": {"on-volume-remove": OPTIONAL},
}
_PRUNED_8 = ("dir", "btrfs", "nfs", "cifs", "cephfs", "glusterfs", "pbs")


def storage_types() -> dict[str, StorageType]:
    """The types of the node's release."""
    return _storage_types(*paths.release())


@lru_cache(maxsize=4)
def _storage_types(major: int, minor: int) -> dict[str, StorageType]:
    types: dict[str, StorageType] = {}
    for name, (fixed, required, optional, content, default) in _TYPES.items():
        if (name == "glusterfs" and major >= 9) or (name == "nvmeof" and (major, minor) < (9, 3)):
            continue
        options = {
            **dict.fromkeys(fixed.split(), FIXED),
            **dict.fromkeys(required.split(), REQUIRED),
            **dict.fromkeys(f"{_ALWAYS} {optional}".split(), OPTIONAL),
        }
        if (major, minor) >= (9, 3):
            options |= _NEW_IN_9_3.get(name, {})
        if name == "lvm":
            options["base"] = FIXED_OPTIONAL
        options |= _new_in_9(name) if major >= 9 else _only_in_8(name)
        images = "raw qcow2" if name == "lvm" and major >= 9 else _FORMATS.get(name, "raw")
        types[name] = StorageType(
            options,
            frozenset(content.split()),
            tuple(default.split()),
            tuple(images.split()),
            _SECRETS.get(name, ()),
            name in _SHARED,
            name in _OWN_PATH,
        )
    return types


def _new_in_9(name: str) -> dict[str, Option]:
    if name in ("dir", "nfs", "cifs"):
        return {"snapshot-as-volume-chain": FIXED_OPTIONAL}
    if name == "lvm":
        return {"snapshot-as-volume-chain": OPTIONAL, "saferemove-stepsize": OPTIONAL}
    return {"zfs-base-path": OPTIONAL} if name == "zfs" else {}


def _only_in_8(name: str) -> dict[str, Option]:
    return {"maxfiles": OPTIONAL} if name in _PRUNED_8 else {}
