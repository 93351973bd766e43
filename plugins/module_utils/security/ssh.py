# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Who logs in as root (sshd_config(5)).

The file of Proxmox VE, /etc/pve/priv/authorized_keys, is left alone: the nodes log in to each other with it. Ours is on
each machine, so it also works while /etc/pve does not. Everything that can lock somebody out is in one directory.
"""

from __future__ import annotations

import posixpath
from collections.abc import Iterable, Iterator
from functools import cached_property
from itertools import takewhile

from ..cluster.membership import parse_json
from ..core.errors import InputError, ProxmoxError
from ..machine.commands import Command
from ..machine.configuration import HEADER, Refresh, Setting
from ..machine.machine import Machine
from . import sshd
from .keys import public_key
from .options import SecurityOptions

DIRECTORY = "/etc/ssh/baremetal-proxmox"
CONF, KEYS, REVOKED = (f"{DIRECTORY}/{name}" for name in ("sshd.conf", "authorized_keys", "revoked_keys"))
# For root alone: the revoked keys, and those that have left KEYS while another file still has them
WITHDRAWN = f"{DIRECTORY}/withdrawn_keys"
_DROPPED = " withdrawn"
# The first value counts, so this one wins over the line that Proxmox VE writes into sshd_config
DROP_IN = "/etc/ssh/sshd_config.d/00-baremetal-proxmox.conf"
_INCLUDE = f"Put 'Include /etc/ssh/sshd_config.d/*.conf' at the top of {sshd.MAIN}."
_MOVE = f"Move that block to the end of {sshd.MAIN}."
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


def _list_keys(key_lines: Iterable[str]) -> set[str]:
    return set(filter(None, map(public_key, key_lines)))


def _with_own_keys(files: str) -> str:
    others = [path for path in files.split() if path not in (KEYS, "none")]
    return f"AuthorizedKeysFile {' '.join([KEYS, *others])}"


class Logins:
    """An option that is not set stays as it is."""

    def __init__(self, machine: Machine, options: SecurityOptions) -> None:
        self.machine = machine
        keys, revoked, hardening = options.ssh_keys, options.revoked_ssh_keys, options.hardening
        self.keys = lines(machine, KEYS) if keys is None else [line.strip() for line in keys]
        self._dropped = _list_keys(lines(machine, KEYS)) - _list_keys(self.keys)
        if not options.exclusive:
            self.keys += [line for line in lines(machine, KEYS) if public_key(line) in self._dropped]
            self._dropped = set()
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

    @cached_property
    def _withdrawn(self) -> list[str]:
        """The installer also gives root the controller's keys, in a file that the nodes share."""
        keys = _list_keys(line for line in lines(self.machine, WITHDRAWN) if line.endswith(_DROPPED))
        keys.update(filter(self._is_authorized_elsewhere, self._dropped))
        if keys and self.machine.has_proxmox:
            keys.difference_update(key for _node, key in self._of_nodes())
        return sorted(keys - _list_keys(self.keys))

    def _is_authorized_elsewhere(self, key: str) -> bool:
        """A command, and a link into /etc/pve while that is not mounted, may have any key."""
        if self._now.get("authorizedkeyscommand", "none") != "none":
            return True
        names = set(self._now["authorizedkeysfile"].split())
        names.update(
            name for line in self._for_root if line.keyword == "authorizedkeysfile" for name in line.arguments.split()
        )
        for name in names - {KEYS, "none"}:
            path = posixpath.join("/root", name.replace("%h", "/root").replace("%u", "root").replace("%U", "0"))
            is_dangling = self.machine.read(path) is None and self.machine.lstat(path) is not None
            if is_dangling or key in _list_keys(lines(self.machine, path)):
                return True
        return False

    def require_safe(self) -> None:
        for node, key in self._of_nodes() if self.revoked and self.machine.has_proxmox else ():
            if key in self.revoked:
                raise InputError(
                    f"revoked_ssh_keys: has the key of the node {node}, without which no guest can migrate."
                    " Nothing was changed."
                )
        if self.revoked and (other := self._now.get("revokedkeys", "none")) not in ("none", REVOKED, WITHDRAWN):
            raise InputError(f"revoked_ssh_keys: sshd already has the list {other}. Nothing was changed.")

    def list_defeats(self) -> Iterator[str]:
        """Name the connections for which the rest of sshd's configuration would let in what ours keeps out."""
        if not (self.keys or self.revoked or self.key_only or self._withdrawn):
            return
        if self._configured and all(line.path != DROP_IN for line in self._configured):
            yield f"sshd does not read {DROP_IN}, so PermitRootLogin and the keys would stay as they are. {_INCLUDE}"
        for line in self._configured:
            if line.path == DROP_IN and line.criteria:
                yield f"sshd reads {DROP_IN} only for 'Match {line.condition}'. {_INCLUDE}"
            if line.keyword == "revokedkeys" and line.value not in (REVOKED, WITHDRAWN):
                yield from self._describe_other_list(line)
        if self._against_passwords() == _NO_PASSWORDS:
            for line in self._overriding(*_PASSWORD_METHODS):
                if line.value == "yes":
                    yield f"hardening: root's password may still work under {line.place}. {_MOVE}"

    def _describe_other_list(self, line: sshd.Directive) -> Iterator[str]:
        if self.revoked and line.in_block:
            yield f"revoked_ssh_keys: they would still log in under {line.place}. Remove its RevokedKeys."
        elif self.revoked and line.value != "none":
            yield f"revoked_ssh_keys: sshd reads one list, and so would ignore RevokedKeys in {line.place}."
        elif self._withdrawn and (line.value != "none" or line in self._overriding("revokedkeys")):
            yield (
                f"ssh_keys: root's other key files have a key that is no longer listed, and sshd already has RevokedKeys in"
                f" {line.place}. Delete the key from these files."
            )

    def warnings(self) -> Iterator[str]:
        for line in self._overriding("authorizedkeysfile") if self.keys else ():
            if KEYS not in line.arguments:
                yield f"ssh_keys: they cannot log in under {line.place}, which has other key files. {_MOVE}"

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
        if self._withdrawn:
            for_root.append(f"RevokedKeys {WITHDRAWN}")
        for_root += self._against_passwords()
        if for_root:
            found += ["Match User root", *for_root]
        return found

    def setting(self) -> Setting:
        parts = {KEYS: self.keys, REVOKED: self.revoked, CONF: self._directives()}
        if self._withdrawn or self.machine.lstat(WITHDRAWN):
            parts[WITHDRAWN] = [*self.revoked, *(f"{key}{_DROPPED}" for key in self._withdrawn)]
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
        revocations = WITHDRAWN if self._withdrawn else REVOKED
        ignored = (
            (self.keys and KEYS not in key_files and not closed_on_purpose)
            or ((self.revoked or self._withdrawn) and found.get("revokedkeys") != revocations)
            or (self.key_only and found["permitrootlogin"] == "yes" and asks_for_password)
        )
        if ignored:
            raise ProxmoxError(f"sshd does not follow {DROP_IN}", hint=_INCLUDE)
