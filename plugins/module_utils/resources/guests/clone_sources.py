# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds the source of a clone by its name."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import cached_property

from ...api.connection import Api
from ...core.changes import Change, Wanted
from ...core.findings import Finding, listed, missing
from ...core.kinds import read_bool
from . import located
from .reading import ExistingGuests


class CloneSources:
    """The templates of one kind, in the cluster or among the items of this run. Only a name makes it read them."""

    def __init__(self, guest: ExistingGuests, api: Api, items: Sequence[Wanted]) -> None:
        self._guest = guest
        self._api = api
        self._items = items

    def resolved(self, item: Wanted) -> Wanted:
        """A name that is not unique stays, because an existing clone does not need its source."""
        name = item.values.get("clone")
        if isinstance(name, str) and len(found := self._named(name, item.key)) == 1:
            return replace(item, values={**item.values, "clone": int(found[0])})
        return item

    def unresolved(self, change: Change) -> Iterator[Finding]:
        name = change.goal.values["clone"]
        if found := self._named(name, change.key):
            yield change.finding("clone", f"the templates {listed(found)} all have the name {name}", "Set a VMID")
        else:
            problem = missing(f"{self._guest.name} template", name, self._templates.values())
            hint = "For a guest that is not a template, set its VMID"
            yield change.finding("clone", problem, hint, pending=True, absent=f"guest {name}")

    def _named(self, name: str, clone: str) -> list[str]:
        return sorted(vmid for vmid, one in self._templates.items() if one == name and vmid != clone)

    @cached_property
    def _templates(self) -> dict[str, str]:
        """Their names by VMID."""
        title, found = self._guest.title, {}
        rows = [row for row in located.guests(self._api).values() if row["type"] == self._guest.type]
        away = {row["node"] for row in located.offline(self._api, rows)}
        for row in rows:
            name, template = row.get("name"), row.get("template", 0)
            if name is None and row["node"] not in away:
                # the list has the name of a new guest only after some seconds
                settings = self._api.get(f"{located.path(row)}/config")
                name, template = settings.get(title), settings.get("template", 0)
            if name and read_bool(template):
                found[str(row["vmid"])] = str(name)
        for item in self._items:
            if self._guest.gone(item.values):
                found.pop(item.key, None)
            elif item.values.get("template") and item.values.get(title):
                found[item.key] = item.values[title]
        return found
