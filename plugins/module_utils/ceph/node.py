# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Ceph on one node: files, units, Proxmox's tasks, a connection to Ceph, and what all daemons have in common."""

from __future__ import annotations

import abc
import contextlib
import re
import shutil
import stat
import time
from collections.abc import Callable, Iterable, Iterator
from typing import Any

from ..api.client import Client
from ..api.connection import Api
from ..control.tasks import await_tasks
from ..core.errors import ConnectionLost, InputError, ProxmoxError, TaskError
from ..core.reader import require_reader
from ..core.wait import Deadline
from ..lease.lock import held
from ..machine import commands
from ..machine.files import write
from ..machine.machine import Machine
from ..view.cluster import ClusterView
from . import conf
from .connection import Ceph, CephError

# cfs_lock_file in PVE/Cluster.pm: another node held the lock of ceph.conf, and nothing was done
_BUSY = re.compile(r"got lock request timeout")
ASIDE = "/var/lib/ceph/set-aside"
NO_MONITOR = f"Ceph has no monitor yet (none in {conf.PATH})."
FIRST_MONITOR = "Create the first one with baremetal.proxmox.ceph_mon."

CHOWN = commands.Command(("chown", "-R", "ceph:ceph"), ("path",))


class UnitFails(ProxmoxError):
    """systemd has given up on a daemon."""


class CephNode:
    """C(connect) returns a connection, or None where there is no monitor to ask."""

    def __init__(
        self,
        machine: Machine,
        api: Client,
        connect: Callable[[], Ceph | None],
        deadline: Deadline,
        warn: Callable[[str], None],
    ) -> None:
        self.machine = machine
        self.api = api
        self.deadline = deadline
        self.warn = warn
        self._connect = connect
        self._ceph: Ceph | None = None
        self.locked = False
        self._lock = contextlib.ExitStack()

    @property
    def name(self) -> str:
        return self.machine.hostname

    @property
    def ceph(self) -> Ceph | None:
        self._ceph = self._ceph or self._connect()
        return self._ceph

    def require_ceph(self) -> Ceph:
        if self.ceph is None:
            raise InputError(f"{self.name}: {NO_MONITOR}", hint=FIRST_MONITOR)
        return self.ceph

    def lock(self, reason: str) -> None:
        """Holds the cluster until C(close), also against the other nodes of this run."""
        self._lock.enter_context(held(self.machine, reason, alone=True))
        self.locked = True

    def away(self, kind: str) -> set[str]:
        """The daemons of this kind on other nodes that are in maintenance."""
        nodes = set(ClusterView(Api(self.api), self.machine).maintenance) - {self.name}
        rows = self.require_ceph().command(f"{kind} metadata") if nodes else []
        return {row["name"] for row in rows if row.get("hostname", row["name"]).partition(".")[0] in nodes}

    def close(self) -> None:
        self._lock.close()
        for one in (self._ceph, self.api):
            if one is not None:
                one.close()

    def sections(self) -> conf.Sections:
        """Of ceph.conf."""
        return conf.read(self.machine.root)

    def edit(self, change: Callable[[conf.Sections], None]) -> None:
        conf.edit(self.machine.root, change, timeout=self.deadline.left)

    # Proxmox's tasks

    def settle(self, kinds: Iterable[str], ident: str) -> None:
        """Waits for tasks on this daemon that an interrupted run has left running."""
        for kind in kinds:
            tasks = ClusterView(Api(self.api)).tasks.list_working(self.name, typefilter=kind)
            await_tasks(Api(self.api), [task for task in tasks if task.subject == ident], max(1.0, self.deadline.left))

    def task(self, method: str, path: str, **params: Any) -> None:
        """Makes a call that starts a task, and waits for it. After a lost answer, the caller has to read the state again."""
        full = f"/nodes/{self.name}/ceph/{path}"
        while True:
            try:
                self.api.task(self.api.call(method, full, params), max(1.0, self.deadline.left))
            except ConnectionLost as error:
                if not error.maybe_done:
                    raise
            except TaskError as error:
                if not _BUSY.search(error.exitstatus) or self.deadline.left <= 0:
                    raise
                continue
            return

    # Units of systemd

    def enabled(self, unit: str) -> bool:
        """As get_local_services in PVE/Ceph/Services.pm: enabled for good, or until the next boot."""
        kind = unit.partition("@")[0]
        bases = ("/etc/systemd/system", "/run/systemd/system")
        return any(self.machine.lstat(f"{base}/{kind}.target.wants/{unit}.service") for base in bases)

    def state(self, unit: str) -> str:
        return self.machine.services([unit])[unit]

    def require_alive(self, unit: str) -> None:
        """Raises where systemd has given up on a unit, so that nobody waits in vain."""
        if self.state(unit) == "failed":
            raise UnitFails(f"{self.name}: {unit} fails as soon as it starts.", hint=f"See 'journalctl -u {unit}'.")

    def systemctl(self, verb: str, unit: str) -> None:
        self.machine.cli.run(commands.SYSTEMCTL, verb=verb, units=[f"{unit}.service"])

    def start(self, unit: str) -> None:
        """Also a unit that systemd has given up on."""
        self.reset(unit)
        self.systemctl("start", unit)

    def reset(self, unit: str) -> None:
        """Ceph's units only allow a few starts in half an hour."""
        if self.state(unit) == "failed":
            self.systemctl("reset-failed", unit)

    # Files of daemons

    def is_dir(self, path: str) -> bool:
        found = self.machine.lstat(path)
        return found is not None and stat.S_ISDIR(found.st_mode)

    def key(self, path: str, entity: str) -> str | None:
        """Of an entity in a keyring."""
        values = conf.parse(self.machine.read(path) or "").get(entity, {})
        return values.get("key")

    def write_key(self, directory: str, entity: str, key: str) -> None:
        """Into DIRECTORY/keyring, readable for Ceph's user only."""
        folder = self.machine.path(directory)
        folder.mkdir(parents=True, exist_ok=True)
        write(folder / "keyring", f"[{entity}]\n\tkey = {key}\n", 0o600)
        self.own(directory)

    def own(self, directory: str) -> None:
        self.machine.cli.run(CHOWN, path=str(self.machine.path(directory)))

    def drop(self, directory: str) -> None:
        if self.is_dir(directory):
            shutil.rmtree(self.machine.path(directory))

    def set_aside(self, directory: str, label: str) -> str:
        """Moves a directory to a place that neither Ceph nor Proxmox reads, and returns it."""
        target = f"{ASIDE}/{label}-{time.strftime('%Y%m%dT%H%M%S')}"
        self.machine.path(ASIDE).mkdir(parents=True, exist_ok=True)
        self.machine.path(directory).rename(self.machine.path(target))
        self.warn(f"{directory} belongs to no daemon of this cluster and was moved to {target}.")
        return target


