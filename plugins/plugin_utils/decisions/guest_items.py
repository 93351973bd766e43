# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Convert guests for the modules vm and container. The filter guest_items documents the arguments."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from types import MappingProxyType
from typing import Any

from ansible.errors import AnsibleFilterError
from ansible.utils.display import Display

from ..guests import firewalls as guest_firewalls
from ..guests.items import Site, describe


def guest_items(
    guests: Sequence[Any],
    networks: Mapping[str, Any] | None = None,
    images: Sequence[Any] = (),
    defaults: Mapping[str, Any] | None = None,
    numbers: str = "given",
    storages: Mapping[str, Sequence[str]] | None = None,
    pairs: Sequence[Any] = (),
    addresses: Mapping[str, str | None] | None = MappingProxyType({}),
    state: str = "merged",
    created: Sequence[int] | None = None,
    ready: Sequence[int | str] = "all",
    firewalls: Sequence[Mapping[str, Any]] = (),
    file_backups: Sequence[Mapping[str, Any]] = (),
) -> dict[str, Any]:
    site = Site(networks or {}, images, defaults or {}, numbers, storages or {}, pairs, addresses)
    found = describe(guests, site)
    if errors := [one for one in found.findings if not one.warning]:
        raise AnsibleFilterError("; ".join(map(str, errors)))
    if state == "deleted":
        found.systems.clear()
    for system in found.systems:
        own = [job for job in file_backups if system.name in (job.get("guests") or ())]
        system.file_backups = [] if system.item.get("template") else [job["name"] for job in own]
    templates = found.templates()
    proven = templates.golden if ready == "all" else set(map(int, ready))
    for vmid in sorted(templates.golden - proven):
        Display().warning(
            f"pve_guests[{found.names[str(vmid)]}]: not converted to a template or cloned, because this run has not installed"
            " its packages. Run guest.yml again, without --limit."
        )
    first, late = templates.first(), templates.late(proven)
    if state != "deleted":
        guest_firewalls.add(guest_firewalls.items(found.systems, firewalls), found.items, first, late)
    return {**first, "late": late, "hosts": found.hosts(created)}
