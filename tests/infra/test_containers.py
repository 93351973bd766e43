"""The containers of the inventory are machines that one can log in to."""

from __future__ import annotations

import re
import subprocess

import pytest
from ansible_collections.baremetal.proxmox.tests.infra.run import raw
from pve_rehearsal.rack.rack import Rack


@pytest.mark.parametrize(
    ("name", "address"), [("dns1", "10.99.0.120"), ("dns2", "10.99.0.121"), ("metrics", "10.99.0.125")]
)
def test_ssh(name: str, address: str) -> None:
    command = Rack.find().ssh_command(address, ["hostname; ip -4 -brief address show eth0"])
    output = subprocess.run(command, capture_output=True, text=True, check=True).stdout
    assert re.fullmatch(rf"{name}\neth0@\S+ +UP +{address}/24 .*\n", output)


def test_a_clone_has_the_packages_of_its_template_and_keys_of_its_own() -> None:
    command = Rack.find().ssh_command("10.99.0.124", ["tree --version; cat /etc/ssh/ssh_host_ed25519_key.pub"])
    output = subprocess.run(command, capture_output=True, text=True, check=True).stdout
    known = raw("pve", "cat /var/lib/lxc/900/upper/etc/ssh/ssh_host_ed25519_key.pub")
    keys = [re.findall(r"(?m)^ssh-ed25519 (\S+)", text) for text in (output, known)]
    assert output.startswith("tree v")
    assert keys[0] and keys[1] and not set(keys[0]) & set(keys[1])
