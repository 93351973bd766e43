# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Storage definitions: every type of Proxmox VE 8.4 to 9.3, as each plugin of PVE::Storage declares it in options().

The API calls the path of network file systems fixed and required, and fills it in itself; here it is optional. What a
plugin has no use for is left out though the schema knows it: the format of CephFS, the authsupported of RBD.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import partial
from typing import Any

from ...api.permission_cache import once_granted
from ...apt import ceph_keys
from ...core.effects import DESTROYS, INTERRUPTS
from ...core.findings import Finding, Invalid
from ...definitions.kinds import (
    BOOL,
    BWLIMIT,
    DIRECTORIES,
    FINGERPRINT,
    HOSTS,
    INT,
    JSON,
    PATH,
    PRUNE,
    SET,
    SIZE,
    SWITCH,
    TEXT,
    properties,
    read_bool,
)
from ...definitions.resource import Field, Item, Reference, Resource, Variant
from ...guest_config import content_types
from ...resources import guest_references, in_use, retention
from ...resources.cluster import Node
from ...resources.secrets.places import (
    Place,
    identify_key,
    in_file,
    read_fingerprint,
    read_keyring,
    read_storage_password,
)
from ...resources.versions import on_all_nodes
from . import multipath, storage_bases, storage_keys, storage_mounts

# What each plugin of PVE::Storage declares in plugindata(). Anything else it drops with a warning in a log.
_FILES = ["images", "rootdir", "vztmpl", "iso", "backup", "snippets", "import"]
_DISKS = ["images", "rootdir"]
_LUNS = ["images", "none"]
_IMAGE_FILES = ["raw", "qcow2", "vmdk"]

_COMMON = "nodes disable content"
_DIRECTORY = "mkdir create-base-path create-subdirs prune-backups max-protected-backups maxfiles"
_MOUNTED = f"{_COMMON} path {_DIRECTORY} bwlimit"
_SHARED: dict[str, Any] = {"shared": True}

_LAST_8: dict[str, Any] = {"until": (9, 0)}
_FIRST_9: dict[str, Any] = {"since": (9, 0)}
_NVME_OF = (9, 2, 38)
# The first pve-manager that requires pve-storage 9.1.12
_ON_VOLUME_REMOVE = (9, 2, 29)
_HOST: dict[str, Any] = {
    "pattern": r"[A-Za-z0-9:]([A-Za-z0-9.:-]*[A-Za-z0-9:])?",
    "meaning": "an address or a host name",
}
_LVM_NAME: dict[str, Any] = {
    "pattern": r"[A-Za-z0-9][A-Za-z0-9_.-]*[A-Za-z0-9]",
    "meaning": "at least two letters, digits, '.', '-' and '_', beginning and ending with a letter or digit",
}
_ABSOLUTE: dict[str, Any] = {"pattern": r"/[^;()]+", "meaning": "an absolute path"}
# PBSPlugin.pm, activate_storage
_HIDDEN = "Cannot find datastore"


def _variant(content: Sequence[str], default: Sequence[str], **arguments: Any) -> Variant:
    parts = [part for part, whole in content_types.GENERIC.items() if whole in content]
    # a storage of whole LUNs cannot allocate room for a state
    parts = ["vm-vol"] if content == _LUNS else parts
    choices = {"content": [*content, *parts], **arguments.pop("choices", {})}
    return Variant(choices=choices, defaults={"content": sorted(default)}, **arguments)


