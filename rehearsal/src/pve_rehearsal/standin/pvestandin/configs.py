"""Changes of a guest's settings, at once or pending (PVE/API2/Qemu.pm, PVE/LXC/Config.pm)."""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from contextlib import AbstractContextManager
from dataclasses import dataclass

from . import bridges, containers, devices, faults, guest_volumes, guests, passwords, paths, pvefiles, tasks, usercfg
from .devices import Config
from .errors import ApiError, Failure, bad_parameters
from .filelock import file_lock
from .guests import Guest
from .storage import activation, features, placeholders, volumes
from .storage import config as storage
from .text import split_list, truth


@dataclass(frozen=True)
class Sort:
    """Containers or virtual machines.

    content  of a storage that takes their volumes, and how it is called if it does not
    at_once  what a running guest takes without a restart; added: what it takes only where there is none yet
    """

    kind: str
    title: str
    content: tuple[str, str]
    at_once: re.Pattern[str]
    added: re.Pattern[str]
    required: frozenset[str] = frozenset()
    changed: str = "detected modified configuration - file changed by other user? Try again."

    @property
    def volume(self) -> re.Pattern[str]:
        return devices.VOLUMES[self.kind]


CONTAINER = Sort(
    "lxc",
    "CT",
    ("rootdir", "container directories"),
    re.compile(
        r"description|onboot|startup|protection|hostname|hookscript|cores|tags|lock|cpulimit|cpuunits|memory|swap|net\d+"
        r"|unused\d+"
    ),
    re.compile(r"(mp|dev)\d+"),
    frozenset({"memory", "rootfs", "ostype"}),
)
MACHINE = Sort(
    "qemu",
    "VM",
    ("images", "vm images"),
    re.compile(
        r"name|description|onboot|startup|protection|hookscript|tags|lock|cpulimit|cpuunits|net\d+|ipconfig\d+|ci\w+|sshkeys"
        r"|unused\d+|shares|migrate_downtime|migrate_speed|vmstatestorage|nameserver|searchdomain"
    ),
    re.compile(r"(?:scsi|virtio|usb)\d+"),
    changed="checksum mismatch (file change by other user?)",
)
_CLOUD_INIT = re.compile(r"[^,]*[:/](vm-\d+-)?cloudinit(\.(raw|qcow2))?(,|$)")
_FEATURES = {"vcpus": "cpu", "memory": "memory", "tablet": "usb"}
_FIXED_OF_DRIVE = ("aio", "cache", "discard", "iothread", "product", "queues", "ro", "ssd", "vendor")
SORTS = {one.kind: one for one in (CONTAINER, MACHINE)}


def require_unlocked(sort: Sort, current: Config) -> None:
    if current.get("lock"):
        raise Failure(f"{sort.title} is locked ({current['lock']})")


def exclusive(of: str, vmid: str, timeout: float = 10) -> AbstractContextManager[None]:
    """lock_config: held by a task while it works on a guest. Unlike the setting `lock`, it ends with the process."""
    name = f"/run/lock/lxc/pve-config-{vmid}.lock" if of == "lxc" else f"/var/lock/qemu-server/lock-{vmid}.conf"
    return file_lock(name, timeout)


def set_lock(of: str, node: str, vmid: str, lock: str) -> Config:
    """Returns the current settings."""
    with exclusive(of, vmid):
        guest = guests.read(node, vmid, of)
        require_unlocked(SORTS[of], guest.current)
        guest.current["lock"] = lock
        guests.write(node, vmid, guest, of)
    return guest.current


def remove_lock(of: str, node: str, vmid: str, lock: str) -> None:
    with exclusive(of, vmid):
        guest = guests.read(node, vmid, of)
        if guest.current.get("lock") == lock:
            del guest.current["lock"]
            guests.write(node, vmid, guest, of)


def owned(of: str, vmid: str, guest: Guest) -> set[str]:
    """The volumes in its configuration that have its VMID."""
    parts = (guest.current, guest.pending, *guest.snapshots.values())
    slots = re.compile(rf"{SORTS[of].volume.pattern}|unused\d+|vmstate")
    found = {devices.parse(str(part[key]))[0] for part in parts for key in part if slots.fullmatch(key)}
    return {volid for volid in found if volumes.owner(volid) == vmid}


