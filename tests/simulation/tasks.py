"""Proxmox's tasks that end halfway, and what tasks do to running guests. It patches the stand-in for good.

A handler that meets an error cleans up, so the stand-in's own handlers meet the fault "volume is busy". A worker that is killed
leaves what it had done until then, which is played here.
"""

import functools
import gzip
from dataclasses import replace

from pvestandin import configs, copies, devices, guests, migration, paths, pvefiles, snapshots
from pvestandin.errors import Failure
from pvestandin.storage import files, placeholders, records, volumes
from pvestandin.storage.activation import Lost

# These have a place in their midst at which they ask for a fault
RESTORES = ("qmrestore", "vzrestore", "vzdump")


class WorkerKilled(BaseException):
    """The process of a task has ended, and none of its handlers has run."""


def _lock(of, node, vmid, lock):
    guest = guests.read(node, vmid, of)
    guest.current["lock"] = lock
    guests.write(node, vmid, guest, of)
    return vmid, lock


def _clone_halfway(of, node, new, **arguments):
    """clone_vm writes the locked configuration after each disk, and moves it to its node and pool last (PVE/API2/Qemu.pm)."""
    copies.clone(of=of, node=node, new=new, **{**arguments, "target": node, "pool": None})
    return _lock(of, node, new, "clone" if of == "qemu" else "create")


def _move_halfway(of, node, vmid, slot, storage, form, **_arguments):
    """The new volume exists, and the configuration does not name it yet. Only a container is locked for a move."""
    guest = guests.read(node, vmid, of)
    volumes.allocate(
        devices.allocated(of, storage, vmid, guest.volumes, form=form), devices.size_of(str(guest.current[slot]))
    )
    return _lock(of, node, vmid, "disk") if of == "lxc" else None


def _migrate_halfway(of, node, vmid, **_arguments):
    """phase1 locks the guest. A container has been shut down before that (prepare in PVE/LXC/Migrate.pm)."""
    if of == "lxc":
        guests.switch(vmid, False)
    return _lock(of, node, vmid, "migrate")


def _destroy_halfway(of, node, params):
    """The volumes go one by one, and the configuration after them (destroy_vm in PVE/QemuServer.pm)."""
    vmid = str(params["vmid"])
    for volid in sorted(configs.owned(of, vmid, guests.read(node, vmid, of)))[:1]:
        volumes.free(volid)


_HALFWAY = {
    **dict.fromkeys(("qmclone", "vzclone"), _clone_halfway),
    **dict.fromkeys(("qmmove", "move_volume"), _move_halfway),
    **dict.fromkeys(("qmigrate", "vzmigrate"), _migrate_halfway),
    **dict.fromkeys(("qmdestroy", "vzdestroy"), _destroy_halfway),
}


def can_be_killed(kind):
    return kind in _HALFWAY


def kill(world, kind, arguments):
    """Do the first part of a task."""
    if lock := _HALFWAY[kind](**arguments):
        world.stale_locks.add(lock)
    raise WorkerKilled


def _watch_power(wiring):
    switch, migrate, moving = guests.switch, migration.migrate, set()

    def watched_switch(vmid, on):
        vmid, incidents = str(vmid), wiring.world.incidents
        if guests.running(vmid) and vmid not in moving:
            incidents.interrupted.add(vmid)
        if on and (known := pvefiles.guests().get(vmid)):
            incidents.started[vmid] = guests.read(known["node"], vmid, known["type"]).current
        switch(vmid, on)

    @functools.wraps(migrate)
    def watched_migrate(of, node, vmid, *arguments, **options):
        """A VM that runs moves without a pause."""
        moving.update([vmid] if of == "qemu" else [])
        try:
            migrate(of, node, vmid, *arguments, **options)
        finally:
            moving.discard(vmid)

    guests.switch, migration.migrate = watched_switch, watched_migrate


def _let_rollbacks_lose_data(wiring):
    rollback = snapshots.rollback

    @functools.wraps(rollback)
    def rollback_with_data(of, node, vmid, name, start):
        rollback(of, node, vmid, name, start)
        guest = guests.read(node, vmid, of)
        for volid in configs.owned(of, vmid, guests.Guest(guest.snapshots[name])):
            if record := records.get(volid):
                stamp = wiring.world.data.find_earlier(record.stamp, int(guest.snapshots[name]["snaptime"]))
                records.put(replace(record, stamp=stamp))

    snapshots.rollback = rollback_with_data


def _let_volumes_be_busy(wiring):
    free = volumes.free

    def free_unless_busy(volid):
        if wiring.faults.take("volume is busy"):
            raise Failure(f"cannot remove '{volid}' on {paths.node_name()}: device or resource busy")
        free(volid)

    volumes.free = free_unless_busy


def _let_starts_fail(wiring):
    start = configs.start

    @functools.wraps(start)
    def start_if_possible(of, node, vmid, **options):
        if not wiring.world.can_start_guests:
            raise Lost("could not activate its volumes")
        start(of, node, vmid, **options)

    configs.start = start_if_possible


def _download(url, target, **_options):
    target.write_bytes(gzip.compress(placeholders.CONTENT, mtime=0) if url.endswith(".gz") else placeholders.CONTENT)


def connect(wiring):
    _watch_power(wiring)
    _let_rollbacks_lose_data(wiring)
    _let_volumes_be_busy(wiring)
    _let_starts_fail(wiring)
    files._wget = _download
