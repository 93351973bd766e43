# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The SSH host keys that this run has relied on, as lines for the file known_hosts of a project."""

from __future__ import annotations

import shlex
from collections.abc import Mapping

from ..install import host_keys
from . import route

PATH = "files/known_hosts"


def _connection(name: str, own: Mapping[str, object]) -> host_keys.Connection:
    def option(option_name: str, variable: str) -> str:
        return str(own.get(variable) or route.setting(option_name) or "")

    port = option("port", "ansible_port")
    # in the order of the connection plugin, because ssh takes the first value of an option
    arguments = shlex.split(option("ssh_args", "ansible_ssh_args"))
    if port:
        arguments += ["-o", f"Port={port}"]
    for option_name in ("ssh_common_args", "ssh_extra_args"):
        arguments += shlex.split(option(option_name, f"ansible_{option_name}"))
    program = option("ssh_executable", "ansible_ssh_executable") or "ssh"
    return host_keys.Connection(str(own.get("ansible_host", name)), int(port) if port else None, program, arguments)


def list_lines(name: str, own: Mapping[str, object]) -> list[str]:
    """C(own): the connection variables of the host. Return no lines if ssh knows no key, or cannot be asked."""
    try:
        return host_keys.list_known(_connection(name, own))
    except host_keys.Undecided:
        return []
