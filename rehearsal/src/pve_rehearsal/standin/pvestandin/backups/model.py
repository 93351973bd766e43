"""What backups in directories and on a backup server have in common."""

from __future__ import annotations

import signal
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import IO, Any, Protocol

from ..errors import Failure

Entry = dict[str, Any]
Keep = dict[str, int]
ROOT = "root"
"""The archive of a container's files. Those of a virtual machine are named drive-SLOT."""


@dataclass
class Backup:
    """One that is being taken. `archives` has an open file and the size by name. `stamps` are those of the volumes, by slot."""

    kind: str
    vmid: str
    time: int
    config: str
    firewall: str | None
    compress: str = "0"
    archives: dict[str, tuple[IO[bytes], int]] = field(default_factory=dict)
    stamps: dict[str, str] = field(default_factory=dict)


class Opened(Protocol):
    """One that is being read. `sizes` are those of its archives."""

    kind: str
    config: str
    firewall: str | None
    sizes: dict[str, int]
    stamps: dict[str, str]

    def read(self, archive: str) -> Iterator[bytes]: ...

    def failure(self, archive: str, reason: str) -> Failure:
        """Print the reason as the restoring command does, and return what the task says of that command."""


class Store(Protocol):
    """A storage with backups. `name` is a volume without the storage, as backup/vm/100/2026-11-21T17:00:00Z."""

    def listed(self, vmid: str | None = None) -> list[Entry]: ...

    def owner(self, name: str) -> str | None: ...

    def attributes(self, name: str) -> Entry: ...

    def update(self, name: str, notes: str | None = None, protected: bool | None = None) -> None: ...

    def remove(self, name: str) -> None: ...

    def prune(self, keep: Keep, vmid: str | None, kind: str | None, *, dry: bool) -> list[Entry]: ...

    def save(self, backup: Backup) -> str: ...

    def open(self, name: str) -> Opened: ...

    def config(self, name: str) -> str: ...


class Interrupted(Failure):
    """The task was stopped."""


def interruptible() -> None:
    """A task that is stopped cleans up as after any error. One that is killed does not."""

    def interrupt(*_unused: Any) -> None:
        signal.signal(signal.SIGTERM, signal.SIG_IGN)
        raise Interrupted("interrupted by signal")

    signal.signal(signal.SIGTERM, interrupt)
