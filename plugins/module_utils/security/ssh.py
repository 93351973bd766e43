# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Who logs in as root (sshd_config(5)).

The file of Proxmox VE, /etc/pve/priv/authorized_keys, is left alone: the nodes log in to each other with it. Ours is on
each machine, so it also works while /etc/pve does not. Everything that can lock somebody out is in one directory.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from functools import cached_property
from typing import Any

from ..cluster.membership import parse_json
from ..core.errors import InputError, ProxmoxError
from ..node.commands import Command
from ..node.configuration import HEADER, Refresh, Setting
from ..node.machine import Machine
from .options import public_key

DIRECTORY = "/etc/ssh/baremetal-proxmox"
CONF, KEYS, REVOKED = (f"{DIRECTORY}/{name}" for name in ("sshd.conf", "authorized_keys", "revoked_keys"))
# The first value counts, so this one wins over the line that Proxmox VE writes into sshd_config
DROP_IN = "/etc/ssh/sshd_config.d/00-baremetal-proxmox.conf"
# With ssh.socket, as in containers, a reload ends sshd. Open sessions survive a restart.
RELOAD = ("systemctl", "try-restart", "ssh.service")
_EFFECTIVE = Command(("sshd", "-T", "-C", "user=root,host=localhost,addr=127.0.0.1"))
_KEY_ONLY = "PermitRootLogin prohibit-password"
# With which a node logs in to the others (PVE/Cluster/Setup.pm)
_OWN_KEY = "/root/.ssh/id_rsa.pub"


def lines(machine: Machine, path: str) -> list[str]:
    return [line for line in (machine.read(path) or "").splitlines() if line and not line.startswith("#")]


def _effective(machine: Machine) -> dict[str, str]:
    machine.path("/run/sshd").mkdir(exist_ok=True)
    pairs = (line.partition(" ") for line in machine.cli.run(_EFFECTIVE).stdout.splitlines())
    return {name.lower(): value for name, _blank, value in pairs}


class Logins:
    """An option that is not set stays as it is."""

    def __init__(self, machine: Machine, given: Mapping[str, Any]) -> None:
        self.machine = machine
        keys, revoked, hardening = given["ssh_keys"], given["revoked_ssh_keys"], given["hardening"]
        self.keys = lines(machine, KEYS) if keys is None else [line.strip() for line in keys]
        self.revoked = lines(machine, REVOKED) if revoked is None else [str(public_key(line)) for line in revoked]
        self.key_only = _KEY_ONLY in lines(machine, CONF) if hardening is None else hardening

    @cached_property
    def _now(self) -> dict[str, str]:
        return _effective(self.machine)

    def _of_nodes(self) -> Iterator[tuple[str, str | None]]:
        yield self.machine.hostname, public_key(self.machine.read(_OWN_KEY) or "")
        members = parse_json(self.machine.read("/etc/pve/.members")).get("nodelist", ())
        for line in lines(self.machine, "/etc/pve/priv/authorized_keys"):
            if (node := line.rpartition(" root@")[2].partition(".")[0]) in members:
                yield node, public_key(line)

    def require_safe(self) -> None:
        for node, key in self._of_nodes() if self.revoked and self.machine.has_proxmox else ():
            if key in self.revoked:
                raise InputError(
                    f"revoked_ssh_keys: has the key of the node {node}, without which no guest can migrate."
                    " Nothing was changed."
                )
        if self.revoked and (other := self._now.get("revokedkeys", "none")) not in ("none", REVOKED):
            raise InputError(f"revoked_ssh_keys: sshd already has the list {other}. Nothing was changed.")

    def _directives(self) -> list[str]:
        for_root = []
        if self.keys:
            others = [path for path in self._now["authorizedkeysfile"].split() if path not in (KEYS, "none")]
            for_root.append(f"AuthorizedKeysFile {' '.join([KEYS, *others])}")
        # never looser than it was
        if self.key_only and self._now["permitrootlogin"] not in ("no", "forced-commands-only"):
            for_root.append(_KEY_ONLY)
        return [
            *([f"RevokedKeys {REVOKED}"] if self.revoked else []),
            *(["Match User root"] if for_root else []),
            *for_root,
        ]

    def setting(self) -> Setting:
        parts = {KEYS: self.keys, REVOKED: self.revoked, CONF: self._directives()}
        if not (any(parts.values()) or self.machine.lstat(DIRECTORY)):
            return Setting("ssh")
        files = {path: HEADER + "".join(f"{line}\n" for line in content) for path, content in parts.items()}
        files[DROP_IN] = f"{HEADER}Include {DIRECTORY}/*.conf\n"
        refresh = [Refresh("sshd-check", Command(("sshd", "-t"))), Refresh("sshd", Command(RELOAD))]
        return Setting("ssh", files, refresh=refresh, verify=self._verify)

    def _verify(self) -> None:
        found = _effective(self.machine)
        ignored = (
            (self.keys and KEYS not in found["authorizedkeysfile"].split())
            or (self.revoked and found.get("revokedkeys") != REVOKED)
            or (self.key_only and found["permitrootlogin"] == "yes")
        )
        if ignored:
            hint = "Put 'Include /etc/ssh/sshd_config.d/*.conf' at the top of /etc/ssh/sshd_config."
            raise ProxmoxError(f"sshd does not follow {DROP_IN}", hint=hint)
