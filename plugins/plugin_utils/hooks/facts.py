# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Takes back the variables that the preview of a hook has set, before that hook really runs.

Otherwise, a task that appends to a list would do so twice. A hook that is skipped keeps them, because later hooks may read them.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

_UNSET = object()


class PreviewedFacts:
    def __init__(self, variable_manager: Any) -> None:
        # Ansible has no public way to unset a variable
        self._current: Mapping[str, dict[str, object]] = variable_manager._nonpersistent_fact_cache
        self._previewed = self._copy()
        self._hook = ""
        # by hook, and by host and name: the value before the preview of that hook
        self._before: dict[str, dict[tuple[str, str], object]] = {}

    def _copy(self) -> dict[tuple[str, str], object]:
        return {(host, name): value for host, facts in self._current.items() for name, value in facts.items()}

    def turn_to(self, hook: str) -> None:
        """Note that the next task belongs to the preview of this hook. An empty text stands for any other task."""
        if hook == self._hook:
            return
        now = self._copy()
        for key, value in now.items() if self._hook else ():
            if (former := self._previewed.get(key, _UNSET)) is not value:
                self._before.setdefault(self._hook, {}).setdefault(key, former)
        self._hook, self._previewed = hook, now

    def take_back(self, hook: str) -> None:
        """A variable stays if the run has set it since."""
        for (host, name), former in self._before.pop(hook, {}).items():
            facts = self._current[host]
            if name not in facts or facts[name] is not self._previewed[host, name]:
                continue
            if former is _UNSET:
                del facts[name]
            else:
                facts[name] = former
