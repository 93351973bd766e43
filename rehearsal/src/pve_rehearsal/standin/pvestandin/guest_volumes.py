"""The volumes that the configuration of a guest names."""

from __future__ import annotations

import contextlib
from collections.abc import Collection

from . import devices, guests, paths, pvefiles
from .devices import Config
from .errors import Failure
from .storage import activation, config, datasets, volumes


def named(of: str, guest: guests.Guest) -> dict[str, int]:
    """Return their sizes, 0 where the configuration has none. Unused volumes and those of snapshots count."""
    found: dict[str, int] = {}
    for part in (guest.current, guest.pending, *guest.snapshots.values()):
        for key, value in part.items():
            if devices.VOLUMES[of].fullmatch(key) or key == "vmstate" or key.startswith("unused"):
                volid = devices.parse(str(value))[0]
                if volumes.owner(volid):
                    size = devices.CLOUD_INIT_SIZE if "-cloudinit" in volid else devices.size_of(str(value))
                    found[volid] = found.get(volid) or size
    return found


def activate(of: str, settings: Config) -> None:
    """For a start. A lost cloud-init drive is made again (commit_cloudinit_disk of PVE/QemuServer/Cloudinit.pm)."""
    for key in filter(devices.VOLUMES[of].fullmatch, sorted(settings)):
        volid = devices.parse(str(settings[key]))[0]
        if (name := volid.partition(":")[0]) in config.read().ids:
            activation.enabled(name)
        if "-cloudinit" in volid and volumes.owner(volid):
            volumes.provide(volid, devices.CLOUD_INIT_SIZE)
        activation.require(volid, of)


def provide(of: str, node: str, vmid: str, but: Collection[str] = ()) -> None:
    """Create the volumes of a guest whose file was not written through the API."""
    for volid, size in named(of, guests.read(node, vmid, of)).items():
        if volid not in but:
            volumes.provide(volid, size, node)


def adopt() -> None:
    """Once in a node's life: the guests that the rack gave it, or that an older stand-in stored, get their volumes."""
    marker, node = paths.at(guests.ADOPTED), paths.node_name()
    if marker.exists() or not paths.pve("nodes").is_dir():
        return
    with contextlib.suppress(Failure, OSError):  # without quorum, the next start does it
        replicas = datasets.read().snapshots.get(node, {})
        for vmid, known in pvefiles.guests().items():
            for volid, size in named(known["type"], guests.read(known["node"], vmid, known["type"])).items():
                if known["node"] == node or volid in replicas:
                    volumes.provide(volid, size)
        marker.parent.mkdir(parents=True, exist_ok=True)
        marker.touch()
