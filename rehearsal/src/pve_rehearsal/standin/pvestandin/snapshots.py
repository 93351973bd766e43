"""Snapshots of guests: sections of their configuration (PVE/AbstractConfig.pm of pve-guest-common)."""

from __future__ import annotations

import time
from typing import Any

from . import configs, devices, guests, replicating
from .configs import SORTS, Sort
from .devices import Config
from .errors import Failure
from .guests import Guest
from .storage import activation
from .storage import config as storage
from .storage import volumes as stored
from .text import hash_order, truth

_OWN = {"snaptime", "snapstate", "vmstate", "lock", "digest", "description"}
_RUNNING = {"runningmachine": "pc-i440fx-10.0+pve0", "runningcpu": "kvm64,enforce,+kvm_pv_eoi,+kvm_pv_unhalt"}


def _copied(settings: Config) -> Config:
    return {key: value for key, value in settings.items() if key not in _OWN and not key.startswith("unused")}


def _volumes(sort: Sort, settings: Config) -> list[str]:
    """Without CD drives and bind mounts."""
    texts = [str(value) for key, value in sorted(settings.items()) if sort.volume.fullmatch(key)]
    return [devices.parse(text)[0] for text in texts if "media=cdrom" not in text and not text.startswith("/")]


def possible(sort: Sort, settings: Config) -> bool:
    return all(_possible(volid) for volid in _volumes(sort, settings))


def _possible(volid: str) -> bool:
    kind = storage.read().ids.get(volid.partition(":")[0], {}).get("type", "rbd")
    return kind in ("rbd", "zfspool", "lvmthin", "btrfs") or volid.endswith(".qcow2")


def _get(guest: Guest, name: str) -> Config:
    if name not in guest.snapshots:
        raise Failure(f"snapshot '{name}' does not exist")
    return guest.snapshots[name]


def listed(of: str, node: str, vmid: str) -> list[dict[str, Any]]:
    guest = guests.read(node, vmid, of)
    rows = []
    for name in hash_order(guest.snapshots):
        values = guest.snapshots[name]
        row = {"name": name, "snaptime": values.get("snaptime", 0), "description": values.get("description", "")}
        row |= {"vmstate": int("vmstate" in values)} if of == "qemu" else {}
        rows.append({**row, **({"parent": values["parent"]} if values.get("parent") else {})})
    now = {"name": "current", "digest": guest.current["digest"], "running": int(guests.running(vmid))}
    parent = {"parent": guest.current["parent"]} if guest.current.get("parent") else {}
    return [*rows, {**now, **parent, "description": "You are here!"}]


def create(of: str, node: str, vmid: str, name: str, description: str | None, vmstate: bool) -> None:
    sort, guest = SORTS[of], guests.read(node, vmid, of)
    if truth(guest.current.get("template")):
        raise Failure("you can't take a snapshot if it's a template")
    configs.require_unlocked(sort, guest.current)
    if name in guest.snapshots:
        raise Failure(f"snapshot name '{name}' already used")
    volumes = _volumes(sort, guest.current)
    if not possible(sort, guest.current):
        raise Failure("snapshot feature is not available")
    for volid in volumes:
        activation.require(volid, of)
    made = {**_copied(guest.current), "snaptime": int(time.time())}
    if description:
        made["description"] = description
    if vmstate and guests.running(vmid):
        place = volumes[0].partition(":")[0] if volumes else "local"
        state = f"vm-{vmid}-state-{name}"
        made |= {"vmstate": f"{place}:{state if devices.on_blocks(place) else f'{vmid}/{state}.raw'}", **_RUNNING}
        # __snapshot_save_vmstate of PVE/QemuConfig.pm
        stored.provide(made["vmstate"], 2 * guests.memory(guest.current) + (500 << 20))
    guest.snapshots[name] = made
    guest.current["parent"] = name
    guests.write(node, vmid, guest, of)


def describe(of: str, node: str, vmid: str, name: str, description: str) -> None:
    guest = guests.read(node, vmid, of)
    configs.require_unlocked(SORTS[of], guest.current)
    _get(guest, name)["description"] = description
    guests.write(node, vmid, guest, of)


def delete(of: str, node: str, vmid: str, name: str) -> None:
    try:
        replicating.require_idle(vmid)
    except Failure as error:
        raise Failure("Failed to obtain guest migration lock - replication running?") from error
    guest = guests.read(node, vmid, of)
    gone = _get(guest, name)
    configs.require_unlocked(SORTS[of], guest.current)
    if truth(guest.current.get("template")):
        raise Failure("you can't delete a snapshot if vm is a template")
    del guest.snapshots[name]
    for values in (guest.current, *guest.snapshots.values()):
        if values.get("parent") == name:
            del values["parent"]
            values |= {"parent": gone["parent"]} if gone.get("parent") else {}
    guests.write(node, vmid, guest, of)
    if "vmstate" in gone:
        stored.free(str(gone["vmstate"]))


def rollback(of: str, node: str, vmid: str, name: str, start: bool) -> None:
    """A running guest is stopped. It runs afterwards if the snapshot has its RAM, or if C(start) says so."""
    replicating.require_idle(vmid)
    sort, guest = SORTS[of], guests.read(node, vmid, of)
    if truth(guest.current.get("template")):
        raise Failure("you can't rollback if vm is a template")
    values = _get(guest, name)
    for volid in _volumes(sort, values):
        if storage.read().ids.get(volid.partition(":")[0], {}).get("type") == "zfspool" and _later(guest, name):
            raise Failure(f"can't rollback, '{name}' is not most recent snapshot on '{volid}'")
    configs.require_unlocked(sort, guest.current)
    guests.switch(vmid, False)
    kept = {key: value for key, value in guest.current.items() if key == "description" or key.startswith("unused")}
    new = {volid for volid in _volumes(sort, guest.current) if volid not in _volumes(sort, values)}
    guest.current = {
        **kept,
        **{key: value for key, value in _copied(values).items() if key not in _RUNNING},
        "parent": name,
    }
    for volid in sorted(new):
        configs.keep_unused(guest.current, volid)
    if "vmgenid" in guest.current:
        guest.current["vmgenid"] = devices.identity()
    guests.write(node, vmid, guest, of)
    guests.switch(vmid, start or "vmstate" in values)


def _later(guest: Guest, name: str) -> bool:
    """Whether there are snapshots that were made after this one."""
    return any(values.get("parent") == name for values in guest.snapshots.values())
