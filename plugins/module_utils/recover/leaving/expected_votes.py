# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Quorum for the survivors of a cluster that has lost half of its votes (exec/votequorum.c of corosync).

Corosync refuses fewer expected votes than are present, and forgets the number whenever it reloads its configuration.
"""

from __future__ import annotations

import contextlib
from collections.abc import Iterator

from ...cluster.membership import corosync_status, read_membership
from ...cluster.running import CMAP, parse_cmap
from ...core.wait import Deadline
from ...machine import cfs
from ...machine.commands import Command
from ...machine.machine import Machine

_EXPECTED = Command(("pvecm", "expected"), ("votes",))
_SECONDS = 50


def lower(machine: Machine) -> None:
    """Let the nodes that are present go on. Only if all others are off."""

    def is_writable() -> tuple[bool, str]:
        quorum = corosync_status(machine)[1]
        if quorum and not quorum["quorate"]:
            machine.cli.run(_EXPECTED, votes=quorum["total"])
        return bool(quorum and quorum["quorate"] and read_membership(machine).online), "no quorum"

    Deadline(_SECONDS).until("quorum", is_writable)


@contextlib.contextmanager
def kept(machine: Machine, present: int | None) -> Iterator[None]:
    """Around a change of corosync.conf. C(present): the votes of the survivors, if corosync is running."""
    yield
    conf = read_membership(machine).conf
    if conf is None or present is None:
        return
    if 2 * present > sum(node.votes for node in conf.nodes.values()) + bool(conf.qdevice):
        return

    def is_loaded() -> tuple[bool, str | None]:
        keys = parse_cmap(machine.cli.run(CMAP, arguments=["totem.config_version"]).stdout)
        version = keys.get("totem.config_version")
        return version == str(conf.version), version

    Deadline(_SECONDS).until(f"corosync to load version {conf.version} of its configuration", is_loaded)
    lower(machine)
    # Proxmox has lost the quorum before it could release its lock, which would block the next change for two minutes
    with contextlib.suppress(FileNotFoundError):
        machine.path(f"{cfs.LOCKS}/file-corosync_conf").rmdir()
