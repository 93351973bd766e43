# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs the module C(realm). In check mode, later modules of the same run count on what its syncs would bring."""

from __future__ import annotations

from typing import Any

from ..api.connection import Api
from ..definitions.running_module import RunningModule
from ..resources.run import ResourceModule
from .common import kind
from .realms import lacking
from .users import Group, User


class RealmModule(ResourceModule):
    def result(self, module: RunningModule, api: Api, wanted: Any, **limits: Any) -> dict[str, Any]:
        found = super().result(module, api, wanted, **limits)
        if module.check_mode and api.installed and found["changed"]:
            for item in (one for one in wanted if one.values.get("sync") in ("missing", "always")):
                api.planned += [
                    (Group if kind(name) == "group" else User, name) for name in lacking(api, item.key) or ()
                ]
        return found
