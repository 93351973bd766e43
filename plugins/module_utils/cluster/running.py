# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the running corosync knows, from its key-value maps (cmap_keys(7)), and how it resolves addresses."""

from __future__ import annotations

import contextlib
import dataclasses
import ipaddress
import re
import socket

from ..machine.commands import Command
from ..machine.machine import Machine

# 1: corosync is not running
CMAP = Command(("corosync-cmapctl",), rest="arguments", ok=(0, 1))


@dataclasses.dataclass(frozen=True)
class Traffic:
    """C(members) are node IDs. C(tokens) counts the rounds through all of them.

    C(answers) counts the answered heartbeats of each connected link, by node ID of the peer and link number.
    """

    members: set[int]
    tokens: int
    answers: dict[tuple[int, int], int]


def parse_cmap(output: str) -> dict[str, str]:
    return dict(re.findall(r"^(\S+) \(\w+\) = (.*)$", output, re.MULTILINE))


def traffic(machine: Machine) -> Traffic:
    """Empty if corosync is not running."""
    if not machine.has_corosync():
        return Traffic(set(), 0, {})
    keys = parse_cmap(machine.cli.run(CMAP, arguments=["runtime.members."]).stdout)
    members = {int(key.split(".")[2]) for key, value in keys.items() if key.endswith(".status") and value == "joined"}
    stats = parse_cmap(machine.cli.run(CMAP, arguments=["-m", "stats"]).stdout)
    answers = {
        (int(match[2]), int(match[3])): int(stats.get(f"{match[1]}.rx_pong_packets", 0))
        for key, value in stats.items()
        if (match := re.fullmatch(r"(stats\.knet\.node(\d+)\.link(\d+))\.connected", key)) and value == "1"
    }
    return Traffic(members, int(stats.get("stats.srp.orf_token_rx", 0)), answers)


def resolve(address: str, ip_version: str) -> str:
    """The IP address that corosync uses for C(ringN_addr), in canonical form. A name without one is returned in lower case.

    C(ip_version) is the option of that name, such as V(ipv4-6) (totemip_parse in exec/totemip.c).
    """
    with contextlib.suppress(ValueError):
        return str(ipaddress.ip_address(address))
    try:
        found = [ipaddress.ip_address(one[4][0]) for one in socket.getaddrinfo(address, None, type=socket.SOCK_DGRAM)]
    except (socket.gaierror, UnicodeError):
        found = []
    usable = (one for version in re.findall("[46]", ip_version) for one in found if one.version == int(version))
    return str(next(usable, address.lower()))
