# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a phase knows about a host: its typed values, and what earlier tasks have registered."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from functools import cached_property, wraps
from typing import Any, TypeVar

from ansible.parsing.dataloader import DataLoader

from ...module_utils.machine.answer import NodeInfo
from ..common.awx import in_stable_order
from ..common.vault import decrypted
from ..inventory.raw import plain
from ..inventory.values import Values
from .registered import REGISTERED

# The result of a module, or its options
Data = Mapping[str, Any]
Result = TypeVar("Result")
# Registered results of node_info: by the comparison, by the current phase, and by its first host for hosts outside the play
SEEN, READ, OTHERS = "__pve_seen", "__pve_read", "__pve_others"
POSTPONED = "__pve_postponed"
# What the hosts of a play have in common, and hostvars lacks
_OF_PLAY = ("hostvars", "ansible_play_hosts", "ansible_play_hosts_all", "ansible_play_batch", "ansible_limit")


class Run:
    """One task's view of the run.

    C(planning): the steps are only described. C(only): the phases whose resources are wanted, None for all. C(current): what
    the comparison has read still holds. C(idle): it has found nothing to do. C(keeps_readings): nothing that changes what it has
    read.
    """

    def __init__(
        self, variables: Data, loader: DataLoader, *, check_mode: bool = False, only: Sequence[str] | None = None
    ) -> None:
        self.variables, self.loader, self.check_mode, self.only = variables, loader, check_mode, only
        self.planning = self.current = self.idle = self.keeps_readings = False
        # whether none of the steps from one to another has to run
        self.settled: Callable[[str, str], bool] = lambda _first, _last: False
        # by VMID, the nodes that the plan has shown for new guests, and whether somebody has approved them
        self.planned_nodes: Mapping[str, str] = {}
        self.are_nodes_approved = False
        self.own = Host(self, str(variables.get("inventory_hostname", "localhost")), variables)
        self._hosts = {self.own.name: self.own}

    @cached_property
    def play(self) -> list[str]:
        """The hosts of the play that have not failed."""
        return list(map(str, self.variables["ansible_play_hosts"]))

    @cached_property
    def postponed(self) -> list[str]:
        """The hosts that site.yml goes on without: those that are off (plan/postponement.py), and nodes that stay cut off.

        Guests and backup servers have to ask the nodes, which learn of the latter in a play of their own.
        """
        own = self.own.result(POSTPONED)
        is_guest = "guest_system" in self.variables.get("group_names", ())
        answers = [own]
        if is_guest or (own and self.own.name not in self.nodes):
            answers += [self.host(name).result(POSTPONED) for name in self.nodes]
        return list(max((answer.get("hosts", ()) for answer in answers), key=len))

    @property
    def limited(self) -> bool:
        return "ansible_limit" in self.variables

    @property
    def background(self) -> bool:
        """Whether an installation is only started, ahead of its phase."""
        return bool(self.variables.get("__pve_background"))

    def reaches(self, tag: str) -> bool:
        """Whether site.yml will really run this phase on all hosts."""
        selected = "all" in self.variables["ansible_run_tags"] and tag not in self.variables["ansible_skip_tags"]
        return selected and not (self.limited or self.check_mode)

    def knows(self, name: str) -> bool:
        return name in self.variables["hostvars"]

    def host(self, name: str) -> Host:
        if name not in self._hosts:
            shared = {key: self.variables[key] for key in self.variables if key in _OF_PLAY or _lists_members(key)}
            own = self.variables["hostvars"].raw_get(name) if self.knows(name) else {"inventory_hostname": name}
            self._hosts[name] = Host(self, name, {**own, **shared})
        return self._hosts[name]

    @cached_property
    def nodes(self) -> list[str]:
        """The whole group, regardless of --limit."""
        return in_stable_order(self._group("pve"), self.variables)

    @cached_property
    def servers(self) -> list[str]:
        return in_stable_order(self._group("pbs"), self.variables)

    def in_order(self, nodes: Sequence[str]) -> list[str]:
        """With C(pve_cluster_first_node) ahead of the others."""
        if not nodes:
            return []
        asked = self.own if self.own.name in nodes else self.host(nodes[0])
        first = asked.values.get("pve_cluster_first_node")
        return sorted(in_stable_order(nodes, self.variables), key=lambda name: name != first)

    def _group(self, name: str) -> list[str]:
        groups, pattern = self.variables["groups"], self.own.values.get(f"{name}_hosts", name)
        if pattern == name or pattern in groups:
            return list(map(str, groups.get(pattern, ())))
        return list(self.own.values.evaluate(f"query('ansible.builtin.inventory_hostnames', {name}_hosts)"))

    def decrypt(self, path: str) -> str:
        """The plain text of a file in a vault."""
        return decrypted(path, self.loader).decode()


def variable_of(step: str) -> str:
    return f"__pve_{step.replace('.', '_')}"


def _lists_members(variable: str) -> bool:
    return variable.startswith("pve_") and variable.endswith("_members")


class Host:
    def __init__(self, run: Run, name: str, variables: Data) -> None:
        self.run, self.name, self._variables = run, name, variables
        self.memory: dict[object, Any] = {}

    @property
    def variables(self) -> Data:
        """As Ansible has loaded them, with their templates."""
        return self._variables

    @cached_property
    def values(self) -> Values:
        return Values(self.name, self._variables, self.run.loader)

    def result(self, variable: str) -> Data:
        """Empty if the task has not run. It is never templated. Raises C(NameError) if no task could have set it."""
        if variable not in self.memory:
            if variable not in REGISTERED and variable not in self._variables:
                raise NameError(f"No task registers {variable}. Correct the name, or run make generate.")
            found = plain(self._variables.get(variable))
            self.memory[variable] = found if isinstance(found, dict) and not found.get("skipped") else {}
        return dict(self.memory[variable])

    def answer(self, step: str) -> Data:
        """The result of a step whose task registers it under the name of that step."""
        return self.result(variable_of(step))

    @property
    def seen(self) -> NodeInfo:
        """The answer of node_info to the comparison. Empty if the host has not answered."""
        return node_of(self.result(SEEN))

    @property
    def node(self) -> NodeInfo:
        """The newest answer of node_info. Empty if the host has not answered."""
        # The play is empty while 'always' cleans up after a fatal task
        if self.run.play and self.name not in self.run.play and self is not self.run.own:
            answers = self.run.host(self.run.play[0]).result(OTHERS).get("results", ())
            return node_of(next((one for one in answers if one.get("item") == self.name), {}))
        found = self.result(SEEN) if self.run.planning else self.result(READ) or self.result(SEEN)
        return node_of(found).copy()


def node_of(result: Data) -> NodeInfo:
    """Return the answer in a registered result of node_info. Empty if the task has failed or was skipped."""
    node: NodeInfo = result.get("node", {})
    return node


def cached(function: Callable[[Host], Result]) -> Callable[[Host], Result]:
    """For what several steps of a host have in common."""

    @wraps(function)
    def once(host: Host) -> Result:
        if function not in host.memory:
            host.memory[function] = function(host)
        found: Result = host.memory[function]
        return found

    return once
