# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The check of a service that a shared address follows (keepalived.conf(5), vrrp_script).

While it fails, the machine is in the state FAULT and gives the address up.
"""

from __future__ import annotations

import re
import shlex
from collections.abc import Collection, Iterator, Mapping, Sequence
from ipaddress import ip_address
from typing import Any

from ..core.errors import Timeout
from ..core.findings import Finding, expected
from ..machine.commands import Command
from ..machine.configuration import Setting
from ..machine.machine import Machine
from .keepalived import MANAGED

_DIRECTORY = "/etc/keepalived"
# keepalived disables a script whose path leads through a link, as /bin is
_SHELL = "/usr/bin/bash"
SECURITY = "\nglobal_defs {\n    enable_script_security\n}\n"
_SECONDS = 5
_DEFINITION = """
vrrp_script {name} {{
    script "{shell} {path}"
    user root
    interval 2
    timeout {seconds}
    fall 2
    rise 2
    init_fail
}}
"""


def problems(check: Mapping[str, Any] | None) -> Iterator[Finding]:
    if check is None:
        return
    service, port = check.get("service"), check.get("port")
    if service is None and port is None and not (check.get("command") or "").strip():
        yield Finding("", "expected service, port or command")
    if service is not None and not re.fullmatch(r"\w[\w@:.\\-]*", service):
        yield expected("the name of a systemd unit", service).finding.inside("service")
    if port is not None and not 0 < port < 65536:
        yield expected("1 to 65535", port).finding.inside("port")


def _name(address: str) -> str:
    return f"check_{ip_address(address).packed.hex()}"


def _path(address: str) -> str:
    return f"{_DIRECTORY}/{_name(address)}.sh"


def definition(address: str) -> str:
    return _DEFINITION.format(name=_name(address), shell=_SHELL, path=_path(address), seconds=_SECONDS)


def tracking(address: str) -> list[str]:
    return ["track_script {", f"    {_name(address)}", "}"]


def _script(check: Mapping[str, Any], own: str) -> str:
    lines = ["set -e"]
    if check.get("service"):
        lines.append(f"systemctl is-active --quiet {shlex.quote(check['service'])}")
    if check.get("port"):
        # a service may listen on only one of them
        lines.append(f": 2>/dev/null </dev/tcp/{own}/{check['port']} || : </dev/tcp/localhost/{check['port']}")
    return MANAGED + "".join(f"{line}\n" for line in [*lines, *filter(None, [check.get("command")])])


def settings(machine: Machine, pairs: Sequence[Mapping[str, Any]], addresses: Collection[str]) -> Iterator[Setting]:
    """C(addresses): those of this machine."""
    former = [f"{_DIRECTORY}/{file.name}" for file in sorted(machine.path(_DIRECTORY).glob("check_*.sh"))]
    files: dict[str, str | None] = {path: None for path in former if (machine.read(path) or "").startswith(MANAGED)}
    for pair in (one for one in pairs if one["check"]):
        own = [one for one in pair["guests"] if one in addresses]
        files[_path(pair["address"])] = _script(pair["check"], own[0])
    # a command may have a password
    yield Setting("check", files, private=list(files))


def fails(machine: Machine, pair: Mapping[str, Any]) -> bool:
    if not pair["check"]:
        return False
    command = Command((_SHELL, _path(pair["address"])), ok=tuple(range(256)))
    try:
        return machine.cli.run(command, timeout=_SECONDS).rc != 0
    except Timeout:
        return True
