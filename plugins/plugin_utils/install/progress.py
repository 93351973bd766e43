# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Follows the installations through the files of the answer server, and says what is missing."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ..common import repeats
from .images import PRODUCTS
from .server import Machines

REMINDER_SECONDS = 120


@dataclass
class Progress:
    waiting: list[str] = field(default_factory=list)
    installing: list[str] = field(default_factory=list)
    installed: list[str] = field(default_factory=list)

    def __str__(self) -> str:
        parts = {"Installed": self.installed, "Installing": self.installing, "Still waiting for": self.waiting}
        return " ".join(f"{title}: {', '.join(hosts)}." for title, hosts in parts.items() if hosts)


@dataclass(frozen=True)
class Limits:
    """The seconds that a machine has for asking for its answer, and then for its report."""

    boot: float
    installation: float


def read(directory: Path, hosts: Sequence[str]) -> Progress:
    found = Progress()
    for host in repeats.in_order(hosts):
        if (directory / f"{host}.report").exists():
            found.installed.append(host)
        elif (directory / f"{host}.asked").exists():
            found.installing.append(host)
        else:
            found.waiting.append(host)
    return found


class Watch:
    """C(attended): machines that somebody starts. One stick takes them in turn, so each move renews the C(patience) for all.

    C(booted): those that a BMC has started.
    """

    def __init__(
        self,
        directory: Path,
        attended: Sequence[str],
        patience: float,
        booted: Mapping[str, Limits],
        say: Callable[[str], None],
    ) -> None:
        self.directory, self.machines, self.say = directory, Machines(directory), say
        self.attended, self.patience, self.booted = attended, patience, booted
        self.hosts = [*attended, *booted]
        self.moved = dict.fromkeys(self.hosts, time.monotonic())
        self.summary = Progress()
        self.strangers: set[str] = set()
        self.installing: set[str] = set()
        self.failed: set[str] = set()

    def follow(self) -> Progress:
        """Until each machine has reported or failed. One that is late fails here."""
        reminded = time.monotonic()
        while True:
            now = read(self.directory, self.hosts)
            self._say_changes(now)
            for host in (*now.waiting, *now.installing):
                if not self.machines.failure(host) and self._seconds_left(host, now) <= 0:
                    self.machines.fail(host, self._too_late(host, now))
            failures = {host: self.machines.failure(host) for host in (*now.waiting, *now.installing)}
            if all(failures.values()):
                return now
            # the task of such a host only fails after this wait
            for host in (host for host, cause in failures.items() if cause and host not in self.failed):
                self.say(f"{host} has failed: {failures[host]}")
                self.failed.add(host)
            if time.monotonic() - reminded >= REMINDER_SECONDS:
                for host in (host for host, cause in failures.items() if not cause):
                    self.say(self._reminder(host, now))
                reminded = time.monotonic()
            time.sleep(0.5)

    def _say_changes(self, now: Progress) -> None:
        for line in sorted(_strangers(self.directory) - self.strangers):
            self.say(f"No installation is waiting for the machine with {line}.")
            self.strangers.add(line)
        for host in now.installing:
            if host in self.booted and host not in self.installing and not self.machines.failure(host):
                self.say(f"{host} has its answer file, and is being installed.")
                self.installing.add(host)
                self.moved[host] = time.monotonic()
        alive = [host for host in self.attended if host in now.installed or not self.machines.failure(host)]
        summary = Progress(*([host for host in hosts if host in alive] for hosts in vars(now).values()))
        if summary != self.summary:
            if alive:
                self.say(str(summary))
            self.summary = summary
            self.moved |= dict.fromkeys(self.attended, time.monotonic())

    def _limit(self, host: str, now: Progress) -> float:
        if host not in self.booted:
            return self.patience
        return self.booted[host].boot if host in now.waiting else self.booted[host].installation

    def _seconds_left(self, host: str, now: Progress) -> float:
        return self.moved[host] + self._limit(host, now) - time.monotonic()

    def _offer(self, host: str) -> Mapping[str, Any]:
        return dict(self.machines).get(host, {})

    def _too_late(self, host: str, now: Progress) -> str:
        within = f"within {self._limit(host, now):g} s"
        if host in now.installing:
            return (
                f"the installation has not ended {within}. The console shows where it stopped, for example because"
                " the machine lacks a disk of pve_install_disks."
            )
        offer = self._offer(host)
        network = f" in VLAN {offer['vlan']} (pve_install_dhcp_vlan)" if offer.get("vlan") else " without a VLAN tag"
        sentences = (
            f"the installer has not asked for its answer file {within}.",
            self._last_seen(host),
            f"The console shows whether the machine has booted the image, got an address by DHCP{network}, and reaches",
            f"{offer.get('url', 'the controller')}.",
            *offer.get("silent_causes", ()),
            f"Machines with other serial numbers or MAC addresses are in {self.directory}/strangers.",
        )
        return " ".join(sentences)

    def _reminder(self, host: str, now: Progress) -> str:
        missing = "the installer's request for its answer file" if host in now.waiting else "the installer's report"
        left = _duration(self._seconds_left(host, now))
        return f"{host}: waiting up to {left} more for {missing}. {self._last_seen(host)}"

    def _last_seen(self, host: str) -> str:
        offer = self._offer(host)
        with contextlib.suppress(FileNotFoundError):
            file = self.directory / f"{host}.seen"
            return f"Last seen {_age(file)} ago: {file.read_text()}."
        with contextlib.suppress(FileNotFoundError):
            if offer.get("method") == "media":
                # the BMCs share one URL
                file = self.directory / f"{PRODUCTS[offer['product']].image}.read"
                return f"Nothing was seen of it, but a BMC last read the image {_age(file)} ago."
        return "Nothing was seen of it."


def _age(file: Path) -> str:
    return _duration(time.time() - file.stat().st_mtime)


def _duration(seconds: float) -> str:
    return f"{round(seconds / 60)} min" if seconds >= 90 else f"{max(0, round(seconds))} s"


def _strangers(directory: Path) -> set[str]:
    file = directory / "strangers"
    return set(file.read_text().splitlines()) if file.exists() else set()
