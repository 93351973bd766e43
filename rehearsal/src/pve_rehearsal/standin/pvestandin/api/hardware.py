"""/nodes/{node}/hardware (PVE/API2/Hardware/PCI.pm, USB.pm). Mediated devices are not here."""

from __future__ import annotations

from typing import Any

from .. import hardware
from ..registry import Context, endpoint
from ..text import split_list, truth


@endpoint("GET", "/nodes/{node}/hardware")
def index(ctx: Context, params: dict[str, Any]) -> list[dict[str, str]]:
    return [{"type": "pci"}, {"type": "usb"}]


@endpoint("GET", "/nodes/{node}/hardware/pci")
def pci(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    hidden = split_list(params.get("pci-class-blacklist", "05;06;0b"))
    return hardware.pci(hidden, verbose=truth(params.get("verbose", 1)))


@endpoint("GET", "/nodes/{node}/hardware/usb")
def usb(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    return hardware.usb()
