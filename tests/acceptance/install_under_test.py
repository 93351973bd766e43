"""Boots bare QEMU machines from the network. As a program: pyghmi's IPMI simulator for the machine RACK NODE."""

from __future__ import annotations

import sys

from pve_rehearsal.rack.machine import node_dir
from pve_rehearsal.rack.metal import machine
from pve_rehearsal.rack.rack import Rack
from pyghmi.ipmi import bmc

IPMI_USER, IPMI_PASSWORD, IPMI_PORT = "admin", "secret-of-the-bmc", 6230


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
