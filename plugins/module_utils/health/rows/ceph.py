# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Ceph's daemons and health checks, from the part C(ceph) of node_info."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from ...ceph.health import counts, is_advisory
from ..check import NEEDS_INVENTORY, Consumer, Context, Fault, Faults, Quiet, Rows, Severity, typed

if TYPE_CHECKING:
    from ...machine.answer import CephInfo, DaemonKind

ROWS = Rows()
# The health checks that a node, an OSD or a monitor causes for as long as it is away
_LASTING = {
    r"OSD_DOWN|OSD_\w+_DOWN|PG_DEGRADED|OBJECT_MISPLACED": ["node", "osd"],
    r"MON_DOWN": ["node", "mon"],
    r"MDS_INSUFFICIENT_STANDBY": ["node"],
}
# Those that it only causes while it leaves or catches up
_PASSING = {
    r"OSD_SLOW_PING_TIME_\w+|PG_AVAILABILITY|MDS_SLOW_\w+": ["node", "osd"],
    r"MON_CLOCK_SKEW|MON_NETSPLIT": ["node", "mon"],
    r"MGR_DOWN|FS_DEGRADED": ["node"],
    r"SLOW_OPS": ["node", "osd", "mon"],
}
_TITLES = {"mons": "monitor", "mgrs": "manager", "mds": "metadata server", "rgw": "running object gateway"}
_HAS_HEALTH_CHECK = {Consumer.WATCH: "Ceph raises a health check if the problem persists"}


@dataclass
class NoAnswer:
    reason: str


@dataclass
class Monitor:
    name: str
    host: str
    in_quorum: bool


@dataclass
class Placement:
    """Daemons of one kind. C(running) has node names, C(wanted) has hosts, and C(names) the node name of each member."""

    kind: str
    running: Collection[str]
    wanted: Sequence[str]
    names: Mapping[str, str]


@dataclass
class Osd:
    id: int
    host: str
    up: bool
    is_in: bool


@dataclass
class Daemons:
    has_active_manager: bool
    versions: Collection[str]


@dataclass
class CephFs:
    name: str
    max_mds: int
    active: Sequence[str]


@dataclass
class Overridden:
    who: str
    name: str
    section: str


@dataclass
class HealthCheck:
    check: str
    severity: str
    summary: str
    detail: Sequence[str] = ()

    @property
    def blocks_data(self) -> bool:
        """Whether placement groups are in states that, unlike peering, do not pass by themselves."""
        stuck = re.search(r"\b(?:peered|down|incomplete)\b", " ".join(self.detail))
        return self.check == "PG_AVAILABILITY" and bool(stuck)


@dataclass
class StaleKey:
    storage: str
    path: str
    user: str
    renewable: bool


def readings(
    ceph: CephInfo, accept: Collection[str], names: Mapping[str, str], wanted: Mapping[DaemonKind, Sequence[str]]
) -> Iterator[object]:
    """Yield the readings in Ceph's answer. C(names): node names by host. C(wanted): hosts by kind of daemon."""
    hosts = {name: host for host, name in names.items() if host in wanted.get("mons", ())}
    for one in ceph["mons"]:
        yield Monitor(one["name"], hosts.get(one["name"], one["name"]), one["in_quorum"])
    for kind, declared in wanted.items():
        yield Placement(kind, {one.get("host") or one["name"] for one in ceph[kind]}, declared, names)
    for osd in ceph["osds"]:
        if not osd["destroyed"]:
            yield Osd(osd["id"], osd["host"] or osd["bucket"] or "Ceph", osd["up"], osd["in"])
    yield Daemons(any(one["state"] == "active" for one in ceph["mgrs"]), ceph["versions"])
    for filesystem in ceph["filesystems"]:
        yield typed(CephFs, filesystem)
    for setting in ceph.get("overridden", ()):
        yield typed(Overridden, setting)
    for key in ceph.get("stale_keys", ()):
        yield typed(StaleKey, key)
    for check in ceph["health"]["checks"]:
        if counts(check, accept):
            yield typed(HealthCheck, check)


@ROWS.add(
    "ceph-answer/{node}",
    NoAnswer,
    title="Ceph is not installed on a node, or does not answer there",
    advice="Check the monitors and Ceph's public network",
    left_out={Consumer.WATCH: "The monitor reports `unread/ceph` instead"},
)
def answer(reading: NoAnswer, _context: Context) -> Faults:
    yield Fault(reading.reason)


@ROWS.add(
    "mon/{node}",
    Monitor,
    title="A monitor is not in quorum",
    advice="Check 'journalctl -u ceph-mon@*' on its node",
    quiet=Quiet.NODE,
    explained_by=["node/{node}"],
)
def monitor(reading: Monitor, _context: Context) -> Faults:
    if not reading.in_quorum:
        text = "pve_ceph_mons: the monitor is not in quorum"
        yield Fault(text, {"node": reading.name}, host=reading.host, brief="its Ceph monitor is not in quorum")


@ROWS.add(
    "ceph-daemon/{kind}/{node}",
    Placement,
    title="One of the `mons`, `mgrs`, `mds` or `rgw` of the inventory is missing",
    advice="Run site.yml",
    explained_by=["node/{node}"],
    left_out=NEEDS_INVENTORY,
)
def daemon(reading: Placement, _context: Context) -> Faults:
    kind, title = reading.kind, _TITLES[reading.kind]
    outside = []
    for host in reading.wanted:
        if host not in reading.names:
            outside.append(host)
        elif reading.names[host] not in reading.running:
            text = f"pve_ceph_{kind}: there is no {title} on this host"
            brief = f"its Ceph {title.removeprefix('running ')} is down"
            yield Fault(text, {"kind": kind, "node": reading.names[host]}, host=host, brief=brief)
    # the host names of gateways outside of the cluster are unknown, so they are only counted
    running_outside = set(reading.running) - set(reading.names.values())
    if kind == "rgw" and len(running_outside) < len(outside):
        text = f"pve_ceph_rgw: {len(running_outside)} of {len(outside)} object gateways run ({', '.join(outside)})"
        yield Fault(text, {"kind": kind, "node": ""}, host="Ceph")


