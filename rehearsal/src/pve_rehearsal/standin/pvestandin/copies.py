"""Clones, templates, and volumes that move to another storage (PVE/API2/Qemu.pm, PVE/API2/LXC.pm)."""

from __future__ import annotations

import re

from . import configs, containers, devices, guests, pvefiles, usercfg
from .configs import SORTS
from .devices import Config
from .errors import Failure
from .storage import activation, features, records, volumes

_MAC = re.compile(r"(?:[0-9A-F]{2}:){5}[0-9A-F]{2}")
_LEFT_OUT = re.compile(
    r"digest|template|lock|parent|snaptime|snapstate|vmstate|runningcpu|runningmachine|running-nets-host-mtu|unused\d+"
)


def clone(
    of: str,
    node: str,
    vmid: str,
    new: str,
    target: str,
    changes: Config,
    pool: str | None,
    storage: str | None,
    form: str | None,
    snapshot: str | None,
    full: bool,
) -> None:
    """C(changes): what the clone has differently. Not C(full): volumes of a template are only referred to."""
    guest = guests.read(node, vmid, of)
    source = guest.snapshots[snapshot] if snapshot else guest.current
    for key in filter(SORTS[of].volume.fullmatch, source):
        if "media=cdrom" not in str(source[key]):
            activation.require(devices.parse(str(source[key]))[0], of)
    made: Config = {}
    for key, value in sorted(source.items()):
        if key.startswith("net"):
            made[key] = _MAC.sub(devices.mac_address(), str(value))
        elif SORTS[of].volume.fullmatch(key):
            taken = {str(one).partition(",")[0] for one in made.values()}
            made[key] = _copied(of, str(value), new, taken, storage, form, full)
            _copy(of, str(value), made[key])
        elif not _LEFT_OUT.fullmatch(key):
            made[key] = value
    if of == "qemu":
        made |= {"name": f"Copy-of-VM-{source.get('name', vmid)}", "smbios1": f"uuid={devices.identity()}"}
        made |= {"vmgenid": devices.identity()} if "vmgenid" in made else {}
    guests.write(target, new, guests.Guest({**made, **changes}), of)
    containers.clone(vmid, new)
    containers.locate(new, target, str(made.get("rootfs", "")))
    if rules := pvefiles.read(f"firewall/{vmid}.fw"):
        pvefiles.write(f"firewall/{new}.fw", rules)
    if pool:
        usercfg.join_pool(new, pool)


def _copy(of: str, source: str, target: str) -> None:
    """Allocate the volume of the setting C(target). The files of a container are not in its volumes."""
    old, new = devices.parse(source)[0], devices.parse(target)[0]
    if old == new:
        return
    if "-cloudinit" in new:
        volumes.provide(new, devices.CLOUD_INIT_SIZE)
    elif of == "qemu":
        volumes.copy(old, new, devices.size_of(target) or volumes.size_of(old))
    else:
        volumes.allocate(new, devices.size_of(target))
        records.set_stamp(new, records.get_stamp(old))


def _copied(of: str, value: str, new: str, taken: set[str], storage: str | None, form: str | None, full: bool) -> str:
    volid, given = devices.parse(value)
    name, _colon, path = volid.partition(":")
    if "-cloudinit" in volid:
        return devices.join(devices.cloudinit(storage or name, new), {**given, "size": "4M"})
    if given.get("media") == "cdrom" or volid.startswith("/"):
        return value
    form = form or (path.rpartition(".")[2] if "." in path else None)
    if full and of == "lxc" and "size" in given:
        features.require_size(storage or name, devices.size_of(value))
    if full or "base" not in path or not features.names_base(volid):
        return devices.join(devices.allocated(of, storage or name, new, taken, form=form), given)
    copy = devices.allocated(of, name, new, taken, form="qcow2").partition(":")[2]
    return devices.join(f"{name}:{path}/{copy}", given)


def unlinkable(of: str, settings: Config) -> dict[str, str]:
    """Return by slot the volumes of which no linked clone can be made."""
    found = {}
    for key, value in sorted(settings.items()):
        if SORTS[of].volume.fullmatch(key) and "media=cdrom" not in str(value):
            volid = devices.parse(str(value))[0]
            if not features.has_clones(of, volid):
                found[key] = volid
    return found


def template(of: str, node: str, vmid: str) -> None:
    """Its volumes become base volumes, of which linked clones can be made."""
    guest = guests.read(node, vmid, of)
    for key, value in guest.current.items():
        if SORTS[of].volume.fullmatch(key) and "media=cdrom" not in str(value):
            before = devices.parse(str(value))[0]
            if not features.has_templates(before):
                if of == "lxc":
                    raise Failure(f"Template feature is not available for '{before}'")
                continue
            # subvolumes in a directory keep their name
            value = re.sub(rf"(?<=[:/])vm-(?={vmid}-disk-)", "base-", str(value))
            guest.current[key] = re.sub(rf"(?<=:)subvol-(?={vmid}-disk-)", "basevol-", value)
            volumes.rename(before, devices.parse(guest.current[key])[0])
    guest.current["template"] = 1
    guests.write(node, vmid, guest, of)


def move(of: str, node: str, vmid: str, slot: str, storage: str, form: str | None, delete: bool) -> None:
    guest = guests.read(node, vmid, of)
    volid, given = devices.parse(str(guest.current[slot]))
    activation.require(volid, of)
    form = form or (volid.rpartition(".")[2] if "." in volid else None)
    if of == "lxc" and "size" in given:
        features.require_size(storage, devices.number_of_bytes(given["size"]))
    if "-cloudinit" in volid:
        moved = devices.cloudinit(storage, vmid)
    else:
        moved = devices.allocated(of, storage, vmid, guest.volumes, form=form)
    guest.current[slot] = devices.join(moved, given)
    _copy(of, volid, guest.current[slot])
    is_freed = delete and _free_original(volid)
    # a VM forgets an original that it could not free
    if not is_freed and (of == "lxc" or not delete):
        configs.keep_unused(guest.current, volid)
    guests.write(node, vmid, guest, of)


def _free_original(volid: str) -> bool:
    """The move has succeeded by now, so an error is only logged."""
    try:
        volumes.free(volid)
    except Failure as error:
        print(error.message)
        return False
    return True