def require_unprotected(current: Config, what: str) -> None:
    if truth(current.get("protection")):
        raise Failure(f"{what} - protection mode enabled")


def check_change(
    sort: Sort,
    node: str,
    vmid: str,
    settings: Config,
    delete: Sequence[str],
    revert: Sequence[str] = (),
    digest: str | None = None,
    skiplock: bool = False,
) -> Guest:
    for what, names in (("revert", revert), ("delete", delete)):
        for key in names:
            if devices.option(sort.kind, key) is None and not key.startswith("unused"):
                raise bad_parameters({what: f"unknown option '{key}'"})
            if key in settings:
                raise bad_parameters({what: f"you can't use '-{key}' and -{what} {key}' at the same time"})
    guest = guests.read(node, vmid, sort.kind)
    if digest and digest != guest.current["digest"]:
        raise Failure(sort.changed)
    if not skiplock:
        require_unlocked(sort, guest.current)
    for key in delete:
        if key in sort.required:
            raise Failure(f"unable to delete required option '{key}'")
        if sort.volume.fullmatch(key):
            require_unprotected(guest.current, f"can't remove {sort.title} {vmid} drive '{key}'")
    if "unprivileged" in settings:
        raise Failure("unable to modify read-only option: 'unprivileged'")
    check_storages(sort, settings, node)
    if re.search(rf"(?m)^local: {vmid}-", pvefiles.read("replication.cfg")):
        _require_replicable(sort, settings)
    return guest


def _require_replicable(sort: Sort, settings: Config) -> None:
    for key in filter(sort.volume.fullmatch, settings):
        volid, given = devices.parse(str(settings[key]))
        exempt = given.get("media") == "cdrom" or volid.endswith(":cloudinit") or not truth(given.get("replicate", 1))
        if not (exempt or features.is_replicable(volid)):
            what = "non-managed/pass-through" if sort is MACHINE and volid.startswith("/") else "non-replicatable"
            raise Failure(f"cannot add {what} volume to a replicated VM")


def change(
    of: str,
    node: str,
    vmid: str,
    settings: Config,
    delete: Sequence[str],
    revert: Sequence[str] = (),
    digest: str | None = None,
    force: bool = False,
    skiplock: bool = False,
) -> None:
    """What a running guest cannot take waits for its restart. C(force) destroys volumes instead of keeping them unused."""
    sort = SORTS[of]
    guest = check_change(sort, node, vmid, settings, delete, revert, digest, skiplock)
    before = owned(of, vmid, guest)
    gone = set(split_list(guest.pending.pop("delete", ""))) - {*settings, *revert}
    for key in (*revert, *delete, *settings):
        guest.pending.pop(key, None)
    _require_one_cloud_init(guest, settings)
    new = devices.written(of, vmid, settings, guest.volumes)
    if "cipassword" in new:
        new["cipassword"] = _hashed(str(new["cipassword"]), guest.current)
    guest.pending |= {key: value for key, value in new.items() if str(guest.current.get(key)) != str(value)}
    _boot_with_new_media(guest, settings)
    if force:
        for key in (one for one in delete if sort.volume.fullmatch(one)):
            guest.current.pop(key, None)
    gone |= {key for key in delete if key in guest.current}
    runs = guests.running(vmid)

    def ready(key: str) -> bool:
        if sort is MACHINE and _is_taken_live(guest, key):
            return True
        return not runs or bool(sort.at_once.fullmatch(key) or (sort.added.fullmatch(key) and key not in guest.current))

    _apply(sort, guest, gone, ready)
    guests.write(node, vmid, guest, of)
    for volid in before - owned(of, vmid, guest):
        volumes.free(volid)


def _is_taken_live(guest: Guest, key: str) -> bool:
    """What a running VM takes at once under a condition (vmconfig_hotplug_pending, vmconfig_update_disk)."""
    if key in _FEATURES:
        hotplug = str(guest.current.get("hotplug", "1"))
        return _FEATURES[key] in split_list("network,disk,usb" if hotplug == "1" else hotplug)
    if key == "balloon":
        return (str(guest.current.get(key)) == "0") == (str(guest.pending.get(key)) == "0")
    is_drive = MACHINE.volume.fullmatch(key) and not key.startswith(("efidisk", "tpmstate"))
    if not (is_drive and key in guest.current and key in guest.pending):
        return False
    (old, old_keys), (new, new_keys) = (devices.parse(str(part[key])) for part in (guest.current, guest.pending))
    return old == new and all(old_keys.get(name) == new_keys.get(name) for name in _FIXED_OF_DRIVE)


