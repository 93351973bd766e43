# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Settings by which this run reaches its hosts, and which are in no variable. A jump host is one of them."""

from __future__ import annotations

import re
import shlex
from collections.abc import Mapping
from pathlib import Path

from ansible import constants, context
from ansible.plugins.loader import connection_loader

# Options of the connection plugin ssh, and their variables
_ARGUMENTS = {"ssh_common_args": "ansible_ssh_common_args", "ssh_extra_args": "ansible_ssh_extra_args"}
VARIABLES = tuple(_ARGUMENTS.values())
_KEY = "ansible_ssh_private_key_file"
_PATHS = (_KEY, "ansible_control_path_dir", "ansible_ssh_executable")
_ROUTE = re.compile(r"-[JF]|-o(?i:Proxy(Jump|Command))")


def for_inventory(own: Mapping[str, object]) -> dict[str, object]:
    """Add the arguments of the command line to the variables of a host."""
    given = {variable: context.CLIARGS[name] for name, variable in _ARGUMENTS.items() if context.CLIARGS.get(name)}
    return {**given, **own}


def for_project(own: Mapping[str, object]) -> dict[str, object]:
    """Also add those of the environment and of ansible.cfg. A project has its own, with its own C(ssh_args)."""
    found = {}
    for name, variable in (_ARGUMENTS | {"port": "ansible_port"}).items():
        if value := setting(name):
            found[variable] = value
    found.update({name: value for name, value in own.items() if not (name in _PATHS and _is_personal(value))})
    if route := found.pop("ansible_ssh_args", None) or _route(str(setting("ssh_args") or "")):
        found["ansible_ssh_common_args"] = f"{route} {found.get('ansible_ssh_common_args', '')}".strip()
    return found


def login() -> dict[str, str]:
    """Return the settings for a project's ansible.cfg. As variables, they would override a colleague's command line."""
    found = {name: setting(name) for name in ("remote_user", "private_key_file")}
    return {name: str(value) for name, value in found.items() if value and not _is_personal(value)}


def personal_key(own: Mapping[str, object]) -> str | None:
    """Return the key of this run if a project leaves it out."""
    key = own.get(_KEY) or setting("private_key_file")
    return str(key) if _is_personal(key) else None


def _is_personal(path: object) -> bool:
    return str(path).startswith(("~", f"{Path.home()}/"))


def config_files(connection: Mapping[str, object]) -> list[str]:
    """Return the files that ssh gets with C(-F), and fails without."""
    words = iter(shlex.split(" ".join(str(connection.get(variable) or "") for variable in VARIABLES)))
    names = [word[2:] or next(words, "") for word in words if word.startswith("-F")]
    return [name for name in names if name not in ("none", "/dev/null")]


def setting(name: str) -> object:
    connection_loader.get("ssh", class_only=True)
    configured = constants.config.get_config_value(name, plugin_type="connection", plugin_name="ssh")
    return context.CLIARGS.get(name) or configured


def _route(arguments: str) -> str:
    """Return those arguments of ssh that may name a jump host."""
    words = iter(shlex.split(arguments))
    kept = []
    for word in words:
        option = [word, next(words, "")] if word in ("-J", "-F", "-o") else [word]
        if _ROUTE.match("".join(option)):
            kept += option
    return shlex.join(kept)
