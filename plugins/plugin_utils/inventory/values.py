# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The variables of one host as typed values. Phases see nothing else of the inventory."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterator, Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property
from pathlib import Path
from typing import Any, ParamSpec

from ansible import template
from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader

from ...module_utils.core.errors import Refused
from ...module_utils.core.findings import Finding, Invalid
from ...module_utils.core.secrecy.masking import masked
from ...module_utils.core.secrecy.url_secrets import mask_paths, mask_text
from ...module_utils.definitions.option import options_of
from ..common.findings import HIDDEN, Place, looks_secret
from . import presence
from .answers import as_typed
from .default_inputs import inputs
from .forms import converted
from .raw import Survey, plain, require_small_references, secrets, survey
from .specs import NOTHING, Checker, load_specs, nullable, summary

# without a copy: nobody else has this loader
READ = {"unsafe": True, "trusted_as_template": True}
# At import, so that Ansible's workers inherit them
SPECS = load_specs(Path(__file__).parents[3] / "roles", lambda path: DataLoader().load_from_file(path, **READ))
# From this number of values on, comparing a variable's templates is cheaper than evaluating it for each host
_LARGE = 200
# As the lookups file and template say it
_RELATIVE_FILE = re.compile(r"(?:access(?:ing)? the file '|locate file in lookup: |the template file )[^/~]")
_FROM_INVENTORY = "A relative path starts in the collection, not beside your playbook. Begin it with inventory_dir"
Given = ParamSpec("Given")


class Missing(Refused, KeyError):
    """A required variable is not set."""

    __str__ = Exception.__str__


class Filled(dict[str, Any]):
    """The options of a call. C(variables): the one for each option, which the module's messages name."""

    variables: dict[str, str]


def arguments(_kind: Callable[Given, object], /, *_none: Given.args, **given: Given.kwargs) -> Any:
    """Return options of an operation, without those that are C(None). mypy checks them against their dataclass."""
    found = Filled({name: value for name, value in given.items() if value is not None})
    found.variables = {}
    for value in found.values():
        if isinstance(value, Filled):
            found.variables |= value.variables
    return found


@dataclass(frozen=True)
class Reading:
    """One variable. C(value) lacks its invalid parts. C(findings) name no host, and may contain secrets of C(source)."""

    value: object = None
    findings: tuple[Finding, ...] = ()
    source: object = None
    # the items with state: absent, by position. The value lacks them.
    absent: Mapping[int, dict[str, Any]] = field(default_factory=dict)


@dataclass
class Shared:
    """What the validation has read for earlier hosts. Hosts with equal values get the same object.

    C(surveys) keep their values alive, so that an C(id) is not reused.
    """

    surveys: dict[int, tuple[object, Survey]] = field(default_factory=dict)
    readings: dict[tuple[object, ...], Reading] = field(default_factory=dict)
    defaults: dict[tuple[str, str], list[object]] = field(default_factory=dict)
    searched: dict[object, object] = field(default_factory=dict)


