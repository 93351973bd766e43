"""What is stored of a guest's settings: types, names of new volumes, MAC addresses, the order of the parts of a value.

New volumes are named as by get_next_vm_diskname of PVE/Storage/Plugin.pm. Formats of the settings are those of the API.
"""

from __future__ import annotations

import math
import re
import secrets
import uuid
from typing import Any

from . import datacenter, paths, pvefiles, schema
from .errors import ApiError
from .storage import config as storage
from .storage import features, imports, volumes
from .text import split_list, truth

Config = dict[str, Any]

VOLUMES = {
    "qemu": re.compile(r"(?:ide|sata|scsi|virtio)\d+|efidisk0|tpmstate0"),
    "lxc": re.compile(r"rootfs|mp\d+"),
}
NEW = re.compile(r"([^:\s]+):(\d+(?:\.\d+)?)")
PREFIX = "BC:24:11"
CLOUD_INIT_SIZE = 4 << 20
_BLOCKS = ("rbd", "zfspool", "lvm", "lvmthin", "iscsi", "iscsidirect", "zfs")
_UNITS = {"K": 10, "M": 20, "G": 30, "T": 40}
_FILES = {"iso": "template/iso", "import": "import"}


def option(kind: str, key: str) -> dict[str, Any] | None:
    """Proxmox's description of a setting, None if it has no such setting."""
    known = schema.description("PUT", f"/nodes/{{node}}/{kind}/{{vmid}}/config")["params"]
    found = known.get(key) or known.get(re.sub(r"\d+$", "[n]", key))
    return dict(found) if found else None


def typed(kind: str, key: str, value: str) -> Any:
    whole = key == "snaptime" or (option(kind, key) or {}).get("type") in ("integer", "boolean")
    return int(value) if whole and re.fullmatch(r"-?\d+", value) else value


def parse(text: str) -> tuple[str, dict[str, str]]:
    """The volume, model or other value without a name, and the named ones."""
    given = dict(part.partition("=")[::2] for part in text.split(",") if "=" in part)
    return next((part for part in text.split(",")[:1] if "=" not in part), ""), given


def join(first: str, given: dict[str, str]) -> str:
    """In Proxmox's order: what is required first."""
    keys = sorted(given, key=lambda key: (key not in ("name", "mp"), key))
    return ",".join([*filter(None, [first]), *(f"{key}={given[key]}" for key in keys)])


def written(kind: str, vmid: str, settings: Config, taken: set[str]) -> Config:
    """Settings as they are stored, with new volumes allocated. C(taken): the volumes that the guest has."""
    made: list[str] = []
    try:
        return _written(kind, vmid, settings, set(taken), made)
    except ApiError:
        for volid in made:
            volumes.free(volid)
        raise


def _written(kind: str, vmid: str, settings: Config, taken: set[str], made: list[str]) -> Config:
    result = {}
    for key, value in sorted(settings.items(), key=lambda item: (item[0] != "rootfs", item[0])):
        if VOLUMES[kind].fullmatch(key):
            value = _volume(kind, vmid, key, str(value), taken, made)
            taken.add(value.partition(",")[0])
        elif re.fullmatch(r"net\d+", key):
            value = _network(kind, str(value))
        elif key == "vmgenid" and str(value) == "1":
            value = identity()
        elif key == "tags":
            value = _tags(str(value))
        elif key in ("nameserver", "searchdomain"):
            value = " ".join(split_list(value))
        result[key] = value
    return result


def _tags(value: str) -> str:
    """get_unique_tags of PVE/GuestHelpers.pm."""
    style = datacenter.read().get("tag-style") or {}
    tags = split_list(value)
    if not truth(style.get("case-sensitive")):
        tags = [tag.lower() for tag in tags]
    return ";".join(dict.fromkeys(tags if style.get("ordering") == "config" else sorted(tags)))


def _network(kind: str, value: str) -> str:
    model, given = parse(value)
    if kind == "lxc":
        return join("", {**given, "type": "veth", "hwaddr": given.get("hwaddr") or mac_address()})
    models = option("qemu", "net0")["format"]["model"]["enum"]  # type: ignore[index]
    model = model or given.pop("model", "") or next(name for name in models if name in given)
    address = given.pop(model, None) or given.pop("macaddr", None) or mac_address()
    return f"{model}={address}" + "".join(f",{key}={given[key]}" for key in sorted(given))


def mac_address() -> str:
    prefix = str(datacenter.read().get("mac_prefix") or PREFIX).upper()
    own = [f"{secrets.randbelow(256):02X}" for _unused in range(6 - len(prefix.split(":")))]
    return ":".join([prefix, *own])


def identity() -> str:
    return str(uuid.uuid4())


