"""The containers dns1 and dns2 share an address."""

from __future__ import annotations

import subprocess

from pve_rehearsal.rack.processes import wait_until
from pve_rehearsal.rack.rack import Rack

SHARED = "10.99.0.110"
ADDRESSES = {"dns1": "10.99.0.120", "dns2": "10.99.0.121"}


def ssh(address: str, command: str) -> str:
    """Nothing, if no one answers."""
    words = Rack.find().ssh_command(address, [command])
    words[1:1] = ["-oConnectTimeout=3"]
    return subprocess.run(words, capture_output=True, text=True, check=False, timeout=60).stdout.strip()


def test_the_other_guest_takes_over() -> None:
    first = ssh(SHARED, "hostname")
    (other,) = ADDRESSES.keys() - {first}
    ssh(ADDRESSES[first], "systemctl stop keepalived")
    try:
        wait_until(lambda: ssh(SHARED, "hostname") == other, 30, f"{SHARED} to move to {other}")
    finally:
        ssh(ADDRESSES[first], "systemctl start keepalived")
