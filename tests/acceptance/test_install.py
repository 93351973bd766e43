"""playbooks/install.yml with a real Redfish emulator, and machines that speak like Proxmox's installer but install nothing.

A script in the place of ssh answers for the installed systems.
"""

from __future__ import annotations

import contextlib
import json
import os
import re
import signal
import socket
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
import redfish
import yaml
from ansible_collections.baremetal.proxmox.plugins.module_utils.bmc.modules.bmc import Bmc
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.install import server as install_server
from fileserver import FileServer
from pve_rehearsal.rack.metal import installer
from site_under_test import ROOT, Run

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
                # A real installation takes minutes, so whoever has turned the machine on always sees it running
                if self.running:
                    self.seen_running.wait()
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
        environment = {
            "ANSIBLE_SSH_EXECUTABLE": str(ssh),
            "ANSIBLE_SSH_ARGS": "",
            "ANSIBLE_NOCOLOR": "1",
            "ANSIBLE_STDOUT_CALLBACK": "default",
            "ANSIBLE_CALLBACK_RESULT_FORMAT": "json",
        }
        # a later -e overrides it
        consent = f"--extra-vars=pve_install_confirm={','.join(self.hosts)}"
        return subprocess.Popen(
            ["ansible-playbook", "-i", str(inventory), "playbooks/install.yml", consent, *arguments],
            cwd=ROOT,
            env={**os.environ, **environment},
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )

    def run(self, *arguments: str) -> Run:
        self.bmc.writes.clear()
        with self.start(*arguments) as process:
            output, _nothing = process.communicate(timeout=600)
        wait_until(lambda: not self.state.exists() or not install_server.running(self.state))
        return Run(process.returncode, output)

    def converge(self, *arguments: str) -> Run:
        run = self.run(*arguments)
        assert run.code == 0, run.output
        return run

    def idle(self, *arguments: str) -> Run:
        """A run that succeeds, and leaves all machines alone."""
        run = self.converge(*arguments)
        assert (self.bmc.writes, set(run.changed.values())) == ([], {0}), run.output
        return run


def notes(run: Run) -> dict[str, str]:
    """What the run says about each host."""
    found = {}
    for match in re.finditer(r"^ok: \[(\w+)\] => (?=\{)", run.output, re.MULTILINE):
        if said := json.JSONDecoder().raw_decode(run.output, match.end())[0].get("notes"):
            found[match[1]] = " ".join(said)
    return found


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
    planned = notes(site.idle("--check"))
    assert planned.keys() == site.hosts.keys()
    assert all(disk in note for note in planned.values() for disk in site.variables["pve_install_disks"])

    site.run("-e", "pve_install_confirm=").assert_refused("pve_install_confirm=pve1,pve2")
    assert (site.bmc.writes, site.state.exists()) == ([], False)

    output = site.converge("-vvvv").output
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

    assert notes(site.idle()) == {}


@pytest.mark.parametrize("site", [6], indirect=True)
def test_each_failure_stops_its_machine_and_the_next_run_goes_on(site: Site) -> None:
    good = {name: dict(variables) for name, variables in site.hosts.items()}
    site.hosts["pve2"]["pve_install_serial"] = "X2"
    site.hosts["pve3"]["pve_install_bmc_password"] = "wrong-password"
    site.machines[4].stops = "boot"
    site.hosts["pve5"]["pve_install_boot_timeout"] = 2
    site.machines[5].stops = "installation"
    site.hosts["pve6"]["pve_install_timeout"] = 2
    with socket.socket() as deaf:
        deaf.bind(("127.0.0.1", 0))
        address = site.hosts["pve4"]["pve_install_bmc_address"] = f"127.0.0.1:{deaf.getsockname()[1]}"
        run = site.run()
    run.assert_refused("pve2", "pve3", "pve4", "pve5", "pve6")
    failed = {one.host: one.result for one in run.failures if one.role == "pve_install"}
    assert sorted(failed) == ["pve2", "pve3", "pve4", "pve5", "pve6"], run.output
    assert "X2" in failed["pve2"]["msg"]
    assert "401" in failed["pve3"]["msg"]
    assert address in failed["pve4"]["msg"]
    assert "has not asked for its answer file within 2 s" in failed["pve5"]["msg"]
    assert "has not ended within 2 s" in failed["pve6"]["msg"]
    assert [file.name for file in site.state.glob("pve*")] == ["pve6.asked"]
    assert {path.partition("/")[0] for _method, path, _content in site.bmc.writes}.isdisjoint({"S2", "S3", "S4"})
    assert [bool(machine.installed) for machine in site.machines] == [True, *[False] * 5]

    site.hosts = good
    for machine in site.machines:
        machine.stops = ""
    site.converge()
    assert all(machine.up.exists() for machine in site.machines)
    assert not [path for _method, path, _content in site.bmc.writes if path.startswith("S1")]


