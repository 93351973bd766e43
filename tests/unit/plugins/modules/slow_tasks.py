# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A cluster whose tasks are reported as running for a while, and that notes which of them overlap."""

import itertools
from typing import NamedTuple

from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.guest_settings import Estate


class Task(NamedTuple):
    node: str
    kind: str
    vmid: str


class SlowTasks:
    """To mix into a C(Cluster). C(moments): the tasks that were running whenever one began, that one last.

    C(polls): yields for each task how often it is found running.
    """

    def __init__(self, *arguments, **options):
        super().__init__(*arguments, **options)
        self.polls, self.active, self.moments, self._left = itertools.repeat(3), {}, [], {}

    def send(self, method, path, params, timeout):
        upid = path.partition("/tasks/")[2].removesuffix("/status")
        if self._left.get(upid):
            self._left[upid] -= 1
            return {"status": "running"}
        self.active.pop(upid, None)
        answer = super().send(method, path, params, timeout)
        if isinstance(answer, str) and answer.startswith("UPID:"):
            words = answer.split(":")
            self.active[answer] = Task(words[1], words[5], str(params.get("newid", words[6])))
            self._left[answer] = next(self.polls)
            self.moments.append(list(self.active.values()))
        return answer

    def most(self, **wanted):
        """Return the highest number of such tasks that ran at once."""
        return max(sum(wanted.items() <= task._asdict().items() for task in tasks) for tasks in self.moments)

    def begun(self, kind):
        return [tasks[-1].vmid for tasks in self.moments if tasks[-1].kind == kind]


class SlowEstate(SlowTasks, Estate):
    pass
