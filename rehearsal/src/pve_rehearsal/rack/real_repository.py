"""RACK_PROXMOX_REPOSITORY: a server with Proxmox's official packages, which replaces the stand-in's repository."""

from __future__ import annotations

import os

from pve_rehearsal.rack.errors import RackError
from pve_rehearsal.rack.model import Spec

VARIABLE = "RACK_PROXMOX_REPOSITORY"
_ADVICE = "Unset the variable. `make official` in a clone tests the official packages"


def url() -> str:
    """Return the root of the server, or an empty string if the rack uses the stand-in."""
    return os.environ.get(VARIABLE, "").rstrip("/")


def check(spec: Spec, *, has_ceph: bool) -> None:
    """Refuse a rack that would ignore the official packages, or could not run them."""
    if not url():
        return
    if url().endswith(("/debian", "/debian/pve")):
        raise RackError(f"{VARIABLE}: {url()} is not the root of the server. Remove /debian and what follows it")
    if spec.installed:
        raise RackError(f"{VARIABLE}: the machines of rack {spec.name} come with the stand-in installed. {_ADVICE}")
    if has_ceph and spec.backend == "container":
        raise RackError(f"{VARIABLE}: Proxmox needs udev and LVM for OSDs, and containers have neither. {_ADVICE}")