def test_a_killed_run(site: Site) -> None:
    (machine,) = site.machines
    machine.go.clear()
    with site.start() as process:
        wait_until((site.state / "pve1.asked").exists)
        process.send_signal(signal.SIGKILL)
    wait_until(lambda: not install_server.running(site.state))
    machine.go.set()

    site.converge()
    assert machine.up.exists()


def test_a_machine_with_a_system_is_not_erased(site: Site) -> None:
    (machine,) = site.machines
    machine.running = True
    machine.up.touch()
    site.hosts["pve1"]["pve_install_reinstall"] = True
    assert "pve_allow_reinstall" in site.idle().output

    # off, but known
    machine.up.unlink()
    (site.directory / "known_hosts").write_text("192.0.2.11 ssh-ed25519 AAAAOLD\n")
    assert site.variables["pve_install_known_hosts"] in notes(site.idle())["pve1"]

    # on, but cut off from the controller, which does not know it
    (site.directory / "known_hosts").unlink()
    site.run().assert_refused("pve1", "SSH")
    assert site.bmc.writes == []

    machine.up.touch()
    del site.hosts["pve1"]["pve_install_reinstall"]
    site.idle("-e", "pve_allow_reinstall=true")

    site.hosts["pve1"]["pve_install_reinstall"] = True
    site.converge("-e", "pve_allow_reinstall=true")
    assert machine.installed
    assert (site.directory / "known_hosts").read_text() == "192.0.2.11 ssh-ed25519 AAAAC3N\n"


@pytest.mark.parametrize("site", [3], indirect=True)
def test_running_machines_survive_foreign_images_and_switches_as_text(site: Site) -> None:
    site.state.mkdir()
    (site.state / "url").write_text("https://127.0.0.1:8443/secret/proxmox.iso")
    with FileServer({"esxi.iso": b"foreign", "proxmox.iso": b"foreign"}) as server:
        for serial, name in (("S1", "esxi.iso"), ("S2", "proxmox.iso")):
            params = {**site.bmc.login, "serial": serial, "media": f"{server.url}/{name}"}
            Bmc().converge(SimpleNamespace(params=params, check_mode=False))
    for machine in site.machines:
        machine.running = True
    site.hosts["pve3"]["pve_install_reinstall"] = True
    run = site.run("-e", "pve_allow_reinstall=false")
    assert site.bmc.writes == [], run.output
    for host in site.hosts:
        run.assert_refused(host, "SSH")

    # only the power stood in the way
    for machine in site.machines:
        machine.running = False
    assert notes(site.idle("--check")).keys() == site.hosts.keys()


@pytest.mark.parametrize("site", [3], indirect=True)
def test_one_stick_for_all_machines(site: Site) -> None:
    for variables in site.hosts.values():
        del variables["pve_install_bmc_address"]
    site.variables |= {"pve_install_method": "stick", "pve_install_timeout": 10}
    site.machines[0].up.touch()
    output = ""
    with site.start("--forks=1") as process:
        for line in process.stdout:
            output += line
            if line == "Still waiting for: pve2, pve3.\n":
                site.machines[2].boot("Cd", str(site.state / "proxmox.iso"))
            elif line == "Installed: pve3. Still waiting for: pve2.\n":
                site.machines[2].up.touch()
    assert "Not installed: pve2." in output
    assert [bool(machine.installed) for machine in site.machines] == [False, False, True]
    assert (site.directory / "known_hosts").read_text() == "192.0.2.13 ssh-ed25519 AAAAC3N\n"
