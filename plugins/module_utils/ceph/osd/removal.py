# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Plans the removal of OSDs, and tells before an OSD is drained whether the remaining ones can take its data."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from ..connection import Ceph
from ..osd_map import Osd, OsdMap
from . import leftovers
from .disk_safety import DiskSafety
from .disks import Disk
from .options import OsdEntry
from .steps import Destroy, OsdPlan, OsdStep, Wipe


class Removal(OsdPlan):
    """C(cleanup): the disks of the removed OSDs are wiped, too."""

    def __init__(self, safety: DiskSafety, node: str, force: Collection[int], *, cleanup: bool) -> None:
        super().__init__(safety, node, force)
        self.cleanup = cleanup

    def plan(self, entries: Sequence[OsdEntry], numbers: Sequence[int]) -> list[OsdStep]:
        for entry in entries:
            if disk := self.disks.find(entry.device):
                self._entry(entry, disk)
            elif self.disks.exists(entry.device):
                self.refuse(entry.where, f"{self.disks.problem(entry.device)}.")
            else:
                lost = [osd.name for osd in self.osd_map.of_host(self.node) if self.safety.lost(osd)]
                names = f" OSDs of this node that are down and have no disk: {', '.join(lost)}." if lost else ""
                self.warnings.append(f"{entry.where}: no such device, so there is nothing to remove.{names}")
        for number in dict.fromkeys(numbers):
            if osd := self.osd_map.osds.get(number):
                self._number(osd)
        return self.steps

    @property
    def draining(self) -> list[Osd]:
        return [step.osd for step in self.steps if isinstance(step, Destroy) and not step.forced]

    def unreachable(self, ceph: Ceph, away: Collection[str] = ()) -> list[str]:
        """Why it would never be safe to remove these OSDs, so that waiting would be in vain."""
        absent = [osd for node in away for osd in self.osd_map.of_host(node)]
        return list(_unreachable(ceph, self.osd_map, [*self.draining, *absent]))

    def _entry(self, entry: OsdEntry, disk: Disk) -> None:
        if copies := self.safety.copies(disk):
            self.refuse(entry.where, *copies)
            return
        if self.safety.osds(disk) and (others := self.disks.other_paths(disk)):
            paths = ", ".join(sorted(one.path for one in (disk, *others)))
            self.refuse(
                entry.where, f"the disk has several paths ({paths}). Drain its OSD, and use 'pveceph osd destroy'."
            )
            return
        osds = self.safety.osds(disk)
        if interrupted := [osd for osd in osds if self.safety.interrupted(osd)]:
            leftovers.clean(self, entry.where, interrupted)
        for osd in osds:
            if osd not in interrupted:
                self.destroy(entry.where, osd, cleanup=self.cleanup, disks=tuple(self.disks.holding(osd.uuid)))
                if self.cleanup:
                    self.warn_of_shared_disks(osd)
        if osds:
            return
        if foreign := [label.description for label in disk.labels if self.safety.foreign(label)]:
            self.refuse(entry.where, f"the disk holds {', '.join(foreign)}, not an OSD of this cluster.")
        elif carried := self.safety.osds(disk, ("db", "wal")):
            names = ", ".join(osd.name for osd in carried)
            self.refuse(entry.where, f"the disk holds the DB or WAL of {names}. Name the data disk of the OSD instead.")
        elif disk.labels and self.cleanup:
            if found := self.safety.prohibitions(disk):
                self.refuse(entry.where, f"the disk cannot be wiped: {'; '.join(found)}.")
            else:
                self.steps.append(Wipe(entry.where, disk))
        elif disk.labels:
            self.warnings.append(
                f"{entry.where}: the OSD is already removed, but the disk still holds {disk.description()}. To wipe it, set"
                " cleanup: true."
            )

    def _number(self, osd: Osd) -> None:
        if osd.host != self.node:
            self.refuse("osds", f"{osd.name} is on {osd.host or 'an unknown node'}, not on {self.node}.")
        elif not self.safety.lost(osd):
            held = ", ".join(disk.name for disk in self.safety.data_disks(osd))
            found = f"still has its disk, {held}" if held else "is still running"
            self.refuse(
                "osds", f"{osd.name} {found}. Ceph reuses numbers: name an existing OSD by its device, in config."
            )
        elif not self.planned(osd):
            self.destroy("osds", osd, dead=True)


def _unreachable(ceph: Ceph, osd_map: OsdMap, draining: Collection[Osd]) -> Iterator[str]:
    if not draining or not osd_map.dump.get("pools"):
        return
    rules = {int(rule["rule_id"]): rule for rule in ceph.command("osd crush rule dump")}
    gone = {osd.number for osd in draining}
    for pool in osd_map.dump["pools"]:
        rule = rules.get(int(pool["crush_rule"]))
        need = _need(rule, int(pool["size"])) if rule else None
        if need is None:
            continue
        root, kind, count = need
        left = _places(osd_map, root, kind, gone)
        if left < count:
            yield (
                f"the pool {pool['pool_name']} needs {count} buckets of type {kind} with OSDs that are in, but only {left} are"
                f" left without {', '.join(sorted(osd.name for osd in draining))}"
            )
    yield from _full(ceph, osd_map, gone)


def _need(rule: Mapping[str, Any], size: int) -> tuple[str, str, int] | None:
    """(root with its class, bucket type, number of buckets) of a rule that chooses once; None for others."""
    takes = [step["item_name"] for step in rule["steps"] if step["op"] == "take"]
    chooses = [step for step in rule["steps"] if step["op"].startswith("choose")]
    if len(takes) != 1 or len(chooses) != 1:
        return None
    number = int(chooses[0]["num"])
    return takes[0], chooses[0]["type"], number if number > 0 else size + number


def _places(osd_map: OsdMap, root: str, kind: str, gone: Collection[int]) -> int:
    """Buckets of a type below a root with an OSD that is in and stays."""
    name, _tilde, wanted = root.partition("~")
    found: set[object] = set()
    for osd in osd_map.osds.values():
        node = osd_map.nodes.get(osd.number, {})
        if osd.number in gone or not osd.inside or not node.get("crush_weight", 0):
            continue
        if name in osd.location.values() and (not wanted or osd.device_class == wanted):
            found.add(osd.number if kind == "osd" else osd.location.get(kind))
    return len(found - {None})


def _full(ceph: Ceph, osd_map: OsdMap, gone: Collection[int]) -> Iterator[str]:
    rows: Sequence[Mapping[str, Any]] = ceph.command("osd df")["nodes"]
    inside = [row for row in rows if (osd := osd_map.osds.get(int(row["id"]))) and osd.inside]
    left = sum(int(row["kb"]) for row in inside if int(row["id"]) not in gone)
    # without what BlueStore itself takes on each
    used = sum(int(row.get("kb_used_data", row["kb_used"])) for row in inside)
    limit = float(osd_map.dump.get("nearfull_ratio", 0.85))
    if inside and used > left * limit:
        share = f"{used * 100 // left}%" if left else "more than 100%"
        yield f"the data would fill {share} of the remaining OSDs (limit: {limit:.0%})"
