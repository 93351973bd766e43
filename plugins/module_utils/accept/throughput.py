# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Throughput between two nodes, with iperf3."""

from __future__ import annotations

import re
from typing import Any

from ..core.errors import NotInstalled, ProxmoxError
from ..core.wait import Deadline
from ..node.commands import Command
from ..node.machine import Machine
from . import units
from .load import Guard, document

# A bond puts each stream on one member
STREAMS = 8
_LISTENING = Command(("ss", "--no-header", "--numeric", "--listening", "--tcp"))


def _endpoint(address: str, port: int) -> str:
    return f"[{address}]:{port}" if ":" in address else f"{address}:{port}"


def serve(machine: Machine, address: str, port: int, seconds: int) -> None:
    """For one test."""
    if not machine.packages(["iperf3"])["iperf3"]:
        raise NotInstalled("iperf3 is not installed on this machine.")
    name = f"iperf-{re.sub(r'[^0-9a-f]', '-', address)}-port"
    units.stop(machine, name)

    def listens(*addresses: str) -> bool:
        found = machine.cli.run(_LISTENING).stdout.split()
        return any(_endpoint(one, port) in found for one in addresses)

    if listens(address, "*", "::" if ":" in address else "0.0.0.0"):
        raise ProxmoxError(f"{_endpoint(address, port)} is in use.")
    units.serve(machine, name, ["iperf3", "--server", "--one-off", "--bind", address, "--port", str(port)], seconds)
    Deadline(30).until(f"iperf3 to listen on {_endpoint(address, port)}", lambda: (listens(address), None))


def measure(guard: Guard, source: str, address: str, port: int, seconds: int, mbit: float) -> dict[str, Any]:
    """Mbit/s as the receiver has counted them. C(mbit): the most to send, 0 for no limit."""
    ends = ["--client", address, "--bind", source, "--port", port, "--connect-timeout", 10_000]
    streams = ["--parallel", STREAMS, "--bitrate", round(mbit * 1e6 / STREAMS)]
    output = guard.run(["iperf3", *ends, *streams, "--time", seconds, "--json"], seconds)
    answer = document(output, "iperf3")
    if "error" in answer:
        raise ProxmoxError(f"iperf3 to {_endpoint(address, port)}: {answer['error']}.")
    return {"mbit": round(answer["end"]["sum_received"]["bits_per_second"] / 1e6, 1), "corosync": guard.latencies()}
