"""install.yml and site.yml on machines without a system.

QEMU machines behind a Redfish server, which switches them and inserts the image. The image is one of the rack
(rack/metal/install): it boots and speaks like Proxmox VE's installer, and installs the Debian of the rack.
"""

from __future__ import annotations

import json
import os
import re
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import redfish
from install_under_test import addresses, inside
from pve_rehearsal.rack import host, state
from pve_rehearsal.rack.image import ImageStore
from pve_rehearsal.rack.machine import node_dir
from pve_rehearsal.rack.metal import live, machine
from pve_rehearsal.rack.rack import Rack
from pve_rehearsal.rack.spec import parse_spec
from site_under_test import PATIENCE, ROOT, Run

pytestmark = pytest.mark.qemu

NODES = ("pve1", "pve2", "pve3")
SPEC = {
    "backend": "metal",
    "installed": True,
    "networks": {"management": {"cidr": "10.99.0.0/24"}},
    "defaults": {"bare": True, "memory": "2G"},
    "nodes": [{"name": name, "smbios": {"serial": f"S-{name}"}} for name in NODES],
}
# What the installer leaves is enough for a cluster. The rest of the rack's inventory has tests on containers.
INVENTORY = {
    "pve_host_unattended_upgrades": "absent",
    "pve_networks": {"management": {"cidr": "10.99.0.0/24", "gateway": "10.99.0.1"}},
    "pve_network_interfaces": [
        {"name": "vmbr0", "bridge_ports": ["ens18"], "addresses": ["{{ ansible_host }}/24"], "gateway": "10.99.0.1"}
    ],
    "pve_cluster_links": [{"number": 0, "address": "{{ ansible_host }}"}],
    "pve_datacenter_options": {"keyboard": "de"},
}


class Metal(redfish.Machine):
    """A machine of the rack."""

    def __init__(self, rack: Rack, node: str) -> None:
        self.rack, self.node = rack, node
        super().__init__(rack.spec.node(node).smbios["serial"])

    @property
    def running(self) -> bool:
        return self.rack.leader(self.node) is not None

    @running.setter
    def running(self, _value: bool) -> None:
        """It is what it is."""

    def boot(self, device: str, image: str | None) -> None:
        if device == "Cd" and image:
            (node_dir(self.rack.directory, self.node) / machine.BOOT_ONCE).write_text(image)
        self.rack.start(self.node, wait=False)

    def cut(self) -> None:
        self.rack.cut(self.node)


@pytest.fixture(scope="module", name="rack")
def fixture_rack() -> Iterator[Rack]:
    name = "acceptance-install"
    with Rack.running(parse_spec(SPEC, "the test", name)) as rack:
        yield rack


def play(rack: Rack, variables: dict[str, Any], *playbooks: str) -> Run:
    command = ["ansible-playbook", "-i", "inventories/rack", "-e", json.dumps(variables)]
    settings = {"ANSIBLE_NOCOLOR": "1", "ANSIBLE_STDOUT_CALLBACK": "default", "ANSIBLE_TIMEOUT": "120"}
    started = time.monotonic()
    done = subprocess.run(
        [*command, *(f"playbooks/{name}.yml" for name in playbooks)],
        cwd=ROOT,
        env={**os.environ, **settings, "RACK_NAME": rack.name},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )
    print(f"{' '.join(playbooks)}: {time.monotonic() - started:.0f} s\n{done.stdout}")
    assert done.returncode == 0
    return Run(done.returncode, done.stdout)


def variables(rack: Rack, bmc: redfish.Bmc, image: Path, directory: Path) -> dict[str, Any]:
    known = rack.directory / "known_hosts"
    return {
        **INVENTORY,
        **PATIENCE,
        "pve_install_boot_timeout": 2400,
        "pve_install_bmc_address": bmc.address,
        "pve_install_bmc_username": redfish.USER,
        "pve_install_bmc_password": redfish.PASSWORD,
        "pve_install_bmc_ca_path": str(bmc.certificate),
        "pve_install_serial": "S-{{ inventory_hostname }}",
        "pve_install_disks": ["/dev/disk/by-id/scsi-0QEMU_QEMU_HARDDISK_{{ inventory_hostname }}-root"],
        "pve_install_filesystem": "ext4",
        "pve_install_iso": str(image / live.IMAGE),
        "pve_install_ssh_keys": [(rack.directory / "id_ed25519.pub").read_text().strip()],
        "pve_install_known_hosts": str(known),
        # no proxy is needed in the network of the rack
        "ansible_ssh_common_args": f"-o UserKnownHostsFile={known} -o GlobalKnownHostsFile=/dev/null",
        "pve_install_directory": str(directory / "state"),
    }


def test_bare_machines_become_a_cluster(rack: Rack, tmp_path: Path) -> None:
    image = ImageStore(state.cache_dir(), host.find_mirrors(), live.flavour()).ensure("trixie", print)
    machines = [Metal(rack, name) for name in NODES]
    with inside(rack), addresses(tmp_path), redfish.serve(tmp_path / "bmc", machines) as bmc:
        given = variables(rack, bmc, image, tmp_path)
        play(rack, given, "install", "site")
        known = (rack.directory / "known_hosts").read_text()
        assert all(f"{rack.spec.node(name).address} ssh-ed25519 " in known for name in NODES), known
        status = rack.exec("pve1", ["pvecm", "status"], check=True, capture_output=True, text=True).stdout
        assert re.search(r"^Quorate:\s+Yes$", status, re.MULTILINE), status
        assert re.search(r"^Total votes:\s+3$", status, re.MULTILINE), status
        # they have a system now, and the one that they should have
        boots = [rack.leader(name) for name in NODES]
        bmc.writes.clear()
        assert set(play(rack, given, "install", "site").changed.values()) == {0}
        assert (bmc.writes, [rack.leader(name) for name in NODES]) == ([], boots)
