# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Files on any node of the cluster that the API cannot write. Other nodes are reached as for a migration (PVE/SSHInfo.pm)."""

from __future__ import annotations

import shlex

from ..api.connection import Api
from ..core.errors import CliError, InputError, ProxmoxError
from ..machine.commands import Command
from ..machine.machine import Machine
from ..view.cluster import ClusterView

NEEDS_NODE = "the API has no access to this file. Run the task as root on a node, without api_host"
# Arguments: the file, and a mode to add or nothing. An existing file keeps its owner and mode.
_WRITE = """umask 077; file=$(realpath -m "$1"); draft="${file%/*}/.${file##*/}.$$"; trap 'rm -f "$draft"' EXIT
mkdir -p -m 755 "${file%/*}"; [ ! -e "$file" ] || cp -p "$file" "$draft"
cat >"$draft"; [ "$(wc -c <"$draft")" = "$3" ]; [ -z "$2" ] || chmod "$2" "$draft"; sync "$draft"; mv "$draft" "$file"
"""
# Arguments: the file, its lock and its digest. pmxcfs sets owner and mode itself.
_SWAP = """draft="$1.tmp.$$"; trap 'rm -f "$draft"' EXIT
mkdir -p "${2%/*}"; exec 9>>"$2"; flock -w 30 9 || { echo "a task holds its lock" >&2; exit 1; }
[ "$(sha1sum <"$1")" = "$3  -" ] || { echo "somebody else has changed it" >&2; exit 1; }
cat >"$draft"; [ "$(wc -c <"$draft")" = "$4" ]; mv "$draft" "$1"
"""


class NodeFiles:
    """Texts travel on stdin. Their length is the last argument of a script, so that a broken connection truncates nothing."""

    def __init__(self, api: Api) -> None:
        self._api = api
        self._machine = Machine()
        self._view = ClusterView(api)

    def read(self, node: str, path: str) -> str:
        return self._run(node, 'cat "$1"', path)

    def head(self, node: str, path: str) -> bytes:
        """Return the first sector of a file."""
        return bytes.fromhex(self._run(node, 'od -An -v -tx1 -N512 "$1"', path))

    def checksum(self, node: str, path: str, algorithm: str) -> str:
        """C(algorithm): such as V(sha256)."""
        return self._run(node, '"$2sum" <"$1"', path, algorithm, seconds=self._api.patience).split()[0]

    def work(self, node: str, script: str, path: str, *arguments: str) -> None:
        """Run a script on a large file, with the time that a task has."""
        self._run(node, script, path, *arguments, seconds=self._api.patience)

    def write(self, node: str, path: str, text: str, *, executable: bool) -> None:
        self._run(node, _WRITE, path, "u+x" if executable else "", text=text)
        self._api.writes += 1

    def swap(self, node: str, path: str, text: str, lock: str, digest: str) -> None:
        """Replaces a file in /etc/pve that still has this SHA-1 digest."""
        self._run(node, _SWAP, path, str(self._machine.path(lock)), digest, text=text)
        self._api.writes += 1

    def command(self, node: str, *words: str) -> str:
        """Run a program, and return its output."""
        return self._execute(node, list(words), " ".join(words[:2]), "", self._api.patience)

    def run_in_container(self, node: str, vmid: str, script: str, text: str) -> None:
        words = ["pct", "exec", vmid, "--", "sh", "-ec", f"PATH=$PATH:/usr/sbin:/sbin; {script}", "sh"]
        self._execute(node, [*words, str(len(text.encode()))], f"container {vmid}", text, 60)
        self._api.writes += 1

    def _run(self, node: str, script: str, path: str, *arguments: str, text: str = "", seconds: float = 60) -> str:
        if self._api.host:
            raise InputError(f"{path}: {NEEDS_NODE}.")
        words = ["sh", "-ec", script, "sh", str(self._machine.path(path)), *arguments, str(len(text.encode()))]
        return self._execute(node, words, path, text, seconds)

    def _execute(self, node: str, words: list[str], subject: str, text: str, seconds: float) -> str:
        if node != self._api.client.node:
            options = ["BatchMode=yes", "ConnectTimeout=10", f"HostKeyAlias={node}"]
            if self._machine.lstat(keys := f"/etc/pve/nodes/{node}/ssh_known_hosts"):
                options += [f"UserKnownHostsFile={keys}", "GlobalKnownHostsFile=none"]
            peer = self._view.nodes.addresses.get(node) or node
            words = ["ssh", *(f"-o{one}" for one in options), "-l", "root", "--", peer, shlex.join(words)]
        try:
            return self._machine.cli.run(Command(tuple(words)), secret=text, timeout=seconds).stdout
        except CliError as error:
            raise ProxmoxError(
                f"{node}: {subject}: {str(error.fields.get('stderr')).strip() or 'incomplete transfer'}."
            ) from None