def _volume(kind: str, vmid: str, key: str, value: str, taken: set[str], made: list[str]) -> str:
    """A new one gets its name and size, and joins C(made); paths and existing ones stay."""
    volid, given = parse(value)
    volid = volid or given.pop("file", "") or given.pop("volume", "")
    name, _colon, what = volid.partition(":")
    form, source = given.pop("format", None), given.pop("import-from", None)
    if what == "cloudinit":
        drive = cloudinit(name, vmid)
        made += [] if drive in taken else [drive]
        volumes.provide(drive, CLOUD_INIT_SIZE)
        return join(drive, {**given, "media": "cdrom"})
    if given.get("media") == "cdrom":
        return join(volid, {**given, **_size_of_file(name, what)})
    new = NEW.fullmatch(volid)
    if new is None:
        return join(volid, {**given, **({"format": form} if form else {})})
    gib = 4 / 1024 if key in ("efidisk0", "tpmstate0") else float(new[2])
    if key == "efidisk0" and not on_blocks(name):
        gib = (528 if given.get("efitype") == "4m" else 128) / (1 << 20)
    if kind == "lxc":
        gib = int(gib * 1024) / 1024
        features.require_size(name, gib)
    elif form and not source:
        features.require_format(name, form)
    form = form or (kind == "lxc" and not gib and "subvol") or None
    if not form and source and not source.startswith("/") and source.endswith((".raw", ".qcow2", ".vmdk")):
        # resolve_dst_disk_format of PVE/QemuServer.pm
        form = source.rpartition(".")[2]
    volid = allocated(kind, name, vmid, taken, form=form)
    if source:
        copied = imports.copy(source, volid)
        gib = float(imports.UNKNOWN_GIB) if copied is None else copied / (1 << 30)
    volumes.register(volid, number_of_bytes(size(gib)))
    made.append(volid)
    return join(volid, {**given, "size": size(gib)})


def cloudinit(name: str, vmid: str) -> str:
    return f"{name}:vm-{vmid}-cloudinit" if on_blocks(name) else f"{name}:{vmid}/vm-{vmid}-cloudinit.qcow2"


def _size_of_file(name: str, what: str) -> dict[str, str]:
    """An image for a CD drive has its size in the setting."""
    sort, _slash, image = what.partition("/")
    path = storage.read().ids.get(name, {}).get("path")
    there = paths.at(f"{path}/{_FILES[sort]}/{image}") if path and sort in _FILES else None
    found = there.stat().st_size if there and there.exists() else 0
    return {"size": size(found / (1 << 30))} if found else {}


def allocated(kind: str, name: str, vmid: str, taken: set[str], *, form: str | None = None) -> str:
    """The name of a guest's next volume on a storage."""
    return first_free(kind, name, vmid, taken | volumes.taken(name, vmid), form=form)


def first_free(kind: str, name: str, vmid: str, taken: set[str], *, form: str | None = None) -> str:
    """The same without looking at this node's volumes."""
    section = storage.read().ids.get(name, {})
    if on_blocks(name):
        subvolume, suffix, directory = kind == "lxc" and section.get("type") == "zfspool", "", ""
    else:
        form = form or (kind == "qemu" and section.get("format")) or "raw"
        subvolume, suffix, directory = form == "subvol", f".{form}", f"{vmid}/"
    used = {match[1] for one in taken if (match := re.match(rf"{re.escape(name)}:.*-{vmid}-disk-(\d+)(?!.*/)", one))}
    number = next(number for number in range(256) if str(number) not in used)
    return f"{name}:{directory}{'subvol' if subvolume else 'vm'}-{vmid}-disk-{number}{suffix}"


def on_blocks(name: str) -> bool:
    """Also for one that is not defined: only machines with Ceph have such a pool's storage."""
    match = re.search(rf"^(\w+): *{re.escape(name)}$", pvefiles.read("storage.cfg"), re.MULTILINE)
    return (match[1] if match else "dir" if name == "local" else "rbd") in _BLOCKS


def size_of(value: str) -> int:
    """Bytes of the volume in a setting, 0 if it does not say."""
    return number_of_bytes(parse(value)[1].get("size", "0"))


def size(gib: float) -> str:
    if not gib:
        return "0T"
    if not (gib * 1024).is_integer():
        return f"{math.ceil(gib * (1 << 20))}K"
    return f"{int(gib)}G" if gib.is_integer() else f"{int(gib * 1024)}M"


def number_of_bytes(text: str) -> int:
    match = re.fullmatch(r"(\d+(?:\.\d+)?)([KMGT]?)", text)
    assert match, text
    return int(float(match[1]) * (1 << _UNITS.get(match[2], 0)))
