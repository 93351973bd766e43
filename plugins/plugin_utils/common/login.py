# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A shell command on a host, which needs neither Python nor root there."""

from __future__ import annotations

import shlex
from subprocess import CompletedProcess

from ansible.plugins.connection import ConnectionBase


def shell(connection: ConnectionBase, line: str) -> CompletedProcess[str]:
    """Run it as the user who logs in. Raises C(AnsibleConnectionFailure)."""
    code, stdout, stderr = connection.exec_command(shlex.join(["/bin/sh", "-c", line]), sudoable=False)
    return CompletedProcess(line, code, stdout.decode(errors="replace"), stderr.decode(errors="replace"))
