# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The releases that Ceph's daemons run, and what stands against an upgrade."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass

from ...apt import ceph_releases as releases
from ..connection import Ceph
from ..mgr_mds import Manager, MetadataServer

ORDER = ("mon", "mgr", "osd", "mds", "rgw")
# Monitors and OSDs refuse to start in a cluster that is further behind
_LONGEST_JUMP = 2


@dataclass(frozen=True)
class Running:
    """A daemon. C(release) is 0 until it has reported one. C(active) ones restart last."""

    kind: str
    name: str
    host: str
    release: int
    active: bool = False

    def __str__(self) -> str:
        return f"{self.kind}.{self.name}"

    @property
    def unit(self) -> str:
        return f"ceph-{self.kind}@{self.name}"


def has_manager(ceph: Ceph) -> bool:
    """Only a manager knows the object gateways."""
    return bool(ceph.command("mgr dump")["available"])


def running(ceph: Ceph, *kinds: str) -> list[Running]:
    """Return all monitors, and the other daemons that are up, in the order of their upgrade."""
    found = []
    for kind in kinds:
        if kind == "rgw":
            services = ceph.command("service dump")["services"] if has_manager(ceph) else {}
            rows = services.get("rgw", {}).get("daemons", {}).values()
            about = [(row["metadata"]["id"], False, row["metadata"]) for row in rows if isinstance(row, Mapping)]
        else:
            members = _members(ceph, kind)
            known = {str(row.get("name", row.get("id"))): row for row in ceph.command(f"{kind} metadata")}
            about = [(name, active, known.get(name, {})) for name, active in members.items()]
        for name, active, row in about:
            host = row.get("hostname", "").partition(".")[0]
            found.append(Running(kind, name, host, releases.number(row.get("ceph_version")), active))
    return sorted(found, key=lambda one: (ORDER.index(one.kind), one.active, one.host, one.name))


def _members(ceph: Ceph, kind: str) -> dict[str, bool]:
    if kind == "mon":
        # a leader with the new release makes all managers restart
        status = ceph.command("quorum_status")
        return {one["name"]: one["name"] == status["quorum_leader_name"] for one in status["monmap"]["mons"]}
    if kind == "osd":
        return {str(one["osd"]): False for one in ceph.command("osd dump")["osds"] if one["up"]}
    if kind == "mgr":
        return {name: state == "active" for name, state in Manager.states(ceph.command("mgr dump")).items()}
    dump = ceph.command("fs dump")
    ranked = [one for filesystem in dump["filesystems"] for one in filesystem["mdsmap"]["info"].values()]
    # the other ranks become standbys first
    first = {one["name"] for one in ranked if one["rank"] == 0 and one["state"] != "up:standby-replay"}
    return {name: name in first for name in MetadataServer.states(dump)}


def obstacles(ceph: Ceph, daemons: Collection[Running], target: int) -> Iterator[str]:
    """Yield the reasons why Ceph cannot go to this release."""
    wanted = releases.name(target)
    found = {one.release for one in daemons if one.release and one.kind != "rgw"}
    older = sorted(one for one in found if one < target)
    required = ceph.command("osd dump")["require_osd_release"]
    if max(found) > target:
        yield f"Ceph runs {releases.name(max(found))}, and cannot be downgraded to {wanted}"
    elif len(older) > 1:
        yield f"the upgrade from {releases.name(older[0])} to {releases.name(older[-1])} is unfinished. Complete it first"
    elif older and target - older[0] > _LONGEST_JUMP:
        between = releases.name(older[0] + _LONGEST_JUMP)
        yield f"Ceph cannot go from {releases.name(older[0])} to {wanted} in one step. Upgrade to {between} first"
    elif older and releases.NUMBERS.get(required, 0) < older[0]:
        yield f"require_osd_release is still {required}. Complete the upgrade to {releases.name(older[0])} first"
    filestore = [
        f"osd.{row['id']}" for row in ceph.command("osd metadata") if row.get("osd_objectstore") == "filestore"
    ]
    if filestore and target >= releases.NUMBERS["reef"]:
        yield f"{wanted} does not support FileStore. Recreate {', '.join(filestore)} first"
