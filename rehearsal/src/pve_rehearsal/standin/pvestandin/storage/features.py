"""What the plugins in PVE/Storage do with the volumes of guests, and how they refuse the rest."""

from __future__ import annotations

import re

from .. import paths
from ..errors import Failure
from ..text import truth
from . import config

_FILES = ("dir", "nfs", "cifs", "glusterfs")
_LVM = ("lvm", "lvmthin")
_MIB = 1 << 20


def _section(volid: str) -> dict[str, object]:
    """Takes the name of a storage, too. Only machines with Ceph have the storage of a pool."""
    return config.read().ids.get(volid.partition(":")[0], {"type": "rbd"})


def type_of(volid: str) -> str:
    return str(_section(volid)["type"])


def format_of(volid: str) -> str:
    if suffix := re.search(r"\.(raw|qcow2|vmdk|subvol)$", volid):
        return suffix[1]
    return "subvol" if re.search(r"[:/](sub|base)vol-[^/]+$", volid) else "raw"


def base_of(volid: str) -> str | None:
    found = re.search(r"[:/](base(?:vol)?-\d+-[^/]+)/", volid)
    return found[1] if found else None


def linked_clones(storage: str) -> list[str]:
    """Return those on a storage that this node sees and that a guest uses."""
    node = "*" if truth(_section(storage).get("shared")) else paths.node_name()
    texts = [file.read_text() for file in paths.pve("nodes").glob(f"{node}/*/*.conf")]
    volumes = re.findall(rf"(?m)^\w+: *({re.escape(storage)}:[^,\s]+)", "\n".join(texts))
    return sorted(set(filter(base_of, volumes)))


def is_used_base(volid: str) -> bool:
    return "base" in volid and any(one.startswith(f"{volid}/") for one in linked_clones(volid.partition(":")[0]))


def has_templates(volid: str) -> bool:
    return not volid.startswith("/") and type_of(volid) not in ("lvm", "iscsi", "iscsidirect")


def has_clones(of: str, volid: str) -> bool:
    """File systems only have them as qcow2, which containers cannot use."""
    return has_templates(volid) and not (of == "lxc" and type_of(volid) in _FILES)


def names_base(volid: str) -> bool:
    return type_of(volid) not in ("lvmthin", "btrfs")


def real_size(volid: str, size: int) -> int:
    unit = 1
    if type_of(volid) in _LVM:
        unit = 4 * _MIB
    elif type_of(volid) in ("zfspool", "zfs", "rbd") and format_of(volid) == "raw":
        unit = _MIB
    return size + -size % unit


def require_size(storage: str, size: float) -> None:
    if not size and type_of(storage) in _LVM:
        option = "size" if type_of(storage) == "lvm" else "virtualsize"
        raise Failure(f"lvcreate error: --{option} may not be zero.")


def require_format(storage: str, form: str) -> None:
    kind = type_of(storage)
    if kind == "lvm" and form == "qcow2":
        if not truth(_section(storage).get("snapshot-as-volume-chain")):
            raise Failure("snapshot-as-volume-chain option need to be enabled to use qcow2 format")
    elif kind in (*_LVM, "zfspool", "zfs") and form != "raw":
        raise Failure(f"unsupported format '{form}'")


def is_replicable(volid: str) -> bool:
    """Also for a shared one, which a job leaves out."""
    return not volid.startswith("/") and (type_of(volid) == "zfspool" or truth(_section(volid).get("shared")))


def migrates_snapshots(volid: str) -> bool:
    if type_of(volid) in ("zfspool", "btrfs"):
        return True
    return format_of(volid) == "qcow2" and not truth(_section(volid).get("snapshot-as-volume-chain"))


def transfer_error(volid: str, storage: str, snapshots: bool) -> str | None:
    """Return why storage_migrate of PVE/Storage.pm fails."""
    source, target, form = type_of(volid), type_of(storage), format_of(volid)
    holders = ("dir", "btrfs", "zfspool") if form == "subvol" else _FILES
    if source != target and form != "raw" and target not in holders:
        return f"unsupported format '{form}' for storage type {target}"
    own_stream = "zfspool" in (source, target) or (source == "btrfs" and snapshots)
    if (own_stream and source != target) or (source == "lvm" and form == "qcow2"):
        return f"cannot migrate from storage type '{source}' to '{target}'"
    return None
