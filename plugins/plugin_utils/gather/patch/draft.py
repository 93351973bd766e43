# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The patch for the differences of all hosts, and a line about each difference."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from pathlib import Path

from ....module_utils.core.secrecy.masking import masked
from ....module_utils.gather.differences import Difference, at
from ...common.findings import HIDDEN
from ...guests.site import Site
from ...inventory.values import Values
from . import spelling, unified
from .document import Document, Kept, Spot
from .editor import Editor
from .items import BY_VARIABLE, Items
from .sources import Sources

# What Ansible leaves of a secret in the result of a module
_MASKS = ("********", "VALUE_SPECIFIED_IN_NO_LOG_PARAMETER")
_OF_HOST = ("node", "backup_server")


class Draft:
    """C(differences): by host, with none for a host that was not read. C(adopt): the new objects that are wanted."""

    def __init__(
        self,
        sources: Sources,
        differences: Mapping[str, Sequence[Difference]],
        secrets: Collection[str],
        adopt: Collection[str],
    ) -> None:
        self.sources, self.differences, self.secrets, self.adopt = sources, differences, secrets, set(adopt)
        self.taken: list[str] = []
        self.kept: list[str] = []
        self.undeclared: list[str] = []
        self.unmatched = self.adopt - {"all"}
        self._editors: dict[Document, Editor] = {}

    def add(self, values: Values, site: Site, peers: Sequence[str]) -> None:
        """Add the differences of one host. C(peers): the hosts of its kind."""
        items = Items(values, site, self.sources, self._editor)
        for found in self.differences[values.host]:
            name, difference = items.as_written(found)
            if not BY_VARIABLE[found.variable].listed:
                name = ".".join([name, *difference.path])
            if BY_VARIABLE[found.variable].part in _OF_HOST:
                name += f" on {values.host}"
            if found.kind == "new" and not self._is_adopted(found):
                self.undeclared.append(f"{BY_VARIABLE[found.variable].name} {found.key}")
                continue
            self.kept += found.left_out
            if found.kind == "new" and found.found is None:
                continue
            if any(mask in str(difference.found) for mask in _MASKS):
                difference = Difference(found.variable, found.key, "other", found="it contains a secret")
            try:
                self._require_agreement(values.host, found, peers)
                self.taken.append(f"{items.take(difference)}: {name}: {self._state(difference)}")
            except Kept as kept:
                state = "differs" if "vault" in str(kept) else self._state(difference)
                reason = str(kept) if difference.kind == "other" else f"{state}, but {kept}"
                self.kept.append(f"{kept.where}: {name}: {reason}")
        items.finish()

    @property
    def root(self) -> Path:
        return unified.root([document.path for document in self._editors])

    def text(self) -> str:
        """Raises C(Kept) if it would show a secret."""
        return "".join(unified.diff(editor, self.root) for editor in self._editors.values())

    def _editor(self, spot: Spot) -> Editor:
        if spot.document not in self._editors:
            self._editors[spot.document] = Editor(spot.document, self.secrets)
        return self._editors[spot.document]

    def _is_adopted(self, new: Difference) -> bool:
        names = {"all", new.key, new.variable, at(new.found, ["name"]), at(new.found, ["hostname"])}
        self.unmatched -= names
        return bool(names & self.adopt)

    def _require_agreement(self, host: str, difference: Difference, peers: Sequence[str]) -> None:
        if BY_VARIABLE[difference.variable].part not in _OF_HOST or difference.kind == "other":
            return
        spot = self.sources.find(host, difference.variable)
        for peer in peers if spot else ():
            if self.sources.find(peer, difference.variable) == spot and difference not in self.differences[peer]:
                raise Kept(str(spot), f"{peer} shares this definition")

    def _state(self, difference: Difference) -> str:
        if difference.kind == "new":
            return "only on the cluster"
        if difference.kind == "removed" or difference.value is None:
            return "not on the cluster"
        return f"{masked(spelling.inline(difference.value), self.secrets, HIDDEN)} on the cluster"
