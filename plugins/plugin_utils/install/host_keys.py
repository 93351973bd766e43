# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether ssh knows a host key of a machine, in any file and under any name of its connection (ssh_config(5))."""

from __future__ import annotations

import itertools
import os
import shlex
import socket
import subprocess
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from ansible.plugins.connection import ConnectionBase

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

    @classmethod
    def of(cls, plugin: ConnectionBase) -> Connection:
        def option(name: str) -> str:
            try:
                return str(plugin.get_option(name) or "")
            except KeyError:
                # another connection plugin than ssh
                return ""

        host, port = (plugin.get_option(name) for name in ("host", "port"))
        # in the order of the connection plugin, because ssh takes the first value of an option
        arguments = shlex.split(option("ssh_args"))
        if port:
            arguments += ["-o", f"Port={port}"]
        if user := option("remote_user"):
            arguments += ["-o", f'User="{user}"']
        arguments += shlex.split(f"{option('ssh_common_args')} {option('ssh_extra_args')}")
        return cls(str(host), port, option("ssh_executable") or "ssh", arguments)


def evidence(connection: Connection, own_file: str) -> str | None:
    """Return why the machine may have had a system, or None if it is certainly unknown."""
    try:
        settings = read_settings(connection)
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


def list_known(connection: Connection) -> list[str]:
    """Return the lines that ssh has for the machine, under its own names. A job of AWX lacks the user's ssh configuration."""
    settings = read_settings(connection)
    names = list(dict.fromkeys(_names(connection, settings)))
    lines = []
    for file in filter(_exists, dict.fromkeys(_files(settings))):
        for name in names:
            for line in run_program("ssh-keygen", "-F", name, "-f", file).stdout.splitlines():
                words = line.split()
                if line.startswith("@"):
                    # an authority, or a revoked key
                    lines.append(" ".join([words[0], ",".join(names), *words[2:4]]))
                elif len(words) >= 3 and not line.startswith("#"):
                    lines.append(" ".join([",".join(names), *words[1:3]]))
    return list(dict.fromkeys(lines))


def run_program(*words: str) -> subprocess.CompletedProcess[str]:
    try:
        return subprocess.run(
            words, stdin=subprocess.DEVNULL, capture_output=True, errors="replace", check=False, timeout=_SECONDS
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        raise Undecided(f"{words[0]} could not look for its host key: {error}") from error


def read_settings(connection: Connection) -> dict[str, str]:
    """With C(-G), ssh does not connect. A wrapper may lack that option."""
    for program in dict.fromkeys([connection.program, "ssh"]):
        done = run_program(program, "-G", *connection.arguments, "--", connection.host)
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
    done = run_program("ssh-keygen", "-F", name, "-f", file)
    if done.returncode == 0:
        return True
    if done.returncode == _NOT_FOUND and not done.stderr:
        return False
    raise Undecided(f"ssh-keygen could not search {file} for its host key: {' '.join(done.stderr.split())}")


def forget(connection: Connection, settings: Mapping[str, str]) -> None:
    """Remove the keys of a machine from the user's files. ssh-keygen keeps a copy of each file that it changes."""
    for file in filter(_exists, _files({"userknownhostsfile": settings.get("userknownhostsfile", "")})):
        for name in dict.fromkeys(_names(connection, settings)):
            if _has_key(file, name) and (done := run_program("ssh-keygen", "-R", name, "-f", file)).returncode:
                raise Undecided(f"ssh-keygen could not remove the old host key from {file}: {done.stderr.strip()}")


def find_user_file(settings: Mapping[str, str]) -> str:
    """Return the first of the user's files that exists, or else the one that ssh would create."""
    own = {"userknownhostsfile": settings.get("userknownhostsfile", "")}
    return next(filter(_exists, _files(own)), os.path.expanduser(own["userknownhostsfile"].split(" ")[0]))
