# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Addresses that several machines share: keepalived gives each of them to one machine, and to another one if that fails."""

from __future__ import annotations

import socket
from collections.abc import Iterator, Sequence
from ipaddress import ip_address

from ..core.wait import Deadline
from ..machine.commands import Command
from ..machine.configuration import DAEMON_RELOAD, Refresh, Setting
from ..machine.machine import Machine

CONF = "/etc/keepalived/keepalived.conf"
MANAGED = "# Managed by Ansible (baremetal.proxmox)\n"
# In Debian 12, the target for a complete network does not wait for ifupdown2, and keepalived does not recover from that
_AFTER_NETWORK = "/etc/systemd/system/keepalived.service.d/network.conf"
# A new instance that hears no other one takes the address after three advertisements and up to one more second (RFC 5798)
UNDECIDED = 4.0
SECONDS = 30.0

_INSTANCE = """
vrrp_instance {address} {{
    # a machine that returns does not take the address back
    state BACKUP
    nopreempt
    interface {interface}
    virtual_router_id {router}
    priority {priority}
{more}
    virtual_ipaddress {{
        {address}
    }}
}}
"""


def instance(address: str, interface: str, priority: int, more: Sequence[str]) -> str:
    """The part of the configuration for one address. Its last byte is the VRRP router ID."""
    return _INSTANCE.format(
        address=address,
        interface=interface,
        router=ip_address(address).packed[-1],
        priority=priority,
        more="\n".join(f"    {line}" for line in more),
    )


def start(unit: str) -> Refresh:
    return Refresh(f"start-{unit}", Command(("systemctl", "enable", "--now", unit)))


def settings(machine: Machine, text: str) -> Iterator[Setting]:
    """C(text): what C(instance) returned."""
    yield Setting(
        "keepalived",
        {CONF: MANAGED + text, _AFTER_NETWORK: f"{MANAGED}[Unit]\nAfter=networking.service\n"},
        refresh=[DAEMON_RELOAD, Refresh("keepalived", Command(("systemctl", "reload-or-restart", "keepalived")))],
    )
    state, disabled = machine.units(["keepalived"])["keepalived"]
    yield Setting("keepalived", refresh=[start("keepalived")], stale=state != "active" or disabled)


def shared(machine: Machine, addresses: Sequence[str], port: int, *, changed: bool) -> list[str]:
    """The shared addresses that this machine has. The others have to answer, as they do on another machine."""
    found = []
    undecided = Deadline(UNDECIDED if changed else 0)
    deadline = Deadline(undecided.seconds + SECONDS)
    for address in addresses:

        def placed(address: str = address) -> tuple[bool, bool]:
            own = address in machine.addresses()
            return not undecided.left and (own or _answers(address, port)), own

        if deadline.until(f"{address} to answer", placed):
            found.append(address)
    return found


def _answers(address: str, port: int) -> bool:
    try:
        socket.create_connection((address, port), timeout=2).close()
    except ConnectionRefusedError:
        return True
    except OSError:
        return False
    return True
