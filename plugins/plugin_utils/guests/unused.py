# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Warnings for the values that somebody has written, and that have reached neither a module nor the guest's system."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ...module_utils.core.findings import Finding, listed
from ..inventory.guest_keys import NETWORK
from ..inventory.presets import PRESETS
from .connection import Connection
from .guest import Guest
from .values import Options, Origin

# They take effect outside of the item of the module
_ELSEWHERE = {"kind", "preset", "firewall", "packages", "locale"}
# As defaults, they are only meant for the guests that have a place for them
_IF_NEEDED = {"image", "ostemplate", "disk", "storage", "ssh_keys", "networks", "ipconfig"} | NETWORK
_OWN_INTERFACE = "networks or ipconfig describes the first interface differently"
_REASONS = {
    **dict.fromkeys(NETWORK, _OWN_INTERFACE),
    "gateway": "it only applies together with a fixed address in the key address",
    "gateway6": "it only applies together with a fixed address in the key address6",
    "image": "clone, source or disks.scsi0 provides the system",
    "ostemplate": "image provides the system",
    "disk": "rootfs or disks.scsi0 describes that volume differently",
    "storage": "every volume has a storage of its own",
    "ssh_keys": "sshkeys or ssh_public_keys lists other keys",
    "timezone": "the role only logs in to a VM that has packages, a locale or a shared address",
}


def unused(guest: Guest, options: Options, connection: Connection) -> Iterator[Finding]:
    used = _ELSEWHERE.union(*(value.keys for _path, value in options.leaves()))
    if connection.pool is not None and connection.net is None:
        # NetBox has yet to choose the address
        used |= {"address", "gateway", "network"}
    for key, value in guest.values.items():
        if key in used or not value.written or _is_empty(value.data):
            continue
        if value.origin is Origin.SITE and not _is_meant_for(guest, key):
            continue
        problem = "has no effect" if value.origin is Origin.ENTRY else "the value in pve_guest_defaults has no effect"
        if key in _REASONS:
            problem += f", because {_REASONS[key]}"
        yield Finding(key, problem, warning=True)
    yield from _lost_from_preset(guest)


def _is_empty(data: object) -> bool:
    """An empty value cancels a default."""
    if isinstance(data, Mapping):
        return all(map(_is_empty, data.values()))
    return data in (None, "", [])


def _is_meant_for(guest: Guest, default: str) -> bool:
    if default == "timezone":
        return guest.preset == "linux" and guest.from_image
    return default not in _IF_NEEDED


def _lost_from_preset(guest: Guest) -> Iterator[Finding]:
    """Find what Docker or Windows needs, and what a broader setting takes away."""
    if guest.preset == "linux":
        return
    preset = PRESETS[guest.kind][guest.preset]
    if lost := [name for name in preset.get("features", ()) if name not in str(guest.get("features"))]:
        problem = f"does not set {listed(lost)}, because the key features replaces those of the preset"
        yield Finding("preset", problem, "List them in features, too", warning=True)
    for key in ("ostype", "bios", "machine"):
        if key in preset and guest.values[key].origin is Origin.SITE and preset[key] not in str(guest.get(key)):
            problem = f"does not set {key}, because pve_guest_defaults has another value"
            yield Finding("preset", problem, f"Set {key}: {preset[key]} in the entry", warning=True)
