# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads the configuration of sshd (sshd_config(5); servconf.c of OpenSSH).

C(sshd -T) answers for one connection, so only the files tell what Match blocks do to the others. The first value in a block
that matches counts, and otherwise the first one outside of all blocks.
"""

from __future__ import annotations

import contextlib
import fnmatch
import posixpath
import re
import shlex
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from ..core.errors import CliError, NotInstalled
from ..machine.commands import Command
from ..machine.machine import Machine

MAIN = "/etc/ssh/sshd_config"
# sshd fails if a Match block asks for a property that the connection lacks
_EFFECTIVE = Command(("sshd", "-T", "-C", "user=root,host=localhost,addr=127.0.0.1,laddr=127.0.0.1,lport=22"))
_SOCKET = Command(("systemctl", "show", "--property=ActiveState,Listen", "--"), rest="units")
_LINE = re.compile(r"\s*(\w+)[\s=]+(.*?)(?:\s+#.*)?\s*")
_DEEPEST_INCLUDE = 16

Criteria = tuple[tuple[str, str], ...]


@dataclass(frozen=True)
class Directive:
    """One line. C(keyword) is in lower case. C(criteria) are those of its Match blocks, and None outside of any."""

    path: str
    keyword: str
    arguments: str
    criteria: Criteria | None

    @property
    def value(self) -> str:
        return self.arguments.strip("\"'").lower()

    @property
    def in_block(self) -> bool:
        return self.criteria is not None

    @property
    def condition(self) -> str:
        return " ".join(f"{name} {patterns}" for name, patterns in self.criteria or ()) or "all"

    @property
    def place(self) -> str:
        return f"'Match {self.condition}' in {self.path}" if self.in_block else self.path

    @property
    def depends_on_connection(self) -> bool:
        return any(name.lower() not in ("user", "group") for name, _patterns in self.criteria or ())


def effective(machine: Machine) -> dict[str, str]:
    """Return the settings for a login of root from the machine itself."""
    pairs = (line.partition(" ") for line in _dump(machine).splitlines())
    return {name.lower(): value for name, _blank, value in pairs}


def ports(machine: Machine) -> list[int]:
    """Return the ports of sshd, with those on which systemd listens for it."""
    found = re.findall(r"^(?:port |listenaddress \S+:)(\d+)\b", _dump(machine), re.MULTILINE | re.IGNORECASE)
    with contextlib.suppress(CliError, NotInstalled):
        socket = machine.cli.run(_SOCKET, units=["ssh.socket"]).stdout
        if "ActiveState=active" in socket:
            found += re.findall(r"^Listen=\S+:(\d+) \(Stream\)", socket, re.MULTILINE)
    return sorted(set(map(int, found)))


def _dump(machine: Machine) -> str:
    machine.path("/run/sshd").mkdir(exist_ok=True)
    return machine.cli.run(_EFFECTIVE).stdout


def directives(machine: Machine, own: str) -> list[Directive]:
    """Return all lines in sshd's order. One empty line stands for the file C(own), even before it exists."""

    def read(path: str, outer: Criteria | None, depth: int) -> Iterator[Directive]:
        if path == own:
            yield Directive(path, "", "", outer)
            return
        criteria = outer
        for keyword, arguments in _lines(machine.read(path) or ""):
            if keyword == "match":
                criteria = (outer or ()) + _criteria(arguments)
            elif keyword == "include" and depth < _DEEPEST_INCLUDE:
                for included in _included(machine, arguments, own):
                    yield from read(included, criteria, depth + 1)
            else:
                yield Directive(path, keyword, arguments, criteria)

    return list(read(MAIN, None, 0))


def _lines(text: str) -> Iterator[tuple[str, str]]:
    for line in text.splitlines():
        if found := _LINE.fullmatch(line):
            yield found[1].lower(), found[2]


def _criteria(arguments: str) -> Criteria:
    # root is never an invalid user
    arguments = re.sub(r"(?i)(?<!\S)invalid-user(?!\S)", "User !root", arguments)
    return tuple(re.findall(r'(\w+)[\s=]+("[^"]*"|\S+)', arguments))


def _included(machine: Machine, arguments: str, own: str) -> Iterator[str]:
    try:
        patterns = shlex.split(arguments)
    except ValueError:
        # sshd reports the open quote
        return
    for written in patterns:
        pattern = posixpath.join("/etc/ssh", written)
        paths = set(fnmatch.filter([own], pattern))
        for file in machine.root.glob(pattern.lstrip("/")):
            hidden = file.name.startswith(".") and "/." not in pattern
            if file.is_file() and not hidden:
                paths.add(f"/{file.relative_to(machine.root)}")
        yield from sorted(paths)


def for_root(machine: Machine, lines: Sequence[Directive]) -> Iterator[Directive]:
    """Leave out the blocks for other users and groups."""
    groups = re.findall(r"^([^:\n]+):.*[:,]root(?:,.*)?$", machine.read("/etc/group") or "", re.MULTILINE)
    names = {"user": ["root"], "group": ["root", *groups]}
    for line in lines:
        for name, patterns in line.criteria or ():
            if name.lower() in names and not _matches(names[name.lower()], patterns):
                break
        else:
            yield line


def _matches(names: Sequence[str], patterns: str) -> bool:
    matched = False
    for pattern in patterns.strip("\"'").split(","):
        if fnmatch.filter(names, pattern.removeprefix("!")):
            if pattern.startswith("!"):
                return False
            matched = True
    return matched


def deciding(lines: Sequence[Directive], keyword: str) -> list[Directive]:
    """Return those of one user's lines that decide a setting for some connection, the strongest first."""
    found = []
    for line in sorted(lines, key=lambda one: not one.in_block):
        if line.keyword == keyword:
            found.append(line)
            if not line.depends_on_connection:
                break
    return found
