# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Creates a cluster or joins a machine to one, from any state that an interrupted run left.

pvecm always exits with 0, so only the resulting state counts. It runs in its own session and survives this process. The
next run waits for it (C(_exclusive)), and restarts the services that it waits for (C(_restart_services)).
"""

from __future__ import annotations

import contextlib
import fcntl
import functools
import os
import time
from collections.abc import Callable, Iterator
from typing import Any

from ..api.session import local_address
from ..core.errors import ApiError, AuthError, CliError, ConnectionLost, InputError, ProxmoxError, Timeout
from ..core.reader import require_reader
from ..core.wait import Deadline
from ..machine import commands
from ..machine.certificates import TrustError, presented_fingerprint
from ..machine.files import try_lock, write
from ..machine.machine import Machine
from .database import retire_database
from .membership import AUTHKEY, LOCAL_CONF, MAYBE_CUT_OFF, Membership, clear_mark, read_membership, set_mark
from .peer import Connections, Peer
from .plan import REINSTALL, Action, ClusterSettings, check_identity, next_action, with_latest_conf
from .ssh_keys import copy_keys, remove_copy

OUR_LOCK = "/run/baremetal-proxmox-cluster.lock"
# PVE/API2/ClusterConfig.pm: held by pvecm during a create or join
PVECM_LOCK = "/var/lock/pvecm.lock"
# PVE/Cluster/Setup.pm: after the first message, the cluster may have accepted the node, unless the second one follows
REQUESTED, ABORTED = "Request addition of this node", "Cluster join aborted!"
# errors after which the next member is asked, or the same one again
UNANSWERED = (ApiError, AuthError, ConnectionLost, TrustError)
# seconds before services that pvecm or systemd should have started are restarted
PATIENCE = 10.0
# seconds for members that are booting to form a quorum with this one
QUORUM_PATIENCE = 60.0


class Enrollment:
    """One run. C(presented) returns the fingerprint of the certificate that this node's API presents."""

    def __init__(
        self,
        machine: Machine,
        api: Connections,
        wanted: ClusterSettings,
        peer: Peer | None,
        deadline: Deadline,
        *,
        presented: Callable[[], str | None] = lambda: presented_fingerprint(local_address()),
        clock: Callable[[], float] = time.monotonic,
    ) -> None:
        self.machine = machine
        self.api = api
        self.wanted = wanted
        self.peer = peer
        self.deadline = deadline
        self.changed = False
        self.warnings: list[str] = []
        self._presented = presented
        self._clock = clock
        self._restarted_at = clock() - PATIENCE / 2
        self._lock: int | None = None
        self._start_error: str | None = None

    def predict(self) -> tuple[Action, Membership]:
        """What run() would do, C(changed) included. Read-only."""
        local = read_membership(self.machine)
        step = self._plan(local)
        if step is Action.JOIN and local.own_guests is None:
            self.warnings.append(
                f"{local.hostname}: /etc/pve is not mounted, so this prediction ignores guests. A node with guests cannot"
                " join."
            )
        idle = local.unfinished is None and local.mounted and self.machine.has_corosync()
        self.changed = step is not Action.NONE and not (step is Action.FINISH and idle)
        return step, local

    def run(self) -> tuple[Action, Membership]:
        """The action, and the resulting state."""
        with self._exclusive():
            local = self._mounted()
            step = self._plan(local)
            if step is Action.CREATE:
                self._create()
            elif step is Action.JOIN:
                self._join(force=False)
            elif step is Action.ENTER:
                self._enter(local)
            if step is not Action.NONE:
                entering = step is not Action.FINISH or local.unfinished is not None
                local = self._settle(entering=entering, rerun=step is Action.FINISH)
            return step, local

    def _read(self) -> Membership:
        return read_membership(self.machine, self.deadline)

    def _plan(self, local: Membership) -> Action:
        step = next_action(local, self.wanted, self.peer, self.machine.addresses)
        if step is Action.FINISH and (missing := self._unfinished_joins(local)):
            self.warnings.append(
                f"{local.hostname}: no quorum in the cluster '{self.wanted.name}' until the interrupted join of"
                f" {', '.join(missing)} is finished."
            )
            return Action.NONE
        if step is Action.FINISH and self.peer is None and local.unfinished is None and not self.machine.has_corosync():
            self._refuse_removed(local)
        return step

    def _refuse_removed(self, local: Membership) -> None:
        """C(pvecm delnode) only stops corosync on the removed node, which must not be started again."""
        for node in local.known_conf.nodes.values() if local.known_conf else ():
            address = next(iter(node.links.values()), None)
            if node.name == local.hostname or address is None:
                continue
            try:
                listing = self.api.member(address, self.machine.certificate(node.name)).get("/cluster/config/nodes")
            except UNANSWERED:
                continue
            if local.hostname not in {entry["node"] for entry in listing}:
                raise InputError(
                    f"{local.hostname}: this node was removed from the cluster '{self.wanted.name}' (peer {node.name}).",
                    hint=REINSTALL,
                    node=local.hostname,
                )
            return

    def _unfinished_joins(self, local: Membership) -> list[str]:
        """Nodes whose interrupted join cost the cluster its quorum, if this node is complete itself."""
        if local.unfinished or local.quorate or not local.connected or local.conf is None:
            return []
        online = {name for name, member in local.members.items() if member.online}
        return sorted(name for name in set(local.conf.nodes) - online if not self.machine.certificate(name))

    # locking

    @contextlib.contextmanager
    def _exclusive(self) -> Iterator[None]:
        """Waits until no other create or join runs on this machine."""
        with self._opened(OUR_LOCK) as ours, self._opened(PVECM_LOCK) as theirs:

            def free() -> tuple[bool, str]:
                holder = "an earlier run of this module"
                if try_lock(ours):
                    holder = "a manually started pvecm"
                    if try_lock(theirs):
                        fcntl.flock(theirs, fcntl.LOCK_UN)
                        return True, ""
                self._restart_services(self._read(), busy=True)
                return False, holder

            self.deadline.until(f"another create or join on {self.machine.hostname} to finish", free)
            self._lock = ours
            yield

    @contextlib.contextmanager
    def _opened(self, absolute: str) -> Iterator[int]:
        path = self.machine.path(absolute)
        path.parent.mkdir(parents=True, exist_ok=True)
        with contextlib.suppress(FileNotFoundError):
            # any user can create files in pvecm's lock directory, and the kernel prevents even root from opening them
            if path.lstat().st_uid != os.geteuid():
                path.unlink()
        descriptor = os.open(path, os.O_RDWR | os.O_CREAT | os.O_CLOEXEC, 0o644)
        try:
            yield descriptor
        finally:
            os.close(descriptor)

    # actions

    def _mounted(self) -> Membership:
        """Starts pve-cluster if necessary: an interrupted run may have left it stopped."""
        local = self._read()
        if local.mounted:
            return local
        check_identity(local, self.wanted, self.peer)
        self._systemctl("start", "pve-cluster")

        self.deadline.until("/etc/pve to be mounted", lambda: (self._read().mounted, None))
        return self._read()

    def _create(self) -> None:
        self._begin("create", None)
        output = self._pvecm(
            commands.PVECM_CREATE,
            name=self.wanted.name,
            links=self.wanted.links or None,
            nodeid=self.wanted.nodeid,
            votes=self.wanted.votes,
        )
        local = self._read()
        if local.mounted and local.conf is None:
            if not local.authkey_sha256:
                self._end()
            raise CliError(output.argv, output.rc, output.stdout)

    def _join(self, *, force: bool) -> None:
        peer = self._need_peer()
        self._begin("join", peer.authkey_sha256)
        if self.machine.has_corosync():
            # with Debian's example configuration; any other was refused. pvecm add requires a stopped corosync
            self._systemctl("stop", "corosync")
        output = self._pvecm(
            commands.PVECM_ADD,
            secret=None if peer.use_ssh else peer.secret,
            peer=peer.address,
            fingerprint=None if peer.use_ssh else peer.fingerprint,
            # pvecm add ignores priorities, which are settings of the whole cluster
            links={number: link.address for number, link in self.wanted.links.items()} or None,
            nodeid=self.wanted.nodeid,
            votes=self.wanted.votes,
            use_ssh=peer.use_ssh,
            force=force,
        )
        local = self._read()
        if local.mounted and local.conf is None:
            asked = peer.use_ssh or (REQUESTED in output.stdout and ABORTED not in output.stdout)
            if not (force or asked or local.authkey_sha256):
                self._end()
            raise CliError(output.argv, output.rc, output.stdout)

    def _begin(self, action: str, authkey: str | None) -> None:
        require_reader()
        set_mark(self.machine, action, self.wanted.name, authkey)
        copy_keys(self.machine)

    def _end(self) -> None:
        remove_copy(self.machine)
        clear_mark(self.machine)

    def _pvecm(self, command: commands.Command, *, secret: str | None = None, **given: Any) -> commands.Output:
        self.changed = True
        # pvecm inherits our lock, so that the next run waits for it even if this process dies
        keep = [] if self._lock is None else [self._lock]
        job = self.machine.cli.start(command, secret=secret, keep=keep, **given)
        output = job.wait(self.deadline.left)
        if output is None:
            raise Timeout(
                f"'{' '.join(job.argv)}' to finish (it continues as process {job.pid}; run this again to complete the"
                " operation)",
                self.deadline.seconds,
                job.output().strip(),
            )
        return output

    def _enter(self, local: Membership) -> None:
        """The rest of an interrupted join: the cluster lists this node, but the node still has its own files.

        This does not use pvecm: the cluster may have no quorum without this node, and then refuses to send its files again.
        """
        peer = with_latest_conf(local, self.peer) or self._need_peer()
        key = peer.authkey
        if not peer.conf.text or not (key or local.authkey_sha256):
            self._join(force=True)
            return
        self.changed = True
        with self._opened(PVECM_LOCK) as lock:
            self.deadline.until("pvecm's lock", lambda: (try_lock(lock), PVECM_LOCK))
            self.machine.path(LOCAL_CONF).parent.mkdir(exist_ok=True)
            self._begin("join", peer.authkey_sha256)
            if key:
                write(self.machine.path(AUTHKEY), key, 0o400)
            write(self.machine.path(LOCAL_CONF), peer.conf.text, 0o644)
            # corosync may already run after a reboot during the join, or with Debian's example configuration
            self._systemctl("stop", "pve-cluster", *(["corosync"] if self.machine.has_corosync() else []))
            retire_database(self.machine)
            self._systemctl("start", "corosync", "pve-cluster")

    def _restart_services(self, local: Membership, *, busy: bool = False) -> None:
        """Restarts stopped services with the cluster's current corosync.conf.

        Corosync exits when other nodes have a newer version of the file, and pvecm then waits for quorum forever. While pvecm
        runs (C(busy)), only corosync is started: pvecm may have stopped the rest itself.
        """
        check_identity(local, self.wanted, self.peer)
        if not local.listed or local.online or self._clock() - self._restarted_at < PATIENCE:
            return
        if local.conf is None or local.stand_alone:
            if not busy and not self.machine.has_corosync():
                self._try("restart", "corosync", "pve-cluster") if local.conf else self._try("start", "pve-cluster")
        elif not self.machine.has_corosync():
            peer = with_latest_conf(local, self.peer)
            current = peer.conf if peer else local.conf
            if current.text and current.version > (local.local_conf.version if local.local_conf else 0):
                write(self.machine.path(LOCAL_CONF), current.text, 0o644)
            self._try("start", "corosync")

    def _try(self, verb: str, *units: str) -> None:
        """A start that may fail for now. Its error is reported if the deadline expires."""
        self._restarted_at = self._clock()
        try:
            self._systemctl(verb, *units)
        except CliError as error:
            self._start_error = str(error)
        else:
            self._start_error = None

    def _systemctl(self, verb: str, *units: str) -> None:
        self.changed = True
        self.machine.cli.run(commands.SYSTEMCTL, verb=verb, units=units, timeout=max(self.deadline.left, 30))

    def _need_peer(self) -> Peer:
        if self.peer is None:
            raise InputError("peer: required to join a cluster.")
        return self.peer

    # completion

    def _settle(self, *, entering: bool, rerun: bool) -> Membership:
        """Waits for quorum, write access, the certificate and the API.

        For a new node, this includes the view of the other members, except those without a certificate, which are still
        joining.
        """
        deadline = self.deadline if entering else self.deadline.within(QUORUM_PATIENCE)
        try:
            deadline.until(
                f"{self.machine.hostname} to get quorum and write access in the cluster '{self.wanted.name}'",
                self._probe_membership,
            )
        except Timeout as error:
            if not entering:
                self._refuse_without_quorum(error)
            raise
        local = self._read()
        self._certificates(local, rerun=rerun)
        self.deadline.until(
            f"the API of {self.machine.hostname} to accept a new ticket", lambda: self._probe_api(self.api.local)
        )
        for name, member in sorted(local.members.items()):
            certificate = self.machine.certificate(name)
            if entering and certificate and name != local.hostname and member.online and member.address:
                ask = functools.partial(self.api.member, member.address, certificate)
                self.deadline.until(f"{name} to see {local.hostname} online", functools.partial(self._probe_api, ask))
        self._end()
        return self._read()

    def _refuse_without_quorum(self, error: Timeout) -> None:
        """Names the offline members if they are the reason for the timeout."""
        local = self._read()
        missing = sorted(
            name
            for name in (local.known_conf.nodes if local.known_conf else ())
            if not (name in local.members and local.members[name].online)
        )
        if local.connected and not local.quorate and missing:
            raise ProxmoxError(
                f"{local.hostname}: no quorum in the cluster '{self.wanted.name}': it cannot reach {', '.join(missing)}.",
                hint=f"{MAYBE_CUT_OFF} (corosync-cfgtool -s). Otherwise, start them.",
                node=local.hostname,
                missing=missing,
            ) from error

    def _probe_membership(self) -> tuple[bool, str]:
        local = self._read()
        if local.online:
            return True, ""
        self._restart_services(local)
        online = sorted(name for name, member in local.members.items() if member.online)
        access = ("writable" if local.writable else "read-only") if local.mounted else "not mounted"
        seen = [
            f"/etc/pve is {access}",
            "quorum" if local.quorate else "no quorum",
            f"online: {', '.join(online) or 'none'}",
        ]
        if not self.machine.has_corosync():
            seen.append("corosync is not running (see journalctl -u corosync)")
        if self._start_error:
            seen.append(self._start_error)
        return False, ", ".join(seen)

    def _certificates(self, local: Membership, *, rerun: bool) -> None:
        """The last steps of pvecm add, if necessary: a certificate of the cluster's CA, presented by the API."""
        joined = local.mark if local.mark and local.mark.action == "join" else None
        made = local.certificate_time
        if made is None or (joined and made < int(joined.started)):
            self.changed = True
            self.machine.cli.run(commands.PVECM_UPDATECERTS, force=True, timeout=max(self.deadline.left, 30))
            self._systemctl("reload-or-restart", "pvedaemon", "pveproxy")
        patience = self._clock() + (PATIENCE / 2 if rerun else PATIENCE)
        restarted = False

        def certified() -> tuple[bool, str]:
            nonlocal restarted
            presented = self._presented()
            if presented and presented == self.machine.certificate(local.hostname):
                return True, ""
            if not restarted and self._clock() > patience:
                restarted = True
                self._systemctl("reload-or-restart", "pvedaemon", "pveproxy")
            return False, presented or "no answer on port 8006"

        self.deadline.until(f"the API of {local.hostname} to present its new certificate", certified)

    def _probe_api(self, connect: Callable[[], Any]) -> tuple[bool, str]:
        """Whether an API answers, belongs to this cluster, has quorum, and sees this node online."""
        try:
            status = connect().get("/cluster/status")
        except UNANSWERED as error:
            return False, str(error)
        cluster: dict[str, Any] = next((entry for entry in status if entry["type"] == "cluster"), {})
        nodes = {entry["name"]: entry for entry in status if entry["type"] == "node"}
        own = nodes.get(self.machine.hostname, {})
        seen = {"cluster": cluster.get("name"), "quorate": cluster.get("quorate"), "online": own.get("online")}
        good = (
            cluster.get("name") == self.wanted.name and int(cluster.get("quorate") or 0) and int(own.get("online") or 0)
        )
        return bool(good), str(seen)
