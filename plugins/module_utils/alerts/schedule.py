# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""When the watch reads an area, and when it withholds its heartbeat."""

from __future__ import annotations

from collections.abc import Mapping

from .incidents import Ledger, node_of
from .readings import Area

# The part of the interval after which a round counts as the next one
_NEXT_ROUND = 0.8


def is_due(area: Area, ledger: Ledger, now: float, interval: float) -> bool:
    last = ledger.read.get(area.name)
    if last is None:
        return True
    rounds = min(row.rounds for row in area.rows)
    # with fixed periods, slow areas fall into the same round, and share one login to the API
    period = rounds * interval
    if unread := ledger.incidents.get(f"unread/{area.name}/"):
        # an accepted failure may last for months, so each node only tries in the first round of a period
        is_first_round = now % period < interval
        if is_first_round or not ledger.is_excused(unread):
            return True
    # also if a clock was ahead
    is_done_by_another = not area.node and abs(now - last) < _NEXT_ROUND * interval
    if is_done_by_another:
        return False
    return rounds == 1 or now // period != last // period or _decides_message(area, ledger, now)


def _decides_message(area: Area, ledger: Ledger, now: float) -> bool:
    """Return whether the area can confirm, explain or end a trouble whose message is about to be sent."""
    own = tuple(f"{row.id}/" for row in area.rows)
    for incident in ledger.incidents.values():
        if area.name in incident.seen and ledger.gone_for(incident):
            return True
        is_new = not incident.told and now - incident.first < 2 * ledger.patience
        if is_new and any(key.startswith(own) for key in (incident.trouble.key, *incident.trouble.after)):
            return True
    return False


def is_blind(ledger: Ledger, online: Mapping[str, bool], now: float, interval: float) -> bool:
    """Return whether the watch of any node that is online cannot read, or has stopped."""
    for key, incident in ledger.incidents.items():
        if ledger.is_excused(incident):
            continue
        is_present = not ledger.gone_for(incident)
        if key.startswith("watch/") and incident.told and is_present:
            return True
        if key.startswith("unread/") and any(online.get(node_of(area), True) for area in incident.seen):
            # what one node cannot read, the next may have read since
            has_just_failed = now - incident.last < _NEXT_ROUND * interval
            if is_present or has_just_failed:
                return True
    return False
