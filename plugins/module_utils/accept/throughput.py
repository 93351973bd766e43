# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Throughput between two nodes, with iperf3."""

from __future__ import annotations

import os
import re
from collections.abc import Mapping, Sequence
from typing import Any

from ..core.errors import NotInstalled, ProxmoxError
from ..core.wait import Deadline
from ..machine.commands import Command
from ..machine.machine import Machine
from . import units
from .load import Guard, document

# A bond puts each stream on one member
STREAMS = 8
# From this release on, each stream has a thread (RELNOTES.md of iperf)
_THREADED = (3, 16)
_LISTENING = Command(("ss", "--no-header", "--numeric", "--listening", "--tcp"))


def _endpoint(address: str, port: int) -> str:
    return f"[{address}]:{port}" if ":" in address else f"{address}:{port}"


def serve(machine: Machine, address: str, ports: Sequence[int], seconds: int) -> None:
    """For one test, with a process on each port."""
    if not machine.packages(["iperf3"])["iperf3"]:
        raise NotInstalled("iperf3 is not installed on this machine.")
    name = f"iperf-{re.sub(r'[^0-9a-f]', '-', address)}-port"
    units.stop(machine, name)
    for number, port in enumerate(ports):
        _serve(machine, f"{name}-{port}" if number else name, address, port, seconds)


def _serve(machine: Machine, name: str, address: str, port: int, seconds: int) -> None:
    def listens(*addresses: str) -> bool:
        found = machine.cli.run(_LISTENING).stdout.split()
        return any(_endpoint(one, port) in found for one in addresses)

    if listens(address, "*", "::" if ":" in address else "0.0.0.0"):
        raise ProxmoxError(f"{_endpoint(address, port)} is in use.")
    units.serve(machine, name, ["iperf3", "--server", "--one-off", "--bind", address, "--port", str(port)], seconds)
    Deadline(30).until(f"iperf3 to listen on {_endpoint(address, port)}", lambda: (listens(address), None))


def measure(guard: Guard, source: str, address: str, ports: Sequence[int], seconds: int, mbit: float) -> dict[str, Any]:
    """Mbit/s as the receiver has counted them. C(mbit): the most to send, 0 for no limit."""
    streams, programs = STREAMS // len(ports), []
    for port in ports:
        ends = ["--client", address, "--bind", source, "--port", port, "--connect-timeout", 10_000]
        pace = ["--parallel", streams, "--bitrate", round(mbit * 1e6 / STREAMS)]
        programs.append(["iperf3", *ends, *pace, "--time", seconds, "--json"])
    answers = []
    for port, output in zip(ports, guard.run_all(programs, seconds), strict=True):
        answer = document(output, "iperf3")
        if "error" in answer:
            raise ProxmoxError(f"iperf3 to {_endpoint(address, port)}: {answer['error']}.")
        answers.append(answer)
    received = sum(one["end"]["sum_received"]["bits_per_second"] for one in answers)
    return {
        "mbit": round(received / 1e6, 1),
        "cpu": max(_cpu(one, streams) for one in answers),
        "retransmitted": _retransmitted(answers),
        "corosync": guard.latencies(),
    }


def _cpu(answer: Mapping[str, Any], streams: int) -> float:
    """Return the busier end's load in percent of what its threads can use. iperf3 counts 100 for each processor."""
    used = answer["end"].get("cpu_utilization_percent", {})
    version = re.search(r"(\d+)\.(\d+)", answer.get("start", {}).get("version", ""))
    threads = 1
    if version and (int(version[1]), int(version[2])) >= _THREADED:
        threads = min(streams, os.cpu_count() or 1)
    return round(float(max(used.get("host_total", 0), used.get("remote_total", 0))) / threads, 1)


def _retransmitted(answers: Sequence[Mapping[str, Any]]) -> float | None:
    again = total = 0
    for answer in answers:
        sent, segment = answer["end"].get("sum_sent", {}), answer.get("start", {}).get("tcp_mss_default")
        if not (segment and sent.get("bytes") and "retransmits" in sent):
            return None
        again += sent["retransmits"] * segment
        total += sent["bytes"]
    return round(again / (total + again), 5)
