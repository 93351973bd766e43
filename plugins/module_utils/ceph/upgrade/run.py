# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(ceph_upgrade): one step of the upgrade of a Ceph release.

What is left to do comes from the running daemons. Only the settings to restore are recorded, before they are changed.
"""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Collection, Iterator
from typing import TYPE_CHECKING, Any

from ...apt import ceph_record
from ...apt import ceph_releases as releases
from ...apt.ceph_record import Record
from ...apt.packages import Apt
from ...core.effects import Change, Declared
from ...core.errors import InputError, Refused
from ...core.findings import Finding, listed
from ...core.wait import Deadline
from ...definitions.option import read_options
from ...lease.lock import held
from ...machine.machine import Machine
from ..connection import Ceph, NotAvailable
from ..health import key_advice
from .daemons import REDUNDANT_MONITORS, Restarts
from .local import Packages, old_gateways, restart_gateway
from .options import CephUpgradeOptions
from .state import ORDER, Running, has_manager, obstacles, running

if TYPE_CHECKING:
    from ansible.module_utils.basic import AnsibleModule

# Health checks that the upgrade itself raises. An old manager may fail to load the new modules.
_UNFINISHED = ("OSD_UPGRADE_FINISHED", "DAEMON_OLD_VERSION")
_MEANWHILE = (*_UNFINISHED, "OSDMAP_FLAGS", "MGR_MODULE_DEPENDENCY", "MGR_MODULE_ERROR")
# From this release on, old managers may drop out once the monitors are upgraded, and OSDs may warn of the size of BlueFS
_UMBRELLA = releases.NUMBERS["umbrella"]
# With these, a restarted OSD does not return or recover
_BLOCKING_FLAGS = frozenset({"noup", "nodown", "norecover", "nobackfill", "pauserd", "pausewr"})


class Upgrade:
    """C(ceph) is None on a machine that has only clients or a gateway."""

    def __init__(
        self, module: AnsibleModule, machine: Machine, ceph: Ceph | None, away: Callable[[], Collection[str]]
    ) -> None:
        self.module, self.machine = module, machine
        self.options = read_options(CephUpgradeOptions, module.params)
        self.release = self.options.release
        self.target = releases.NUMBERS[self.release]
        self.packages = Packages(machine, self.target)
        self.record = Record.read(machine)
        self.accept = [*self.options.accept, *(["BLUESTORE_BLUEFS_OVERSIZED"] if self.target >= _UMBRELLA else [])]
        self.changes: list[str] = []
        self._restarts = Restarts(machine, ceph, away, self._deadline) if ceph else None
        self._lock = contextlib.ExitStack()

    @property
    def cluster(self) -> Restarts:
        if self._restarts is None:
            raise NotAvailable
        return self._restarts

    def result(self) -> dict[str, Any]:
        step = self.options.step
        if step in ("check", "begin") and self._restarts:
            self._settle("mgr")
            self._settle("mds")
        if problems := list(self._problems()):
            raise Refused([Finding("pve_ceph_release", text, host=self.machine.hostname) for text in problems])
        steps = {
            "check": self._check,
            "download": self._download,
            "begin": self._begin,
            "packages": self._install,
            "rgw": self._gateways,
            "finish": self._finish,
        }
        due, turns = self._due(), self._turns()
        with self._lock:
            steps.get(step, self._daemons)()
        result = {
            "changed": bool(self.changes),
            "changes": self.changes,
            "due": due,
            "turns": turns,
            "accept": [*self.accept, *_MEANWHILE],
            "diff": {"prepared": "\n".join(self.changes)},
        }
        return Declared(result, *(Change("", text) for text in self.changes))

    def _deadline(self) -> Deadline:
        return Deadline(0 if self.module.check_mode else self.options.timeout)

    def _does(self, change: str) -> bool:
        """Note a change, and return whether to make it. The first one takes the lock."""
        if not self.changes and not self.module.check_mode and self.machine.has_proxmox:
            self._lock.enter_context(held(self.machine, f"upgrade of Ceph to {self.release}"))
        self.changes.append(change)
        return not self.module.check_mode

    # What is left

    def _old(self, *kinds: str) -> list[Running]:
        found = running(self.cluster.ceph, *kinds) if self._restarts else []
        return [one for one in found if one.release < self.target]

    def _dropped(self) -> list[Running]:
        """Return the managers that ran at the beginning, and that Ceph no longer lists."""
        if not (self._restarts and self.record and self.record.managers):
            return []
        known = {one.name for one in running(self.cluster.ceph, "mgr")}
        return [Running("mgr", name, host, 0) for name, host in self.record.managers.items() if name not in known]

    def _waiting(self, *kinds: str) -> list[Running]:
        """Return the daemons that have to be restarted."""
        dropped = self._dropped() if "mgr" in kinds else []
        return sorted([*dropped, *self._old(*kinds)], key=lambda one: ORDER.index(one.kind))

    def _settle(self, kind: str) -> None:
        # a manager that has dropped out does not return by itself
        if kind == "mds" or (kind == "mgr" and not (self.record and self.record.managers)):
            self.cluster.settle(kind)

    def _reached(self, daemon: Running) -> bool:
        return self.options.hosts is None or daemon.host in self.options.hosts

    def _turns(self) -> list[dict[str, str]]:
        old = [(one.kind, one.host) for one in self._waiting(*ORDER) if self._reached(one)]
        if self._dropped() and not has_manager(self.cluster.ceph):
            # any host may have a gateway, and a turn only restarts an old one
            old += [("rgw", host) for host in self.options.hosts or sorted({host for _kind, host in old})]
        # a host with an active daemon and a standby has the later turn
        turns = reversed(dict.fromkeys(reversed(old)))
        return [{"step": kind, "host": (self.options.hosts or {}).get(host, host)} for kind, host in turns]

    def _due(self) -> bool:
        return bool(self.packages.old or self.record or self._turns() or (self._restarts and not self._required()))

    def _required(self) -> bool:
        return bool(self.cluster.ceph.command("osd dump")["require_osd_release"] == self.release)

    def _flags(self) -> set[str]:
        return set(self.cluster.ceph.command("osd dump")["flags"].split(","))

    def _problems(self) -> Iterator[str]:
        if (newest := max(self.packages.releases, default=0)) > self.target:
            yield f"{releases.name(newest)} is installed, and cannot be downgraded to {self.release}"
            return
        if self.record and self.record.release != self.release:
            yield f"the upgrade to {self.record.release} is unfinished. Complete it first"
        proxmox = self.machine.proxmox()["version"]
        if self.packages.old and proxmox and self.release not in releases.offered(proxmox):
            yield f"Proxmox VE {proxmox} offers {listed(releases.offered(proxmox))}, but not {self.release}"
        if (named := releases.in_url(self.options.repository_url)) not in (None, self.release):
            yield f"pve_ceph_repository_url names {named} instead of {self.release}"
        if self._restarts:
            yield from obstacles(self.cluster.ceph, running(self.cluster.ceph, *ORDER), self.target)
            if foreign := [one for one in self._old(*ORDER[:-1]) if one.host and not self._reached(one)]:
                yield f"this run does not include the hosts of {listed(f'{one} ({one.host})' for one in foreign)}"

    def _require_turn(self, *earlier: str) -> None:
        """In check mode, the earlier steps have not happened."""
        if self.module.check_mode:
            return
        where = f"{self.machine.hostname}: step {self.options.step}"
        if self.packages.old:
            raise InputError(f"{where}: the packages of {self.release} have to be installed first.")
        if old := self._old(*earlier):
            raise InputError(f"{where}: {listed(old)} must run {self.release} first.")

    def _begun(self) -> Record:
        if self.record is None:
            raise InputError(f"{self.machine.hostname}: step {self.options.step}: the step begin has to run first.")
        return self.record

    def _healthy(self) -> None:
        if flags := self._flags() & _BLOCKING_FLAGS:
            raise InputError(f"Ceph: OSDs cannot be restarted while these flags are set: {listed(sorted(flags))}.")
        self.cluster.waits.quorum()
        accept = [*self.accept, "OSDMAP_FLAGS", *(_MEANWHILE if self.record else _UNFINISHED)]
        # without a manager, Ceph cannot tell whether it can spare an OSD
        if self.options.step not in ("osd", "mds") and self._dropped():
            accept.append("MGR_DOWN")
        self.cluster.waits.health(accept, self.module.warn)

    # Steps

    def _check(self) -> None:
        if not (self._restarts and self._due()):
            return
        self._healthy()
        # Ceph asks a manager about OSDs. Their restart checks them again.
        for one in self._old("mon") if self._dropped() else self._old("mon", "osd"):
            if one.host == self.machine.hostname:
                self.cluster.spare([one])
        if self._old("mon") and len(running(self.cluster.ceph, "mon")) < REDUNDANT_MONITORS:
            self.module.warn("Ceph has fewer than three monitors, and loses quorum while one of them restarts.")

    def _download(self) -> None:
        if self.packages.old and self._does(f"download Ceph {self.release}"):
            self.packages.download(Apt(self.machine, self._deadline()))

    def _begin(self) -> None:
        noout = "noout" in self._flags()
        if not self._due():
            return
        self._healthy()
        if not self.record and self._does(f"begin the upgrade to {self.release}"):
            managers = self._old("mgr") if self.target >= _UMBRELLA else []
            self.record = Record(self.release, noout, managers={one.name: one.host for one in managers})
            self.record.save(self.machine)
        if not noout and self._does("set noout"):
            self.cluster.ceph.command("osd set", key="noout")
        # Before the packages: from then on, a metadata server that changes its role comes back with the new release
        names = self.cluster.unreduced() if self._old("mds") else []
        if names and self._does(f"reduce {listed(names)} to one metadata server"):
            self.cluster.reduce_filesystems(self._begun(), self.accept)

    def _install(self) -> None:
        unfinished = self.packages.installed and self.machine.dpkg_unfinished()
        if (self.packages.old or unfinished) and self._does(f"install Ceph {self.release}"):
            if self._old(*ORDER[:-1]):
                self._begun()
            self.packages.upgrade(Apt(self.machine, self._deadline()))

    def _own(self, kind: str) -> list[Running]:
        self._settle(kind)
        own = [one for one in self._waiting(kind) if one.host == self.machine.hostname]
        # a manager may have been removed since the beginning
        return [
            one for one in own if one not in self._dropped() or self.machine.lstat(f"/var/lib/ceph/mgr/ceph-{one.name}")
        ]

    def _daemons(self) -> None:
        kind = self.options.step
        own = self._own(kind)
        if not (own and self._does(f"restart {listed(own)}")):
            return
        self._require_turn(*ORDER[: ORDER.index(kind)])
        record = self._begun()
        self._healthy()
        if kind == "mds":
            # in case a file system has changed since the beginning
            self.cluster.reduce_filesystems(record, self.accept)
            self.cluster.settle(kind)
        self.cluster.restart(own, self.target)

    def _gateways(self) -> None:
        if self.module.check_mode and self.packages.old and "radosgw" in self.packages.installed:
            self._does("restart the object gateways")
            return
        self._require_turn(*ORDER[:-1])
        for unit in old_gateways(self.machine):
            if self._does(f"restart {unit}"):
                restart_gateway(self.machine, unit, self._deadline())

    def _finish(self) -> None:
        cluster = self.cluster
        if self._due() and self._does(f"require {self.release} of all OSDs, and restore noout and the file systems"):
            self._require_turn(*ORDER[:-1])
            cluster.waits.manager()
            if self.record:
                cluster.restore_filesystems(self.record, self.accept)
            # Ceph lists a gateway for a while after it has stopped
            cluster.waits.until(
                f"all gateways to run {self.release}",
                lambda: listed(filter(self._reached, self._old("rgw"))) or None,
                interval=2,
            )
            if not self._required():
                cluster.ceph.command("osd require-osd-release", release=self.release)
            if self.record and not self.record.noout:
                cluster.ceph.command("osd unset", key="noout")
            self.machine.path(ceph_record.PATH).unlink(missing_ok=True)
            cluster.waits.health([*self.accept, "OSDMAP_FLAGS"], self.module.warn)
        for one in self._old("rgw"):
            if not self._reached(one):
                self.module.warn(f"{one.host}: {one} is not in the inventory. Upgrade it to {self.release} yourself.")
        if advice := key_advice(cluster.ceph.command("health", detail="detail")):
            self.module.warn(advice)