@ROWS.add(
    "osd/{number}",
    Osd,
    title="An OSD is down",
    advice="Check its disk and its journal",
    quiet=Quiet.NODE,
    explained_by=["node/{node}"],
)
def osd_down(reading: Osd, _context: Context) -> Faults:
    if not reading.up:
        text = f"osd.{reading.id} is down and {'in' if reading.is_in else 'out'}"
        yield Fault(text, {"number": reading.id, "node": reading.host}, host=reading.host, brief="its OSDs are down")


@ROWS.add(
    "osd-out/{number}",
    Osd,
    title="An OSD is up, but marked out",
    advice="Remove it, or mark it in",
    left_out={Consumer.WATCH: "Such an OSD is being drained on purpose"},
)
def osd_out(reading: Osd, _context: Context) -> Faults:
    if reading.up and not reading.is_in:
        yield Fault(f"osd.{reading.id} is up and out", {"number": reading.id}, host=reading.host)


@ROWS.add(
    "ceph-setting/{name}",
    Overridden,
    title="A line in `ceph.conf` overrides a setting of Ceph's database",
    advice="Remove the line from /etc/pve/ceph.conf, or give it the same value",
    left_out={Consumer.WATCH: "It only changes when somebody edits that file"},
    lenient=True,
)
def overridden(reading: Overridden, _context: Context) -> Faults:
    text = f"the setting {reading.name} of {reading.who} has no effect, because [{reading.section}] in ceph.conf overrides it"
    yield Fault(text, {"name": reading.name}, host="Ceph")


@ROWS.add(
    "ceph-key/{storage}",
    StaleKey,
    title="The key file of a storage has a key that the cluster's Ceph no longer accepts",
    advice="Run site.yml for a storage that it has added with its pool or file system. Otherwise, renew the file",
    quiet=Quiet.RUN,
    lenient=True,
)
def stale_key(reading: StaleKey, _context: Context) -> Faults:
    text = f"storage {reading.storage} has a key of {reading.user} in {reading.path} that Ceph no longer accepts"
    if reading.renewable:
        hint = f"Run 'ansible NODE -b -m baremetal.proxmox.ceph_storage_keys -a storages={reading.storage}'"
    else:
        verb = "get" if reading.path.endswith(".keyring") else "get-key"
        hint = f"If that user still exists, run 'ceph auth {verb} {reading.user} -o {reading.path}' on a node"
    yield Fault(text, {"storage": reading.storage}, hint, host="Ceph")


@ROWS.add("mgr", Daemons, title="Ceph has no active manager", advice="Start a manager", left_out=_HAS_HEALTH_CHECK)
def manager(reading: Daemons, _context: Context) -> Faults:
    if not reading.has_active_manager:
        yield Fault("no active manager", host="Ceph")


@ROWS.add(
    "ceph-versions",
    Daemons,
    title="Ceph's daemons run different versions",
    advice="Finish the upgrade",
    left_out=_HAS_HEALTH_CHECK,
)
def versions(reading: Daemons, _context: Context) -> Faults:
    if len(reading.versions) > 1:
        yield Fault(f"daemons run different versions: {', '.join(sorted(reading.versions))}", host="Ceph")


@ROWS.add(
    "cephfs/{name}",
    CephFs,
    title="A CephFS has too few active metadata servers",
    advice="Check 'ceph fs status'",
    left_out=_HAS_HEALTH_CHECK,
)
def cephfs(reading: CephFs, _context: Context) -> Faults:
    if len(reading.active) < reading.max_mds:
        active = ", ".join(reading.active) or "none"
        text = f"file system {reading.name}: expected {reading.max_mds} active metadata servers, found {active}"
        yield Fault(text, {"name": reading.name}, host="Ceph")


@ROWS.add(
    "ceph/{check}",
    HealthCheck,
    title="A Ceph health check is failing. [Some checks](ceph.md#health-warnings) are only warnings. Errors and inaccessible"
    " data are critical, and are always reported",
    advice="Check 'ceph health detail'",
    quiet=Quiet.RUN,
    explained_by=["node", "osd", "mon"],
)
def health_check(reading: HealthCheck, context: Context) -> Faults:
    name = reading.check
    text = f"{name}: {reading.summary}"
    if reading.severity == "HEALTH_ERR" or reading.blocks_data:
        # with a key of its own, a warning that gets worse is sent again
        yield Fault(text, {"check": f"{name}/severe"}, host="Ceph", severity=Severity.CRITICAL, independent=True)
    elif is_advisory(name, reading.severity):
        yield Fault(text, {"check": name}, host="Ceph", severity=Severity.WARNING, causes=())
    else:
        causes = _causes(name, context.policy.known)
        yield Fault(text, {"check": name}, host="Ceph", brief=f"Ceph reports {name}", causes=causes)


def _causes(check: str, known: Collection[str]) -> list[str]:
    """Return the rows that explain a health check. An accepted outage is an old one, and explains nothing that passes."""
    for pattern, rows in _LASTING.items():
        if re.fullmatch(pattern, check):
            return rows
    accepted = {one.partition("/")[0] for one in known}
    if "node" in accepted:
        accepted |= {"osd", "mon"}
    for pattern, rows in _PASSING.items():
        if re.fullmatch(pattern, check):
            return [row for row in rows if row not in accepted]
    return []
