# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""No empty guest takes the place of one that was lost. Its backups would push those of the lost guest out of the retention."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ...api.connection import Api
from ...backups.guards import Predecessor, Predecessors, advise_restoring
from ...core import variables
from ...core.findings import Finding
from ...definitions.changes import Wanted
from ...guest_config.options import parse_options
from ...guest_config.values import get_text
from ..options.rebuild_time import OPTION, parse_request, suggest_request
from ..planning.request import GuestRequest


def check_lost_guests(
    request: GuestRequest, api: Api, items: Sequence[Wanted], predecessors: Predecessors
) -> Iterator[tuple[str, Finding]]:
    """Yield the VMID and the refusal of each new guest that has backups, or has existed and may have some."""
    for item in items:
        name = parse_options(item.values).name
        own = [predecessor for predecessor in predecessors.found if str(predecessor.backup.vmid) == item.key]
        if _has_consent(request, item, name, own):
            continue
        title = f"{request.definition.kind.noun} {item.key} {name}".strip()
        certain = [predecessor.backup for predecessor in own if predecessor.is_certain]
        if certain:
            problem = f"{title} is missing, but has a {max(certain, key=lambda backup: backup.time)}"
        elif (own or predecessors.problems) and _has_existed(request, api, item.key, name):
            reason = predecessors.problems[0] if predecessors.problems else f"the {own[0].backup} cannot be read"
            problem = f"{title} has existed and may have backups, but {reason}"
        else:
            continue
        consent = f"{item.key} {name}".strip()
        rebuilding = f"give it {suggest_request()}, and {variables.advise_consent('allow_rebuild', consent)}"
        yield item.key, item.finding("", problem, f"{advise_restoring(item.key)}. To create it empty, {rebuilding}")


def _has_consent(request: GuestRequest, item: Wanted, name: str, predecessors: Sequence[Predecessor]) -> bool:
    """A request for a rebuild may stay in the inventory, so it gives up no backup that was made after its time."""
    if item.key in request.ignore_backups:
        return True
    if f"{item.key} {name}".strip() not in request.allow_rebuild:
        return False
    moment = parse_request(get_text(item.values, OPTION))
    return not moment or all(predecessor.backup.time <= moment for predecessor in predecessors)


def _has_existed(request: GuestRequest, api: Api, vmid: str, name: str) -> bool:
    return bool(api.memory and api.memory.has_declared(request.definition.module, vmid, name))
