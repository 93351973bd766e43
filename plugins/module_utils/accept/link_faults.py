# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Takes one bond member or corosync link down, and measures what that interrupts."""

from __future__ import annotations

import contextlib
import re
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any

from ..cluster.membership import read_membership
from ..core.errors import InputError, ProxmoxError, Timeout
from ..core.reader import require_reader
from ..core.wait import Deadline
from ..gate.links import links
from ..hardware import sysfs
from ..machine.commands import Command
from ..machine.machine import Machine
from . import bonds, probes, units
from .load import address_of

_RUN = Command(("env",), rest="program")
_FLAGS = Command(("ethtool", "--show-priv-flags"), ("nic",))
# Intel's drivers i40e and ice
_STAYS_UP = re.compile(r"link-down-on-close *: off")
# The timer undoes the fault this much later than the module would
_TIMER_MARGIN = 10
# Slow LACP needs up to three periods of 30 seconds
RETURN_SECONDS = 100
# A failure may show late
_SETTLE_SECONDS = 2
# By default, link N has the port 5405 + N (exec/totemconfig.c)
_COROSYNC_PORTS = "5405-5412"


@dataclass(frozen=True)
class Fault:
    """C(noticed): whether the bond or corosync has given the link up. C(whole): whether it is in use again."""

    title: str
    inject: list[str]
    undo: list[str]
    noticed: Callable[[], bool]
    whole: Callable[[], bool]


def _broken(machine: Machine) -> list[str]:
    return [name for bond in bonds.read(machine).values() for name, one in bond["members"].items() if not one["works"]]


def of_member(machine: Machine, nic: str) -> Fault:
    """Raises InputError unless all members of all bonds work."""
    bond = next((name for name, one in bonds.read(machine).items() if nic in one["members"]), None)
    if bond is None:
        raise InputError(f"{nic} is not a member of a bond.")

    def members() -> dict[str, bool]:
        return {name: one["works"] for name, one in bonds.read(machine)[bond]["members"].items()}

    if len(members()) < 2 or bonds.read(machine)[bond]["broadcast"]:
        raise InputError(f"{bond} has no other member that could take over from {nic}.")
    if broken := _broken(machine):
        raise InputError(f"The bonds have no redundancy to spare: {', '.join(broken)} does not work.")
    state = bonds.read(machine)[bond]
    if _STAYS_UP.search(sysfs.output(machine, _FLAGS, nic=nic) or "") and not (
        state["standby"] or state["rate"] == "fast"
    ):
        hint = f"Run 'ethtool --set-priv-flags {nic} link-down-on-close on' first."
        raise InputError(f"{nic} keeps its link when it is taken down, so the switch would go on using it.", hint=hint)
    link = ["ip", "link", "set", "dev", nic]
    return Fault(nic, [*link, "down"], [*link, "up"], lambda: not members()[nic], lambda: all(members().values()))


def of_corosync(machine: Machine, number: int) -> Fault:
    """Only corosync's packets are dropped: the interface may carry more, and would lose its routes."""
    conf = read_membership(machine).conf
    own = conf.nodes[machine.hostname].links if conf and machine.hostname in conf.nodes else {}
    if not (address := address_of(own.get(number, ""))):
        raise InputError(f"Corosync has no link {number}.")
    if len(own) < 2:
        raise InputError(f"Corosync has no other link that could take over from link {number}.")

    def whole() -> bool:
        found = links(machine)
        return bool(found) and all(found.values())

    def noticed() -> bool:
        return not any(up for (_peer, link), up in links(machine).items() if link == number)

    if not whole():
        raise InputError("Corosync has no redundancy to test: a link is down already.")
    rule = ["ip", "-6" if ":" in address else "-4", "rule"]
    match = ["from", address, "ipproto", "udp", "sport", _COROSYNC_PORTS, "blackhole"]
    return Fault(f"corosync link {number}", [*rule, "add", *match], [*rule, "del", *match], noticed, whole)


def _within(seconds: float, condition: Callable[[], bool]) -> bool:
    with contextlib.suppress(Timeout):
        Deadline(seconds).until("", lambda: (condition(), None))
        return True
    return False


def test(machine: Machine, fault: Fault, attempts: Mapping[str, probes.Attempt], hold: int) -> dict[str, Any]:
    """C(outages): seconds by probe, None if it did not work again while the link was down."""
    with probes.running(attempts) as working:

        def all_work(moment: float) -> bool:
            return all(one.works_since(moment) for one in working.values())

        require_reader()
        units.undo_later(machine, fault.undo, hold + _TIMER_MARGIN)
        try:
            began, deadline = time.monotonic(), Deadline(hold)
            machine.cli.run(_RUN, program=fault.inject)
            if not _within(deadline.left, fault.noticed):
                raise ProxmoxError(f"{fault.title} was still in use {hold} s after it was taken down.")
            noticed = time.monotonic()
            _within(deadline.left, lambda: all_work(noticed + _SETTLE_SECONDS))
            survived = {name: one.works_since(noticed) for name, one in working.items()}
        finally:
            units.undo_now(machine)
        returned = _within(RETURN_SECONDS, fault.whole)
        # the way back can interrupt, too
        back = time.monotonic() + _SETTLE_SECONDS
        _within(hold, lambda: all_work(back))
        return {
            "outages": {
                name: one.outage(began) if survived[name] and one.works_since(back) else None
                for name, one in working.items()
            },
            "unmeasured": sorted(attempts.keys() - working.keys()),
            "returned": returned,
        }
