# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Gives the surviving monitors their quorum back, by removing the dead ones from the map in each store.

This is "Removing Monitors from an Unhealthy Cluster" of Ceph's manual. A monitor without quorum only answers on its admin socket.
Nothing here writes to /etc/pve, which is probably read-only.
"""

from __future__ import annotations

import contextlib
import errno
import json
import re
import shutil
import socket
import tempfile
import time
from collections.abc import Callable, Collection, Iterator
from dataclasses import dataclass

from ..core.errors import CliError, ProxmoxError, Timeout
from ..core.findings import listed
from ..core.wait import Deadline
from ..machine import commands
from ..machine.files import write
from ..machine.machine import MARKS, Machine
from . import conf
from .daemon_states import RUNNING, addresses_of
from .mon import PRINT
from .node import ASIDE, CHOWN

STORES = "/var/lib/ceph/mon"
PORTS = (3300, 6789)
STATUS = commands.Command(("ceph", "--admin-daemon"), ("socket", "request"))
# As root, it would leave files in the store that the daemon cannot open
MONMAP = commands.Command(
    ("ceph-mon", "--setuser", "ceph", "--setgroup", "ceph", "-i"),
    ("ident",),
    {"extract": commands.value("--extract-monmap"), "inject": commands.value("--inject-monmap")},
)
REMOVE = commands.Command(("monmaptool",), ("path",), {"name": commands.value("--rm")})
COPY = commands.Command(("cp", "--archive", "--no-target-directory"), ("source", "target"))
OSD = commands.Command(("ceph", "--connect-timeout", "60", "--format", "json", "osd"), ("verb",), rest="numbers")
_ANSWER_SECONDS = 30


@dataclass(frozen=True)
class MonitorMap:
    """As one monitor sees it. C(addresses): of each monitor by its name."""

    addresses: dict[str, list[str]]
    in_quorum: bool = False

    def needs_removal(self, dead: Collection[str]) -> bool:
        """Whether the other monitors are too few for a quorum, even if all of them run."""
        return not self.in_quorum and len(self.addresses.keys() - set(dead)) * 2 <= len(self.addresses)


def answers(address: str) -> bool:
    """Whether a machine has this address. One that refuses the connection does, and may start its monitor again."""
    for port in PORTS:
        try:
            socket.create_connection((address, port), timeout=4).close()
        except OSError as error:
            if error.errno != errno.ECONNREFUSED:
                continue
        return True
    return False


def local_monitors(machine: Machine) -> list[str]:
    stores = machine.path(STORES).glob("ceph-*/store.db/CURRENT")
    return sorted(store.parents[1].name.removeprefix("ceph-") for store in stores)


class Survivor:
    """A monitor of this node. Its mark names the copy of its store, from before it is stopped until all is done."""

    def __init__(self, machine: Machine, ident: str, deadline: Callable[[float], Deadline] = Deadline) -> None:
        self.machine = machine
        self.ident = ident
        self.deadline = deadline
        self.unit = f"ceph-mon@{ident}.service"
        self.where = f"{machine.hostname}: monitor {ident}"
        self._mark = f"{MARKS}/ceph-quorum-{ident}"

    @property
    def interrupted(self) -> bool:
        return self.machine.lstat(self._mark) is not None

    @property
    def state(self) -> str:
        unit = self.unit.removesuffix(".service")
        return self.machine.services([unit])[unit]

    def read(self) -> MonitorMap:
        if self.state not in RUNNING:
            with self._extracted() as path:
                return self._parsed(path)

        def probe() -> tuple[bool, MonitorMap | None]:
            found = self._status()
            return found is not None, found

        try:
            found: MonitorMap = self.deadline(_ANSWER_SECONDS).until(f"{self.where} to answer", probe, interval=1.0)
        except Timeout as error:
            error.hint = f"See 'journalctl -u {self.unit}'."
            raise
        return found

    def remove(self, dead: Collection[str]) -> str:
        """Leaves the monitor running. Returns the path of the copy of its store."""
        copy = self.machine.read(self._mark) or f"{ASIDE}/mon-{self.ident}-copy-{time.strftime('%Y%m%dT%H%M%S')}"
        self.machine.path(MARKS).mkdir(parents=True, exist_ok=True)
        write(self.machine.path(self._mark), copy)
        self._systemctl("stop")
        self._copy(copy)
        with self._extracted() as path:
            # it may have learned the new map from another survivor
            if names := sorted(self._parsed(path).addresses.keys() & set(dead)):
                for name in names:
                    self.machine.cli.run(REMOVE, path=path, name=name)
                self.machine.cli.run(MONMAP, ident=self.ident, inject=path, timeout=300)
        # Ceph's unit only allows a few starts in half an hour. systemd does not know a unit that is stopped and disabled.
        with contextlib.suppress(CliError):
            self._systemctl("reset-failed")
        self._systemctl("start")
        return copy

    def wait_for_quorum(self, seconds: float) -> None:
        def probe() -> tuple[bool, str]:
            found = self._status()
            if found is None and self.state == "failed":
                problem = f"{self.where}: it fails as soon as it starts."
                raise ProxmoxError(problem, hint=f"See 'journalctl -u {self.unit}'.")
            seen = f"no quorum among {listed(found.addresses)}" if found else "no answer"
            return bool(found and found.in_quorum), seen

        try:
            self.deadline(seconds).until(f"{self.where} to be in quorum", probe, interval=1.0)
        except Timeout as error:
            error.hint = "Most of these monitors have to run with the new map. Run this on all of their nodes at once."
            raise

    def mark_osds_down(self, dead: Collection[str]) -> None:
        """Ceph needs the reports of two hosts, or else waits for 15 minutes. An OSD that runs marks itself up again."""
        rows = json.loads(self.machine.cli.run(OSD, verb="metadata", timeout=120).stdout)
        if numbers := [row["id"] for row in rows if row.get("hostname", "").partition(".")[0] in dead]:
            self.machine.cli.run(OSD, verb="down", numbers=numbers, timeout=120)

    def finish(self) -> None:
        self.machine.path(self._mark).unlink(missing_ok=True)

    def _status(self) -> MonitorMap | None:
        path = f"/run/ceph/ceph-mon.{self.ident}.asok"
        try:
            status = json.loads(self.machine.cli.run(STATUS, socket=path, request="mon_status", timeout=15).stdout)
        except (CliError, Timeout):
            return None
        addresses = {one["name"]: addresses_of(one) for one in status["monmap"]["mons"]}
        return MonitorMap(addresses, status["state"] in ("leader", "peon"))

    @contextlib.contextmanager
    def _extracted(self) -> Iterator[str]:
        with tempfile.TemporaryDirectory() as scratch:
            self.machine.cli.run(CHOWN, path=scratch)
            self.machine.cli.run(MONMAP, ident=self.ident, extract=f"{scratch}/monmap", timeout=300)
            yield f"{scratch}/monmap"

    def _parsed(self, path: str) -> MonitorMap:
        lines = re.findall(r"(?m)^\d+: (\S+) mon\.([^\s;]+)", self.machine.cli.run(PRINT, path=path).stdout)
        return MonitorMap({name: conf.addresses(addresses) for addresses, name in lines})

    def _copy(self, copy: str) -> None:
        """Only a complete copy gets its name, and the next run keeps it."""
        target, partial = self.machine.path(copy), self.machine.path(f"{copy}.partial")
        if target.exists():
            return
        target.parent.mkdir(parents=True, exist_ok=True)
        shutil.rmtree(partial, ignore_errors=True)
        source = self.machine.path(f"{STORES}/ceph-{self.ident}")
        self.machine.cli.run(COPY, source=source, target=partial, timeout=1800)
        partial.rename(target)

    def _systemctl(self, verb: str) -> None:
        self.machine.cli.run(commands.SYSTEMCTL, verb=verb, units=[self.unit], timeout=180)
