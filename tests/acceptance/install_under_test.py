"""What a site has around bare QEMU machines. As a program: pyghmi's IPMI simulator for the machine RACK NODE."""

from __future__ import annotations

import contextlib
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

from pve_rehearsal.rack import kernel, network
from pve_rehearsal.rack.machine import node_dir
from pve_rehearsal.rack.metal import machine
from pve_rehearsal.rack.rack import Rack
from pyghmi.ipmi import bmc

IPMI_USER, IPMI_PASSWORD, IPMI_PORT = "admin", "secret-of-the-bmc", 6230


@contextlib.contextmanager
def inside(rack: Rack) -> Iterator[None]:
    """In the rack's network, with all threads and processes that begin meanwhile."""
    with open("/proc/thread-self/ns/net") as own, open(network.handle(rack.directory)) as its:
        kernel.setns(its.fileno(), kernel.CLONE_NEWNET)
        try:
            yield
        finally:
            kernel.setns(own.fileno(), kernel.CLONE_NEWNET)


@contextlib.contextmanager
def addresses(directory: Path, lines: str = "") -> Iterator[None]:
    """A DHCP server for the installer."""
    (directory / "dnsmasq.conf").write_text(lines)
    command = ["dnsmasq", "--keep-in-foreground", f"--conf-file={directory}/dnsmasq.conf", "--port=0", "--user=root"]
    command += ["--dhcp-range=10.99.0.200,10.99.0.220", f"--dhcp-leasefile={directory}/leases", "--pid-file="]
    with running([*command, "--log-dhcp", f"--log-facility={directory}/dnsmasq.log"]):
        yield


@contextlib.contextmanager
def running(command: list[str]) -> Iterator[None]:
    with subprocess.Popen(command) as server:
        try:
            yield
        finally:
            server.terminate()


def network_first(rack: Rack, node: str, method: str = "pxe") -> None:
    (node_dir(rack.directory, node) / machine.NETBOOT).write_text(method)


class Ipmi(bmc.Bmc):
    """It keeps the boot device for all later boots, which is the worst case."""

    def __init__(self, rack: Rack, node: str) -> None:
        super().__init__({IPMI_USER: IPMI_PASSWORD}, IPMI_PORT)
        self.rack, self.node, self.device = rack, node, "default"

    def get_power_state(self) -> str:
        return "off" if self.rack.leader(self.node) is None else "on"

    def power_on(self) -> None:
        self.rack.start(self.node, wait=False)

    def power_off(self) -> None:
        self.rack.cut(self.node)

    def get_boot_device(self) -> str:
        return self.device

    def set_boot_device(self, bootdevice: str) -> None:
        self.device = bootdevice
        if bootdevice == "network":
            network_first(self.rack, self.node)


if __name__ == "__main__":
    Ipmi(Rack(sys.argv[1]), sys.argv[2]).listen()
