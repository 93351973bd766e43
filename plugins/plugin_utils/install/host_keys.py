# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether ssh knows a host key of a machine, in any file and under any name of its connection (ssh_config(5))."""

from __future__ import annotations

import itertools
import os
import socket
import subprocess
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

_SECONDS = 30
_NOT_FOUND = 1


class Undecided(Exception):
    """The machine may be known."""


@dataclass(frozen=True)
class Connection:
    """C(arguments): those that ssh gets before the host."""

    host: str
    port: int | None
    program: str
    arguments: Sequence[str]


def evidence(connection: Connection, own_file: str) -> str | None:
    """Return why the machine may have had a system, or None if it is certainly unknown."""
    try:
        settings = _settings(connection)
        names = dict.fromkeys(_names(connection, settings))
        for file in filter(_exists, dict.fromkeys([own_file, *_files(settings)])):
            for name in names:
                if _has_key(file, name):
                    return f"{file} has an SSH host key of {name}"
    except Undecided as error:
        return str(error)
    if settings.get("knownhostscommand", "none") != "none":
        return "the KnownHostsCommand of ssh may know its host key"
    return None


def _run(*words: str) -> subprocess.CompletedProcess[str]:
    try:
        return subprocess.run(
            words, stdin=subprocess.DEVNULL, capture_output=True, errors="replace", check=False, timeout=_SECONDS
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        raise Undecided(f"{words[0]} could not look for its host key: {error}") from error


def _settings(connection: Connection) -> dict[str, str]:
    """With C(-G), ssh does not connect. A wrapper may lack that option."""
    for program in dict.fromkeys([connection.program, "ssh"]):
        done = _run(program, "-G", *connection.arguments, "--", connection.host)
        settings = dict(line.partition(" ")[::2] for line in done.stdout.splitlines())
        if done.returncode == 0 and "hostname" in settings:
            return settings
    raise Undecided(f"'ssh -G' does not list the files with host keys: {done.stderr.strip()}")


def _names(connection: Connection, settings: Mapping[str, str]) -> Iterator[str]:
    """On another port than 22, ssh also accepts a key that is stored without the port."""
    if alias := settings.get("hostkeyalias"):
        yield alias
    hosts = [connection.host, settings["hostname"]]
    if settings.get("checkhostip") == "yes":
        hosts += _addresses(settings["hostname"])
    ports = {settings["port"], str(connection.port or 22)} - {"22"}
    for host in hosts:
        yield from (f"[{host}]:{port}" for port in sorted(ports))
        yield host


def _addresses(name: str) -> list[str]:
    try:
        return [str(found[4][0]) for found in socket.getaddrinfo(name, None)]
    except socket.gaierror:
        # only a jump host resolves it
        return []


def _files(settings: Mapping[str, str]) -> Iterator[str]:
    """ssh prints the paths without quotes, so any run of words may be one path."""
    for option in ("userknownhostsfile", "globalknownhostsfile"):
        words = settings.get(option, "").split(" ")
        for start, end in itertools.combinations(range(len(words) + 1), 2):
            path = os.path.expanduser(" ".join(words[start:end]))
            is_fragment = len(words) > 1 and os.path.isdir(path)
            if not is_fragment:
                yield path


def _exists(file: str) -> bool:
    """Raises C(Undecided) for a file that cannot be read, for which ssh-keygen may answer that it has no such key."""
    try:
        with open(file, "rb") as stream:
            stream.read()
    except OSError as error:
        if isinstance(error, (FileNotFoundError, NotADirectoryError)) and not os.path.islink(file):
            return False
        raise Undecided(f"{file} may have its SSH host key, but cannot be read ({error.strerror})") from error
    return True


def _has_key(file: str, name: str) -> bool:
    done = _run("ssh-keygen", "-F", name, "-f", file)
    if done.returncode == 0:
        return True
    if done.returncode == _NOT_FOUND and not done.stderr:
        return False
    raise Undecided(f"ssh-keygen could not search {file} for its host key: {' '.join(done.stderr.split())}")