class Values(Mapping[str, Any]):
    """With the defaults of all roles. A variable is read when it is first used, and one that is null is not set.

    Raises Refused for an invalid one.
    """

    def __init__(
        self, host: str, variables: Mapping[str, Any], loader: DataLoader, shared: Shared | None = None
    ) -> None:
        """With C(shared), null keys are left out, as rules expect. Modules tell them from missing ones."""
        self.host, self._loader, self._shared = host, loader, shared
        self._written = {**SPECS.defaults, **variables}
        self._read: dict[str, Reading] = {}

    def __getitem__(self, name: str) -> Any:
        reading = self.read(name)
        if reading.findings:
            hidden = self.secrets()
            error = Refused if name in self._written else Missing
            raise error([replace(without_secrets(one, hidden), host=self.host) for one in reading.findings])
        if reading.value is None:
            raise KeyError(name)
        return reading.value

    def __iter__(self) -> Iterator[str]:
        return (name for name in SPECS.options if name in self)

    def __len__(self) -> int:
        return sum(1 for _name in self)

    def pick(self, **variables: str) -> dict[str, Any]:
        """Options of a module from those variables that are set."""
        if unknown := set(variables.values()) - SPECS.options.keys():
            raise NameError(f"No role has the variable {', '.join(sorted(unknown))}.")
        return {option: self[name] for option, name in variables.items() if name in self}

    def fill(self, prefix: str, kind: Callable[Given, object], /, *_none: Given.args, **given: Given.kwargs) -> Any:
        """Return the options of an operation: those that are C(given), and those whose variable has this prefix and is set."""
        found = arguments(kind, *_none, **given)
        for name, option in options_of(kind).items():
            for variable in (one for one in (*option.variables, *option.origins) if one.startswith(prefix)):
                found.variables[name] = variable
                if variable in option.variables and name not in given and variable in self:
                    found[name] = self[variable]
        return found

    def absent(self, name: str) -> list[dict[str, Any]]:
        """Return the items of a list that have C(state: absent)."""
        return list(self.read(name).absent.values())

    def assuming(self, **variables: object) -> Values:
        """The values that the host would have if those of these variables that are set had other values."""
        replaced = {name: value for name, value in variables.items() if name in self._written}
        return Values(self.host, {**self._written, **replaced}, self._loader)

    def evaluate(self, expression: str) -> Any:
        """For what only a lookup of Ansible can tell. The expression is code of this collection, never input."""
        return plain(self._templar.template(template.trust_as_template(f"{{{{ {expression} }}}}")))

    def read(self, name: str) -> Reading:
        if name not in self._read:
            option = SPECS.options.get(name, {})
            missing = (Finding(name, "required", summary(option)),) if option.get("required") else ()
            try:
                found = self._once(name, self._written[name]) if name in self._written else Reading(findings=missing)
            except Invalid as error:
                found = Reading(findings=(error.finding.inside(name),))
            except AnsibleError as error:
                reason = " ".join(str(error.message).split()).rstrip(".")
                reason = mask_paths(reason)
                # the rest depends on where Python's stack was full
                reason = re.sub(r"(?<=recursion depth exceeded).*", "", reason)
                hint = _FROM_INVENTORY if _RELATIVE_FILE.search(reason) else ""
                found = Reading(findings=(Finding(name, f"templating failed: {reason}", hint, pending=True),))
            self._read[name] = found
        return self._read[name]

    def secrets(self) -> set[str]:
        """What no message may show. A template can copy a secret into any variable."""
        for name, option in SPECS.options.items():
            if option.get("no_log", looks_secret(name)):
                self.read(name)
        written = {
            name: one
            for name, one in self._written.items()
            if name not in ("vars", "groups") and not name.startswith("__pve")
        }
        read: dict[str, object] = {name: one.source for name, one in self._read.items()}
        seen = self._shared.searched if self._shared else {}
        return {*secrets(written, SPECS.options, seen), *secrets(read, SPECS.options, seen)}

    @cached_property
    def _templar(self) -> template.Templar:
        return template.Templar(loader=self._loader, variables=self._written)

    def _templated(self, values: list[object]) -> list[object]:
        """Without those that are C(omit)."""
        require_small_references([str(values)], self._written)
        return list(plain(self._templar.template(values)))

    def _templated_once(self, name: str, written: object) -> list[object]:
        """Most templates are defaults of roles, and most of those have the same result on every host."""
        if self._shared is None or written is not SPECS.defaults.get(name) or not isinstance(written, str):
            return self._templated([written])
        used = inputs(written, self._written)
        if used is None:
            return self._templated([written])
        key = (written, repr(used))
        if key not in self._shared.defaults:
            self._shared.defaults[key] = self._templated([written])
        return list(plain(self._shared.defaults[key]))

    def _once(self, name: str, written: object) -> Reading:
        written = as_typed(name, SPECS.options.get(name, {}), written)
        if self._shared is None:
            return self._typed(name, self._evaluated(name, written, survey(written)))
        surveys, readings = self._shared.surveys, self._shared.readings
        if id(written) not in surveys:
            surveys[id(written)] = written, survey(written)
        found = surveys[id(written)][1]
        own = (found.templates or found.vaulted) and found.size < _LARGE
        results = "" if own else repr([self._templated([one]) for one in found.templates])
        if own or (name, id(written), results) not in readings:
            value = self._evaluated(name, written, found)
            if (equal := (name, repr(value))) not in readings:
                readings[equal] = self._typed(name, value)
            readings[name, id(written), results] = readings[equal]
        return readings[name, id(written), results]

    def _evaluated(self, name: str, written: object, found: Survey) -> object:
        """C(omit) as the whole value means the default, or C(NOTHING)."""
        if not (found.templates or found.vaulted):
            return plain(written)
        values = self._templated_once(name, written) or (
            self._templated([SPECS.defaults[name]]) if name in SPECS.defaults else []
        )
        value = values[0] if values else NOTHING
        survey(value)
        return value

    def _typed(self, name: str, value: object) -> Reading:
        """Ansible's own variables have no spec."""
        option = SPECS.options.get(name, {})
        if value is NOTHING and option.get("required"):
            raise Invalid("required", summary(option))
        if value is NOTHING or (value is None and nullable(option)):
            return Reading()
        if not option:
            return Reading(value, source=value)
        value = converted(name, option, value)
        checker = Checker(keep_null=self._shared is None)
        result = checker.value(Place("", "").inside(name, option), option, value)
        result, absent = presence.split(name, result)
        return Reading(None if result is NOTHING else result, tuple(checker.findings), value, absent)


def without_secrets(finding: Finding, hidden: Collection[str]) -> Finding:
    texts = map(mask_text, (finding.problem, finding.hint, finding.general))
    problem, hint, general = (masked(text, hidden, HIDDEN) for text in texts)
    return replace(finding, problem=problem, hint=hint, general=general)
