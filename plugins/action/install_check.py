# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import contextlib
import re
from typing import Any

from ansible.errors import AnsibleConnectionFailure
from ansible.plugins.action import ActionBase

from ..module_utils.core import lasting
from ..plugin_utils.common import awx, login
from ..plugin_utils.install import host_keys

SPEC = {
    "known_hosts": {"type": "path", "required": True},
    "interrupted": {"type": "bool", "default": False},
    "reinstall": {"type": "bool", "default": False},
}
# What ssh says if there is nobody. A proxy may say it in other words, and then the machine is not touched.
_NOBODY = re.compile(r"timed out|No route to host|Host is down|Network is unreachable")


class ActionModule(ActionBase):
    """Uses the connection of the host, and needs nothing on it."""

    TRANSFERS_FILES = False
    _supports_check_mode = True

    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result = super().run(tmp, task_vars)
        _result, given = self.validate_argument_spec(SPEC)
        self.members: list[str] = []
        system = self._answer(given["interrupted"]) or self._known(given["known_hosts"])
        if not system and awx.disposable():
            system = "a job in an execution environment does not remember which machines were installed"
        install = not system or given["reinstall"]
        if install and (reason := lasting.why_lost(given["known_hosts"])):
            problem = f"{given['known_hosts']} gets the SSH host keys of new machines, but {reason}"
            result["warnings"] = [f"pve_install_known_hosts: {problem}. Add them to your own known_hosts."]
        # other connections than SSH may have no user
        with contextlib.suppress(KeyError):
            result["user"] = self._connection.get_option("remote_user")
        return result | {"changed": False, "system": system, "install": install, "members": self.members}

    def _answer(self, interrupted: bool) -> str | None:
        try:
            told = login.shell(self._connection, "ls /etc/pve/nodes")
        except AnsibleConnectionFailure as error:
            text = " ".join(str(error).split())
            # the installer has an address, but no SSH
            if _NOBODY.search(text) or (interrupted and "Connection refused" in text):
                return None
            return text
        self.members = told.stdout.split() if told.returncode == 0 else []
        return "it answers on SSH"

    def _known(self, known_hosts: str) -> str | None:
        """Whether it had a system, and is only off or cut off now."""
        return host_keys.evidence(host_keys.Connection.of(self._connection), known_hosts)
