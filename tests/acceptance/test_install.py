"""playbooks/install.yml with a real Redfish emulator, and machines that speak like Proxmox's installer but install nothing.

A script in the place of ssh answers for the installed systems.
"""

from __future__ import annotations

import contextlib
import os
import signal
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import installer
import pytest
import redfish
import yaml
from ansible_collections.baremetal.proxmox.plugins.module_utils.bmc import Bmc
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.install import server as install_server
from fileserver import FileServer

ROOT = Path(__file__).parents[2]
ROOT_PASSWORD = "correct-horse-battery"
SSH = """#!/bin/sh
for word; do case $word in 192.0.2.*) host=$word;; esac; done
[ -e {directory}/$host.up ] || {{ echo "ssh: connect to host $host port 22: Connection timed out" >&2; exit 255; }}
for word; do :; done
case $word in */etc/pve/nodes*) cat {directory}/members; exit;; esac
exec sh -c "$word"
"""


class Machine(redfish.Machine):
    """C(stops): before it boots the installer, or after it has got its answer. C(go): set it to let the installer go on."""

    def __init__(self, number: int, directory: Path) -> None:
        super().__init__(f"S{number}")
        self.up = directory / f"192.0.2.{10 + number}.up"
        self.stops = ""
        self.go = threading.Event()
        self.go.set()
        self.installed: dict[str, Any] | None = None

    def boot(self, device: str, image: str | None) -> None:
        if device == "Cd" and image and self.stops != "boot":
            threading.Thread(target=self._install, args=[image], daemon=True).start()
        elif device == "Hdd" and self.installed:
            self.up.touch()

    def cut(self) -> None:
        self.up.unlink(missing_ok=True)

    def _install(self, image: str) -> None:
        answer = installer.fetch_answer(image, installer.description(self.serial, "52:54:00:00:00:01"))
        self.go.wait()
        # without the server, the installer stops with an error
        with contextlib.suppress(ConnectionError):
            if self.stops != "installation" and installer.report(answer) == 200:
                assert answer["global"]["reboot-mode"] == "power-off"
                self.installed = answer
                self.running = False


class Site:
    """C(hosts) and C(variables) are those of the inventory."""

    def __init__(self, directory: Path, machines: list[Machine], bmc: redfish.Bmc) -> None:
        self.directory, self.machines, self.bmc = directory, machines, bmc
        self.state = directory / "state"
        self.hosts: dict[str, dict[str, Any]] = {
            f"pve{number}": {
                "ansible_host": f"192.0.2.{10 + number}",
                "pve_install_bmc_address": bmc.address,
                "pve_install_serial": machine.serial,
            }
            for number, machine in enumerate(machines, 1)
        }
        interface = {"name": "vmbr0", "bridge_ports": ["eno1"], "addresses": ["{{ ansible_host }}/24"]}
        self.variables: dict[str, Any] = {
            "ansible_user": "root",
            "pve_cluster_name": "prod",
            "pve_networks": {"management": {"cidr": "192.0.2.0/24", "gateway": "192.0.2.1"}},
            "pve_network_interfaces": [interface],
            "pve_install_bmc_username": redfish.USER,
            "pve_install_bmc_password": redfish.PASSWORD,
            "pve_install_bmc_ca_path": str(bmc.certificate),
            "pve_install_disks": ["/dev/disk/by-id/ata-DISK_A", "/dev/disk/by-id/ata-DISK_B"],
            "pve_install_root_password": ROOT_PASSWORD,
            "pve_install_ssh_keys": ["ssh-ed25519 AAAA admin"],
            "pve_install_iso": str(installer.make_image(directory)),
            "pve_install_directory": str(self.state),
            "pve_install_known_hosts": str(directory / "known_hosts"),
            "pve_install_address": "127.0.0.1",
            "pve_install_boot_timeout": 60,
            "pve_install_timeout": 60,
        }

    def start(self, *arguments: str) -> subprocess.Popen[str]:
        ssh, inventory = self.directory / "ssh", self.directory / "hosts.yml"
        ssh.write_text(SSH.format(directory=self.directory))
        ssh.chmod(0o755)
        inventory.write_text(yaml.safe_dump({"pve": {"hosts": self.hosts, "vars": self.variables}}))
        environment = {"ANSIBLE_SSH_EXECUTABLE": str(ssh), "ANSIBLE_NOCOLOR": "1", "ANSIBLE_SSH_ARGS": ""}
        return subprocess.Popen(
            ["ansible-playbook", "-i", str(inventory), "playbooks/install.yml", *arguments],
            cwd=ROOT,
            env={**os.environ, **environment},
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )

    def run(self, *arguments: str) -> tuple[int, str]:
        self.bmc.writes.clear()
        with self.start(*arguments) as process:
            output, _nothing = process.communicate(timeout=600)
        wait_until(lambda: not self.state.exists() or not install_server.running(self.state))
        return process.returncode, output


