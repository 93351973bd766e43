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
from itertools import takewhile
from typing import Any

from ..cluster.membership import parse_json
from ..core.errors import InputError, ProxmoxError
from ..node.commands import Command
from ..node.configuration import HEADER, Refresh, Setting
from ..node.machine import Machine
from . import sshd
from .keys import public_key

DIRECTORY = "/etc/ssh/baremetal-proxmox"
CONF, KEYS, REVOKED = (f"{DIRECTORY}/{name}" for name in ("sshd.conf", "authorized_keys", "revoked_keys"))
# The first value counts, so this one wins over the line that Proxmox VE writes into sshd_config
DROP_IN = "/etc/ssh/sshd_config.d/00-baremetal-proxmox.conf"
_INCLUDE = f"Put 'Include /etc/ssh/sshd_config.d/*.conf' at the top of {sshd.MAIN}."
# With ssh.socket, as in containers, a reload ends sshd. Open sessions survive a restart.
RELOAD = ("systemctl", "try-restart", "ssh.service")
_KEY_ONLY = "PermitRootLogin prohibit-password"
# The same effect, without a word on where root may log in
_NO_PASSWORDS = ("PasswordAuthentication no", "KbdInteractiveAuthentication no")
_PASSWORD_METHODS = ("passwordauthentication", "kbdinteractiveauthentication", "challengeresponseauthentication")
_CLOSED = {"no", "forced-commands-only"}
_DEFAULT_KEY_FILES = ".ssh/authorized_keys .ssh/authorized_keys2"
# With which a node logs in to the others (PVE/Cluster/Setup.pm)
_OWN_KEY = "/root/.ssh/id_rsa.pub"


def lines(machine: Machine, path: str) -> list[str]:
    return [line for line in (machine.read(path) or "").splitlines() if line and not line.startswith("#")]


def _with_own_keys(files: str) -> str:
    others = [path for path in files.split() if path not in (KEYS, "none")]
    return f"AuthorizedKeysFile {' '.join([KEYS, *others])}"


class Logins:
    """An option that is not set stays as it is."""

    def __init__(self, machine: Machine, given: Mapping[str, Any]) -> None:
        self.machine = machine
        keys, revoked, hardening = given["ssh_keys"], given["revoked_ssh_keys"], given["hardening"]
        self.keys = lines(machine, KEYS) if keys is None else [line.strip() for line in keys]
        self.revoked = lines(machine, REVOKED) if revoked is None else [str(public_key(line)) for line in revoked]
        hardened = bool({_KEY_ONLY, *_NO_PASSWORDS}.intersection(lines(machine, CONF)))
        self.key_only = hardened if hardening is None else hardening

    @cached_property
    def _now(self) -> dict[str, str]:
        return sshd.effective(self.machine)

    @cached_property
    def _configured(self) -> list[sshd.Directive]:
        return sshd.directives(self.machine, DROP_IN)

    @cached_property
    def _for_root(self) -> list[sshd.Directive]:
        return list(sshd.for_root(self.machine, self._configured))

    def _overriding(self, *keywords: str) -> list[sshd.Directive]:
        """Return the lines of Match blocks that come before ours, and so win over it."""
        earlier = takewhile(lambda line: line.path != DROP_IN, self._for_root)
        return [line for line in earlier if line.in_block and line.keyword in keywords]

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

    def warnings(self) -> Iterator[str]:
        """Name the connections for which the rest of sshd's configuration defeats ours."""
        if not (self.keys or self.revoked or self.key_only):
            return
        if self._configured and all(line.path != DROP_IN for line in self._configured):
            yield f"sshd does not read {DROP_IN}, so PermitRootLogin and the keys stay as they are. {_INCLUDE}"
        for line in self._configured:
            if line.path == DROP_IN and line.criteria:
                yield f"sshd reads {DROP_IN} only for 'Match {line.condition}'. {_INCLUDE}"
            if self.revoked and line.keyword == "revokedkeys" and line.value != REVOKED:
                if line.in_block:
                    yield f"revoked_ssh_keys: they still log in under {line.place}. Remove its RevokedKeys."
                elif line.value != "none":
                    yield f"revoked_ssh_keys: sshd reads one list, and so ignores RevokedKeys in {line.place}."
        advice = f"Move that block to the end of {sshd.MAIN}."
        if self._against_passwords() == _NO_PASSWORDS:
            for line in self._overriding(*_PASSWORD_METHODS):
                if line.value == "yes":
                    yield f"hardening: root's password may still work under {line.place}. {advice}"
        for line in self._overriding("authorizedkeysfile"):
            if self.keys and KEYS not in line.arguments:
                yield f"ssh_keys: they cannot log in under {line.place}, which has other key files. {advice}"

    def _against_passwords(self) -> tuple[str, ...]:
        """Return the lines that refuse root's password, and let root in nowhere new."""
        if not self.key_only:
            return ()
        deciding = sshd.deciding(self._for_root, "permitrootlogin")
        values = {line.value for line in deciding} or {self._now["permitrootlogin"]}
        if not values & _CLOSED and not self._overriding("permitrootlogin"):
            return (_KEY_ONLY,)
        if "yes" in values or any(line.depends_on_connection for line in deciding):
            return _NO_PASSWORDS
        return ()

    def _key_files(self) -> tuple[list[str], str]:
        """Return copies of the blocks with key files of their own, which ours would hide, and the line for all other logins."""
        blocks: list[str] = []
        for line in sshd.deciding(self._for_root, "authorizedkeysfile"):
            if not line.depends_on_connection:
                return blocks, _with_own_keys(line.arguments)
            blocks.append(f"Match User root {line.condition}")
            blocks.append("AuthorizedKeysFile none" if line.value == "none" else _with_own_keys(line.arguments))
        return blocks, _with_own_keys(_DEFAULT_KEY_FILES if blocks else self._now["authorizedkeysfile"])

    def _directives(self) -> list[str]:
        found, for_root = [], []
        if self.revoked:
            found.append(f"RevokedKeys {REVOKED}")
        if self.keys:
            blocks, otherwise = self._key_files()
            found += blocks
            for_root.append(otherwise)
        for_root += self._against_passwords()
        if for_root:
            found += ["Match User root", *for_root]
        return found

    def setting(self) -> Setting:
        parts = {KEYS: self.keys, REVOKED: self.revoked, CONF: self._directives()}
        if not (any(parts.values()) or self.machine.lstat(DIRECTORY)):
            return Setting("ssh")
        files = {path: HEADER + "".join(f"{line}\n" for line in content) for path, content in parts.items()}
        files[DROP_IN] = f"{HEADER}Include {DIRECTORY}/*.conf\n"
        refresh = [Refresh("sshd-check", Command(("sshd", "-t"))), Refresh("sshd", Command(RELOAD))]
        return Setting("ssh", files, refresh=refresh, verify=self._verify)

    def _verify(self) -> None:
        found = sshd.effective(self.machine)
        key_files = found.get("authorizedkeysfile", "").split()
        closed_on_purpose = key_files == ["none"] and "AuthorizedKeysFile none" in lines(self.machine, CONF)
        asks_for_password = "yes" in (
            found.get("passwordauthentication", "yes"),
            found.get("kbdinteractiveauthentication"),
        )
        ignored = (
            (self.keys and KEYS not in key_files and not closed_on_purpose)
            or (self.revoked and found.get("revokedkeys") != REVOKED)
            or (self.key_only and found["permitrootlogin"] == "yes" and asks_for_password)
        )
        if ignored:
            raise ProxmoxError(f"sshd does not follow {DROP_IN}", hint=_INCLUDE)
