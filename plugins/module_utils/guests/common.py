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

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Any, ClassVar

from ..core.findings import Finding
from ..datacenter.mappings import HardwareMapping
from ..definitions.kinds import read_bool
from ..definitions.resource import Item, Reference, Resource, Variant
from ..guest_config.guest import Guest as GuestOnNode
from ..guest_config.options import parse_options
from ..resources import many_at_once, recovery_holds
from ..resources.cluster import Node
from ..resources.postponed_guests import postpone_guests
from ..resources.relations import guest_vlans
from ..sdn.objects import Vnet
from ..storage.resources.storage import Storage
from ..view.cluster import ClusterView
from ..view.guests import describe_offline_guests
from .checks.items import advise_on_item, check_balloon, check_item
from .image_files.snippets import GuestSnippet
from .images import GuestImage
from .options.consent import explain_stale_consent
from .options.definition import GuestDefinition
from .planning import effects
from .planning.merge import MergeRules, merge_item
from .planning.plan import plan_change
from .reading import existing, gathering, omissions

# of a file system, ZFS and LVM
_FULL = re.compile("No space left on device|out of space|insufficient free space")


class ManagedGuest(GuestDefinition):
    """What the engine asks about any resource. C(run.py) checks and makes the changes."""

    essentials = None
    runner = "guests.run.GuestModule"
    separable = True
    reads_absent = True
    guarded = True
    merges_keys = True
    recreatable = False
    options = {
        "workers": many_at_once.OPTION,
        "written_as": {
            "description": (
                "For the warnings about options that have no effect: by VMID, the key that the user has written for the path of"
                " an option, such as C(address) for C(ipconfig.ipconfig0.ip). The role C(pve_guest) sets it."
            ),
            "type": "dict",
            "version_added": "0.5.0",
        },
        "planned_nodes": {
            "description": (
                "By VMID, the node that a plan has shown for a new guest without O(config[].node). The guest goes there,"
                " whatever the load, unless that node no longer suits it. The role C(pve_guest) sets it."
            ),
            "type": "dict",
            "version_added": "0.8.0",
        },
        "require_planned_nodes": {
            "description": "Refuse a guest whose node in O(planned_nodes) no longer suits it, instead of choosing another one.",
            "type": "bool",
            "default": False,
            "version_added": "0.8.0",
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
                "Refuse to create a guest that has the VMID and name of a backup, because backups of the empty guest would push"
                " it out of the retention. If O(allow_rebuild) or O(ignore_backups) names the guest, create it, and protect"
                " the latest backup."
            ),
            "type": "bool",
            "default": False,
        },
        "ignore_backups": {
            "description": "VMIDs of the guests that O(protect_backups) does not refuse.",
            "type": "list",
            "elements": "str",
            "default": [],
            "version_added": "0.8.0",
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

    @classmethod
    def built_on(cls) -> set[type[Resource]]:
        """Without its VNet or hardware mapping, a guest does not start."""
        return {Node, Storage, GuestImage, GuestSnippet, Vnet, HardwareMapping}

    def names(self, api: Any) -> set[str]:
        return {vmid for vmid, guest in ClusterView(api).guests.by_vmid.items() if guest.kind is self.kind}

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        return self.named(api, None if identity is None else [identity])

    def named(self, api: Any, identities: Sequence[str] | None) -> Iterable[Mapping[str, Any]]:
        return list(existing.read_guests(api, self, identities))

    def unreadable(self, api: Any) -> Iterable[str]:
        view = ClusterView(api)
        return describe_offline_guests(
            view.nodes, [guest for guest in view.guests.by_vmid.values() if guest.kind is self.kind]
        )

    def unknown(self, row: Mapping[str, Any], variant: Variant) -> Iterable[tuple[str, str]]:
        return [("", name) for name in omissions.list_unknown_settings(row)]

    def inventory_value(self, items: Sequence[Item]) -> Any:
        return [gathering.make_entry(self, item)[0] for item in items]

    def describe_omissions(self, items: Sequence[Item], present: Mapping[str, Any]) -> Iterator[str]:
        for item in items:
            _entry, reasons = gathering.make_entry(self, item)
            for what, why in (*reasons.items(), *omissions.list_omissions(present[item["vmid"]].raw)):
                yield f"{self.name} {item['vmid']}: {what} is left out and stays as it is: {why}"

    def storages(self, item: Item) -> Iterable[tuple[str, str]]:
        """Return the storages for its new volumes, and the options that name them."""
        return parse_options(item).list_storages().items()

    def references(self, item: Item) -> Iterator[Reference]:
        if item.get("node"):
            yield Reference("node", Node, str(item["node"]))
        for option, storage in self.storages(item):
            yield Reference(option, Storage, storage)

    def named_anew(self, change: Any) -> Item:
        """C(checks/storage_names.py) checks the storages, with advice."""
        return {"node": change.to_set.get("node")}

    def depends(self, item: Item) -> set[str]:
        return {str(item["clone"])} if item.get("clone") else set()

    def postponed(self, api: Any, items: Sequence[Any]) -> Mapping[str, str]:
        return postpone_guests(self, api, items) | recovery_holds.guests(api, items)

    def gone(self, values: Item) -> bool:
        return values.get("state") == "absent"

    def prepare(self, values: Item, present: Item | None) -> Item:
        return merge_item(self, values, present, MergeRules())

    def check(self, item: Item) -> Iterable[Finding]:
        return check_item(self, parse_options(item), item.keys())

    def advice(self, item: Item) -> Iterable[Finding]:
        """Return the warnings about a whole item."""
        options = parse_options(item)
        return [*advise_on_item(options), *check_balloon(options)]

    def cautions(self, state: Any, places: Mapping[str, str]) -> Iterable[Finding]:
        return guest_vlans.findings(state, places)

    def summary(self, change: Any) -> str:
        if change.action == "create" and not change.note:
            # before Proxmox VE is installed, nothing is predicted
            return effects.summarize_new_guest(parse_options(change.goal.values))
        if change.action == "delete" and not change.note:
            return effects.summarize_removal(plan_change(self.kind, change))
        if change.action == "update":
            return "; ".join(filter(None, [change.note, effects.summarize_restart(self.kind, change)]))
        return change.note

    def effects(self, change: Any) -> Iterable[str]:
        return effects.list_effects(plan_change(self.kind, change))

    def held(self, row: Mapping[str, Any]) -> str | None:
        return "it is protected. Set protection: false first" if read_bool(row.get("protection", 0)) else None

    def consent(self, key: str, row: Mapping[str, Any]) -> str:
        return f"{key} {row.get(self.kind.name_setting, '')}".strip()

    def explain_stale_consent(self, key: str, row: Mapping[str, Any], allowed: Collection[str]) -> str | None:
        return explain_stale_consent(key, row.get(self.kind.name_setting, ""), allowed)

    def explain(self, item: Item, reason: str) -> str | None:
        if "is locked" in reason:
            return f"{GuestOnNode(str(item['vmid']), self.kind, '').advise_on_lock()}."
        if "Linked clone feature" in reason:
            return "Set full: true. The storage of its source cannot make this linked clone."
        if "already at specified size" in reason:
            return f"Its configuration lacks the size. Run 'pct rescan --vmid {item['vmid']}' on its node."
        if _FULL.search(reason):
            return "Free space on the storage, or choose another one."
        return None
