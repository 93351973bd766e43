"""How the use of a storage or a lost volume fails (activate_volumes in PVE/Storage.pm, and activate_volume of the plugins)."""

from __future__ import annotations

from .. import paths
from ..errors import Failure
from ..section import Section
from ..text import truth
from . import config, features, records, volumes


class Lost(Failure):
    """The volume does not exist."""


def enabled(storage: str, node: str = "") -> Section:
    section, node = config.get(config.read(), storage), node or paths.node_name()
    if truth(section.get("disable")):
        raise Failure(f"storage '{storage}' is disabled")
    if not config.on_node(section, node):
        raise Failure(f"storage '{storage}' is not available on node '{node}'")
    return section


def require(volid: str, of: str = "qemu") -> None:
    """Paths, images for CD drives, and storages that are not defined are taken on trust."""
    section = config.read().ids.get(volid.partition(":")[0])
    if section is None or not volumes.owner(volid) or volumes.exists(volid):
        return
    kind, name = section["type"], records.name_of(volid)
    if kind == "lvmthin":
        raise Lost(f"no such logical volume {section['vgname']}/{name}")
    if kind == "lvm":
        volume = f"{section['vgname']}/{name}"
        raise Lost(f"can't activate LV '/dev/{volume}':   Failed to find logical volume \"{volume}\"")
    if kind == "zfspool" and features.format_of(volid) == "subvol":
        raise Lost(f"zfs error: cannot open '{section['pool']}/{name}': dataset does not exist")
    if kind == "zfspool":
        raise Lost(f"timeout: no zvol device link for '{volid.partition(':')[2]}' found after 300 sec.")
    if kind == "rbd" and (of == "lxc" or truth(section.get("krbd"))):
        raise Lost(f"can't map rbd volume {name}: rbd: sysfs write failed")
    if kind == "rbd":
        raise Lost("start failed: QEMU exited with code 1")
    raise Lost(f"volume '{volid}' does not exist")
