# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Commands as argument tables. They run without a shell, in the C locale, and get secrets on stdin only."""

from __future__ import annotations

import contextlib
import dataclasses
import subprocess
import tempfile
from collections.abc import Callable, Mapping, Sequence
from typing import Any, BinaryIO

from ..core.errors import CliError, NotInstalled, Timeout

# Proxmox's Perl tools use PATH as it is, and refuse to run in /etc/pve
ENVIRONMENT = {
    "LC_ALL": "C",
    "PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
    "HOME": "/root",
    "TERM": "dumb",
}

Format = Callable[[Any], Sequence[str]]


def value(name: str) -> Format:
    """C(--name VALUE)."""
    return lambda given: [name, str(given)]


def flag(name: str) -> Format:
    """C(--name 1) for true, nothing for false, as Proxmox's option parser expects."""
    return lambda given: [name, "1"] if given else []


def each(name: str) -> Format:
    """C(--nameKEY VALUE) for each entry of a mapping, sorted by key."""
    return lambda given: [word for key in sorted(given) for word in (f"{name}{key}", str(given[key]))]


@dataclasses.dataclass(frozen=True)
class Command:
    """A command line. C(positional) arguments come first and are required. C(options) that are None are omitted."""

    words: tuple[str, ...]
    positional: tuple[str, ...] = ()
    options: Mapping[str, Format] = dataclasses.field(default_factory=dict)
    rest: str | None = None
    ok: tuple[int, ...] = (0,)

    def __post_init__(self) -> None:
        twice = set(self.positional) & set(self.options)
        if not self.words or twice:
            raise ValueError(f"contradictory command table {self.words}: {sorted(twice)}")

    def argv(self, given: Mapping[str, Any]) -> list[str]:
        known = {*self.positional, *self.options, *([self.rest] if self.rest else [])}
        if set(given) - known or set(self.positional) - set(given):
            raise TypeError(f"{' '.join(self.words)} takes {sorted(known)}, not {sorted(given)}")
        words = [*self.words, *(str(given[name]) for name in self.positional)]
        for name, format_ in self.options.items():
            if given.get(name) is not None:
                words += format_(given[name])
        return words + [str(word) for word in given.get(self.rest or "", ())]


PVECM_CREATE = Command(
    ("pvecm", "create"),
    ("name",),
    {"links": each("--link"), "nodeid": value("--nodeid"), "votes": value("--votes")},
)
# without a terminal, the password or ticket is read from the first line of stdin (PVE::PTY)
PVECM_ADD = Command(
    ("pvecm", "add"),
    ("peer",),
    {
        "fingerprint": value("--fingerprint"),
        "links": each("--link"),
        "nodeid": value("--nodeid"),
        "votes": value("--votes"),
        "force": flag("--force"),
        "use_ssh": flag("--use_ssh"),
    },
)
PVECM_UPDATECERTS = Command(("pvecm", "updatecerts"), (), {"force": flag("--force")})
# both read PEM from stdin
OPENSSL_X509 = Command(
    (
        "openssl",
        "x509",
        "-noout",
        "-pubkey",
        "-subject",
        "-issuer",
        "-dates",
        "-nameopt",
        "compat",
        "-ext",
        "subjectAltName",
    ),
    ok=(0, 1),
)
OPENSSL_PKEY = Command(("openssl", "pkey", "-pubout", "-passin", "pass:"), ok=(0, 1))
SYSTEMCTL = Command(("systemctl",), ("verb",), rest="units")
SYSTEMCTL_SHOW = Command(
    ("systemctl", "show", "--property=Id,Names,LoadState,ActiveState,UnitFileState", "--"), rest="units"
)
IP_ADDRESS = Command(("ip", "-json", "-details", "address", "show"))
DPKG_QUERY = Command(
    ("dpkg-query", "--show", "--showformat", "${Package}\t${Version}\t${db:Status-Status}\n"),
    rest="packages",
    ok=(0, 1),
)
PVEVERSION = Command(("pveversion",))
# 1: corosync is not running; 2: it has no quorum
QUORUMTOOL = Command(("corosync-quorumtool", "-s"), ok=(0, 1, 2))
CFGTOOL = Command(("corosync-cfgtool", "-s"), ok=(0, 1))
PEER_READ = Command(("ssh", "-o", "BatchMode=yes", "-l", "root"), ("peer",), rest="remote")


@dataclasses.dataclass(frozen=True)
class Output:
    argv: list[str]
    rc: int
    stdout: str
    stderr: str = ""


class Job:
    """A command that survives this process: it has its own session, and writes to a file instead of a pipe.

    With a pipe, SIGPIPE could kill pvecm between two steps of a join.
    """

    def __init__(self, argv: list[str], process: subprocess.Popen[bytes], log: BinaryIO) -> None:
        self.argv = argv
        self.pid = process.pid
        self._process = process
        self._log = log

    def output(self) -> str:
        self._log.seek(0)
        return self._log.read().decode(errors="replace")

    def wait(self, seconds: float) -> Output | None:
        """Its output, or None if it is still running after C(seconds)."""
        try:
            rc = self._process.wait(seconds)
        except subprocess.TimeoutExpired:
            return None
        return Output(self.argv, rc, self.output())


class Cli:
    def run(self, command: Command, *, timeout: float = 60, secret: str | None = None, **given: Any) -> Output:
        """The output of a command that reads C(secret) from stdin. Raises CliError for any exit code not in C(command.ok)."""
        argv = command.argv(given)
        process = _spawn(argv, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        try:
            stdout, stderr = process.communicate(b"" if secret is None else secret.encode(), timeout)
        except subprocess.TimeoutExpired as error:
            # without waiting, unlike subprocess.run: a process on a hung file system does not end
            process.kill()
            overdue = Timeout(f"'{' '.join(argv)}' to finish", timeout)
            overdue.pid = process.pid
            raise overdue from error
        output = Output(argv, process.returncode, stdout.decode(errors="replace"), stderr.decode(errors="replace"))
        if output.rc not in command.ok:
            raise CliError(argv, output.rc, output.stdout, output.stderr)
        return output

    def start(self, command: Command, *, secret: str | None = None, keep: Sequence[int] = (), **given: Any) -> Job:
        """Starts a long-running command. C(secret) is the first line on stdin, C(keep) are inherited file descriptors."""
        argv = command.argv(given)
        log = tempfile.TemporaryFile()  # noqa: SIM115 -- the job keeps it open
        process = _spawn(argv, stdout=log, stderr=subprocess.STDOUT, start_new_session=True, pass_fds=tuple(keep))
        if process.stdin is None:
            raise TypeError("a started command has a stdin")
        # if the command has already exited, its own error says more than a broken pipe
        with contextlib.suppress(BrokenPipeError), process.stdin as stdin:
            if secret is not None:
                stdin.write(secret.encode() + b"\n")
        return Job(argv, process, log)


def _spawn(argv: list[str], **options: Any) -> subprocess.Popen[bytes]:
    try:
        return subprocess.Popen(argv, env=ENVIRONMENT, cwd="/", stdin=subprocess.PIPE, **options)
    except FileNotFoundError as error:
        raise NotInstalled(f"{argv[0]} is not installed on this machine.") from error
