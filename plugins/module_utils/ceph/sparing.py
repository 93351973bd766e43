# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Ceph without the daemons of one node: whether it can spare them, and that it does not copy their data in the meantime."""

from __future__ import annotations

from collections.abc import Callable, Collection

from ..core.wait import Deadline
from .connection import Ceph
from .health import CephWait
from .verdicts import needed

# While a flag of a single node is set
_OWN_CHECK = "OSD_FLAGS"


class Daemons:
    """Those of one node. C(buckets): the hosts in the CRUSH tree with its OSDs, which need not have its name."""

    def __init__(self, ceph: Ceph, node: str, warn: Callable[[str], None] | None = None) -> None:
        self.ceph, self.node, self.warn = ceph, node, warn
        hosts = {one["name"]: one["children"] for one in ceph.command("osd tree")["nodes"] if one["type"] == "host"}
        here = {int(row["id"]) for row in ceph.command("osd metadata") if row.get("hostname") == node}
        self.osds = sorted(here.union(hosts.get(node, ())))
        self.buckets = sorted(name for name, children in hosts.items() if name == node or here.intersection(children))
        self.monitor = any(one["name"] == node for one in ceph.command("mon dump")["mons"])

    @property
    def flagged(self) -> bool:
        flags = self.ceph.command("osd dump").get("crush_node_flags") or {}
        return any("noout" in flags.get(name, ()) for name in self.buckets)

    def can_stop(self, accept: Collection[str], deadline: Deadline, away: Collection[str] = ()) -> None:
        """Waits until the cluster is healthy, and needs neither these daemons nor those of the nodes that are C(away)."""
        waits = CephWait(self.ceph, deadline)
        waits.health({*accept, _OWN_CHECK}, self.warn)
        nodes = [self, *(Daemons(self.ceph, name) for name in sorted(away) if name != self.node)]
        title = self.node + "".join(f" and {one.node} (in maintenance)" for one in nodes[1:])
        osds, monitors = [osd for one in nodes for osd in one.osds], [one.node for one in nodes if one.monitor]
        if self.osds:
            waits.until(f"Ceph to spare the OSDs of {title}", lambda: needed(self.ceph, "osd", osds), interval=2)
        if self.monitor:
            waits.until(f"Ceph to spare the monitor {title}", lambda: needed(self.ceph, "mon", monitors), interval=2)

    def hold(self) -> None:
        if self.osds and self.buckets:
            self.ceph.command("osd set-group", flags="noout", who=self.buckets)

    def until_healthy(
        self, accept: Collection[str], deadline: Deadline, *, release: bool = False, manager: bool = True
    ) -> None:
        """All daemons and data are back. C(release) undoes C(hold) as soon as the daemons are.

        Not C(manager): Ceph may be without one, and then knows nothing of its data.
        """
        waits = CephWait(self.ceph, deadline)
        dump = self.ceph.command("osd dump")
        inside = {int(one["osd"]) for one in dump["osds"] if one["in"]}
        waits.osds([number for number in self.osds if number in inside])
        waits.quorum([self.node] if self.monitor else [])
        flagged = set(dump.get("crush_node_flags") or ())
        if release and self.flagged:
            self.ceph.command("osd unset-group", flags="noout", who=self.buckets)
            flagged.difference_update(self.buckets)
        waits.pgs(manager=manager)
        accept = accept if manager else {*accept, "MGR_DOWN"}
        waits.health({*accept, _OWN_CHECK} if flagged else accept, self.warn)
