# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Creates, completes and removes the monitor of this node.

An interrupted createmon (PVE/API2/Ceph/MON.pm) leaves, in this order: keyrings; a data directory, first without a store;
section and address in ceph.conf; a running daemon; an enabled unit. A store holds nothing that the quorum without it does not
know. Without a quorum, only a store whose monitor map was never agreed on (epoch 0) is touched, which is the case until the
first monitor of a cluster has started.
"""

from __future__ import annotations

import re
import tempfile
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ..core.errors import CliError, ProxmoxError, Timeout
from ..core.wait import Deadline
from ..machine import commands
from ..machine.files import write
from . import conf
from .connection import CephError
from .daemon_states import RUNNING, addresses_of
from .health import CephWait, not_in_quorum
from .node import CephNode, Daemon, UnitFails, maintenance_note
from .options import MonitorOptions

MON_KEYRING = "/etc/pve/priv/ceph.mon.keyring"
CRASH_KEYRING = "/etc/pve/ceph/ceph.client.crash.keyring"

EXTRACT = commands.Command(("ceph-mon", "-i"), ("ident",), {"target": commands.value("--extract-monmap")})
PRINT = commands.Command(("monmaptool", "--print"), ("path",))


@dataclass(frozen=True)
class MonitorState:
    """C(answers): whether there is a quorum. C(map): addresses of all monitors in the map, by name."""

    ident: str
    directory: bool
    store: bool
    unit: str
    enabled: bool
    section: Mapping[str, str] | None
    mon_host: str
    fsid: str
    answers: bool
    map: Mapping[str, list[str]] = field(default_factory=dict)
    quorum: frozenset[str] = frozenset()

    @property
    def member(self) -> bool:
        return self.ident in self.map

    @property
    def running(self) -> bool:
        return self.unit in RUNNING

    @property
    def leftover(self) -> bool:
        return self.directory or self.enabled or self.section is not None

    @property
    def here(self) -> bool:
        return self.member or self.leftover or self.running

    @property
    def given_up(self) -> bool:
        """Whether it does not start, while the other monitors have quorum."""
        return self.unit == "failed" and self.member and self.answers and self.ident not in self.quorum

    @property
    def addresses(self) -> list[str]:
        """Of the monitor map, or else of ceph.conf."""
        return self.map.get(self.ident) or conf.addresses((self.section or {}).get("public_addr", ""))

    def view(self) -> dict[str, Any]:
        return {
            "name": self.ident,
            "address": self.addresses[0] if self.addresses else None,
            "in_quorum": self.ident in self.quorum,
            "running": self.running,
            "enabled": self.enabled,
        }


class Monitor(Daemon):
    kind, title = "mon", "monitor"

    def __init__(self, node: CephNode, ident: str, options: MonitorOptions) -> None:
        super().__init__(node, ident)
        self.address = options.address
        self.may_recreate = ident in options.recreate
        self._created = False

    def present(self, *, check: bool) -> tuple[MonitorState, MonitorState, list[str]]:
        """A monitor gets another start before it is recreated, which check mode cannot try."""
        try:
            return self._present(self.recreation if check and self.may_recreate else self.creation, check=check)
        except UnitFails as error:
            if not self.read().given_up:
                raise
            if not self.may_recreate:
                command = f"ansible-playbook playbooks/recover.yml -e pve_recover_node={self.node.name} --check"
                error.hint = f"{error.hint} If its store is damaged, it can be created anew: run '{command}'."
                raise
        return self._present(self.recreation, check=False)

    def _present(
        self, plan: Callable[[MonitorState], list[str]], *, check: bool
    ) -> tuple[MonitorState, MonitorState, list[str]]:
        before, after, steps = self.converge(plan, check=check)
        if not check:
            self._join()
            if {"start", "enable"} & set(steps) and "create" not in steps:
                self._complete_first()
            after = self.read()
        return before, after, steps

    def _join(self) -> None:
        ceph = self.node.require_ceph()

        def unmet() -> str | None:
            self.node.require_alive(self.unit)
            return not_in_quorum(ceph.command("quorum_status"), [self.ident])

        try:
            CephWait(ceph, self.node.deadline).until(f"{self.where} to be in quorum", unmet)
        except Timeout as error:
            error.hint = f"{self.unit} is {self.node.state(self.unit)}: see 'journalctl -u {self.unit}'."
            raise

    def absent(self, *, check: bool) -> tuple[MonitorState, MonitorState, list[str]]:
        before, after, steps = self.converge(self.removal, check=check)
        if steps and not check and after.answers:
            CephWait(self.node.require_ceph(), self.node.deadline).quorum(sorted(before.quorum - {self.ident}))
        return before, after, steps

    def read(self) -> MonitorState:
        self.node.settle(("cephcreatemon", "cephdestroymon"), self.entity)
        sections = self.node.sections()
        common = sections.get("global", {})
        status = self._status()
        mons = (status or {}).get("monmap", {}).get("mons", [])
        return MonitorState(
            ident=self.ident,
            directory=self.node.is_dir(self.directory),
            store=self.node.machine.lstat(f"{self.directory}/store.db/CURRENT") is not None,
            unit=self.node.state(self.unit),
            enabled=self.node.enabled(self.unit),
            section=sections.get(self.entity),
            mon_host=common.get("mon_host", ""),
            fsid=common.get("fsid", ""),
            answers=status is not None,
            map={mon["name"]: addresses_of(mon) for mon in mons},
            quorum=frozenset((status or {}).get("quorum_names", [])),
        )

    def _status(self) -> dict[str, Any] | None:
        if self.node.ceph is None:
            return None
        try:
            return dict(self.node.ceph.command("quorum_status"))
        except CephError as error:
            if not error.transient:
                raise
            return None

    # Steps

    def creation(self, now: MonitorState) -> list[str]:
        if now.member and self.address and conf.canonical(self.address) not in now.addresses:
            raise ProxmoxError(
                f"{self.where}: address: expected {self.address}, found {', '.join(now.addresses)} in the monitor map.",
                hint="The address of a monitor cannot be changed: remove the monitor and create it again.",
            )
        if now.running or (now.store and (now.member or not now.answers) and now.mon_host):
            return self._completion(now)
        if now.ident in now.quorum:
            raise ProxmoxError(
                f"{self.where}: a monitor of this name is in quorum at {', '.join(now.addresses)}, but not on this node.",
                hint="Remove it, or choose another name.",
            )
        if not now.answers and now.mon_host:
            raise ProxmoxError(
                f"{self.where}: the monitors at {now.mon_host} have no quorum.",
                hint="Start most of them with 'systemctl start ceph-mon.target' on their nodes.",
            )
        return ["forget", "create"] if now.leftover or now.member else ["create"]

    def recreation(self, now: MonitorState) -> list[str]:
        steps = self.creation(now)
        if now.given_up and not self._created:
            return ["forget", "create"]
        return steps

    def _completion(self, now: MonitorState) -> list[str]:
        if now.running and not now.mon_host:
            raise ProxmoxError(
                f"{self.where}: {self.unit} runs, but {conf.PATH} names no monitors.",
                hint="Was ceph.conf replaced? Restore the previous one.",
            )
        steps = [] if now.running else ["start"]
        steps += [] if now.enabled else ["enable"]
        known = conf.addresses(now.mon_host)
        if now.member and (now.section is None or not set(now.addresses) & set(known)):
            steps.append("conf")
        return steps

    def removal(self, now: MonitorState) -> list[str]:
        if not now.answers and now.mon_host:
            raise ProxmoxError(
                f"{self.where}: it cannot be removed, because the monitors at {now.mon_host} have no quorum.",
                hint="Start them first.",
            )
        if not now.member:
            return ["forget"] if now.leftover else []
        if now.ident in now.quorum and not now.running:
            raise ProxmoxError(f"{self.where}: the monitor of this name runs on another node.")
        away = self.node.away(self.kind)
        rest, alive = set(now.map) - {now.ident}, now.quorum - {now.ident} - away
        if len(alive) * 2 <= len(rest):
            raise ProxmoxError(
                f"{self.where}: Ceph would stop without it: expected most of the other monitors in quorum, found {len(alive)}"
                f" of {len(rest)} ({', '.join(sorted(alive)) or 'none'}{maintenance_note(away)}).",
                hint="Add or repair monitors first.",
            )
        return ["destroy"] if now.directory else ["forget"]

    def disrupts(self, steps: list[str], now: MonitorState) -> bool:
        return super().disrupts(steps, now) or (now.member and "forget" in steps)

    def apply(self, step: str, now: MonitorState) -> None:
        {
            "create": self._create,
            "destroy": lambda _now: self.node.task("DELETE", f"mon/{self.ident}"),
            "start": lambda _now: self.start(),
            "enable": lambda _now: self.node.systemctl("enable", self.unit),
            "conf": self._enter,
            "forget": self._forget,
        }[step](now)

    def _create(self, now: MonitorState) -> None:
        if not now.mon_host:
            self._require_first()
            self._remove_partial_keyring()
        self.node.reset(self.unit)
        self._created = True
        self.node.task("POST", f"mon/{self.ident}", **{"mon-address": self.address})

    def _require_first(self) -> None:
        """createmon refuses a first monitor while a node reports another one, even if only its directory is left."""

        def probe() -> tuple[bool, Any]:
            rows = self.node.api.get(f"/nodes/{self.node.name}/ceph/mon")
            seen = sorted(f"{row['name']} on {row.get('host')}" for row in rows)
            return not seen, ", ".join(seen)

        try:
            Deadline(min(30.0, self.node.deadline.left)).until("Proxmox to list no other monitor", probe, interval=1.0)
        except Timeout as error:
            error.hint = f"{conf.PATH} does not name them: remove their leftovers with state=absent on their nodes."
            raise

    def _remove_partial_keyring(self) -> None:
        """createmon uses an existing keyring as it is, even if its creation was interrupted before client.admin was added."""
        found = conf.parse(self.node.machine.read(MON_KEYRING) or "")
        if self.node.machine.lstat(MON_KEYRING) and not all(
            "key" in found.get(one, {}) for one in ("mon.", "client.admin")
        ):
            self.node.machine.path(MON_KEYRING).unlink(missing_ok=True)

    def _enter(self, now: MonitorState) -> None:
        """Into ceph.conf, as createmon does."""

        def change(sections: conf.Sections) -> None:
            common = sections.setdefault("global", {})
            known = conf.addresses(common.get("mon_host", ""))
            hosts = [common.get("mon_host", ""), *(one for one in now.addresses if one not in known)]
            common["mon_host"] = " ".join(filter(None, hosts))
            sections.setdefault(self.entity, {}).setdefault("public_addr", now.addresses[0])

        self.node.edit(change)

    def _forget(self, now: MonitorState) -> None:
        """Removes the leftovers of a monitor that does not run; the quorum, if there is one, does without it."""
        keep = self._keeps_store(now)
        if now.member:
            self.node.require_ceph().command("mon remove", name=self.ident)
        if now.running:
            self.node.systemctl("stop", self.unit)
        if now.enabled:
            self.node.systemctl("disable", self.unit)

        def change(sections: conf.Sections) -> None:
            sections.pop(self.entity, None)
            common = sections.get("global", {})
            common["mon_host"] = conf.without(common.get("mon_host", ""), now.addresses)
            if not common["mon_host"]:
                del common["mon_host"]

        self.node.edit(change)
        if keep:
            self.node.set_aside(self.directory, f"mon-{self.ident}")
        else:
            self.node.drop(self.directory)
        self._wait_until_unlisted()

    def _keeps_store(self, now: MonitorState) -> bool:
        """Whether the data directory is kept, not deleted. Raises where it may be all that is left of a cluster."""
        if not now.store or now.running:
            return now.store
        found = self._stored_map()
        if found is None:
            return True
        epoch, fsid = found
        if fsid != now.fsid or (epoch > 0 and not now.answers):
            raise ProxmoxError(
                f"{self.where}: {self.directory} holds the store of a monitor that may have run (Ceph {fsid}, map {epoch}), and"
                f" nothing proves that the cluster {now.fsid} has its data.",
                hint="Nothing was changed. Restore the ceph.conf of that Ceph cluster, or move the directory away.",
            )
        return epoch > 0

    def _stored_map(self) -> tuple[int, str] | None:
        """Epoch and fsid of the monitor map in the store; None if it cannot be read."""
        with tempfile.TemporaryDirectory() as scratch:
            target = str(Path(scratch) / "monmap")
            try:
                self.node.machine.cli.run(EXTRACT, ident=self.ident, target=target)
                text = self.node.machine.cli.run(PRINT, path=target).stdout
            except CliError:
                return None
        epoch = re.search(r"^epoch (\d+)", text, re.MULTILINE)
        fsid = re.search(r"^fsid (\S+)", text, re.MULTILINE)
        return (int(epoch[1]), fsid[1]) if epoch and fsid else None

    def _wait_until_unlisted(self) -> None:
        """createmon refuses a name that nodes still broadcast; pvestatd does so every ten seconds."""

        def probe() -> tuple[bool, Any]:
            rows = self.node.api.get(f"/nodes/{self.node.name}/ceph/mon")
            seen = [row for row in rows if row["name"] == self.ident]
            return not seen, seen

        self.node.deadline.until(f"Proxmox to drop the monitor {self.ident} from its list", probe, interval=1.0)

    def _complete_first(self) -> None:
        """Does what createmon does after the start of a cluster's first monitor."""
        now, ceph = self.read(), self.node.require_ceph()
        if list(now.map) != [self.ident]:
            return
        rows = ceph.command("config dump")
        if not any(row["name"] == "auth_allow_insecure_global_id_reclaim" for row in rows):
            ceph.command("config set", who="mon", name="auth_allow_insecure_global_id_reclaim", value="false")
        if "client.crash" not in self.node.sections():
            caps = ["mon", "profile crash", "mgr", "profile crash"]
            text = ceph.command("auth get-or-create", entity="client.crash", caps=caps, format="plain")
            # the only mode that pmxcfs knows outside of /etc/pve/priv
            write(self.node.machine.path(CRASH_KEYRING), text, 0o640)
            crash = {"keyring": "/etc/pve/ceph/$cluster.$name.keyring"}
            self.node.edit(lambda sections: sections.setdefault("client.crash", {}).update(crash))