def wait_until(condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.1)


@pytest.fixture
def site(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Site]:
    machines = [Machine(number, tmp_path) for number in range(1, getattr(request, "param", 1) + 1)]
    with redfish.serve(tmp_path / "bmc", machines) as bmc:
        yield Site(tmp_path, machines, bmc)


@pytest.mark.parametrize("site", [2], indirect=True)
def test_bare_machines(site: Site) -> None:
    code, output = site.run("--check")
    assert (code, site.bmc.writes) == (0, []), output
    assert "Would install pve1 on /dev/disk/by-id/ata-DISK_A and /dev/disk/by-id/ata-DISK_B" in output

    code, output = site.run("-vvvv")
    assert code == 0, output
    for number, machine in enumerate(site.machines, 1):
        assert machine.installed
        assert machine.installed["network"]["cidr"] == f"192.0.2.{10 + number}/24"
        assert machine.installed["disk-setup"]["zfs"] == {"raid": "raid1"}
        assert (machine.image, machine.running) == (None, True)
    known = (site.directory / "known_hosts").read_text().splitlines()
    assert sorted(known) == [f"192.0.2.{number} ssh-ed25519 AAAAC3N" for number in (11, 12)]
    hooks = [machine.installed["post-installation-webhook"]["url"] for machine in site.machines if machine.installed]
    secrets = [(site.state / "secret").read_text(), *(url.rpartition("/")[2] for url in hooks)]
    assert [one for one in (*secrets, redfish.PASSWORD, ROOT_PASSWORD) if one in output] == []
    assert not [file for file in site.state.iterdir() if file.name.startswith("pve")]

    code, output = site.run()
    assert (code, site.bmc.writes) == (0, []), output
    assert "Nothing was changed" in output


@pytest.mark.parametrize("site", [6], indirect=True)
def test_each_failure_says_what_to_do_and_the_next_run_goes_on(site: Site) -> None:
    good = {name: dict(variables) for name, variables in site.hosts.items()}
    site.hosts["pve2"]["pve_install_serial"] = "X2"
    site.hosts["pve3"]["pve_install_bmc_password"] = "wrong-password"
    site.hosts["pve4"]["pve_install_bmc_address"] = "127.0.0.1:1"
    site.machines[4].stops = "boot"
    site.machines[5].stops = "installation"
    code, output = site.run()
    assert code != 0
    for message in (
        "belongs to another machine: expected serial number X2, found S1, S2, S3, S4, S5, S6. Correct the serial number",
        "refuses the login or the operation (401). Check user name and password",
        "BMC 127.0.0.1:1 does not answer. Check its address",
        "pve5: the installer has not asked for its answer file within 60 s. The console shows whether",
        "pve6: the installation has not ended within 60 s. The console shows where it stopped. Run the playbook again",
        "Not installed: pve2, pve3, pve4, pve5, pve6. Correct the errors above and run the playbook again.",
    ):
        assert message in output
    assert [bool(machine.installed) for machine in site.machines] == [True, *[False] * 5]

    site.hosts = good
    for machine in site.machines:
        machine.stops = ""
    code, output = site.run()
    assert code == 0, output
    assert all(machine.up.exists() for machine in site.machines)
    assert not [path for _method, path, _content in site.bmc.writes if path.startswith("S1")]


