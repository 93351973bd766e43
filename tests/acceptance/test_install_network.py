"""install.yml over the network: QEMU machines with SeaBIOS and OVMF, dnsmasq with the lines of the run, iPXE, and IPMI.

The image has the rack's installer (rack/metal/install). Every machine tries the network before its disk.
"""

import os
import re
import subprocess
import sys

import install_under_test as around
import pytest
import yaml
from official import gateway
from pve_rehearsal.rack import host, network, state
from pve_rehearsal.rack.image import ImageStore
from pve_rehearsal.rack.machine import node_dir
from pve_rehearsal.rack.metal import live, qemu
from pve_rehearsal.rack.processes import wait_until
from pve_rehearsal.rack.rack import Rack
from pve_rehearsal.rack.spec import parse_spec
from site_under_test import ROOT, Run

pytestmark = pytest.mark.qemu

FIRMWARE = {"pve1": "bios", "pve2": "uefi", "pve3": "uefi", "stranger": "bios"}
NODES = ("pve1", "pve2", "pve3")
SPEC = {
    "backend": "metal",
    "installed": True,
    "networks": {"management": {"cidr": "10.99.0.0/24"}},
    "defaults": {"bare": True, "memory": "2G"},
    "nodes": [{"name": name, "firmware": kind, "smbios": {"serial": f"S {name}"}} for name, kind in FIRMWARE.items()],
}


@pytest.fixture(name="rack")
def fixture_rack():
    with (
        Rack.running(parse_spec(SPEC, "the test", "acceptance-netboot")) as rack,
        gateway.inside(rack),
        gateway.running(rack, [sys.executable, around.__file__, rack.name, "pve1"]),
    ):
        yield rack


def inventory(rack, directory):
    image = ImageStore(state.cache_dir(), host.find_mirrors(), live.flavour()).ensure("trixie", print)
    hosts = {
        "pve1": {
            "pve_install_mac": network.hardware_address(rack.spec, rack.spec.node("pve1"), 0),
            "pve_install_bmc_protocol": "ipmi",
            "pve_install_bmc_boot_mode": "bios",
            "pve_install_bmc_address": f"127.0.0.1:{around.IPMI_PORT}",
            "pve_install_bmc_username": around.IPMI_USER,
            "pve_install_bmc_password": around.IPMI_PASSWORD,
        },
        "pve2": {"pve_install_serial": "S pve2", "pve_install_method": "pxe"},
        "pve3": {"pve_install_serial": "S pve3", "pve_install_method": "http"},
    }
    for name, own in hosts.items():
        own["ansible_host"] = rack.spec.node(name).address
    variables = {
        "ansible_user": "root",
        "ansible_ssh_private_key_file": str(rack.directory / "id_ed25519"),
        "ansible_ssh_common_args": f"-o UserKnownHostsFile={rack.directory}/known_hosts",
        "pve_cluster_name": "prod",
        "pve_networks": {"management": {"cidr": "10.99.0.0/24", "gateway": "10.99.0.1"}},
        "pve_network_interfaces": [
            {"name": "vmbr0", "bridge_ports": ["ens18"], "addresses": ["{{ ansible_host }}/24"]}
        ],
        "pve_install_disks": ["/dev/disk/by-id/scsi-0QEMU_QEMU_HARDDISK_{{ inventory_hostname }}-root"],
        "pve_install_filesystem": "ext4",
        "pve_install_iso": str(image / live.IMAGE),
        "pve_install_ssh_keys": [(rack.directory / "id_ed25519.pub").read_text().strip()],
        "pve_install_known_hosts": str(rack.directory / "known_hosts"),
        "pve_install_directory": str(directory / "state"),
    }
    (directory / "hosts.yml").write_text(yaml.safe_dump({"pve": {"hosts": hosts, "vars": variables}}))


def play(directory, *arguments, meanwhile=lambda _log: None):
    log = directory / "output"
    command = ["ansible-playbook", "-i", directory / "hosts.yml", "playbooks/install.yml", *arguments]
    command += ["-e", '{"pve_install_confirm": "{{ groups.pve }}"}']
    settings = {**os.environ, "ANSIBLE_NOCOLOR": "1", "ANSIBLE_TIMEOUT": "120"}
    with log.open("w") as file:
        run = subprocess.Popen(command, cwd=ROOT, env=settings, stdin=subprocess.DEVNULL, stdout=file, stderr=file)
    try:
        meanwhile(log)
        assert run.wait() == 0, log.read_text()
    finally:
        run.kill()
        print(log.read_text())
    return Run(0, log.read_text())


def installers_booted(rack):
    consoles = {name: node_dir(rack.directory, name) / qemu.CONSOLE_LOG for name in FIRMWARE}
    return {name: file.read_bytes().count(b'machine: {"') for name, file in consoles.items()}


def reboot(rack):
    """All at once: OVMF spends minutes on its other kinds of network boot before it tries the disk."""
    ended = {None, *map(rack.leader, NODES)}
    for name in NODES:
        rack.reboot(name, wait=False)
    wait_until(lambda: ended.isdisjoint(map(rack.leader, NODES)), 600, "the machines boot again")
    for name in NODES:
        rack.wait_for_ssh(name, 1200)


def test_only_bare_machines_of_the_inventory_are_installed(rack, tmp_path):
    def by_hand(log):
        wait_until(lambda: "Still waiting for: pve2, pve3." in log.read_text(), 600, "the run waits")
        for name, method in (("stranger", "pxe"), ("pve2", "pxe"), ("pve3", "http")):
            around.network_first(rack, name, method)
            rack.start(name, wait=False)

    inventory(rack, tmp_path)
    lines = re.findall(r"(?m)^ *((?:dhcp|tftp|enable)-\S+)$", play(tmp_path, "--check").output)
    assert [rack.leader(name) for name in NODES] == [None] * 3
    once = {**dict.fromkeys(NODES, 1), "stranger": 0}
    with gateway.dhcp_server(rack, tmp_path, lines):
        first = play(tmp_path, meanwhile=by_hand)
        assert "No installation is waiting for the machine with serial number S stranger" in first.output
        assert installers_booted(rack) == once
        assert (node_dir(rack.directory, "stranger") / "root.raw").stat().st_blocks == 0
        told = (tmp_path / "dnsmasq.log").read_text()
        assert "sent /usr/lib/ipxe/snponly.efi" in told
        assert "vendor class: HTTPClient" in told

        # Now that the controller serves nothing
        reboot(rack)
        boots = [rack.leader(name) for name in NODES]
        assert set(play(tmp_path, "-v").changed.values()) == {0}
        assert [rack.leader(name) for name in NODES] == boots
        assert installers_booted(rack) == once
