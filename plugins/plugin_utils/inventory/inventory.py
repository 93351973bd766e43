# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The variables of each host, templated on the controller."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any, TypeVar

from ...module_utils.catalog.all import RESOURCES
from ...module_utils.core.findings import Finding
from ..common.findings import Place, looks_secret
from . import lae, presence, random_secrets
from .proposals import proposal
from .removed import REMOVED, find_removed
from .specs import Specs
from .values import Shared, Values, without_secrets

Result = TypeVar("Result")
# What a run leaves behind, as variables or as an artifact that AWX passes to the next job
RESULTS = ("pbs_server_result", "pve_access_result", "proxmox_preflight")


class Memory:
    """For what rules would otherwise work out again for each item or host."""

    def __init__(self) -> None:
        self._results: dict[object, tuple[object, Any]] = {}

    def __call__(self, subject: object, values: Sequence[object], work: Callable[[], Result]) -> Result:
        """C(values): what the result depends on. They are compared by identity, and kept alive for that."""
        key = (subject, *map(id, values))
        if key not in self._results:
            self._results[key] = values, work()
        result: Result = self._results[key][1]
        return result


@dataclass
class Host:
    """One host. C(values): checked and converted, including role defaults; C(given): variables that the inventory sets.

    C(broken): variables with a finding. C(networks): the valid declared networks, by name. C(skipped): roles that this run skips.
    """

    name: str
    values: dict[str, Any] = field(default_factory=dict)
    given: frozenset[str] = frozenset()
    broken: frozenset[str] = frozenset()
    connection: Mapping[str, Any] = field(default_factory=dict)
    networks: dict[str, Any] = field(default_factory=dict)
    once: Memory = field(default_factory=Memory)
    skipped: frozenset[str] = frozenset()
    # of its inventory
    directory: object = None
    # variables that are written as dictionaries
    unordered: frozenset[str] = frozenset()
    # by variable, see Reading
    absent: Mapping[str, Mapping[int, dict[str, Any]]] = field(default_factory=dict)

    def get(self, variable: str, default: Any = None) -> Any:
        value = self.values.get(variable)
        return default if value is None else value

    def items(self, variable: str) -> Iterator[tuple[Place, Any]]:
        """The valid items of a list, each with its place."""
        gaps = dict.fromkeys(self.absent.get(variable, ()))
        for index, item in enumerate(presence.joined(self.get(variable, []), gaps)):
            if item is not None:
                yield self.place(variable).item(index), item

    def place(self, variable: str) -> Place:
        return Place(self.name, variable, looks_secret(variable))


@dataclass
class Inventory:
    """The hosts that the playbooks target, in order. C(pattern): selects them.

    C(servers): backup servers, which may be among them. C(everyone): the names of all hosts of the inventory.
    """

    pattern: str
    hosts: dict[str, Host]
    servers: dict[str, Host] = field(default_factory=dict)
    everyone: frozenset[str] = frozenset()
    # the group pbs: other hosts may only have such variables through the group all
    installed_servers: frozenset[str] = frozenset()
    once: Memory = field(default_factory=Memory)

    def __iter__(self) -> Iterator[Host]:
        return iter(self.hosts.values())

    def __len__(self) -> int:
        return len(self.hosts)

    def all(self) -> list[Host]:
        return list({**self.hosts, **self.servers}.values())


class Reader:
    """Reads all variables of each host, and collects the findings."""

    def __init__(self, loader: Any, common: Mapping[str, Any], skipped: Iterable[str] = ()) -> None:
        """C(common): variables that Ansible sets in a play. C(skipped): roles that this run skips."""
        self.loader = loader
        self.common = common
        self.skipped = frozenset(skipped)
        self.findings: list[Finding] = []
        self._shared, self._once = Shared(), Memory()
        self._hosts: list[Values] = []

    def host(self, name: str, variables: Mapping[str, Any], specs: Specs) -> Host:
        """C(variables): from the inventory and the command line, not templated yet."""
        values = Values(name, {**self.common, **variables}, self.loader, self._shared)
        self._hosts.append(values)
        given = frozenset(specs.options.keys() & variables.keys())
        readings = {variable: values.read(variable) for variable in specs.options}
        own: list[Finding] = []
        of_defaults: list[Finding] = []
        for variable, reading in readings.items():
            if variable not in given and variable in specs.defaults:
                of_defaults += reading.findings
            elif variable in given or specs.roles[variable] not in self.skipped:
                own += reading.findings
        for variable in sorted(given & random_secrets.COMPARED.keys()):
            find = partial(list, random_secrets.find(values, variable))
            own += self._once("random secrets", [variables[variable]], find)
        # a default that depends on a broken variable adds nothing
        self.findings += [replace(one, host=name) for one in own or of_defaults]
        return Host(
            name,
            {variable: one.value for variable, one in readings.items() if one.value is not None},
            given,
            frozenset(variable for variable, one in readings.items() if one.findings) & {*given, *specs.defaults},
            {variable: values.read(variable).value for variable in ("ansible_host", "ansible_port")},
            once=self._once,
            skipped=self.skipped,
            directory=variables.get("inventory_dir"),
            unordered=frozenset(variable for variable in given if isinstance(variables[variable], Mapping)),
            absent={variable: one.absent for variable, one in readings.items() if one.absent},
        )

    def without_secrets(self, findings: Sequence[Finding]) -> list[Finding]:
        """The last step before anything is shown: masks every value that was read as a secret."""
        hidden = {secret for values in self._hosts for secret in values.secrets()} if findings else set()
        return [without_secrets(finding, hidden) for finding in findings]


def other_names() -> dict[str, str]:
    """Variables of other collections and what they are called here."""
    return {**lae.COUNTERPARTS, **{peer: one.variable for one in RESOURCES for peer in one.peers if one.variable}}


def unknown_variables(
    name: str, variables: Collection[str], specs: Specs, prefixes: Sequence[str]
) -> Iterator[Finding]:
    """Variables with a prefix of the collection that no role reads."""
    others = other_names()
    known = {*specs.options, *RESULTS, *REMOVED}
    yield from find_removed(name, variables)
    for variable in variables:
        if variable in others:
            yield Finding(variable, f"unknown variable (did you mean `{others[variable]}`?)", host=name)
        elif hint := lae.WITHOUT_COUNTERPART.get(variable):
            yield Finding(variable, "unknown variable, of lae.proxmox", hint, host=name)
        elif variable.startswith(tuple(prefixes)) and variable not in known:
            yield Finding(variable, f"unknown variable{proposal(variable, specs.options)}", host=name)
        elif variable not in known and (meant := variable.lower().replace("-", "_")) in specs.options:
            yield Finding(variable, f"ignored (did you mean `{meant}`?)", host=name)
