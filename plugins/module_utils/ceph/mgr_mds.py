# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Creates, completes and removes managers and metadata servers on this node.

Both are a directory with a key, and a unit (create_mgr and create_mds in PVE/Ceph/Services.pm); an MDS also has a section in
ceph.conf (PVE/API2/Ceph/MDS.pm). Proxmox refuses to create a daemon that has one of these already, so an interrupted creation
is completed here. Their directories hold nothing of value but the key, which Ceph has as well.
"""

from __future__ import annotations

import abc
import dataclasses
from collections.abc import Callable, Mapping
from typing import Any

from ..core import variables
from ..core.errors import InputError, ProxmoxError
from . import conf
from .daemon_states import RUNNING, managers, metadata_servers
from .health import CephWait
from .node import CephNode, Daemon, absent_is_none, maintenance_note
from .options import ServiceOptions


@dataclasses.dataclass(frozen=True)
class DaemonState:
    """C(others): states of the other daemons of this kind in Ceph, by name. C(host): where this one runs, as Ceph sees it.

    C(section): whether it has one in ceph.conf; None where it needs none.
    """

    ident: str
    directory: bool
    key: bool
    unit: str
    enabled: bool
    entity: bool
    state: str | None
    host: str | None
    others: Mapping[str, str]
    needed: int
    section: bool | None = None

    @property
    def running(self) -> bool:
        return self.unit in RUNNING

    @property
    def here(self) -> bool:
        return self.directory or self.enabled or bool(self.section) or self.running

    def view(self) -> dict[str, Any]:
        return {"name": self.ident, "state": self.state, "running": self.running, "enabled": self.enabled}


class KeyDaemon(Daemon):
    """A daemon whose only data is a key, with C(caps). C(dump): the command whose answer C(states) and C(needed) read."""

    caps: tuple[str, ...]
    dump: str

    def __init__(self, node: CephNode, ident: str, options: ServiceOptions) -> None:
        super().__init__(node, ident)
        self.allow_last = options.allow_last

    @staticmethod
    @abc.abstractmethod
    def states(dump: Mapping[str, Any]) -> dict[str, str]:
        """Of all daemons of this kind, by name."""

    @staticmethod
    @abc.abstractmethod
    def needed(dump: Mapping[str, Any]) -> int:
        """How many daemons of this kind Ceph needs."""

    def present(self, *, check: bool) -> tuple[DaemonState, DaemonState, list[str]]:
        before, after, steps = self.converge(self.creation, check=check)
        if not check:
            self._wait(lambda dump: self._unseen(self.states(dump)), f"{self.where} to appear in Ceph")
            after = self.read()
        return before, after, steps

    def absent(self, *, check: bool) -> tuple[DaemonState, DaemonState, list[str]]:
        before, after, steps = self.converge(self.removal, check=check)
        if steps and not check:
            self._wait(
                lambda dump: "still listed" if self.ident in self.states(dump) else None,
                f"{self.where} to disappear from Ceph",
            )
            if before.others and isinstance(self, Manager):
                CephWait(self.node.require_ceph(), self.node.deadline).manager()
        return before, after, steps

    def _wait(self, unmet: Callable[[Any], str | None], what: str) -> None:
        ceph = self.node.require_ceph()
        CephWait(ceph, self.node.deadline).until(what, lambda: unmet(ceph.command(self.dump)))

    def _unseen(self, seen: Mapping[str, str]) -> str | None:
        if self.ident in seen:
            return None
        self.node.require_alive(self.unit)
        names = ", ".join(f"{name} {state}" for name, state in sorted(seen.items())) or "none"
        return f"in Ceph: {names}; {self.unit} is {self.node.state(self.unit)}"

    def read(self) -> DaemonState:
        self.node.settle((f"cephcreate{self.kind}", f"cephdestroy{self.kind}"), self.entity)
        ceph = self.node.require_ceph()
        dump = ceph.command(self.dump)
        seen = self.states(dump)
        key = self.node.key(f"{self.directory}/keyring", self.entity)
        known = self._registered_key()
        return DaemonState(
            ident=self.ident,
            directory=self.node.is_dir(self.directory),
            key=key is not None and key == known,
            unit=self.node.state(self.unit),
            enabled=self.node.enabled(self.unit),
            entity=known is not None,
            state=seen.get(self.ident),
            host=self._host() if self.ident in seen else None,
            others={name: state for name, state in seen.items() if name != self.ident},
            needed=self.needed(dump),
        )

    def _registered_key(self) -> str | None:
        with absent_is_none():
            rows = self.node.require_ceph().command("auth get", entity=self.entity)
            return str(rows[0]["key"])
        return None

    def _host(self) -> str | None:
        rows = self.node.require_ceph().command(f"{self.kind} metadata")
        hosts = [str(row["hostname"]) for row in rows if row.get("name") == self.ident and "hostname" in row]
        return hosts[0].split(".", 1)[0] if hosts else None

    # Steps

    def creation(self, now: DaemonState) -> list[str]:
        if now.host not in (None, self.node.name) and not now.running:
            raise ProxmoxError(
                f"{self.where}: a daemon of this name already runs on {now.host}.",
                hint="Remove it, or choose another name.",
            )
        if not now.here:
            return ["create"]
        steps = [] if now.key else ["key"]
        steps += ["conf"] if now.section is False else []
        steps += [] if now.enabled else ["enable"]
        return steps + ([] if now.running else ["start"])

    def removal(self, now: DaemonState) -> list[str]:
        if now.host not in (None, self.node.name) and not now.here:
            return []
        if not now.here:
            return ["forget"] if now.entity else []
        away = self.node.away(self.kind)
        others = set(now.others) - away
        up = len(others)
        if up < now.needed and not self.allow_last:
            seen = (", ".join(sorted(others)) or "none") + maintenance_note(away)
            raise ProxmoxError(
                f"{self.where}: still needed by Ceph: expected at least {now.needed} other, found {up} ({seen}).",
                hint="Create another one first."
                if variables.are_known()
                else "Create another one first, or set allow_last.",
            )
        return ["destroy"] if now.directory else ["forget"]

    def apply(self, step: str, now: DaemonState) -> None:
        {
            "create": self._create,
            "destroy": lambda: self.node.task("DELETE", f"{self.kind}/{self.ident}"),
            "key": lambda: self._fetch_key(now),
            "enable": lambda: self.node.systemctl("enable", self.unit),
            "start": self.start,
            "forget": lambda: self._forget(now),
        }[step]()

    def _create(self) -> None:
        self.node.task("POST", f"{self.kind}/{self.ident}")

    def _fetch_key(self, now: DaemonState) -> None:
        ceph = self.node.require_ceph()
        if not now.entity:
            ceph.command("auth get-or-create", entity=self.entity, caps=list(self.caps))
        self.node.write_key(self.directory, self.entity, str(self._registered_key()))
        if now.running:
            self.node.systemctl("restart", self.unit)

    def _forget(self, now: DaemonState) -> None:
        """Completes a removal that was interrupted after the directory was deleted."""
        if now.enabled:
            self.node.systemctl("disable", self.unit)
        if now.running:
            self.node.systemctl("stop", self.unit)
        if now.section:
            self.node.edit(lambda sections: sections.pop(self.entity, None) and None)
        if now.entity:
            self.node.require_ceph().command("auth del", entity=self.entity)


class Manager(KeyDaemon):
    kind, title = "mgr", "manager"
    caps = ("mon", "allow profile mgr", "osd", "allow *", "mds", "allow *")
    dump = "mgr dump"

    @staticmethod
    def states(dump: Mapping[str, Any]) -> dict[str, str]:
        return managers(dump)

    @staticmethod
    def needed(dump: Mapping[str, Any]) -> int:
        return 1


class MetadataServer(KeyDaemon):
    kind, title = "mds", "MDS"
    caps = ("mon", "allow profile mds", "osd", "allow rwx", "mds", "allow *")
    dump = "fs dump"

    @staticmethod
    def states(dump: Mapping[str, Any]) -> dict[str, str]:
        return metadata_servers(dump)

    @staticmethod
    def needed(dump: Mapping[str, Any]) -> int:
        """One for each rank of all file systems."""
        return sum(one["mdsmap"]["max_mds"] for one in dump["filesystems"])

    def read(self) -> DaemonState:
        return dataclasses.replace(super().read(), section=self.entity in self.node.sections())

    def creation(self, now: DaemonState) -> list[str]:
        if self.ident[0].isdigit():
            raise InputError(f"name: '{self.ident}' starts with a digit, and Ceph would take it for a rank.")
        return super().creation(now)

    def apply(self, step: str, now: DaemonState) -> None:
        if step == "conf":
            self.node.edit(self._enter)
        else:
            super().apply(step, now)

    def _enter(self, sections: conf.Sections) -> None:
        """As createmds does."""
        sections.setdefault("mds", {}).setdefault("keyring", "/var/lib/ceph/mds/ceph-$id/keyring")
        sections.setdefault(self.entity, {}).setdefault("host", self.node.name)

    def _create(self) -> None:
        """createmds needs the node's link to ceph.conf, but does not create it (PVE/API2/Ceph/MDS.pm)."""
        conf.link(self.node.machine.root)
        super()._create()
