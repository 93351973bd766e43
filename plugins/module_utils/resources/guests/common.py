# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What virtual machines and containers share (PVE/API2/Qemu.pm, PVE/API2/LXC.pm).

- A guest is found by its VMID on whatever node it is. Its node and storages only count when it is created.
- A running guest takes some settings at once. The others are pending until it is restarted, and count as set here.
- Taking away a disk keeps its volume as C(unusedN).
- A volume only grows, and by a call of its own.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, ClassVar

from ...core.grouping import Sentence, collecting
from ..backups import guards
from ..run import ResourceModule
from . import many
from .checks import GuestChecks
from .rebuild.run import GuestApi, GuestRun
from .writing import GuestWriter


class GuestModule(ResourceModule):
    """Warns of settings that wait for a restart, and of guests that wait for the end of a maintenance."""

    access = GuestApi

    def flow(self, module: Any, api: Any) -> GuestRun:
        return GuestRun(self.resource, module, api)

    def result(self, module: Any, api: Any, wanted: Any, **limits: Any) -> dict[str, Any]:
        self.resource.resets_omitted = module.params["state"] in ("replaced", "overridden")
        self.resource.gathers = module.params["state"] == "gathered"
        self.resource.reads_raw = module.params["state"] == "gathered" or any("lxc" in one.values for one in wanted)
        self.resource.predecessors = guards.Predecessors()
        with collecting(module.warn) as warn:
            self.resource.warn = warn
            found = super().result(module, api, wanted, **limits)
            if self.resource.predecessors.found:
                found["changes"] = [*self.resource.predecessors.changes(self.resource.module), *found["changes"]]
                found["restorable"] = [one.note for one in self.resource.predecessors.found]
                for predecessor in self.resource.predecessors.found:
                    warn(predecessor.warning)
            if undecided := guards.undecided(api, found.get("after", ()), self.resource.waiting()):
                found["not_backed_up"] = [one.text for one in undecided]
                for sentence in undecided:
                    warn(sentence)
            name, plural = self.resource.name, self.resource.plural
            for vmid, reason in self.resource.not_started if module.params["state"] != "gathered" else ():
                problem = f"is not started, because {reason}"
                warn(Sentence(f"{name} {vmid} {problem}", vmid, f"Each of the {plural} {{}} {problem}"))
            for vmid, names in sorted(found.get("pending", {}).items()):
                problem = f"{', '.join(names)} will only take effect after a restart"
                warn(Sentence(f"{name} {vmid}: {problem}", vmid, f"{plural} {{}}: {problem}"))
        return found


class ManagedGuest(GuestChecks, GuestWriter):
    """C(title) is the setting with the guest's name."""

    runner = "resources.guests.common.GuestModule"
    guarded = True
    merges_keys = True
    recreatable = False
    options = {
        "workers": many.OPTION,
        "written_as": {
            "description": (
                "For the warnings about options that have no effect: by VMID, the key that the user has written for the path of"
                " an option, such as C(address) for C(ipconfig.ipconfig0.ip). The role C(pve_guest) sets it."
            ),
            "type": "dict",
            "version_added": "0.5.0",
        },
        "allow_rebuild": {
            "description": "Guests whose data O(config[].rebuild) may destroy, each by VMID and name, such as V(110 web).",
            "type": "list",
            "elements": "str",
            "default": [],
            "version_added": "0.5.0",
        },
        "ignore_volumes": {
            "description": (
                "New guests that may be created although their storage already has volumes with their VMID, each by VMID and"
                " name, such as V(110 web). These volumes stay, and the guest does not use them."
            ),
            "type": "list",
            "elements": "str",
            "default": [],
            "version_added": "0.6.0",
        },
        "keep": {
            "description": "VMIDs that O(state=overridden) does not remove, because another task manages these guests.",
            "type": "list",
            "elements": "str",
            "default": [],
        },
        "offline": {
            "description": "What to do if the node of a guest is offline: fail, or skip the guest with a warning.",
            "type": "str",
            "choices": ["fail", "skip"],
            "default": "fail",
        },
        "missing": {
            "description": "What to do if a listed guest does not exist: create it, or skip it with a warning.",
            "type": "str",
            "choices": ["create", "skip"],
            "default": "create",
        },
        "protect_backups": {
            "description": (
                "If a new guest has the VMID and name of a backup, say so, and protect the latest one. Otherwise, backups of the"
                " empty guest push it out of the retention."
            ),
            "type": "bool",
            "default": False,
        },
        "require_backup": {
            "description": (
                "Only remove or rebuild a guest that has a backup of all its volumes that is younger than this,"
                " such as V(12h)."
            ),
            "type": "str",
        },
    }
    # copying a large disk takes hours
    patience = 6 * 3600
    returns: ClassVar[Mapping[str, Any]] = {
        "pending": {
            "description": "Settings that will only take effect after a restart, by VMID.",
            "returned": "if there are any",
            "type": "dict",
            "sample": {"120": ["memory"]},
        },
        "created": {
            "description": "VMIDs of the guests whose creation this run has completed.",
            "returned": "if there are any",
            "type": "list",
            "elements": "int",
            "sample": [120],
        },
        "rebuilt": {
            "description": "VMIDs of the guests whose rebuild this run has completed. They are in RV(created), too.",
            "returned": "if there are any",
            "type": "list",
            "elements": "int",
            "version_added": "0.5.0",
        },
        "outdated": {
            "description": "Sentences about guests that were created from another image or source than their items name.",
            "returned": "if there are any",
            "type": "list",
            "elements": "str",
            "version_added": "0.5.0",
        },
        "restorable": {
            "description": "With O(protect_backups), a sentence for each new guest that could be restored instead.",
            "returned": "if there are any",
            "type": "list",
            "elements": "str",
        },
    }
