# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Ansible and other programs in the sandbox, with the user's project and settings."""

from __future__ import annotations

import configparser
import json
import os
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path

from pve_rehearsal.rack import state
from pve_rehearsal.rehearsal import collection
from pve_rehearsal.rehearsal.model import Host
from pve_rehearsal.rehearsal.overlay import LOGIN, SSH_ARGS
from pve_rehearsal.rehearsal.project import CONFIG, project_of
from pve_rehearsal.rehearsal.sandbox import Sandbox

_NOT_PASSED = ("SSH_AUTH_SOCK", "ANSIBLE_LOG_PATH", "ANSIBLE_SSH_EXTRA_ARGS", "ANSIBLE_SSH_COMMON_ARGS")


def _collections(config: Path) -> str:
    """The one that the rehearsal has imported, then the user's own."""
    parser = configparser.ConfigParser(interpolation=None, inline_comment_prefixes=(";",), strict=False)
    parser.read(config)
    configured = parser.get("defaults", "collections_path", fallback="")
    configured += ":~/.ansible/collections:/usr/share/ansible/collections"
    theirs = [config.parent / os.path.expanduser(one) for one in configured.split(":") if one]
    ours = collection.directory().parents[2]
    return ":".join(map(str, filter(None, [ours, os.environ.get("ANSIBLE_COLLECTIONS_PATH"), *theirs])))


class Controller:
    def __init__(self, sandbox: Sandbox, inventory: Path, network: Path | None, variables: Path | None = None) -> None:
        self._extra = [f"@{variables}"] if variables else []
        self.sandbox, self.network = sandbox, network
        self.project, config = project_of(inventory)
        self._config = config or collection.directory().resolve() / CONFIG
        self._changes = sandbox.shared / "changes.json"

    def _environment(self, sources: Sequence[Path]) -> dict[str, str]:
        return {
            **{name: value for name, value in os.environ.items() if name not in _NOT_PASSED},
            "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}",
            "PYTHONUNBUFFERED": "1",
            # The twin's backup keys need not outlast it, wherever its home is
            "PVE_LASTING_DIRECTORY": os.path.expanduser("~/.rehearsal"),
            "ANSIBLE_CONFIG": str(self._config),
            "ANSIBLE_COLLECTIONS_PATH": _collections(self._config),
            "ANSIBLE_INVENTORY": ",".join(map(str, sources)),
            "ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED": "true",
            "ANSIBLE_STDOUT_CALLBACK": "baremetal.proxmox.phases",
            "ANSIBLE_CALLBACK_PLUGINS": str(Path(__file__).with_name("callback")),
            "REHEARSAL_CHANGES": str(self._changes),
            # Facts of the real machines are not those of the twin
            "ANSIBLE_CACHE_PLUGIN": "memory",
            "ANSIBLE_PIPELINING": "true",
            "ANSIBLE_SSH_ARGS": SSH_ARGS,
            "ANSIBLE_TIMEOUT": "120",
            **dict.fromkeys(("ANSIBLE_ASK_PASS", "ANSIBLE_BECOME_ASK_PASS", "ANSIBLE_ASK_VAULT_PASS"), "false"),
        }

    def run(self, command: Sequence[str], sources: Sequence[Path], log: Path | None = None) -> int:
        """Shows the output, and adds it to `log`."""
        with state.locked(f"controller-{self.sandbox.rack_dir.name}"), open(log or os.devnull, "ab") as copy:
            process = self.sandbox.start(
                command, self.network, self.project, self._environment(sources), subprocess.PIPE
            )
            try:
                for line in process.stdout or ():
                    for stream in (sys.stdout.buffer, copy):
                        stream.write(line)
                        stream.flush()
                return process.wait()
            finally:
                process.kill()

    def play(self, playbook: Path, sources: Sequence[Path], log: Path, **extra: object) -> tuple[int, dict[str, int]]:
        """`sources`: the inventory, and its overlay if there is a twin. Returns the exit code and the changes by host."""
        self._changes.unlink(missing_ok=True)
        logins = [f"@{source.with_name(LOGIN)}" for source in sources[1:]]
        given = [*self._extra, *logins, *([json.dumps(extra)] if extra else [])]
        code = self.run(["ansible-playbook", str(playbook), *(f"--extra-vars={one}" for one in given)], sources, log)
        return code, {} if code else json.loads(self._changes.read_text())

    def read(self, inventory: Path, log: Path) -> list[Host] | None:
        file = self.sandbox.shared / "hosts.json"
        if self.run(
            [sys.executable, "-m", "pve_rehearsal.rehearsal.reader", str(file), str(inventory), *self._extra],
            [inventory],
            log,
        ):
            return None
        return [Host(**one) for one in json.loads(file.read_text())]
