"""The three machines, and the Redfish emulator that controls them."""

from __future__ import annotations

import contextlib
import tempfile
from collections.abc import Iterator
from pathlib import Path

import redfish
import urllib3
from pve_rehearsal.rack.machine import node_dir
from pve_rehearsal.rack.metal import machine
from pve_rehearsal.rack.model import Spec
from pve_rehearsal.rack.rack import Rack
from pve_rehearsal.rack.spec import parse_spec

RACK = "official"
NODES = ("pve1", "pve2", "pve3")


def build_spec(*, stand_in: bool, kvm: bool) -> Spec:
    hardware = {
        "bare": True,
        # Proxmox's installer only writes to the screen
        "display": True,
        "memory": "4G",
        # A second emulated core costs the host more than it gives the machine
        "cores": 2 if kvm else 1,
        "disks": [{"size": "16G", "ssd": True}],
    }
    nodes = [{"name": name, "smbios": {"serial": f"S-{name}"}} for name in NODES]
    description = {"installed": stand_in, "defaults": hardware, "nodes": nodes}
    return parse_spec(description, "make official", RACK, backend="metal")


def resume(rack: Rack) -> None:
    """Boot the installed machines, and turn off the others, so that install.yml starts over with them."""
    installed = [name for name in NODES if rack.trusted_key(name)]
    for name in NODES:
        if name in installed:
            rack.start(name, wait=False)
        else:
            rack.cut(name)
    for name in installed:
        rack.wait_for_ssh(name)


class ControlledMachine(redfish.Machine):
    """A machine of the rack, as its BMC sees it."""

    def __init__(self, rack: Rack, node: str) -> None:
        self.rack = rack
        self.node = node
        super().__init__(rack.spec.node(node).smbios["serial"])

    @property
    def running(self) -> bool:
        return self.rack.leader(self.node) is not None

    @running.setter
    def running(self, _value: bool) -> None:
        """Only the QEMU process tells the power state."""

    def boot(self, device: str, image: str | None) -> None:
        if device == "Cd" and image:
            (node_dir(self.rack.directory, self.node) / machine.BOOT_ONCE).write_text(image)
        self.rack.start(self.node, wait=False)

    def cut(self) -> None:
        self.rack.cut(self.node)


@contextlib.contextmanager
def serve_bmc(rack: Rack) -> Iterator[redfish.Bmc]:
    """Start a BMC with empty virtual drives for all machines."""
    machines = [ControlledMachine(rack, name) for name in NODES]
    # Like most BMCs, the emulator does not verify the server of an image
    urllib3.disable_warnings(urllib3.exceptions.InsecureRequestWarning)
    with tempfile.TemporaryDirectory(prefix="bmc-", dir=rack.directory) as directory:
        # The emulator downloads the image once for each machine, and /tmp may be in memory
        previous, tempfile.tempdir = tempfile.tempdir, directory
        try:
            with redfish.serve(Path(directory), machines) as bmc:
                yield bmc
        finally:
            tempfile.tempdir = previous
