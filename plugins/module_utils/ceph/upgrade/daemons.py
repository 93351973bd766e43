# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Restarts the Ceph daemons of one node into a new release. For CephFS, see doc/cephfs/upgrading.rst in Ceph's source."""

from __future__ import annotations

import errno
from collections.abc import Callable, Collection, Sequence

from ...apt import ceph_releases as releases
from ...apt.ceph_record import Record
from ...core.findings import listed
from ...core.reader import require_reader
from ...core.wait import Deadline
from ...machine.machine import Machine
from ..connection import Ceph, CephError
from ..daemon_states import RUNNING
from ..health import CephWait, checks, counts
from ..verdicts import needed
from .local import restart
from .state import Running, running

# CEPH_MDSMAP_ALLOW_STANDBY_REPLAY
_STANDBY_REPLAY = 1 << 5
_SINGLE = {"allow_standby_replay": "false", "max_mds": "1"}
# With fewer, there is no quorum while one of them restarts
REDUNDANT_MONITORS = 3


class Restarts:
    """C(away) returns the nodes in maintenance, and C(deadline) a new deadline for each wait."""

    def __init__(
        self, machine: Machine, ceph: Ceph, away: Callable[[], Collection[str]], deadline: Callable[[], Deadline]
    ) -> None:
        self.machine, self.ceph, self.away, self.deadline = machine, ceph, away, deadline

    @property
    def waits(self) -> CephWait:
        return CephWait(self.ceph, self.deadline())

    def settle(self, kind: str) -> None:
        """Wait until Ceph lists the local managers or metadata servers. They drop out briefly when their role changes."""
        names = [path.name.removeprefix("ceph-") for path in self.machine.path(f"/var/lib/ceph/{kind}").glob("ceph-*")]

        def unlisted() -> str | None:
            states = self.machine.services([f"ceph-{kind}@{name}" for name in names])
            known = {one.unit for one in running(self.ceph, kind) if one.release}
            return listed(unit for unit, state in states.items() if state in RUNNING and unit not in known) or None

        self.waits.until(f"Ceph to list the daemons of {self.machine.hostname}", unlisted, interval=1)

    def needed(self, group: Sequence[Running]) -> str | None:
        """Return why Ceph cannot spare these daemons, together with those of nodes in maintenance."""
        kind = group[0].kind
        daemons = running(self.ceph, kind)
        if kind not in ("mon", "osd") or (kind == "mon" and len(daemons) < REDUNDANT_MONITORS):
            return None
        away = self.away()
        reason = needed(self.ceph, kind, [one.name for one in daemons if one in group or one.host in away])
        return f"{reason}; in maintenance: {listed(sorted(away))}" if reason and away else reason

    def spare(self, group: Sequence[Running]) -> None:
        self.waits.until(f"Ceph to spare {listed(group)}", lambda: self.needed(group), interval=2)

    def restart(self, daemons: Sequence[Running], target: int) -> None:
        """OSDs restart together if the pools can spare the whole node."""
        together = daemons[0].kind == "osd" and not self.needed(daemons)
        for group in [daemons] if together else [[one] for one in daemons]:
            self.spare(group)
            restart(self.machine, [one.unit for one in group])
            self._returned(group, target)

    def _returned(self, group: Sequence[Running], target: int) -> None:
        kind, waits = group[0].kind, self.waits

        def missing() -> str | None:
            new = {one.name for one in running(self.ceph, kind) if one.release == target}
            return listed(f"not {one}, see 'journalctl -u {one.unit}'" for one in group if one.name not in new) or None

        waits.until(f"{listed(group)} to run {releases.name(target)}", missing, interval=1)
        if kind == "osd":
            waits.until("the placement groups to report", lambda: self._unreported(group), interval=1)
        waits.require({"mon": "mons_quorum", "mgr": "mgr_active", "osd": "pgs_clean", "mds": "mds_active"}[kind])

    def _unreported(self, group: Sequence[Running]) -> str | None:
        """For some seconds, the manager still shows the clean state from before the restart."""
        since = {str(one["osd"]): one["up_from"] for one in self.ceph.command("osd dump")["osds"]}
        for one in group:
            rows = self.ceph.command("pg ls-by-osd", osd=int(one.name)).get("pg_stats", [])
            if any(int(row["reported_epoch"]) < since[one.name] for row in rows):
                return f"reports from before the restart of {one}"
        return None

    def unreduced(self) -> list[str]:
        """Return the file systems that have, or may get, several metadata servers."""
        settings, maps = self._settings(), [one["mdsmap"] for one in self.ceph.command("fs dump")["filesystems"]]
        return [one["fs_name"] for one in maps if len(one["info"]) > 1 or settings.get(one["fs_name"])]

    def reduce_filesystems(self, record: Record, accept: Collection[str] = ()) -> None:
        """Leave each file system one metadata server, because those of different releases cannot work together."""
        require_reader()
        found = self._settings()
        for name, settings in found.items():
            record.filesystems[name] = {**settings, **record.filesystems.get(name, {})}
        record.save(self.machine)
        for name, settings in found.items():
            for key in settings:
                self._set(name, key, _SINGLE[key], accept)
        self.waits.until(
            "the file systems to have one metadata server each", lambda: listed(self.unreduced()) or None, interval=1
        )

    def restore_filesystems(self, record: Record, accept: Collection[str] = ()) -> None:
        for name in self._settings():
            # ranks first, or a standby that a rank needs would follow another one
            for key, value in sorted(record.filesystems.get(name, {}).items(), reverse=True):
                self._set(name, key, value, accept)
                self.waits.mds(name)
        record.filesystems = {}
        record.save(self.machine)

    def _set(self, name: str, key: str, value: str, accept: Collection[str]) -> None:
        """While any metadata server has a warning, even a muted one, max_mds needs a confirmation (FSCommands.cc)."""
        try:
            self.ceph.command("fs set", fs_name=name, var=key, val=value)
        except CephError as error:
            if error.errno != errno.EPERM or key != "max_mds":
                raise
            self.waits.until("healthy metadata servers", lambda: self._mds_warning(accept), interval=1)
            self.ceph.command("fs set", fs_name=name, var=key, val=value, yes_i_really_mean_it=True)

    def _mds_warning(self, accept: Collection[str]) -> str | None:
        for one in checks(self.ceph.command("health", detail="detail")):
            if one["check"].startswith("MDS_") and counts(one, accept):
                return f"{one['check']}: {one['summary']}"
        return None

    def _settings(self) -> dict[str, dict[str, str]]:
        """Return for each file system the settings that give it more than one metadata server."""
        found: dict[str, dict[str, str]] = {}
        for row in self.ceph.command("fs dump")["filesystems"]:
            one = row["mdsmap"]
            settings = found[one["fs_name"]] = {}
            if one["flags"] & _STANDBY_REPLAY:
                settings["allow_standby_replay"] = "true"
            if one["max_mds"] > 1:
                settings["max_mds"] = str(one["max_mds"])
        return found