def _require_one_cloud_init(guest: Guest, settings: Config) -> None:
    """A drive that the same call deletes still counts."""
    devices_now = {**guest.current, **guest.pending, **settings}
    drives = [key for key in devices_now if MACHINE.volume.fullmatch(key) and _CLOUD_INIT.match(str(devices_now[key]))]
    for key in drives[1:]:
        if key in settings:
            raise Failure(f"{key} - cloud-init drive is already attached at '{drives[0]}'")


def _hashed(password: str, current: Config) -> str:
    """Only an update does this: the creation of a VM stores what it gets."""
    is_hash = re.match(r"\$(1|5|6|2a|2y)\$.+\$.", password)
    if is_hash or str(current.get("ostype", "")).startswith("w"):
        return password
    return passwords.encrypt(password)


def _apply(sort: Sort, guest: Guest, gone: set[str], ready: Callable[[str], bool]) -> None:
    """Bring into force what is pending, as far as it is C(ready)."""
    now = {key for key in gone if ready(key)}
    for key in sorted(now):
        value = str(guest.current.pop(key, ""))
        if sort.volume.fullmatch(key):
            keep_unused(guest.current, value)
            _boot_without(guest.current, key)
    for key in sorted(key for key in guest.pending if ready(key)):
        value = guest.pending.pop(key)
        old, guest.current[key] = str(guest.current.get(key, "")), value
        if sort.volume.fullmatch(key) and old.partition(",")[0] != str(value).partition(",")[0]:
            keep_unused(guest.current, old)
    if gone - now:
        guest.pending["delete"] = ",".join(sorted(gone - now))


def _boot_without(current: Config, key: str) -> None:
    order = _order(current)
    if key in order:
        order.remove(key)
        current["boot"] = f"order={';'.join(order)}" if order else " "


def _boot_with_new_media(guest: Guest, settings: Config) -> None:
    """Each CD drive that is written joins the old boot order. A new order in the same call wins by chance; here it loses."""
    order = _order(guest.current)
    media = {key for key, value in settings.items() if "media=cdrom" in str(value) and "cloudinit" not in str(value)}
    drives = sorted(media - {*order})
    if order and drives:
        guest.pending["boot"] = f"order={';'.join([*order, *drives])}"


def _order(current: Config) -> list[str]:
    return [one for one in str(current.get("boot", "")).strip().removeprefix("order=").split(";") if one]


def keep_unused(current: Config, old: str) -> None:
    volid = old.partition(",")[0]
    if volid and not volid.startswith("/") and "media=cdrom" not in old:
        number = next(number for number in range(256) if f"unused{number}" not in current)
        current[f"unused{number}"] = volid


def start(of: str, node: str, vmid: str, *, is_arriving: bool = False) -> None:
    """Pending changes are applied when a guest starts, unless it arrives with a live migration (vm_start_nolock)."""
    sort, guest = SORTS[of], guests.read(node, vmid, of)
    if truth(guest.current.get("template")):
        raise Failure(f"you can't start a {'CT' if of == 'lxc' else 'vm'} if it's a template")
    require_unlocked(sort, guest.current)
    if not is_arriving:
        _apply(sort, guest, set(split_list(guest.pending.pop("delete", ""))), lambda _key: True)
    guests.write(node, vmid, guest, of)
    guest_volumes.activate(of, guest.current)
    bridges.require(guest.current)
    guests.switch(vmid, True)


def stop(vmid: str, lock: str | None = None) -> None:
    """Pending changes are applied when a guest has stopped (vm_stop_cleanup, lxc-pve-poststop-hook)."""
    require_unlocked(MACHINE, {"lock": lock})
    ran = guests.running(vmid)
    guests.switch(vmid, False)
    known = pvefiles.guests().get(vmid)
    if not (ran and known):
        return
    guest = guests.read(known["node"], vmid, known["type"])
    if guest.pending:
        _apply(SORTS[known["type"]], guest, set(split_list(guest.pending.pop("delete", ""))), lambda _key: True)
        guests.write(known["node"], vmid, guest, known["type"])


