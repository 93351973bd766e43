"""The bridges and VNets that a guest can be connected to on this node (read_bridge_mtu in PVE/Network.pm)."""

from __future__ import annotations

import re
from pathlib import Path

from . import devices, paths, sdn
from .devices import Config
from .errors import Failure

_STANZA = re.compile(r"^iface (\S+).*\n((?:[ \t]+.*\n?)*)", re.MULTILINE)
_OF_BRIDGE = re.compile(r"bridge[-_]ports|OVSBridge")


def list_vnets() -> list[str]:
    """Those that are applied, and whose zone includes this node (get_local_vnets in PVE/Network/SDN.pm)."""
    zones, found = sdn.running("zones"), []
    for name, vnet in sorted(sdn.running("vnets").items()):
        nodes = zones.get(vnet["zone"], {}).get("nodes")
        if not nodes or paths.node_name() in nodes:
            found.append(name)
    return found


def _read_bridges(file: Path) -> set[str]:
    text = file.read_text(encoding="latin-1") if file.is_file() else ""
    return {name for name, options in _STANZA.findall(text) if _OF_BRIDGE.search(options)}


def is_included(bridge: str) -> bool:
    """Unlike the API, the kernel also knows the bridges of included files."""
    return any(bridge in _read_bridges(file) for file in paths.at("/etc/network/interfaces.d").glob("*"))


def list_used(settings: Config) -> list[str]:
    slots = sorted(key for key in settings if re.fullmatch(r"net\d+", key))
    return list(filter(None, (devices.parse(str(settings[slot]))[1].get("bridge") for slot in slots)))


def require(settings: Config) -> None:
    """For a start. A node without any bridge belongs to a test that has not set up a network, and is taken on trust."""
    known = _read_bridges(paths.at("/etc/network/interfaces"))
    for bridge in list_used(settings) if known else ():
        exists = bridge in known or paths.at(f"/sys/class/net/{bridge}").exists()
        if not (exists or is_included(bridge) or bridge in list_vnets()):
            raise Failure(f"bridge '{bridge}' does not exist")