class Daemon(abc.ABC):
    """A monitor, manager or metadata server of this node. A step is a name that C(apply) knows."""

    kind: str
    title: str

    def __init__(self, node: CephNode, ident: str) -> None:
        self.node = node
        self.ident = ident
        self.entity = f"{self.kind}.{ident}"
        self.unit = f"ceph-{self.kind}@{ident}"
        self.directory = f"/var/lib/ceph/{self.kind}/ceph-{ident}"
        self.where = f"{node.name}: {self.title} {ident}"
        self._started = False

    @abc.abstractmethod
    def read(self) -> Any:
        pass

    @abc.abstractmethod
    def apply(self, step: str, now: Any) -> None:
        pass

    @abc.abstractmethod
    def present(self, *, check: bool) -> tuple[Any, Any, list[str]]:
        """Creates or completes the daemon and waits for it: (state before, state after, steps)."""

    @abc.abstractmethod
    def absent(self, *, check: bool) -> tuple[Any, Any, list[str]]:
        """Removes the daemon, as C(present)."""

    def disrupts(self, steps: list[str], now: Any) -> bool:
        """Whether the steps remove the daemon, or restart it with a new key."""
        return "destroy" in steps or (now.running and bool({"forget", "key"} & set(steps)))

    def converge(self, plan: Callable[[Any], list[str]], *, check: bool) -> tuple[Any, Any, list[str]]:
        """Reads, plans and applies until no step is left: (state before, state after, steps).

        Each step may uncover the next one, as starting a monitor shows whether it is in the map. In check mode, the first
        plan is all there is.
        """
        before = state = self.read()
        done: list[str] = []
        for _round in range(5):
            steps = plan(state)
            if not (check or self.node.locked) and self.disrupts(steps, state):
                self.node.lock(f"change of {self.entity}")
                # another node may have removed its daemon in the meantime
                state = self.read()
                steps = plan(state)
            if check or not steps:
                return before, state, done or steps
            require_reader()
            for step in steps:
                self.apply(step, state)
            done += steps
            state = self.read()
        raise ProxmoxError(f"{self.where}: still to do after {', '.join(done)}: {', '.join(steps)}.")

    def start(self) -> None:
        if self._started:
            self.node.require_alive(self.unit)
        self._started = True
        conf.link(self.node.machine.root)
        self.node.own(self.directory)
        self.node.start(self.unit)


def maintenance_note(away: set[str]) -> str:
    return f"; in maintenance: {', '.join(sorted(away))}" if away else ""


@contextlib.contextmanager
def absent_is_none() -> Iterator[None]:
    """For commands on what may not exist: ENOENT is no error."""
    try:
        yield
    except CephError as error:
        if error.errno != 2:
            raise