@pytest.mark.parametrize("site", [2], indirect=True)
def test_a_node_that_is_off_is_known_to_its_cluster(site: Site) -> None:
    site.machines[0].up.touch()
    (site.directory / "members").write_text("pve1\npve2\n")
    code, output = site.run()
    assert (code, site.bmc.writes) == (0, []), output
    assert "pve2 is left alone, because it may have an operating system: its cluster knows it." in output


def test_a_killed_run(site: Site) -> None:
    (machine,) = site.machines
    machine.go.clear()
    with site.start() as process:
        wait_until((site.state / "pve1.asked").exists)
        process.send_signal(signal.SIGKILL)
    wait_until(lambda: not install_server.running(site.state))
    machine.go.set()

    code, output = site.run()
    assert code == 0, output
    assert machine.up.exists()


def test_a_machine_with_a_system_is_not_erased(site: Site) -> None:
    (machine,) = site.machines
    machine.running = True
    machine.up.touch()
    site.hosts["pve1"]["pve_install_reinstall"] = True
    code, output = site.run()
    assert (code, site.bmc.writes) == (0, []), output
    assert "pve_install_reinstall: ignored without -e pve_allow_reinstall=true" in " ".join(output.split())

    # off, but known
    machine.up.unlink()
    (site.directory / "known_hosts").write_text("192.0.2.11 ssh-ed25519 AAAAOLD\n")
    code, output = site.run()
    assert (code, site.bmc.writes) == (0, []), output
    assert "pve1 is left alone, because it may have an operating system: " in output

    # on, but cut off from the controller, which does not know it
    (site.directory / "known_hosts").unlink()
    code, output = site.run()
    assert (code != 0, site.bmc.writes) == (True, []), output
    assert "pve1 is on, but does not answer on SSH, so it may have an operating system" in " ".join(output.split())

    machine.up.touch()
    del site.hosts["pve1"]["pve_install_reinstall"]
    code, output = site.run("-e", "pve_allow_reinstall=true")
    assert (code, site.bmc.writes) == (0, []), output

    site.hosts["pve1"]["pve_install_reinstall"] = True
    code, output = site.run("-e", "pve_allow_reinstall=true")
    assert code == 0, output
    assert machine.installed
    assert (site.directory / "known_hosts").read_text() == "192.0.2.11 ssh-ed25519 AAAAC3N\n"


@pytest.mark.parametrize("site", [3], indirect=True)
def test_running_machines_survive_foreign_images_and_switches_as_text(site: Site) -> None:
    site.state.mkdir()
    (site.state / "url").write_text("https://127.0.0.1:8443/secret/proxmox.iso")
    with FileServer({"esxi.iso": b"foreign", "proxmox.iso": b"foreign"}) as server:
        for serial, name in (("S1", "esxi.iso"), ("S2", "proxmox.iso")):
            Bmc({**site.bmc.login, "serial": serial, "validate_certs": True, "timeout": 10}).insert(
                f"{server.url}/{name}"
            )
    for machine in site.machines:
        machine.running = True
    site.hosts["pve3"]["pve_install_reinstall"] = True
    code, output = site.run("-e", "pve_allow_reinstall=false")
    assert (code != 0, site.bmc.writes) == (True, []), output
    for host in site.hosts:
        assert f"{host} is on, but does not answer on SSH" in " ".join(output.split())


def test_awx_needs_consent_for_a_machine_that_is_off(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("AWX_PRIVATE_DATA_DIR", str(site.directory))
    monkeypatch.setenv("ANSIBLE_HOST_KEY_CHECKING", "False")
    code, output = site.run()
    assert (code, site.bmc.writes) == (0, []), output
    assert "does not remember which machines were installed" in " ".join(output.split())
    assert "This job does not check SSH host keys" in output

    code, output = site.run(
        "-e", "pve_install_reinstall=yes pve_allow_reinstall=y pve_install_disks=/dev/disk/by-id/ata-A"
    )
    assert code == 0, output
    assert site.machines[0].installed["disk-setup"]["filter"] == {"ID_SERIAL": "A"}
