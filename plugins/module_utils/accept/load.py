# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Load that stops when corosync suffers, and when the module that watches it dies."""

from __future__ import annotations

import contextlib
import ipaddress
import json
import os
import signal
import socket
import statistics
from collections.abc import Iterator, Sequence
from typing import Any

from ..cluster.membership import read_membership
from ..core.errors import NotInstalled, ProxmoxError
from ..core.wait import Deadline
from ..gate.links import links
from ..machine.commands import Command, Output
from ..machine.machine import Machine
from ..network.ping import Pinger, Target

_TIED = Command(("setpriv", "--pdeathsig", "KILL", "--"), rest="program")
_NOT_FOUND = 127
_PINGS, _ROUND_SECONDS = 5, 0.5
# One slow round may be chance
_STRIKES = 2
# For a program to start and to end
_GRACE_SECONDS = 120


class Suffering(ProxmoxError):
    def __init__(self, why: str) -> None:
        super().__init__(f"The load was stopped, because {why}.", stopped=why)


def address_of(name: str) -> str | None:
    """A link of corosync may have a host name."""
    try:
        return str(ipaddress.ip_address(name))
    except ValueError:
        with contextlib.suppress(socket.gaierror):
            return str(socket.getaddrinfo(name, None)[0][4][0])
    return None


def ping(targets: Sequence[Target], count: int, timeout: float) -> list[float | None]:
    """The median in milliseconds for each, None without an answer."""
    with contextlib.closing(Pinger(timeout)) as pinger:
        return [one["rtt_ms"] and one["rtt_ms"]["median"] for one in pinger.measure(targets, count)]


def _neighbours(machine: Machine) -> Iterator[tuple[Target, int]]:
    """On each link, the nodes before and after this one."""
    conf = read_membership(machine).conf
    if conf is None or machine.hostname not in conf.nodes:
        return
    names = sorted(conf.nodes)
    at = names.index(machine.hostname)
    for peer in sorted({names[at - 1], names[(at + 1) % len(names)]} - {machine.hostname}):
        for number, own in conf.nodes[machine.hostname].links.items():
            source, address = address_of(own), address_of(conf.nodes[peer].links.get(number, ""))
            if source and address:
                yield Target(source, address), number


class Guard:
    """Compares with the links and answers from before the load. A firewall may drop the pings."""

    def __init__(self, machine: Machine, stop_ms: float) -> None:
        self.machine, self.stop_ms = machine, stop_ms
        self.connected = {link for link, up in links(machine).items() if up}
        self.targets = dict(_neighbours(machine))
        answers = ping(list(self.targets), _PINGS, 1.0)
        self.samples: dict[Target, list[float]] = {
            target: [] for target, answer in zip(self.targets, answers, strict=True) if answer is not None
        }
        self._strikes = 0

    def run(self, program: Sequence[object], seconds: float) -> Output:
        """Raises Suffering. The exit code is the caller's to judge."""
        return self.run_all([program], seconds)[0]

    def run_all(self, programs: Sequence[Sequence[object]], seconds: float) -> list[Output]:
        """Run them at the same time."""
        deadline = Deadline(seconds + _GRACE_SECONDS)
        jobs, outputs = [], []
        try:
            for program in programs:
                jobs.append(self.machine.cli.start(_TIED, program=program))
            for program, job in zip(programs, jobs, strict=True):
                while (output := job.wait(_ROUND_SECONDS)) is None:
                    self._look()
                    if not deadline.left:
                        raise ProxmoxError(f"{program[0]} has not ended after {deadline.seconds:g} s.")
                outputs.append(output)
                if output.rc == _NOT_FOUND:
                    raise NotInstalled(f"{program[0]} is not installed on this machine.")
        finally:
            for job in jobs[len(outputs) :]:
                with contextlib.suppress(ProcessLookupError):
                    os.killpg(job.pid, signal.SIGKILL)
        return outputs

    def _look(self) -> None:
        now = links(self.machine) if self.connected else {}
        if lost := sorted(link for link in self.connected if not now.get(link)):
            raise Suffering(f"corosync lost link {lost[0][1]} to the node with ID {lost[0][0]}")
        timeout = max(2 * self.stop_ms / 1000, 0.2)
        slow = []
        for target, answer in zip(self.samples, ping(list(self.samples), _PINGS, timeout), strict=True):
            self.samples[target].append(timeout * 1000 if answer is None else answer)
            if self.samples[target][-1] > self.stop_ms:
                slow.append(target)
        self._strikes = self._strikes + 1 if slow else 0
        if self._strikes >= _STRIKES:
            link = self.targets[slow[0]]
            raise Suffering(f"corosync link {link} took more than {self.stop_ms:g} ms to {slow[0].address}")

    def latencies(self) -> dict[str, float | None]:
        """By link, what nine of ten rounds have stayed below. None if it could not be measured."""
        found: dict[str, float | None] = {}
        for link in sorted(set(self.targets.values())):
            samples = [one for target, some in self.samples.items() if self.targets[target] == link for one in some]
            enough = len(samples) > 1
            found[str(link)] = round(statistics.quantiles(samples, n=10, method="inclusive")[-1], 3) if enough else None
        return found


def last_line(output: Output) -> str:
    return (output.stdout.strip().splitlines() or [f"exit code {output.rc}"])[-1]


def document(output: Output, program: str) -> Any:
    """The JSON in an output that may have warnings around it."""
    text = f"\n{output.stdout}"
    try:
        return json.JSONDecoder().raw_decode(text, text.index("\n{") + 1)[0]
    except ValueError:
        raise ProxmoxError(f"{program}: {last_line(output)}") from None
