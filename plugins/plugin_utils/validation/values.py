# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The variables of one host as typed values. Phases see nothing else of the inventory."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from ansible import template
from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader

from ...module_utils.core.errors import Refused
from ..findings import Place
from .inventory import plain, without
from .specs import Checker, load_specs, nullable

# since ansible-core 2.19, only trusted text is templated
_TRUSTED = {"trusted_as_template": True} if hasattr(template, "trust_as_template") else {}
# At import, so that Ansible's workers inherit them
SPECS = load_specs(Path(__file__).parents[3] / "roles", lambda path: DataLoader().load_from_file(path, **_TRUSTED))


class Values(Mapping[str, Any]):
    """With the defaults of all roles. A variable is read when it is first used, and one that is null is not set.

    Raises Refused for an invalid one.
    """

    def __init__(self, host: str, variables: Mapping[str, Any], loader: DataLoader) -> None:
        self.host = host
        self._written = {**SPECS.defaults, **variables}
        self._templar = template.Templar(loader=loader, variables=self._written)
        self._read: dict[str, Any] = {}

    def __getitem__(self, name: str) -> Any:
        if name not in self._read:
            self._read[name] = self._convert(name) if name in self._written else None
        if self._read[name] is None:
            raise KeyError(name)
        return self._read[name]

    def __iter__(self) -> Iterator[str]:
        return (name for name in SPECS.options if name in self)

    def __len__(self) -> int:
        return sum(1 for _name in self)

    def pick(self, **variables: str) -> dict[str, Any]:
        """Options of a module from those variables that are set."""
        return {option: self[name] for option, name in variables.items() if name in self}

    def evaluate(self, expression: str) -> Any:
        """For what only a lookup of Ansible can tell. The expression is code of this collection, never input."""
        return plain(self._templar.template(getattr(template, "trust_as_template", str)(f"{{{{ {expression} }}}}")))

    def _convert(self, name: str) -> Any:
        """Ansible's own variables have no spec."""
        option = SPECS.options.get(name)
        place = Place(self.host, "").inside(name, option or {})
        try:
            value = without(plain(self._templar.template(self._written[name])), self._written.get("omit"))
        except AnsibleError as error:
            raise Refused([place.finding(f"templating failed: {' '.join(error.message.split())}")]) from None
        if option is None or (value is None and nullable(option)):
            return value
        checker = Checker(keep_null=True)
        converted = checker.value(place, option, value)
        if errors := [one for one in checker.findings if not one.warning]:
            raise Refused(errors)
        return converted