_TYPES: dict[str | None, Variant] = {
    "btrfs": _variant(
        [*_FILES, "none"],
        _DISKS,
        required="path",
        fixed="path",
        optional=f"{_COMMON} shared {_DIRECTORY} format is_mountpoint nocow preallocation",
        choices={"format": ["raw", "subvol"]},
    ),
    "cephfs": _variant(
        ["vztmpl", "iso", "backup", "snippets", "import"],
        ["backup"],
        fixed="path",
        implied=_SHARED,
        optional=f"{_MOUNTED} content-dirs monhost subdir options username fuse keyring fs-name",
    ),
    "cifs": _variant(
        _FILES,
        ["images"],
        required="server share",
        fixed="server share path snapshot-as-volume-chain",
        optional=f"{_MOUNTED} content-dirs subdir options username password domain smbversion format preallocation"
        " snapshot-as-volume-chain",
        choices={"format": _IMAGE_FILES},
        implied=_SHARED,
    ),
    "dir": _variant(
        [*_FILES, "none"],
        _DISKS,
        required="path",
        fixed="path snapshot-as-volume-chain",
        optional=f"{_COMMON} shared {_DIRECTORY} content-dirs bwlimit format is_mountpoint preallocation"
        " snapshot-as-volume-chain",
        choices={"format": [*_IMAGE_FILES, "subvol"]},
    ),
    "esxi": _variant(
        ["import"],
        ["import"],
        required="server username",
        at_creation="password",
        optional=f"{_COMMON} shared password skip-cert-verification port",
        # pve-storage 9.1.21
        fixed_since={"server": (9, 2, 34)},
    ),
    "glusterfs": _variant(
        [one for one in _FILES if one != "rootdir"],
        ["images"],
        required="volume",
        fixed="volume path",
        optional=f"{_MOUNTED} server server2 transport format preallocation",
        choices={"format": _IMAGE_FILES},
        implied=_SHARED,
        until=(9, 0),
    ),
    "iscsi": _variant(
        _LUNS,
        ["images"],
        required="portal target",
        fixed="portal target",
        optional=f"{_COMMON} bwlimit managed-multipath",
        implied=_SHARED,
    ),
    "iscsidirect": _variant(
        _LUNS,
        ["images"],
        required="portal target",
        fixed="portal target",
        optional=f"{_COMMON} bwlimit",
        implied=_SHARED,
    ),
    "lvm": _variant(
        _DISKS,
        ["images"],
        required="vgname",
        fixed="vgname base",
        optional=f"{_COMMON} shared base saferemove saferemove-stepsize saferemove_throughput tagged_only bwlimit"
        " snapshot-as-volume-chain on-volume-remove",
    ),
    "lvmthin": _variant(
        _DISKS,
        _DISKS,
        required="vgname thinpool",
        fixed="vgname thinpool",
        optional=f"{_COMMON} bwlimit",
    ),
    "nfs": _variant(
        _FILES,
        ["images"],
        required="server export",
        fixed="server export path snapshot-as-volume-chain",
        optional=f"{_MOUNTED} content-dirs options format preallocation snapshot-as-volume-chain",
        choices={"format": _IMAGE_FILES},
        implied=_SHARED,
    ),
    "nvmeof": _variant(
        _LUNS,
        ["images"],
        required="subsysnqn portals",
        fixed="subsysnqn",
        optional=f"{_COMMON} fast-io-fail-tmo bwlimit",
        implied=_SHARED,
        since=_NVME_OF,
    ),
    "pbs": _variant(
        ["backup", "none"],
        ["backup"],
        required="server datastore",
        fixed="server datastore",
        optional=f"{_COMMON} namespace port username password encryption-key master-pubkey fingerprint"
        " prune-backups max-protected-backups maxfiles",
        implied=_SHARED,
    ),
    "rbd": _variant(
        _DISKS,
        ["images"],
        optional=f"{_COMMON} monhost pool data-pool namespace username krbd keyring bwlimit",
        implied=_SHARED,
    ),
    "zfs": _variant(
        ["images"],
        ["images"],
        required="portal target pool blocksize iscsiprovider",
        fixed="portal target pool blocksize iscsiprovider",
        optional=f"{_COMMON} nowritecache sparse comstar_hg comstar_tg lio_tpg bwlimit zfs-base-path",
        implied=_SHARED,
        lookalike=("zfspool", "a pool of the node itself"),
    ),
    "zfspool": _variant(
        _DISKS,
        _DISKS,
        required="pool",
        fixed="pool",
        optional=f"{_COMMON} blocksize sparse bwlimit mountpoint",
    ),
}


