# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Interfaces in the VRF of an SDN zone. A node gets that VRF after the phase network, so they need a second run."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils.core.findings import listed
from ...steps import rejoining
from ...steps.context import Host
from ...steps.model import Problem

# PVE/Network/SDN/Zones/EvpnPlugin.pm and SimplePlugin.pm
_PREFIX = "vrf_"


def list_awaited(host: Host) -> list[str]:
    """Return the VRFs of a node's interfaces that SDN may bring. A recovery also meets zones that the inventory lacks."""
    used = {str(item.get("vrf") or "") for item in host.values["pve_network_interfaces"]}
    of_zones = sorted(vrf for vrf in used if vrf.startswith(_PREFIX))
    if rejoining.is_under_way(host):
        return of_zones
    return [vrf for vrf in of_zones if _may_have_vrf(host, vrf.removeprefix(_PREFIX))]


def _may_have_vrf(host: Host, name: str) -> bool:
    """An adopted simple zone may have the option dedicated-vrf, which the inventory does not tell."""
    return any(
        zone["zone"] == name
        and zone.get("type") in (None, "evpn", "simple")
        and (not zone.get("nodes") or host.values["pve_host_name"] in zone["nodes"])
        for zone in host.values.get("pve_sdn_zones", ())
    )


def get_held(host: Host) -> dict[str, str]:
    """Return the interfaces that this run has left unfinished, each with its VRF."""
    return dict(host.result("__pve_network_plan").get("held", {}))


def list_unfinished(host: Host) -> Iterator[Problem]:
    """Of all hosts of the play."""
    for name in () if host.run.check_mode else host.run.play:
        if held := get_held(host.run.host(name)):
            yield Problem(
                f"{name}: pve_network_interfaces: this run is not complete. The addresses and routes of {listed(held)} are"
                f" not set up, because the node lacked {listed(sorted(set(held.values())))} when its network was due."
                " Once SDN is applied, run site.yml again. If the VRF stays missing, check its name: an EVPN zone only has"
                " one with a VNet, and a simple zone with the option dedicated-vrf."
            )
