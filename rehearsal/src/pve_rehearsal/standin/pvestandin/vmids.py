"""`enforce` and `unique` of the datacenter option `next-id`. The list of used VMIDs is that of PVE/GuestID.pm."""

from __future__ import annotations

import re

from . import datacenter, paths, pvefiles
from .errors import Failure
from .text import truth

_USED = "virtual-guest/used-guest-ids"


def take(vmid: str) -> None:
    """For a guest that is about to be created or restored."""
    if paths.release() < (9, 3) or vmid in pvefiles.guests():
        return
    option, used = datacenter.read().get("next-id") or {}, pvefiles.read(_USED)
    if truth(option.get("enforce")):
        if int(vmid) not in range(int(option.get("lower", 100)), int(option.get("upper", 1000000))):
            raise Failure(f"guest ID {vmid} is outside of the enforced range")
        spans = re.findall(r"(\d+)(?:-(\d+))?", used) if truth(option.get("unique")) else []
        if any(int(first) <= int(vmid) <= int(last or first) for first, last in spans):
            raise Failure(f"guest ID {vmid} was used before")
    paths.pve("virtual-guest").mkdir(exist_ok=True)
    pvefiles.write(_USED, f"{used}{vmid}\n")
