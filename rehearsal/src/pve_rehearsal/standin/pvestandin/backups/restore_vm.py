"""The task qmrestore (create_vm of PVE/API2/Qemu.pm, restore_*_archive of PVE/QemuServer.pm).

A restore that fails leaves the virtual machine behind: as it was if the backup cannot be opened, otherwise without
settings and without the disks that were to be replaced.
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import Any

from .. import configs, copies, devices, faults, guests, identities, paths, pvefiles, replicating, usercfg
from ..devices import Config
from ..errors import ApiError, Failure
from ..permissions import Permissions
from ..storage import activation, probe, records, volumes
from ..storage import config as storage
from ..text import truth
from . import restoring, stores
from .directory import File
from .model import Opened, interruptible

_DRIVE = devices.VOLUMES["qemu"]
_MAC = re.compile(r"(?:[0-9A-Fa-f]{2}:){5}[0-9A-Fa-f]{2}")


@dataclass
class _Disk:
    """`archive` is None for a cloud-init drive."""

    storage: str
    format: str
    archive: str | None


def work(node: str, vmid: str, user: str, options: dict[str, Any], settings: Config) -> None:
    """C(options): archive, storage, pool, unique, start. C(settings) replace those of the backup."""
    interruptible()
    replicating.forget(vmid)
    try:
        old = guests.read(node, vmid)
        configs.require_unprotected(old.current, f"unable to restore VM {vmid} -")  # Proxmox has both dashes
        if guests.running(vmid):
            raise Failure(f"unable to restore VM {vmid} - vm is running")
        with configs.exclusive("qemu", vmid, 1):
            _restore(node, vmid, user, old, options, settings)
    except (ApiError, OSError):
        configs.remove_lock("qemu", node, vmid, "create")
        print(
            "error before or during data restore, some or all disks were not completely restored. "
            f"VM {vmid} state is NOT cleaned up."
        )
        raise
    if truth(options.get("start")):
        print("Execute autostart")
        try:
            configs.start("qemu", node, vmid)
        except ApiError as error:
            print(error.message)


def _restore(node: str, vmid: str, user: str, old: guests.Guest, options: dict[str, Any], settings: Config) -> None:
    store, name = stores.find(options["archive"])
    backup = store.open(name)
    if backup.kind != "qemu":
        raise Failure(f"'{name}' is no backup of a virtual machine")
    _check_devices(user, {**guests.parse("qemu", backup.config), **settings})
    allowed = truth(options.get("allow-identity-mismatch"))
    uid = identities.to_adopt(f"VM {vmid}", options["before"], backup.config, allow_mismatch=allowed)
    if backup.firewall is not None:
        restoring.write_firewall(vmid, backup.firewall)
    disks = _disks(backup, user, options.get("storage"))
    # Only a restore from a backup server keeps the lock.
    stub = "memory: 128\n" + ("" if isinstance(backup, File) else "lock: create")
    if paths.release() >= (9, 3):
        stub = f"meta: {identities.kept(guests.file(node, vmid), None)}\n{stub}"
        stub += f"\n[PENDING]\nmeta: uid={uid}\n" if uid else ""
    pvefiles.write(guests.file(node, vmid), stub)
    kept = configs.owned("qemu", vmid, old)
    for slot in disks.keys() & old.current.keys():
        volid = devices.parse(str(old.current[slot]))[0]
        if volid in kept:
            try:
                volumes.free(volid)
                kept.remove(volid)
            except Failure as error:
                print(error.message)
    kept |= volumes.of_guest(vmid, "images")
    made = _write_disks(backup, vmid, disks, kept)
    lines = (_line(line, made, unique=truth(options.get("unique"))) for line in backup.config.splitlines())
    current = {**guests.parse("qemu", "\n".join(filter(None, lines))), **settings}
    if state := disks.get("tpmstate0"):
        volid, given = devices.parse(str(current["tpmstate0"]))
        size = devices.size(backup.sizes[str(state.archive)] / (1 << 30))
        current["tpmstate0"] = devices.join(volid, {**given, "size": size})
    used = guests.Guest(current).volumes
    for volid in sorted(one for one in kept - used if f"vm-{vmid}-state-" not in one):
        configs.keep_unused(current, volid)
    guests.write(node, vmid, guests.Guest(current))
    identities.adopt(guests.file(node, vmid), None if truth(options.get("unique")) else uid)
    if options.get("pool"):
        usercfg.join_pool(vmid, options["pool"])
    if truth(current.get("template")):
        print("Convert to template.")
        copies.template("qemu", node, vmid)


def _check_devices(user: str, values: Config) -> None:
    """check_mapping_access."""
    for key, value in values.items():
        if user == "root@pam" or "mapping=" in str(value):
            continue
        if re.fullmatch(r"hostpci\d+", key):
            raise Failure(f"only root can set '{key}' config for non-mapped devices")
        if re.fullmatch(r"usb\d+", key) and "spice" not in str(value):
            raise Failure(f"only root can set '{key}' config for real devices")


def _disks(backup: Opened, user: str, target: str | None) -> dict[str, _Disk]:
    """parse_backup_hints."""
    found = {}
    for line in backup.config.splitlines():
        if hint := re.fullmatch(r"#qmdump#map:(\S+):(\S+):(\S*):(\S*):", line):
            found[hint[1]] = _Disk(target or hint[3] or "local", hint[4] or "raw", hint[2])
        elif drive := re.match(r"((?:ide|sata|scsi)\d+):\s*([^:,]+):[^,]*vm-\d+-cloudinit(?:\.(\w+))?", line):
            found[drive[1]] = _Disk(target or drive[2], drive[3] or "raw", None)
    for disk in found.values():
        if not {"images", "vm-vol"} & storage.get(storage.read(), disk.storage)["content"]:
            raise Failure(f"Content type 'images' is not available on storage '{disk.storage}'")
        Permissions().check(user, f"/storage/{disk.storage}", ["Datastore.AllocateSpace"])
    return found


def _write_disks(backup: Opened, vmid: str, disks: dict[str, _Disk], taken: set[str]) -> dict[str, str]:
    """The new volumes by slot. After an error, none of them is left."""
    made: dict[str, str] = {}
    try:
        for slot, disk in sorted(disks.items()):
            probe.activate(disk.storage, activation.enabled(disk.storage))
            if disk.archive:
                volid = devices.allocated("qemu", disk.storage, vmid, {*taken, *made.values()}, form=disk.format)
            else:
                volid = devices.cloudinit(disk.storage, vmid).replace(".qcow2", f".{disk.format}")
            volumes.allocate(volid, backup.sizes[disk.archive] if disk.archive else 4 << 20)
            made[slot] = volid
            print(f"new volume ID is '{volid}'")
        faults.pause("qmrestore", vmid)
        for slot, disk in sorted(disks.items()):
            if disk.archive:
                with restoring.fetched(backup, disk.archive, made[slot]) as stream:
                    volumes.fill(made[slot], stream)
                records.set_stamp(made[slot], backup.stamps.get(slot, ""))
    except (ApiError, OSError):
        for volid in made.values():
            volumes.free(volid)
            print(f"temporary volume '{volid}' successfully removed")
        raise
    return made


def _line(line: str, made: dict[str, str], *, unique: bool) -> str:
    """restore_update_config_line. A disk without backup becomes a comment, and so a part of the description."""
    key, _colon, value = line.partition(": ")
    if re.match(r"#qmdump#|#vzdump#|lock:|unused\d+:|parent:", line):
        return ""
    if _DRIVE.fullmatch(key):
        given = devices.parse(value)[1]
        if not truth(given.get("backup", 1)):
            return f"#{line}"
        given.pop("format", None)
        return f"{key}: {devices.join(made[key], given)}" if key in made else line
    if key == "vmgenid" and value != "0":
        return f"vmgenid: {devices.identity()}"
    if unique and re.fullmatch(r"net\d+", key):
        return _MAC.sub(devices.mac_address(), line)
    if unique and key == "smbios1":
        return f"smbios1: {devices.join('', {**devices.parse(value)[1], 'uuid': devices.identity()})}"
    return line
