# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The real answer server, and clients that speak like the installer."""

from __future__ import annotations

import os
import socket
import stat
import subprocess
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import exposure
import ports
import pytest
from ansible.errors import AnsibleActionFail
from ansible_collections.baremetal.proxmox.plugins.action import install_answer as action
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.install import server as install_server
from pve_rehearsal.rack.metal import installer

Offer = Callable[..., str]
VARIABLES = {
    "pve_host_name": "pve1",
    "pve_host_address": "127.0.0.1",
    "pve_networks": {"management": {"cidr": "127.0.0.0/8", "gateway": "127.0.0.2"}},
    "pve_install_mac": "52:54:00:00:00:01",
    "pve_install_disks": ["/dev/disk/by-id/ata-DISK_A"],
    "pve_install_filesystem": "ext4",
    "pve_install_root_password": "correct-horse",
    "pve_install_ssh_keys": ["ssh-ed25519 AAAA admin"],
}


@pytest.fixture(scope="module", name="image")
def fixture_image(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return installer.make_image(tmp_path_factory.mktemp("image"))


@pytest.fixture
def directory(tmp_path: Path) -> Path:
    directory = tmp_path / "state"
    directory.mkdir(mode=0o700)
    return directory


@pytest.fixture
def offer(directory: Path, image: Path, request: pytest.FixtureRequest) -> Iterator[Offer]:
    port = ports.reserve(request)

    def offer(host: str = "pve1", **changed: Any) -> str:
        given = {
            "host": host,
            "image": str(image),
            "product": changed.pop("product", "pve"),
            "address": None,
            "port": port,
            "variables": {**VARIABLES, **changed},
        }
        return action._offer(directory, given)

    yield offer
    for file in directory.glob("*.json"):
        file.unlink()
    ended(directory)


def ended(directory: Path) -> None:
    deadline = time.monotonic() + 20
    while install_server.running(directory):
        assert time.monotonic() < deadline, "the server does not end"
        time.sleep(0.05)


def prepared(directory: Path) -> Path:
    return directory / "proxmox.iso"


@pytest.mark.system
def test_an_installation(directory: Path, offer: Offer) -> None:
    offer()
    machine = installer.description("X7", "52:54:00:00:00:09", "52:54:00:00:00:01")
    answer = installer.fetch_answer(prepared(directory), machine)
    assert answer["global"]["fqdn"] == "pve1.internal"
    assert (directory / "pve1.asked").exists()
    assert not (directory / "pve1.report").exists()
    assert installer.report(answer) == 200
    assert (directory / "pve1.report").read_text() == "ssh-ed25519 AAAAC3N"

    (directory / "pve1.json").unlink()
    ended(directory)


@pytest.mark.system
def test_a_backup_server_and_a_node_each_have_their_image_and_their_answer(directory: Path, offer: Offer) -> None:
    offer()
    offer("pbs1", product="pbs", pve_host_name="pbs1", pve_install_mac="52:54:00:00:00:07")
    for name, number, host in (("proxmox-backup.iso", 7, "pbs1"), ("proxmox.iso", 1, "pve1")):
        answer = installer.fetch_answer(directory / name, installer.description("X7", f"52:54:00:00:00:0{number}"))
        assert answer["global"]["fqdn"] == f"{host}.internal"
    assert (directory / "url-backup").read_text().endswith("/proxmox-backup.iso")


@pytest.mark.system
def test_an_answer_is_given_once_and_only_to_its_machine(directory: Path, offer: Offer) -> None:
    offer(pve_install_serial="X7")
    url = installer.settings(prepared(directory))["http"]["url"]
    for machine in (installer.description("X8", "52:54:00:00:00:01"), installer.description("X7", "52:54:00:00:00:02")):
        assert installer.request(url, content=machine) == (404, b"No answer for this machine")
    right = installer.description("X7", "52:54:00:00:00:01")
    assert [installer.request(url, content=right)[0] for _time in range(2)] == [200, 404]
    strangers = (directory / "strangers").read_text().splitlines()
    assert strangers[0] == "serial number X8 or X8-B, MAC 52:54:00:00:00:01"


@pytest.mark.system
def test_a_serial_number_that_yaml_reads_as_a_number(directory: Path, offer: Offer) -> None:
    offer(pve_install_serial=1234567)
    assert installer.fetch_answer(prepared(directory), installer.description("1234567", "52:54:00:00:00:01"))


@pytest.mark.system
def test_the_installer_only_connects_to_ipv4_addresses_and_names(offer: Offer) -> None:
    with pytest.raises(AnsibleActionFail, match=r"IPv6 address ::1\. Set pve_install_address to a host name"):
        offer(pve_host_address="::1", pve_networks={"management": {"cidr": "::/64", "gateway": "::2"}})


@pytest.mark.system
def test_without_the_secret_nobody_learns_anything(directory: Path, offer: Offer) -> None:
    url = offer()
    secret = (directory / "secret").read_text()
    machine = installer.description("X7", "52:54:00:00:00:01")
    paths = ["", "/", "/answer", "/proxmox.iso", "/x/answer", f"/{secret[:-1]}/answer", f"/{secret}", "/é/answer"]
    answers = {installer.request(url + path, content=machine) for path in paths if path.isascii()}
    answers |= {installer.request(url + path) for path in paths if path.isascii()}
    assert answers == {(404, b"")}
    assert installer.request(f"{url}/{secret}/report/wrong", content={})[0] == 404
    assert not (directory / "pve1.asked").exists()
    # a client that says nothing keeps nobody else waiting
    with socket.create_connection(("127.0.0.1", int(url.rpartition(":")[2]))):
        assert installer.fetch_answer(prepared(directory), machine)


@pytest.mark.system
def test_the_bmc_reads_the_image_in_parts(directory: Path, offer: Offer) -> None:
    offer()
    url, image = (directory / "url").read_text(), prepared(directory).read_bytes()
    assert installer.request(url) == (200, image)
    assert installer.request(url, Range="bytes=32768-34815") == (206, image[32768:34816])
    assert installer.request(url, Range=f"bytes={len(image) - 5}-") == (206, image[-5:])
    assert installer.request(url, Range=f"bytes={len(image)}-")[0] == 416


@pytest.mark.system
def test_the_prepared_image_boots_like_the_original(directory: Path, offer: Offer, image: Path) -> None:
    def boot(file: Path) -> list[str]:
        command = ["xorriso", "-indev", str(file), "-report_el_torito", "cmd", "-report_system_area", "cmd"]
        found = subprocess.run(command, check=True, capture_output=True, text=True).stdout.splitlines()
        return [line for line in found if line.startswith(("-boot_image", "-volume_date"))]

    offer()
    assert f"-volume_date uuid '{installer.DATE}'" in boot(image)
    assert boot(prepared(directory)) == boot(image)
    made = prepared(directory).stat().st_mtime_ns
    offer("pve2", pve_install_mac="52:54:00:00:00:02")
    assert prepared(directory).stat().st_mtime_ns == made


@pytest.mark.system
def test_only_its_owner_reads_secrets(directory: Path, offer: Offer) -> None:
    offer()
    secret = (directory / "secret").read_text()
    for file in directory.iterdir():
        if secret.encode() in (content := file.read_bytes()) or b"correct-horse" in content or b"PRIVATE" in content:
            assert stat.S_IMODE(file.stat().st_mode) == 0o600, file
    (server,) = [line for line in exposure.Processes().command_lines() if str(directory) in line]
    assert secret not in server


@pytest.mark.system
def test_the_server_ends_with_its_run(directory: Path, offer: Offer, monkeypatch: pytest.MonkeyPatch) -> None:
    with subprocess.Popen(["sleep", "60"]) as run:
        monkeypatch.setattr(os, "getppid", lambda: run.pid)
        offer()
        assert install_server.running(directory)
        run.kill()
    ended(directory)
    assert (directory / "pve1.json").exists()


@pytest.mark.system
def test_a_port_that_is_taken(directory: Path, image: Path) -> None:
    with socket.create_server(("", 0)) as taken:
        given = {"host": "pve1", "image": None, "address": None, "port": taken.getsockname()[1], "variables": VARIABLES}
        with pytest.raises(AnsibleActionFail, match=r"Address already in use\. Set pve_install_port"):
            action._offer(directory, {**given, "product": "pve"})


@pytest.mark.system
def test_an_image_of_something_else(directory: Path, tmp_path: Path) -> None:
    (tmp_path / "other").mkdir()
    (tmp_path / "other/README").touch()
    command = ["xorriso", "-as", "mkisofs", "-o", str(tmp_path / "other.iso"), str(tmp_path / "other")]
    subprocess.run(command, check=True, capture_output=True)
    given = {"host": "pve1", "image": str(tmp_path / "other.iso"), "address": None, "port": 1, "variables": VARIABLES}
    with pytest.raises(AnsibleActionFail, match=r"other\.iso is no Proxmox VE image"):
        action._offer(directory, {**given, "product": "pve"})


@pytest.mark.system
def test_a_disk_given_as_text_selects_only_that_disk(directory: Path, offer: Offer) -> None:
    offer(pve_install_disks="/dev/disk/by-id/ata-DISK_A", pve_install_ssh_keys="ssh-ed25519 AAAA admin\n")
    made = installer.fetch_answer(prepared(directory), installer.description("X7", "52:54:00:00:00:01"))
    assert made["disk-setup"]["filter"] == {"ID_SERIAL": "DISK_A"}
    assert made["global"]["root-ssh-keys"] == ["ssh-ed25519 AAAA admin"]


@pytest.mark.parametrize("disk", ["", "/dev/disk/by-id/", "/dev/disk/by-id/*"])
@pytest.mark.system
def test_a_name_that_would_select_all_disks_gets_no_answer(directory: Path, offer: Offer, disk: str) -> None:
    with pytest.raises(AnsibleActionFail, match=r"pve1: pve_install_disks\[0\]: expected a path"):
        offer(pve_install_disks=[disk])
    assert list(directory.iterdir()) == []


@pytest.mark.parametrize("host", ["", " ", ".", "..", "../plan", "/plan", "pve1/", "-a", "a\0"])
def test_a_malformed_host_is_refused(directory: Path, host: str) -> None:
    with pytest.raises(AnsibleActionFail, match="host: expected the inventory name"):
        action._state_directory(str(directory), host)
