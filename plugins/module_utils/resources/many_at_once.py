# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The flow of a module that makes several of its changes at once."""

from __future__ import annotations

from collections.abc import Sequence

from ..api.connection import Api
from ..core import progress, workers
from ..core.errors import ProxmoxError, Refused
from ..definitions.changes import Change, Wanted, declared
from ..definitions.resource import Resource
from ..definitions.running_module import RunningModule
from .run import Run

OPTION = {
    "description": (
        f"Most tasks that run at once on each node, {workers.PER_NODE} by default. V(1) makes all changes one after another."
    ),
    "type": "int",
    "version_added": "0.5.0",
}


class ManyAtOnce(Run):
    noun = "guests"

    def jobs(self, changes: Sequence[Change]) -> list[workers.Job]:
        """Return a job for each change, in their order."""
        raise NotImplementedError

    def __init__(self, resource: Resource, module: RunningModule, api: Api) -> None:
        super().__init__(resource, module, api)
        self.per_node = workers.given(api.options.get("workers")) or workers.PER_NODE

    def _apply(self, wanted: Sequence[Wanted], changes: list[Change]) -> None:
        self.resource.ready(self.api, changes)
        with progress.reporting(self.noun) as report:
            outcome = workers.run(self.jobs(changes), report)
        places = {change.key: place for place, change in enumerate(changes)}
        self.done.sort(key=lambda change: places[change.key])
        self.api.results.get("created", []).sort(key=lambda vmid: places[str(vmid)])
        if outcome.failed:
            raise self._one_error(outcome)

    def _one_error(self, outcome: workers.Outcome) -> ProxmoxError:
        """Return the first error, with what has become of all other items."""
        errors = list(outcome.failed.values())
        first = errors[0]
        if self.done or any(error.fields.get("changed") for error in errors):
            first.fields["changed"] = True
            for error in errors:
                if isinstance(error, Refused):
                    # its own words say that nothing was changed
                    error.message = "; ".join(error.fields["problems"])
        if self.done:
            first.fields["changes"] = [declared(self.resource, change) for change in self.done]
        first.fields.update(self.api.results)
        return outcome.error()
