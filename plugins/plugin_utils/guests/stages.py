# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The items of C(pve_guests) in the order of a run: before and after the installation inside the guests."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from ansible.utils.display import Display

from ...module_utils.core.errors import InputError
from ..inventory.guest_keys import KINDS
from . import firewalls
from .all_entries import Described, describe
from .entry import Entry
from .module_options import Item
from .site import Site


@dataclass(frozen=True)
class Wanted:
    """C(pve_guests) with what it refers to, C(pve_guest_state), C(pve_guest_firewalls) and C(pve_backup_files)."""

    guests: Sequence[object]
    site: Site
    state: str
    firewalls: Sequence[Mapping[str, Any]]
    file_backups: Sequence[Mapping[str, Any]]


@dataclass(frozen=True)
class Stages:
    """C(first): the items by module that wait for nothing. C(hosts): the guests for the role guest_system.

    C(late): the items by module of templates with packages and of their clones. C(by_address), C(written_as): see C(Described).
    """

    first: Mapping[str, list[Item]]
    hosts: list[Item]
    late: Mapping[str, list[Item]]
    by_address: Mapping[str, Entry]
    written_as: Mapping[str, Mapping[str, str]]

    @property
    def guests(self) -> list[Item]:
        return [item for stage in (self.first, self.late) for kind in KINDS for item in stage[kind]]

    def only(self, vmids: Collection[str]) -> Stages:
        """Return what concerns these guests."""

        def kept(items: Sequence[Item]) -> list[Item]:
            return [item for item in items if firewalls.vmid_of(item) in vmids]

        first = {module: kept(items) for module, items in self.first.items()}
        late = {module: kept(items) for module, items in self.late.items()}
        return replace(self, first=first, late=late, hosts=kept(self.hosts))


def stages(wanted: Wanted, created: Collection[int] | None, ready: Collection[int] | None = None) -> Stages:
    """Raises C(InputError) with all errors in the entries.

    C(created): the VMIDs of the new guests. C(ready): those of the templates that have their packages. None stands for all.
    """
    found = describe(wanted.guests, wanted.site)
    if errors := [one for one in found.findings if not one.warning]:
        raise InputError("; ".join(map(str, errors)))
    if wanted.state == "deleted":
        found.systems.clear()
    found.use_file_backups(wanted.file_backups)
    templates = found.templates()
    proven = templates.golden if ready is None else set(ready)
    _warn_of_unfinished(found, templates.golden - proven)
    first, late = templates.first(), templates.late(proven)
    if wanted.state != "deleted":
        firewalls.add(firewalls.items(found.systems, wanted.firewalls), found.items, first, late)
    return Stages(first, found.hosts(created), late, found.by_address(), found.written_as())


def _warn_of_unfinished(found: Described, templates: Collection[int]) -> None:
    for vmid in sorted(templates):
        Display().warning(
            f"pve_guests[{found.names[str(vmid)]}]: not converted to a template or cloned, because this run has not installed"
            " its packages. Run guest.yml again, without --limit."
        )
