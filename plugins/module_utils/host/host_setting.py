# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What each setting of a machine has to offer."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Iterable, Mapping
from typing import ClassVar, NamedTuple

from ..machine.configuration import Context, Setting
from ..machine.machine import Machine
from .options import HostOptions


class ByHand(NamedTuple):
    """Where administrators keep a setting for which the role has a file of its own: files below /etc, and how lines start."""

    files: tuple[str, ...]
    start: str


class HostSetting(ABC):
    """C(packages): the Debian package that an option requires. C(by_hand): by option, what cannot be gathered."""

    packages: ClassVar[Mapping[str, str]] = {}
    by_hand: ClassVar[Mapping[str, ByHand]] = {}

    @abstractmethod
    def plan(self, options: HostOptions, on: Context) -> Iterable[Setting]:
        """Yield nothing if its options are not set."""

    @abstractmethod
    def gather(self, machine: Machine) -> HostOptions:
        """Return its options as the files have them."""


def read_lines(machine: Machine, path: str) -> list[str]:
    """Return the lines of a file without its comments."""
    lines = (line.strip() for line in (machine.read(path) or "").splitlines())
    return [line for line in lines if line and not line.startswith(("#", "//"))]
