# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The bridges, tunnels, DHCP servers and BGP sessions of SDN on one node."""

from __future__ import annotations

from ...network.sdn.readings import BgpSession, Bridge, DhcpServer, Router, Tunnel
from ..check import OFTEN, Context, Fault, Faults, Quiet, Rows, Severity

ROWS = Rows()
_RELOAD = "Read the log of the node's last network reload, and apply SDN again"


@ROWS.add(
    "vnet/{node}/{bridge}",
    Bridge,
    title="The bridge of a VNet is missing or down",
    advice=_RELOAD,
    rounds=OFTEN,
    quiet=Quiet.RUN,
)
def vnet(reading: Bridge, _context: Context) -> Faults:
    if reading.state != "up":
        yield Fault(f"the SDN bridge {reading.name} is {reading.state}", {"bridge": reading.name})


@ROWS.add(
    "tunnel/{node}/{bridge}",
    Tunnel,
    title="The VXLAN interface of a VNet is missing, down or detached from its bridge",
    advice=_RELOAD,
    rounds=OFTEN,
    quiet=Quiet.RUN,
    explained_by=["vnet/{node}/{bridge}"],
)
def tunnel(reading: Tunnel, _context: Context) -> Faults:
    if reading.state != "up":
        yield Fault(f"the tunnel {reading.name} of {reading.bridge} is {reading.state}", {"bridge": reading.bridge})


@ROWS.add(
    "dhcp/{node}/{zone}",
    DhcpServer,
    title="The DHCP server of an SDN zone is not running",
    advice="Run sdn.yml. If the server does not start, read its journal, and look for another program on port 53",
    rounds=OFTEN,
    quiet=Quiet.RUN,
)
def dhcp(reading: DhcpServer, _context: Context) -> Faults:
    if reading.state not in ("active", "reloading"):
        text = f"dnsmasq@{reading.zone} is not running ({reading.state}), so guests in that zone get no DHCP lease"
        yield Fault(text, {"zone": reading.zone})


@ROWS.add(
    "frr/{node}",
    Router,
    title="SDN needs BGP, but FRR is missing or does not answer",
    advice="Install frr and frr-pythontools, or check 'systemctl status frr'",
    rounds=OFTEN,
    quiet=Quiet.RUN,
)
def frr(reading: Router, _context: Context) -> Faults:
    yield Fault(f"SDN needs BGP, but {reading.error}")


@ROWS.add(
    "bgp/{node}/{peer}",
    BgpSession,
    title="A BGP session is down. Only a warning if the peer is not a known node and another session is up",
    advice="Check FRR on the peer, and that the firewalls accept TCP port 179",
    rounds=OFTEN,
    quiet=Quiet.RUN,
    explained_by=["node/{member}", "frr/{member}"],
)
def bgp(reading: BgpSession, _context: Context) -> Faults:
    if reading.state == "Established":
        return
    names = {"peer": reading.peer}
    if reading.member:
        names["member"] = reading.member
    elif reading.offline:
        # FRR only learns the name of a peer that it has reached
        names["member"] = reading.offline[0]
    severity = None if reading.member or reading.isolated else Severity.WARNING
    yield Fault(f"the BGP session with {reading.peer} is down ({reading.state})", names, severity=severity)
