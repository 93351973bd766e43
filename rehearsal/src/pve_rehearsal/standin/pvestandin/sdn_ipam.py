"""The addresses in the IPAM `pve` (PVE/Network/SDN/Ipams/PVEPlugin.pm). Its file is read, but guests get no address here."""

from __future__ import annotations

import json
from typing import Any

from . import pvefiles


def addresses(subnet: str) -> dict[str, dict[str, Any]]:
    """Return the entries of a subnet such as `inner-10.50.0.0-24`, by address."""
    zone, _dash, network = subnet.partition("-")
    zones = json.loads(pvefiles.read("sdn/pve-ipam-state.json") or "{}").get("zones", {})
    subnets = zones.get(zone, {}).get("subnets", {})
    return dict(subnets.get(network.replace("-", "/"), {}).get("ips", {}))
