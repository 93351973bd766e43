# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Errors and lost links that the NICs have counted during a stage."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from .cables.arrivals import Arrivals, Place, numbered
from .model import Data, Finding, Limits, Outcome, Rack, some

Counters = Mapping[str, int]
# Drivers may add these to rx_errors. They mean a busy host, or large frames of a VLAN that the NIC does not use.
_NOT_THE_CABLE = ("rx_length_errors", "rx_over_errors", "rx_fifo_errors", "rx_missed_errors")
# A boot, a reload of the network and the stage failure each cause a few
_USUAL_CHANGES = 20
# Without a CRC error, fewer are a stray frame of another device
_FEWEST = 3
_CAUSE = "Clean or replace the cable and its transceivers, and compare the FEC mode with that of the switch port"


@dataclass(frozen=True)
class Increase:
    packets: int
    errors: int
    crc_errors: int
    carrier_changes: int


def _increase(before: Counters, after: Counters) -> Increase | None:
    """Return None if the counters were not read twice."""
    rise = {name: after[name] - before[name] for name in before.keys() & after.keys()}
    if any(count < 0 for count in rise.values()):
        # The driver has reset its counters. The kernel keeps that of the carrier.
        rise = {**after, "carrier_changes": abs(rise.get("carrier_changes", 0))}

    def total(*names: str) -> int:
        return sum(rise.get(name, 0) for name in names)

    if rise.keys().isdisjoint(("rx_errors", "rx_crc_errors")):
        return None
    received = max(total("rx_crc_errors", "rx_frame_errors"), total("rx_errors") - total(*_NOT_THE_CABLE))
    packets = total("rx_packets", "tx_packets")
    return Increase(packets, received + total("tx_errors"), total("rx_crc_errors"), total("carrier_changes"))


def _ends(answers: Sequence[Data], nic: str) -> tuple[Counters, Counters]:
    readings = [one["counters"].get(nic, {}) for one in answers if "counters" in one]
    if len(readings) < 2:
        return {}, {}
    return readings[0], readings[-1]


def judge(rack: Rack, answers: Mapping[str, Sequence[Data]], arrivals: Arrivals, outcome: Outcome) -> None:
    """C(answers): those of the stage by node, in the order of the calls."""
    rows: list[Sequence[object]] = []
    unread, earlier = [], []
    for place in numbered(rack):
        before, after = _ends(answers[place[0]], place[1])
        increase = _increase(before, after)
        if increase is None:
            unread.append(" ".join(place))
            rows.append((*place, *["not read"] * 4))
            continue
        outcome.checks += 1
        outcome.findings += _findings(place, arrivals.title(place), increase, rack.settings.limits)
        damaged, changes = before.get("rx_crc_errors", 0), before.get("carrier_changes", 0)
        rows.append((*place, increase.packets, increase.errors, increase.carrier_changes, damaged))
        if damaged or changes > _USUAL_CHANGES:
            earlier.append(f"{' '.join(place)} ({damaged} CRC errors, {changes} carrier changes)")
    if earlier:
        outcome.notes.append(f"These NICs had trouble before this stage: {some(earlier)}.")
    if unread:
        outcome.notes.append(f"The error counters of {some(unread)} could not be read.")
    columns = ("Node", "NIC", "Packets", "Errors", "Carrier changes", "Earlier CRC errors")
    outcome.table("Error counters", columns, rows)


def _findings(place: Place, title: str, increase: Increase, limits: Limits) -> Iterator[Finding]:
    name = "/".join(place)
    limit = min(limits.nic_errors, limits.nic_error_share * increase.packets)
    is_stray = increase.errors < _FEWEST and not increase.crc_errors
    if not is_stray and increase.errors >= limit:
        measured = f"{increase.errors} errors ({increase.crc_errors} CRC) in {increase.packets} packets"
        expected = f"fewer than {limits.nic_errors:g}, and than {100 * limits.nic_error_share:g}%"
        yield Finding(f"{name}/errors", title, "its error counters are rising", measured, expected, _CAUSE)
    if increase.carrier_changes:
        measured = f"{increase.carrier_changes} carrier changes"
        cause = "The cable or a transceiver is loose or faulty, or the driver has reset the NIC"
        yield Finding(f"{name}/flapping", title, "the link is flapping", measured, "none", cause)
