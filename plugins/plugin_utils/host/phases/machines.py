# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the phases for nodes and backup servers together have in common."""

from __future__ import annotations

from collections.abc import Callable

from ...guests.phases import inner_servers
from ...steps.context import Host
from ...steps.model import Phase

PHASE = Phase("machines")


def is_server(host: Host) -> bool:
    """Unless this run leaves the backup servers out."""
    return host.name in host.run.servers and "backup_server" not in host.run.variables["ansible_skip_tags"]


def _skipped(host: Host) -> bool:
    return host.name in host.run.servers and host.name not in host.run.nodes and not is_server(host)


@PHASE.decision
def missing(host: Host) -> bool:
    """Whether this is a backup server that the run cannot use before its phase."""
    return _skipped(host) or host.name in inner_servers.awaited(host.run)


@PHASE.decision
def left_out(host: Host) -> bool:
    """The same from its phase on. Check mode creates no guest."""
    return _skipped(host) or (host.run.check_mode and missing(host))


def wanted(wishes: Callable[[Host], object]) -> Callable[[Host], bool]:
    """For C(applies) of a phase. A play ends for all hosts if it does for one."""

    def applies(host: Host) -> bool:
        run = host.run
        return not _skipped(host) if run.planning else any(wishes(run.host(name)) for name in run.play)

    return applies