class Storage(Resource):
    name = "storage"
    plural = "storage definitions"
    module = "storage"
    runner = "backups.storage_run.StorageModule"
    variable = "pve_storage_definitions"
    outlives = "its data stays"
    essentials = {
        "server": "server {}",
        "export": "export {}",
        "path": "path {}",
        "datastore": "datastore {}",
        "content": "content {}",
        "nodes": ("on {}", "on all nodes"),
        "prune_backups": "retention {}",
    }
    state_variable = "pve_storage_state"
    peers = ("pve_storages",)
    description = (
        "Creates, changes and removes storage definitions of a Proxmox VE cluster.",
        "Removing a definition never deletes data. It only deletes the credentials and keys that Proxmox stores for it.",
    )
    notes = (
        "Proxmox connects to NFS, CIFS, iSCSI and PBS servers when it creates a definition, unless the storage is disabled or"
        " restricted to other nodes. If the server does not answer, the definition is not created.",
        "O(state=overridden) also removes what the installer defined, such as C(local-lvm) or C(local-zfs), unless it is"
        " listed. It keeps storages that a guest uses, with a warning.",
        "On a node, a recreated storage of the type C(pbs) keeps its password and its keys.",
        "The storage C(local) always exists, on every node.",
        "The module refuses a change of O(config[].prune_backups) or O(config[].nodes) after which backup jobs would remove"
        " each other's backups, or leave guests out.",
        retention.NOTE,
    )
    examples = """
- name: Create storages
  baremetal.proxmox.storage:
    config:
      - storage: local
        content: [iso, vztmpl, backup, import]
      - storage: nas
        type: nfs
        server: 10.0.10.9
        export: /srv/pve
        content: [backup, iso]
        prune_backups: {keep_daily: 7, keep_weekly: 4}
      - storage: pbs
        type: pbs
        server: 10.0.10.8
        datastore: rack1
        username: backup@pbs
        password: "{{ vault_pbs_password }}"
        fingerprint: "{{ pbs_fingerprint }}"

- name: Change the export, which requires a new definition
  baremetal.proxmox.storage:
    config:
      - {storage: nas, type: nfs, server: 10.0.10.10, export: /srv/pve, recreate: true}

- name: Allow all nodes again
  baremetal.proxmox.storage:
    config:
      - {storage: nas, nodes: null}

- name: Remove a storage but keep its data
  baremetal.proxmox.storage:
    config:
      - storage: nas
    state: deleted

- name: Gather all storages
  baremetal.proxmox.storage:
    state: gathered
  register: storages
"""

    path = "/storage"
    key = Field(
        "storage",
        "Storage ID.",
        pattern=r"[A-Za-z][A-Za-z0-9_.-]*[A-Za-z0-9]",
        meaning="a storage ID (letters, digits, '-', '_' and '.', at least two characters)",
    )
    discriminator = Field("type", ["Storage type. Required to create a storage."], choices=sorted(map(str, _TYPES)))
    variants = _TYPES
    fields = (
        Field(
            "content",
            "Content types that can be stored: V(images) (VM disks), V(rootdir) (container volumes), V(vztmpl) (container"
            " templates), V(iso), V(backup), V(snippets) and V(import). V(none) disables them all. Proxmox VE 9.3 also supports"
            " V(vm-vol) and V(vm-state), which together are equivalent to V(images), and V(ct-vol) for container volumes.",
            SET,
            choices=[*_FILES, "none", *content_types.GENERIC],
        ),
        Field("nodes", "Nodes that can use the storage. All nodes if unset or empty.", SET, Node),
        Field("disable", "Keep the storage definition, but disable the storage.", BOOL, default=False),
        Field(
            "shared",
            "Mark the storage as having the same content on all nodes. This option does not share the storage. It only tells"
            " Proxmox that the storage is already shared.",
            BOOL,
            default=False,
        ),
        Field(
            "path",
            "Directory of the storage. Proxmox mounts network storages at C(/mnt/pve/STORAGE) by default.",
            PATH,
            generated=True,
            **_ABSOLUTE,
        ),
        Field("server", "Address or host name of the server.", **_HOST),
        Field("server2", "Address or host name of the backup volfile server.", along="server", **_HOST, **_LAST_8),
        Field("volume", "GlusterFS volume.", **_LAST_8),
        Field("transport", "GlusterFS transport.", choices=["tcp", "rdma", "unix"], **_LAST_8),
        Field("export", "NFS export path.", **_ABSOLUTE),
        Field("share", "Name of the CIFS share."),
        Field("subdir", "Subdirectory to mount instead of the root of the share or file system.", **_ABSOLUTE),
        Field(
            "options",
            "Mount options, separated by commas.",
            pattern=r"\S+",
            meaning="options separated by commas, without spaces",
        ),
        Field("domain", "Windows domain of the CIFS user."),
        Field(
            "smbversion",
            "SMB protocol version. V(default) negotiates the highest version that both sides support.",
            default="default",
            choices=["default", "2.0", "2.1", "3", "3.0", "3.11"],
        ),
        Field("username", "User name. For Ceph, the client ID without C(client.)."),
        Field("password", "Password of O(config[].username).", secret=True, stored=Place(read_storage_password)),
        Field(
            "portal",
            "iSCSI portal (address or host name with optional port).",
            pattern=r"[A-Za-z0-9.:\[\]-]+",
            meaning="an address or host name with an optional port",
        ),
        Field("target", "iSCSI target."),
        Field(
            "managed-multipath",
            "Let Proxmox VE configure multipath for all LUNs of the target, on all nodes.",
            BOOL,
            default=False,
            since=multipath.SINCE,
        ),
        Field(
            "subsysnqn",
            "NQN of the NVMe subsystem.",
            pattern=r"nqn\.\S{1,219}",
            meaning="an NQN such as nqn.2026-01.org.example:san",
            since=_NVME_OF,
        ),
        Field(
            "portals",
            "TCP portals of the NVMe subsystem: IPv4 addresses, or IPv6 addresses in brackets, with an optional port.",
            SET,
            pattern=r"(?:\d+(?:\.\d+){3}|\[[0-9A-Fa-f:.]+\])(?::\d+)?",
            meaning="an address such as 192.0.2.30, 192.0.2.30:4420 or [2001:db8::30]",
            since=_NVME_OF,
        ),
        Field(
            "fast-io-fail-tmo",
            "Seconds until I/O fails on a path that is reconnecting. V(-1) waits forever.",
            INT,
            default=120,
            limits=(-1, 2**31),
            since=_NVME_OF,
        ),
        Field("vgname", "LVM volume group.", **_LVM_NAME),
        Field("thinpool", "LVM thin pool.", **_LVM_NAME),
        Field(
            "base",
            "Volume (C(STORAGE:VOLUME)) on an iSCSI or NVMe storage that holds the volume group. If the volume group does not"
            " exist yet, Proxmox creates it, which destroys all data on the volume. On Proxmox VE 9.3, that storage needs"
            " the content V(none).",
            pattern=r"[A-Za-z][A-Za-z0-9_.-]*[A-Za-z0-9]:.+",
            meaning="a volume such as STORAGE:VOLUME",
        ),
        Field("saferemove", "Overwrite logical volumes with zeros when they are removed.", BOOL, default=False),
        Field(
            "saferemove-stepsize",
            "Step size for O(config[].saferemove) in MiB.",
            INT,
            default=32,
            choices=[1, 2, 4, 8, 16, 32],
            **_FIRST_9,
        ),
        Field("saferemove_throughput", "Throughput limit for O(config[].saferemove), in the format of C(cstream -t)."),
        Field(
            "on-volume-remove",
            "What to do before a logical volume is removed. With C(discard), a thin LUN or an SSD gets the space back. Proxmox"
            " refuses that if the device does not support it.",
            properties("actions", {"discard": read_bool}),
            since=_ON_VOLUME_REMOVE,
            added="0.8.0",
        ),
        Field("tagged_only", "Only use logical volumes that have a C(pve-vm-ID) tag.", BOOL, default=False),
        Field("pool", "ZFS pool or dataset, or Ceph pool."),
        Field("data-pool", "Erasure-coded Ceph pool for the data. O(config[].pool) then only holds the metadata."),
        Field("namespace", "Namespace in the Ceph pool or in the datastore."),
        Field(
            "monhost",
            "Monitors of an external Ceph cluster.",
            HOSTS,
            pattern=r"[A-Za-z0-9.:\[\]-]+",
            meaning="an address or host name",
        ),
        Field("krbd", "Map RBD images through the kernel module, for VMs too.", BOOL, default=False),
        Field(
            "keyring",
            "Content of the Ceph keyring for O(config[].username).",
            TEXT,
            secret=True,
            stored=Place(read_keyring),
        ),
        Field("fuse", "Mount CephFS through FUSE instead of the kernel client.", BOOL, default=False),
        Field(
            "fs-name",
            "Name of the CephFS.",
            pattern=r"[A-Za-z][A-Za-z0-9_-]+",
            meaning="at least two letters, digits, '-' and '_', beginning with a letter",
        ),
        Field("blocksize", "Block size of new ZFS volumes, a power of two such as V(16k).", SIZE),
        Field("sparse", "Use thin provisioning for ZFS volumes.", BOOL, default=False),
        Field(
            "mountpoint",
            "Mount point of the ZFS pool or dataset. Detected if unset.",
            PATH,
            generated=True,
            **_ABSOLUTE,
        ),
        Field(
            "iscsiprovider", "iSCSI target implementation on the server.", choices=["comstar", "istgt", "iet", "LIO"]
        ),
        Field("nowritecache", "Disable write caching on the target.", BOOL, default=False),
        Field("comstar_hg", "Host group for COMSTAR views."),
        Field("comstar_tg", "Target group for COMSTAR views."),
        Field("lio_tpg", "Target portal group for LIO."),
        Field(
            "zfs-base-path",
            "Directory of the ZFS block devices on the server. Detected if unset.",
            PATH,
            generated=True,
            **_ABSOLUTE,
            **_FIRST_9,
        ),
        Field("datastore", "Datastore on the Proxmox Backup Server."),
        Field(
            "fingerprint",
            "SHA-256 fingerprint of the server's certificate.",
            FINGERPRINT,
            pattern=r"([A-F0-9]{2}:){31}[A-F0-9]{2}",
            meaning="a SHA-256 fingerprint",
        ),
        Field("port", "Port of the server, if it is not the default port.", INT, limits=(1, 65535)),
        Field(
            "encryption-key",
            [
                "Client-side encryption key for backups (the JSON content of the key file). V(autogen) generates a key if"
                " there is none.",
                "Without this key, the backups cannot be restored. Proxmox stores it in C(/etc/pve/priv/storage). Keep a copy"
                " elsewhere.",
                "Another key is refused, unless O(config[].update_password) is set. With V(always), a module on a node first"
                " saves the old key in that directory as C(STORAGE.enc.DIGEST).",
            ],
            JSON,
            secret=True,
            stored=Place(read_fingerprint, identify_key, precious="which the earlier backups need"),
            marker=True,
        ),
        Field(
            "master-pubkey",
            "Public RSA key of at least 3072 bits (PEM, Base64-encoded) that encrypts a copy of the encryption key for"
            " recovery.",
            TEXT,
            secret=True,
            stored=Place(in_file("/etc/pve/priv/storage/{}.master.pem")),
            marker=True,
        ),
        Field("skip-cert-verification", "Do not verify the certificate of the ESXi host.", BOOL, default=False),
        Field(
            "prune-backups",
            "Retention, as a dictionary or a Proxmox property string (C(keep-daily=7,keep-weekly=4)).",
            PRUNE,
        ),
        Field(
            "max-protected-backups",
            "Maximum number of protected backups per guest. V(-1) means unlimited.",
            INT,
            limits=(-1, 2**31),
        ),
        Field(
            "maxfiles",
            "Number of backups to keep per guest. Deprecated by Proxmox in favor of O(config[].prune_backups).",
            INT,
            limits=(0, 2**31),
            instead="prune_backups",
            **_LAST_8,
        ),
        Field(
            "content-dirs",
            "Subdirectory for each content type, as a dictionary or a Proxmox property string.",
            DIRECTORIES,
        ),
        Field(
            "bwlimit",
            "Bandwidth limits in KiB/s, as a dictionary or a Proxmox property string.",
            BWLIMIT,
        ),
        Field("format", "Default format of new disk images.", choices=["raw", "qcow2", "subvol", "vmdk"]),
        Field(
            "preallocation",
            "Preallocation mode for new raw and qcow2 images.",
            default="metadata",
            choices=["off", "metadata", "falloc", "full"],
        ),
        Field(
            "snapshot-as-volume-chain",
            "Store snapshots as a chain of qcow2 volumes.",
            BOOL,
            default=False,
            **_FIRST_9,
        ),
        Field(
            "is_mountpoint",
            "Only use the storage while a file system is mounted. Set V(yes) to check the storage's own directory, or give the"
            " path of another mount point.",
            SWITCH,
            default="no",
        ),
        Field("mkdir", "Create the directory and its subdirectories. Deprecated by Proxmox.", BOOL, default=True),
        Field("create-base-path", "Create the directory of the storage if it does not exist.", BOOL, default=True),
        Field("create-subdirs", "Create the subdirectories for the content types.", BOOL, default=True),
        Field("nocow", "Disable copy-on-write (and with it checksums) for disk images.", BOOL, default=False),
    )
    protected = frozenset({"local"})
    # local has a priority as long as storage.cfg does not define it
    reported = ("shared", "priority")
    harmless = ("authsupported",)
    # Plugin.pm, parse_config, when storage.cfg has no entry for it
    fresh = (
        {
            "storage": "local",
            "type": "dir",
            "path": "/var/lib/vz",
            "prune-backups": "keep-all=1",
            "content": "backup,images,iso,rootdir,snippets,vztmpl",
        },
    )
    options = {
        "keep": {
            "description": "Storages that O(state=overridden) keeps although O(config) does not list them, because something"
            " else defines them, such as a Ceph pool.",
            "type": "list",
            "elements": "str",
            "default": [],
        },
        "backup_jobs": {
            "description": "The options C(config) and C(state) of a later call of M(baremetal.proxmox.backup_job). A change"
            " of the retention or the nodes of a storage is then checked against the jobs that this call leaves.",
            "type": "dict",
            "version_added": "0.8.0",
        },
    }

    def summary(self, change: Any) -> str:
        if change.action == "delete" and self.precious(change.present.raw):
            return "its encryption key is lost, without which the backups are unreadable"
        return ""

    def has_secret(self, secret: Field, item: Item, row: Mapping[str, Any]) -> bool:
        if secret.name == "password" and item["type"] != "esxi":
            return item["type"] == "pbs" or bool(item.get("username"))
        if secret.name == "keyring":
            return bool(item.get("monhost"))
        return super().has_secret(secret, item, row)

    def same_secret(self, one: Field, secret: Any, marker: Any) -> bool | None:
        same = storage_keys.same_master_key if one.name == "master-pubkey" else storage_keys.same_key
        return same(secret, marker)

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        return [storage_keys.with_master_key(api, row) for row in super().rows(api, identity)]

    def settle(self, api: Any, items: Sequence[Any]) -> Sequence[Any]:
        return [storage_keys.carried_over(api, item) for item in items]

    def prepare(self, values: Item, present: Item | None) -> Item:
        """Proxmox VE 8 shows maxfiles as prune-backups, so that is what it is compared with and written as."""
        count = values.pop("maxfiles", None)
        if count is not None:
            if "prune_backups" in values:
                raise Invalid("cannot be combined with prune_backups", path="maxfiles")
            values["prune_backups"] = {"keep_last": count} if count else {"keep_all": True}
        return values

    def check(self, item: Item) -> Iterable[Finding]:
        kind, content = item["type"], item.get("content") or []
        yield from storage_keys.check(item)
        if "none" in content and len(content) > 1:
            yield Finding("content", "none cannot be combined with other content types")
        for name in item.get("content_dirs") or ():
            if name not in _TYPES[kind].choices["content"]:
                yield Finding(f"content_dirs.{name}", f"type {kind} cannot store this content type")
        if kind in ("dir", "btrfs") and not re.fullmatch(r"/[-/a-zA-Z0-9_.@]+", item["path"]):
            yield Finding("path", "Proxmox only allows letters, digits and -_.@ in the path")
        if item["storage"] == "local" and item.get("nodes"):
            yield Finding("nodes", "has no effect: the storage local exists on every node")

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        """Proxmox activates a new storage, which fails for a directory without a content type (Storage/Plugin.pm)."""
        yield from super().problems(api, changes)
        yield from in_use.problems(self, api, changes)
        yield from storage_bases.problems(self, api, changes)
        for change in changes:
            yield from storage_mounts.warn_of_old_mounts(change)
            # only a module on a node can keep a copy of the key
            if change.absent and api.host and (reason := self.precious(change.present.raw)):
                yield change.finding("", f"not removed, because {reason}")
            useless = change.action == "create" and "none" in change.to_set.get("content", ())
            if useless and change.label in ("dir", "btrfs") and not change.to_set.get("disable"):
                yield change.finding("content", f"none requires disable: true for a new storage of type {change.label}")
            if change.action == "create" and change.label == "nvmeof":
                yield from on_all_nodes(api, change, "type", "the type nvmeof", _NVME_OF)
            if change.to_set.get("managed-multipath"):
                yield from on_all_nodes(api, change, "managed_multipath", "managed multipath", multipath.SINCE)
            if "on-volume-remove" in change.to_set:
                yield from on_all_nodes(api, change, "on_volume_remove", "this option", _ON_VOLUME_REMOVE)
            before = change.present.values.get("content", ()) if change.present else ()
            for part in (
                one for one in content_types.GENERIC if one in change.to_set.get("content", ()) and one not in before
            ):
                yield from on_all_nodes(api, change, "content", f"the content type {part}", content_types.SINCE)

    def references(self, item: Item) -> Iterator[Reference]:
        yield from super().references(item)
        if item.get("base"):
            yield Reference("base", Storage, item["base"].partition(":")[0])

    def effects(self, change: Any) -> Iterable[str]:
        yield from super().effects(change)
        if retention.is_shortened(change) or (change.action == "update" and storage_keys.drops_key(change)):
            yield DESTROYS
        if change.action == "recreate" or (change.action == "delete" and self.precious(change.present.raw)):
            yield DESTROYS
        if change.action == "update":
            old, new = change.present.values.get("nodes"), change.to_set.get("nodes")
            if change.to_set.get("disable") or (new and (not old or set(old) - set(new))):
                yield INTERRUPTS

    def ready(self, api: Any, changes: Sequence[Any]) -> None:
        for change in changes:
            storage_keys.save_key(api, change)

    def create(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        """A backup server hides its datastore from a token until new permissions take effect."""
        create = partial(super().create, api, change, form)
        once_granted(create, lambda error: _HIDDEN in error.message)

    def precious(self, row: Mapping[str, Any]) -> str | None:
        if row.get("encryption-key"):
            return (
                "its encryption key would be lost, and the backups would be unreadable. Save"
                f" /etc/pve/priv/storage/{row['storage']}.enc and remove the definition with state deleted"
            )
        return None

    def users(self, api: Any, identities: Sequence[str]) -> Mapping[str, Sequence[object]]:
        return guest_references.find_users(api, identities, guest_references.list_storages)

    def explain(self, item: Item, reason: str) -> str | None:
        if "is not online" in reason:
            where = item.get("server") or item.get("portal") or "the storage"
            return f"This node cannot reach {where}. Make it reachable, or set disable: true for now."
        if _HIDDEN in reason:
            return "The datastore has to exist, and both the token and its user need a role on it or on the namespace."
        if "no quorum" in reason:
            return "The cluster has no quorum, so its configuration is read-only. See 'pvecm status'."
        return ceph_keys.explain(reason)
