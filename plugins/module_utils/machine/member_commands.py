# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Commands on any member of the cluster, with the trust between members that Proxmox sets up (PVE/SSHInfo.pm)."""

from __future__ import annotations

import shlex

from .commands import Command
from .machine import Machine

SSH = Command(("ssh", "-o", "BatchMode=yes", "-o", "ConnectTimeout=10", "-l", "root"), rest="arguments")


def run_on_member(machine: Machine, name: str, address: str | None, command: Command) -> str:
    """Return the output of a command without arguments."""
    if name == machine.hostname:
        return machine.cli.run(command).stdout
    options, keys = ["-o", f"HostKeyAlias={name}"], f"/etc/pve/nodes/{name}/ssh_known_hosts"
    if machine.path(keys).exists():
        options += ["-o", f"UserKnownHostsFile={keys}", "-o", "GlobalKnownHostsFile=none"]
    return machine.cli.run(SSH, arguments=[*options, "--", address or name, shlex.join(command.words)]).stdout
