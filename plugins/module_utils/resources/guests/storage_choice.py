# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which storages would do for a guest that names one that does not exist."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import replace

from ...api.connection import Api
from ...core.changes import Change
from ...core.findings import Finding, listed, missing
from ...core.resource import Item
from ..content_types import of_guests, takes
from ..storage import Storage
from .needs import GuestNeeds

# Without a storage.cfg, it takes all content types (PVE/Storage/Plugin.pm, parse_config)
_ON_DEBIAN = "local"


def _hint(guest: GuestNeeds, names: Collection[str]) -> str:
    if names:
        return f"Storages that take {guest.name}s: {listed(sorted(names))}"
    return f"No storage has the content type {of_guests(guest.type)}. Add one"


def advised(guest: GuestNeeds, api: Api, findings: Iterable[Finding]) -> Iterator[Finding]:
    for finding in findings:
        if finding.absent.startswith(f"{Storage.name} "):
            rows = [row for row in api.get(Storage.path) if not row.get("disable")]
            names = [row["storage"] for row in rows if takes(row.get("content"), of_guests(guest.type))]
            yield replace(finding, hint=_hint(guest, names))
        else:
            yield finding


def of_added_volumes(guest: GuestNeeds, api: Api, change: Change, source: Item, clone: Item) -> Iterator[Finding]:
    """Find the missing storages of the volumes that a new clone gets in addition to those of its source."""
    checked = set(dict(guest.storages(guest.named_anew(change))).values())
    inherited = dict(guest.storages(source))
    for place, name in guest.storages(clone):
        if place in inherited or name in checked:
            continue
        known = Storage().names(api) | api.expected(Storage)
        if name not in known:
            problem = missing(Storage.name, name, known)
            finding = change.finding(place, problem, pending=True, absent=f"{Storage.name} {name}")
            yield from advised(guest, api, [finding])


def on_debian(guest: GuestNeeds, api: Api, changes: Sequence[Change]) -> Iterator[Finding]:
    """Only Proxmox's installer creates local-lvm or local-zfs."""
    known = {_ON_DEBIAN, *api.expected(Storage)}
    for change in changes:
        for place, name in guest.storages(guest.named_anew(change)):
            if name not in known:
                problem, hint = missing(Storage.name, name, known), _hint(guest, [_ON_DEBIAN])
                yield change.finding(place, problem, hint, pending=True, absent=f"{Storage.name} {name}")
