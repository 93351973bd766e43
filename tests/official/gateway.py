"""What the gateway of a rack offers to bare machines: DHCP, and on request DNS and a route to the internet."""

from __future__ import annotations

import contextlib
import os
import subprocess
from collections.abc import Iterator, Sequence
from pathlib import Path

from pve_rehearsal.rack import kernel, network, processes
from pve_rehearsal.rack.errors import RackError
from pve_rehearsal.rack.rack import Rack

_UPLINK = "uplink"
# slirp4netns passes questions to this address on to the host's name server
_UPLINK_DNS = "10.0.2.3"
# The names and addresses of the nodes stay in the rack
_FORWARD_DNS = ("no-resolv", "no-hosts", f"server={_UPLINK_DNS}", "domain-needed", "bogus-priv", "local=/internal/")


@contextlib.contextmanager
def inside(rack: Rack) -> Iterator[None]:
    """Enter the rack's network, with all threads and processes that start meanwhile."""
    with open("/proc/thread-self/ns/net") as own_namespace, open(network.handle(rack.directory)) as rack_namespace:
        kernel.setns(rack_namespace.fileno(), kernel.CLONE_NEWNET)
        try:
            yield
        finally:
            kernel.setns(own_namespace.fileno(), kernel.CLONE_NEWNET)


def helper_environment(rack: Rack) -> dict[str, str]:
    """Mark a process as the rack's, so that the next `up` or `down` ends it if this run is killed."""
    return {**os.environ, processes.MARKER: processes.marker(rack.directory, processes.HELPER)}


@contextlib.contextmanager
def running(rack: Rack, command: Sequence[str]) -> Iterator[None]:
    with subprocess.Popen(command, env=helper_environment(rack), stdin=subprocess.DEVNULL) as server:
        try:
            yield
        finally:
            server.terminate()


@contextlib.contextmanager
def dhcp_server(rack: Rack, directory: Path, settings: Sequence[str] = (), *, dns: bool = False) -> Iterator[None]:
    """Run dnsmasq with additional `settings`, and log to `directory`. Call it inside the rack's network."""
    addresses = rack.spec.management.network
    pid_file = rack.directory / "dnsmasq.pid"
    pid_file.unlink(missing_ok=True)
    lines = [
        *settings,
        *(_FORWARD_DNS if dns else ["port=0"]),
        f"dhcp-range={addresses[200]},{addresses[220]}",
        f"dhcp-leasefile={rack.directory}/leases",
        f"log-facility={directory}/dnsmasq.log",
        f"pid-file={pid_file}",
        "log-dhcp",
        "user=root",
    ]
    configuration = rack.directory / "dnsmasq.conf"
    configuration.write_text("\n".join(lines) + "\n")
    with running(rack, ["dnsmasq", "--keep-in-foreground", f"--conf-file={configuration}"]):
        processes.wait_until(pid_file.exists, 30, "dnsmasq has started")
        yield


@contextlib.contextmanager
def uplink(rack: Rack, log: Path) -> Iterator[None]:
    """Route the rack's traffic through sockets of the host, whose routes and firewall stay as they are.

    Call it outside the rack's network.
    """
    reading_end, writing_end = os.pipe()
    options = ["--configure", "--disable-host-loopback", f"--ready-fd={writing_end}", "--netns-type=path"]
    command = ["slirp4netns", *options, str(network.handle(rack.directory)), _UPLINK]
    with log.open("a") as output:
        slirp = subprocess.Popen(
            command, env=helper_environment(rack), stdout=output, stderr=output, pass_fds=[writing_end]
        )
    os.close(writing_end)
    try:
        with open(reading_end, "rb") as ready:
            if not ready.read(1):
                raise RackError(f"slirp4netns cannot connect the rack to the internet; see {log}")
        with inside(rack):
            _forward_packets()
        yield
    finally:
        slirp.terminate()
        slirp.wait()


def _forward_packets() -> None:
    """slirp4netns takes the machines for its neighbors, so the gateway answers ARP for them instead of using NAT."""
    settings = Path("/proc/sys/net/ipv4")
    (settings / "ip_forward").write_text("1")
    (settings / f"conf/{_UPLINK}/proxy_arp").write_text("1")
    (settings / f"neigh/{_UPLINK}/proxy_delay").write_text("0")
