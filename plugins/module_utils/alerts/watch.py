# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""One round of the watch on a node or a backup server, which a systemd timer starts. See docs/alerts.md.

With quorum, the nodes share one ledger and take turns with it, so that each message comes from one of them. A node without
quorum cannot write there, and keeps that one trouble in a ledger of its own. A separate backup server keeps all there.
"""

from __future__ import annotations

import json
import sys
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import AbstractContextManager, ExitStack, nullcontext
from dataclasses import asdict, replace
from typing import TYPE_CHECKING, cast

from ..cluster.membership import cluster_info, corosync_status, parse_json, read_membership
from ..core.errors import ProxmoxError, Timeout
from ..health.check import Consumer, Data, Policy, Severity
from ..health.problem import Problem, id_of
from ..health.rows.cluster import Members, Quorum
from ..health.table import BY_ID, Examination
from ..health.trouble import Trouble
from ..lease import shutdown_record
from ..machine import cfs
from ..machine.files import write
from ..machine.machine import MARKS, Machine
from . import sending
from .incidents import FORMAT, Ledger
from .options import WatchOptions
from .readings import Area, Reader
from .schedule import is_blind, is_due
from .watch_settings import read_settings
from .work import Work

if TYPE_CHECKING:
    from ..machine.answer import ClusterInfo

SHARED = "/etc/pve/priv/baremetal-proxmox-watch.json"
OWN = f"{MARKS}/watch.json"
# In place of a ledger on a disk that is full or read-only, which is just what has to be reported, or of a later release
SPARE = {OWN: "/run/baremetal-proxmox-watch-own.json", SHARED: "/run/baremetal-proxmox-watch-shared.json"}
# Rounds that a trouble has to last. A timer may fire a little early or late.
PATIENCE = 1.9


class Round:
    def __init__(self, machine: Machine, config: Data, clock: Callable[[], float] = time.time) -> None:
        self.machine = machine
        self.name = machine.hostname
        # the settings may still be those of an earlier release
        self.config = config = asdict(WatchOptions()) | dict(config)
        self.now = clock()
        self.policy = Policy(config.get("known") or {}, config["full_percent"], config["backup_max_age"])
        self.cluster: ClusterInfo = {}
        self.online = {self.name: True}
        self.work = Work()
        if machine.has_proxmox or not config.get("backup_server"):
            self.cluster = cast("ClusterInfo", cluster_info(read_membership(machine), *corosync_status(machine)))
            self.online = {**Members.of(self.cluster).online, self.name: True}
            self.work = Work.read(machine, self.now)

    def run(self) -> None:
        if not self.cluster:
            self._watch(OWN, nullcontext())
        elif not shutdown_record.is_open(self.machine):
            self._watch_quorum()
            if self.cluster["writable"]:
                self._watch(SHARED, cfs.locked(self.machine.root, "baremetal-proxmox-watch"))

    def _watch_quorum(self) -> None:
        """Of the nodes that still see each other, the first one speaks."""
        ledger = self._load(OWN)
        first = next((one["name"] for one in self.cluster["nodes"] if one["online"]), self.name)
        speaks = first == self.name or self.cluster["quorate"] or bool(ledger.incidents)
        quorum, members = self._examination(ledger), self._examination(ledger)
        if self.cluster["member"] and speaks:
            quorum.judge(Quorum.of(self.cluster), self.name)
            members.judge(Members.of(self.cluster))
        troubles = []
        for problem in quorum.problems:
            text = "; ".join(map(str, [problem, *members.problems]))
            troubles.append(replace(self._trouble(problem), text=text))
        if troubles or ledger.incidents:
            ledger.note("quorum", self.now, troubles)
            self._settle(ledger, OWN)

    def _watch(self, path: str, lock: AbstractContextManager[None]) -> None:
        """Read what is due, send what is new, and beat. Reading may take longer than the lock lasts, so it comes first."""
        before, interval = self._load(path), self.config["interval"]
        reader = Reader(self.machine, self.config, self.cluster, self.work, before.read, self.now)
        areas = reader.areas()
        found = {}
        for area in areas:
            if is_due(area, before, self.now, interval):
                found[area.name] = self._examine(area, before)
        with ExitStack() as held:
            try:
                held.enter_context(lock)
            except Timeout:
                # pmxcfs grants no lock once its database cannot be written
                self._settle(self._updated(path, before, found), SPARE[path])
                raise
            ledger = self._updated(path, before, found)
            ledger.forget_others(self.online, self.name, [area.name for area in areas])
            self._settle(ledger, path)
        is_first = "members" in found or not self.cluster
        if is_first and self.config.get("heartbeat") and not is_blind(ledger, self.online, self.now, interval):
            sending.heartbeat(self.machine, self.config["heartbeat"])

    def _examination(self, ledger: Ledger) -> Examination:
        return Examination(Consumer.WATCH, self.policy, self.now, ledger.incidents)

    def _examine(self, area: Area, ledger: Ledger) -> list[Trouble]:
        """Return the troubles of an area, with the earlier ones about which it has no news."""
        examination = self._examination(ledger)
        unread = area.examine(examination)
        if unread:
            examination.judge(unread, self.name)
        troubles = [self._trouble(one) for one in examination.problems]
        fresh = {one.key for one in troubles}
        for earlier in ledger.established(area.name):
            if earlier.key not in fresh and (unread or earlier.key in examination.unknown):
                troubles.append(earlier)
        return troubles

    def _trouble(self, problem: Problem) -> Trouble:
        is_severe = problem.severity is Severity.CRITICAL
        trouble = Trouble(problem.key, str(problem), is_severe, problem.causes, problem.fault.patience)
        if problem.accepted or self.work.excuses(problem):
            return replace(trouble, tell="none")
        if problem.fault.announced:
            return replace(trouble, tell="end")
        return trouble

    def _updated(self, path: str, before: Ledger, found: Mapping[str, list[Trouble]]) -> Ledger:
        ledger = self._load(path)
        for area, troubles in found.items():
            # another node may have been faster
            if ledger.read.get(area) == before.read.get(area):
                ledger.note(area, self.now, troubles)
        return ledger

    def _load(self, path: str) -> Ledger:
        patience = PATIENCE * self.config["interval"]
        ledger = Ledger.load(parse_json(self.machine.read(path)), patience)
        ledger.adopt(Ledger.load(parse_json(self.machine.read(SPARE[path])), patience))
        return ledger

    def _save(self, ledger: Ledger, path: str) -> None:
        text = json.dumps(ledger.dump(), sort_keys=True)
        spare = self.machine.path(SPARE.get(path, path))
        try:
            FORMAT.require_known(parse_json(self.machine.read(path)), path)
            self.machine.path(path).parent.mkdir(exist_ok=True)
            write(self.machine.path(path), text, 0o600)
        except (ProxmoxError, OSError):
            write(spare, text, 0o600)
            raise
        if path in SPARE:
            spare.unlink(missing_ok=True)

    def _settle(self, ledger: Ledger, path: str) -> None:
        """A message that could not be sent is due again in the next round of any node, before its heartbeat."""
        try:
            ending = ledger.ending()
            self._send([one.trouble for one in ending if one.told], ended=True)
            ledger.close(ending)
            beginning = ledger.beginning()
            new = [one.trouble for one in beginning if one.trouble.tell == "both"]
            self._send(new, ended=False, consequences=_guests_behind(new, ledger))
            for one in beginning:
                one.told = True
        finally:
            self._save(ledger, path)

    def _send(self, troubles: list[Trouble], *, ended: bool, consequences: Sequence[Trouble] = ()) -> None:
        if not troubles:
            return
        data = sending.message(
            self.cluster.get("name") or self.name, self.name, troubles, ended=ended, consequences=consequences
        )
        if not ended:
            data["text"] = f"{data['text']}\n\n{_advice(troubles)}"
        sending.send(self.machine, data)
        sys.stdout.write(f"{data['title']}\n")


def _guests_behind(troubles: list[Trouble], ledger: Ledger) -> list[Trouble]:
    """Return the consequences of these troubles that name guests. They get no message of their own."""
    found = []
    for key, incident in sorted(ledger.incidents.items()):
        row = BY_ID.get(key.partition("/")[0])
        is_present = not ledger.gone_for(incident) and incident.trouble.tell != "none"
        if row and row.names_guests and is_present and any(incident.follows(one.key) for one in troubles):
            found.append(incident.trouble)
    return found


def _advice(troubles: list[Trouble]) -> str:
    lines = ["What to do, by the ID with which pve_verify_known accepts a problem:", ""]
    for key in sorted(one.key for one in troubles):
        # another node may have a newer table
        if row := BY_ID.get(key.partition("/")[0]):
            lines.append(f"{id_of(key)}: {row.advice}.")
    return "\n".join(lines)


def main() -> int:
    machine = Machine()
    try:
        Round(machine, read_settings(machine)).run()
    except (ProxmoxError, OSError) as error:
        sys.stderr.write(f"{error}\n")
        return 1
    return 0
