# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether a task has failed in the preview for a fact that the run will not have either."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence

from .journal import CHANGED, Outcome

_UNDEFINED = re.compile(r"'(\w+)' is undefined")
_NO_ATTRIBUTE = re.compile(r"has no attribute '(\w+)'")
_GATHERS = re.compile(r"getent|setup|set_fact|\w+_facts")


class MissingFacts:
    def __init__(self) -> None:
        self._returned: set[str] = set()
        self._incomplete_hosts: set[str] = set()

    def note_result(self, result: Mapping[str, object]) -> None:
        if isinstance(facts := result.get("ansible_facts"), Mapping):
            self._returned.update(facts)

    def judge(self, outcome: Outcome, module: str, texts: Sequence[str]) -> None:
        """Set C(lacks_fact). C(texts): those of the task."""
        undefined, attribute = _UNDEFINED.search(outcome.reason), _NO_ATTRIBUTE.search(outcome.reason)
        name = ""
        if undefined and undefined[1].startswith("ansible_"):
            name = undefined[1].removeprefix("ansible_")
        elif attribute and re.search(rf"""ansible_facts(?:\.|\[['"]){attribute[1]}\b""", " ".join(texts)):
            name = attribute[1]
        outcome.lacks_fact = bool(name) and outcome.host not in self._incomplete_hosts
        if undefined and undefined[1] in self._returned:
            outcome.lacks_fact = True
            outcome.reason += f". Use ansible_facts.{undefined[1]}, or set ANSIBLE_INJECT_FACT_VARS=True."
        if outcome.state != CHANGED and _GATHERS.fullmatch(module):
            self._incomplete_hosts.add(outcome.host)
