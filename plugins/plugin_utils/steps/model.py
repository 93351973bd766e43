# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Phases and their steps. A step is a pure function from a host to module calls: the plan compares them, the run makes them."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field
from types import ModuleType
from typing import Any, Literal, TypeVar

from ...module_utils.core import variables
from ...module_utils.core.effects import Change
from ..inventory.values import Filled
from .context import Data, Host

SITE_PLAYBOOK = "playbooks/site.yml"


@dataclass(frozen=True)
class Call:
    """The options for the module of a step.

    C(changes): what it does, if the state of the host tells. Without them, M(baremetal.proxmox.planned_changes) runs the module
    in check mode, with the further options C(comparison). C(on): the host that the task is delegated to. C(item) tells the calls
    of a task with a loop apart, and is C(on) by default. C(returns): further keys for the result of the task.
    """

    arguments: Data = field(default_factory=dict)
    changes: Sequence[Change] | None = None
    on: str = ""
    item: object = None
    comparison: Data = field(default_factory=dict)
    returns: Data = field(default_factory=dict)

    @property
    def key(self) -> object:
        return self.on if self.item is None else self.item

    @property
    def with_variables(self) -> dict[str, Any]:
        """The options, and the variables that have filled them."""
        names = self.arguments.variables if isinstance(self.arguments, Filled) else {}
        return {**self.arguments, variables.KEY: names} if names else dict(self.arguments)


class Problem(str):
    """Fails the task, and is a line of the plan."""

    __slots__ = ()


class Note(str):
    """Shown by the task and by the plan. The phase runs, but nothing is changed because of it."""

    __slots__ = ()


class Unknown(str):
    """What the step may change, but only finds out when it runs. A line of the plan."""

    __slots__ = ()


Work = Iterable[Call | Problem | Note | Unknown]
Decide = Callable[[Host], Work]
Function = TypeVar("Function", bound=Callable[[Host], object])


@dataclass(frozen=True)
class Step:
    """See C(Phase.step)."""

    id: str
    phase: Phase
    decide: Decide
    module: str = ""
    once: bool = False
    delegates: bool = False
    anywhere: bool = False
    leaf: bool = False
    after: Sequence[str] = ()
    part_of: str = ""
    reads: bool = False
    checkable: bool = True
    founds: bool = False
    repairs: Sequence[str] = ()
    opaque: bool = False
    run_by: str = SITE_PLAYBOOK

    @property
    def planned(self) -> bool:
        return not (self.reads or self.part_of)

    def prepares(self, action: str) -> bool:
        """Whether all later steps depend on such a change."""
        return not (self.leaf or action in self.repairs)

    def work(self, host: Host) -> list[Call | Problem | Note | Unknown]:
        """Without the calls on hosts that are off."""
        return [one for one in self.decide(host) if not (isinstance(one, Call) and one.on in host.run.postponed)]


@dataclass(eq=False)
class Phase:
    """Steps that belong together. The ID of one is C(name), a dot, and the name of its function.

    C(hosts): machines are the nodes and the backup servers.
    C(tags) select it, by default its name. C(title) is its key C(step) in the JSON of a plan, by default its name.
    C(asks): lists for node_info, such as C(packages) and C(services), that the comparison has to read for it.
    C(applies): whether the inventory wants it at all. Not C(compared): it only checks, and the plan leaves it out.
    C(run_by): the playbook that has to reach the tasks of its steps, which "make generate" checks.
    """

    name: str
    hosts: Literal["nodes", "servers", "machines", "guests"] = "nodes"
    tags: Sequence[str] = ()
    title: str = ""
    applies: Callable[[Host], bool] = lambda _host: True
    asks: Callable[[Host], Data] | None = None
    compared: bool = True
    run_by: str = SITE_PLAYBOOK
    steps: dict[str, Step] = field(default_factory=dict, repr=False)
    decisions: dict[str, Callable[[Host], object]] = field(default_factory=dict, repr=False)

    def step(
        self,
        module: str = "",
        *,
        once: bool = False,
        delegates: bool = False,
        anywhere: bool = False,
        leaf: bool = False,
        after: Sequence[str] = (),
        part_of: str = "",
        reads: bool = False,
        checkable: bool = True,
        founds: bool = False,
        repairs: Sequence[str] = (),
        opaque: bool = False,
        run_by: str = "",
    ) -> Callable[[Decide], Decide]:
        """Declares a step. C(module): one of this collection, or the full name of another. Without one, it only checks.

        C(once): for the cluster, not for each host. C(delegates): such a step has calls that are compared on other hosts.
        C(anywhere): any node with Ceph would do as well.
        C(leaf): only the steps that name it in C(after) depend on it; otherwise, all later steps do. A second word in such a
        name limits it to one kind of subject.
        C(part_of): it only runs together with that step, whose lines in the plan stand for it. C(reads): it changes nothing.
        Not C(checkable): check mode shows the declared changes instead of running the module.
        C(founds): it sets the host up, so its approval includes the harmless declared changes of the phase that remain after an
        interruption. C(repairs): actions that only bring back what later steps were compared with, so none depends on them.
        C(opaque): nobody can tell what it changes, so later steps also depend on what it yields as C(Unknown).
        C(run_by): the playbook or the entry point of a role that runs it, if the playbook of its phase does not.
        """

        def declare(decide: Decide) -> Decide:
            name = f"{self.name}.{decide.__name__}"
            self.steps[name] = Step(
                name,
                self,
                decide,
                module,
                once,
                delegates,
                anywhere,
                leaf,
                after,
                part_of,
                reads,
                checkable,
                founds,
                repairs,
                opaque,
                run_by or self.run_by,
            )
            return decide

        return declare

    def decision(self, function: Function) -> Function:
        """Declares a condition or a list that a role needs for a keyword of a task, such as C(when) or C(loop)."""
        self.decisions[f"{self.name}.{function.__name__}"] = function
        return function


def list_phases(files: Iterable[ModuleType]) -> list[Phase]:
    return [value for file in files for value in vars(file).values() if isinstance(value, Phase)]
