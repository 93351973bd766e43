# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs a resource whose items contain lists, for which the state makes a difference."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ..api.connection import Api
from ..definitions.changes import Wanted
from ..definitions.resource import Resource
from ..definitions.running_module import RunningModule
from ..resources.run import ResourceModule


class WithLists(Resource):
    """C(state): that of the module. C(stated): the identifiers in C(config)."""

    runner = "firewall.run.ListsModule"
    state = "merged"
    stated: frozenset[str] = frozenset()

    def begin(self, api: Api, wanted: Sequence[Wanted]) -> None:
        """Look at the items, before anything is read."""


class ListsModule(ResourceModule):
    resource: WithLists

    def result(self, module: RunningModule, api: Api, wanted: Sequence[Wanted], **limits: Any) -> dict[str, Any]:
        self.resource.state = module.params["state"]
        self.resource.stated = frozenset(item.key for item in wanted if not item.absent)
        self.resource.begin(api, wanted)
        return super().result(module, api, wanted, **limits)