def destroy(of: str, node: str, vmid: str, unreferenced: bool = False) -> None:
    """Volumes with its VMID that its configuration does not name only go with C(unreferenced)."""
    _require_no_clones(node, vmid, of)
    guests.switch(vmid, False)
    containers.destroy(vmid)
    others = volumes.of_guest(vmid, SORTS[of].content[0]) if unreferenced else set()
    for volid in sorted(owned(of, vmid, guests.read(node, vmid, of)) | others):
        try:
            volumes.free(volid)
        except ApiError as error:
            # only the removal of a VM goes on (destroy_lxc_container in PVE/LXC.pm)
            if of == "lxc":
                raise
            tasks.warn(f"Could not remove disk '{volid}', check manually: {error.message}")
    if seconds := faults.duration(f"TASK {'vz' if of == 'lxc' else 'qm'}destroy {vmid}"):
        pvefiles.write(guests.file(node, vmid, of), "lock: destroyed\n")
        faults.wait(seconds)
    pvefiles.remove(guests.file(node, vmid, of))
    pvefiles.remove(f"firewall/{vmid}.fw")
    usercfg.leave_pool(vmid)


def _require_no_clones(node: str, vmid: str, of: str) -> None:
    for base in filter(features.is_used_base, sorted(guests.read(node, vmid, of).volumes)):
        if of == "lxc":
            raise Failure(f"base volume '{base.partition(':')[2]}' is still in use by linked clones")
        raise Failure(f"base volume '{base}' is still in use by linked cloned")


def resize(of: str, node: str, vmid: str, slot: str, size: str) -> None:
    guest = guests.read(node, vmid, of)
    if slot not in guest.current:
        raise Failure(f"disk '{slot}' does not exist")
    if slot == "tpmstate0" and guests.running(vmid):
        raise Failure("no block node inserted for drive 'tpmstate0'")
    volid, given = devices.parse(str(guest.current[slot]))
    if volid.endswith((".subvol", ".vmdk")):
        raise Failure("can't resize this image format")
    activation.require(volid, of)
    now = features.real_size(volid, devices.number_of_bytes(given.get("size", "0")))
    new = devices.number_of_bytes(size.removeprefix("+")) + (now if size.startswith("+") else 0)
    if new < now:
        raise Failure("shrinking disks is not supported" if of == "qemu" else "unable to shrink disk size")
    if new == now:
        if of == "lxc":
            raise Failure("disk is already at specified size")
        return
    volumes.resize(volid, new)
    guest.current[slot] = devices.join(volid, {**given, "size": devices.size(new / (1 << 30))})
    guests.write(node, vmid, guest, of)


def check_storages(sort: Sort, settings: Config, node: str) -> None:
    """Those of new volumes have to take them."""
    sections = storage.read()
    for key, value in settings.items():
        new = devices.NEW.fullmatch(str(value).partition(",")[0]) if sort.volume.fullmatch(key) else None
        if new is None:
            continue
        section = storage.get(sections, new[1])
        if not storage.on_node(section, node) or truth(section.get("disable")):
            raise Failure(f"storage '{new[1]}' is not available on node '{node}'")
        if not {sort.content[0], {"images": "vm-vol", "rootdir": "ct-vol"}[sort.content[0]]} & section["content"]:
            raise bad_parameters({"storage": f"storage '{new[1]}' does not support {sort.content[1]}"})


def template(volid: str) -> str:
    """What is known of the system in a template. Raises if there is none."""
    name, _colon, path = volid.partition(":")
    section = storage.get(storage.read(), name)
    placeholders.receive()
    if not (paths.at(str(section["path"])) / "template/cache" / path.removeprefix("vztmpl/")).exists():
        raise ApiError(500, f"volume '{volid}' does not exist")
    system = re.match(r"[a-z]+", path.removeprefix("vztmpl/"))
    return system[0] if system and system[0] in ("debian", "ubuntu", "alpine", "fedora") else "unmanaged"
