# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Changes the corosync links of a running cluster, one version of corosync.conf at a time.

pmxcfs copies each version to all nodes and asks corosync to reload it, but ignores the result (dcdb_sync_corosync_conf).
"""

from __future__ import annotations

import tempfile
from collections.abc import Callable

from ..core.errors import CliError, ProxmoxError, Refused, Timeout
from ..core.findings import Finding, listed
from ..core.reader import require_reader, undoing
from ..core.wait import Deadline
from ..machine import cfs
from ..machine.commands import Command
from ..machine.files import write
from ..machine.machine import Machine
from .conf_edit import Edit
from .corosync import Conf, parse_conf
from .link_plan import Links, has_addresses, links_of, versions
from .link_status import LinkStatus
from .membership import CLUSTER_CONF, read_membership
from .running import resolve

# Exists while a change is unfinished. It has the options of a link that is removed for the moment.
ORIGINAL = "/etc/pve/priv/corosync.conf.before-link-change"
CHECK = Command(("corosync", "-t", "-c"), ("file",))
RELOAD = Command(("corosync-cfgtool", "-R"), ok=(0, 1))
# seconds for the reload that pmxcfs requests
RELOAD_SECONDS = 10


class LinkChange:
    """C(patience) returns the deadline for one step."""

    def __init__(self, machine: Machine, conf: Conf, patience: Callable[[], Deadline]) -> None:
        self._machine = machine
        self._patience = patience
        self._status = LinkStatus(machine, read_membership(machine))
        self.conf = conf
        self._original = parse_conf(machine.read(ORIGINAL) or conf.text)

    def run(self, wanted: Links, variable: str) -> None:
        self._require_all_members()
        self._require_addresses(wanted, variable)
        if self._machine.read(ORIGINAL):
            self._resume()
        elif outdated := self._status.outdated(self.conf):
            raise ProxmoxError(
                f"Corosync on {listed(outdated)} does not run with version {self.conf.version} of {CLUSTER_CONF}.",
                hint="Nothing was changed. See 'journalctl -u corosync' there for why it refused an earlier edit.",
            )
        steps = list(versions(self.conf, wanted, self._original))
        for step in steps:
            self._check(step)
        require_reader()
        write(self._machine.path(ORIGINAL), self._original.text, 0o600)
        try:
            for step in steps:
                self._step(step)
        except _Declined:
            if self._original.links <= self.conf.links:
                self._machine.path(ORIGINAL).unlink(missing_ok=True)
            raise
        self._machine.path(ORIGINAL).unlink(missing_ok=True)

    def _resume(self) -> None:
        """An interrupted run may have added a link that never came up. It must not count as a replacement."""
        self._await_reload()
        for number, link in links_of(self.conf).items():
            if not has_addresses(self._original, number, link) and self._await_link({number}):
                self._step(Edit(self.conf).remove(number))

    def _step(self, following: Conf) -> None:
        added, removed = following.links - self.conf.links, self.conf.links - following.links
        if removed and (gaps := self._await_link(following.links)):
            raise _Declined(
                f"Corosync link {listed(removed)} was kept, because no other link connects all nodes. Down: {gaps}.",
                hint="Repair that network first.",
            )
        if removed:
            require_reader()
        self._publish(following)
        if added and (gaps := self._await_link(added)):
            addresses = links_of(following)[min(added)].addresses.values()
            with undoing():
                self._step(Edit(following).remove(min(added)))
            raise _Declined(
                f"The new corosync link between {listed(addresses)} did not come up and was removed. Down: {gaps}.",
                hint="Check cables, VLANs and firewalls (UDP ports 5405 to 5412).",
            )

    def _publish(self, following: Conf) -> None:
        # A node that misses a version may find no common link when it returns
        self._require_all_members()
        with cfs.locked(self._machine.root, "file-corosync_conf"):
            if self._machine.read(CLUSTER_CONF) != self.conf.text:
                raise ProxmoxError(f"{CLUSTER_CONF} was changed in the meantime.", hint="Run again to continue.")
            write(self._machine.path(CLUSTER_CONF), following.text)
        self.conf = following
        self._await_reload()

    def _await_reload(self) -> None:
        def loaded() -> tuple[bool, str]:
            outdated = self._status.outdated(self.conf)
            return not outdated, f"an older one on {listed(outdated)} (see 'journalctl -u corosync' there)"

        what = f"corosync to load version {self.conf.version} of {CLUSTER_CONF}"
        try:
            self._patience().within(RELOAD_SECONDS).until(what, loaded, interval=1)
        except Timeout:
            # a slow node got the file after the request
            self._machine.cli.run(RELOAD)
            self._patience().until(what, loaded, interval=1)

    def _await_link(self, numbers: set[int]) -> str:
        """Waits until one of these links connects all nodes. Otherwise, returns the connections that are down."""

        def complete() -> tuple[bool, str]:
            gaps = self._status.gaps(self.conf)
            text = "; ".join(f"link {number} from {listed(gaps[number])}" for number in sorted(numbers))
            return not all(gaps[number] for number in numbers), text

        try:
            self._patience().until("a corosync link", complete, interval=1)
        except Timeout as error:
            return str(error.last_seen or error)
        return ""

    def _require_all_members(self) -> None:
        local = read_membership(self._machine)
        offline = [name for name in self.conf.nodes if name not in local.members or not local.members[name].online]
        if offline or not local.online:
            problem = f"offline: {listed(offline)}" if offline else "no quorum"
            raise ProxmoxError(
                f"{local.hostname}: corosync links only change while all nodes are online ({problem}).",
                hint="Bring them back online, or remove them from the cluster.",
            )

    def _require_addresses(self, wanted: Links, variable: str) -> None:
        present = self._status.addresses()
        findings = [
            Finding(variable, f"no interface has the address {address} of link {number}", "Configure it first", name)
            for number, link in wanted.items()
            if not has_addresses(self.conf, number, link)
            for name, address in link.addresses.items()
            if resolve(address, self.conf.ip_version) not in present[name]
        ]
        if findings:
            raise Refused(findings)

    def _check(self, conf: Conf) -> None:
        with tempfile.NamedTemporaryFile("w", prefix="corosync-", suffix=".conf", encoding="utf-8") as file:
            file.write(conf.text)
            file.flush()
            try:
                self._machine.cli.run(CHECK, file=file.name)
            except CliError as error:
                said = " ".join((error.stdout + error.stderr).split())
                raise ProxmoxError(f"Corosync rejects the new configuration, so it was not written: {said}") from error


class _Declined(ProxmoxError):
    """A step was left out or undone. All nodes run with the same configuration."""
