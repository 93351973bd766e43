# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Network boots and sticks, with the real servers."""

import gzip
import http.client
import json
import re
import socket
import subprocess
from types import SimpleNamespace

import ports
import pytest
from ansible.errors import AnsibleActionFail
from ansible_collections.baremetal.proxmox.plugins.action import install_answer, install_wait
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.wait import Deadline
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.install import boot_server, server
from pve_rehearsal.rack.metal import installer

MAC, OTHER = "52:54:00:00:00:0a", "52:54:00:00:00:0b"
VARIABLES = {
    "pve_host_name": "pve1",
    "pve_host_address": "127.0.0.1",
    "pve_networks": {"management": {"cidr": "127.0.0.0/8", "gateway": "127.0.0.2"}},
    "pve_install_mac": MAC,
    "pve_install_method": "pxe",
    "pve_install_disks": ["/dev/disk/by-id/ata-DISK_A"],
    "pve_install_filesystem": "ext4",
    "pve_install_ssh_keys": ["ssh-ed25519 AAAA admin"],
}


def run(plugin, arguments, check_mode=False, display=None):
    action = plugin.ActionModule.__new__(plugin.ActionModule)
    action._task = SimpleNamespace(args=arguments, check_mode=check_mode)
    action._display = SimpleNamespace(display=display)
    return action.run()


class Controller:
    def __init__(self, directory):
        self.home, self.directory = directory, directory / "state"
        self.options = {"port": ports.reserve(self), "boot_port": ports.reserve(self)}
        self.options |= {"directory": str(self.directory), "ipxe": str(directory / "loader.efi")}
        self.use_image("first", {})
        self.network_image = self.directory / "network-pve/proxmox.iso"

    def use_image(self, name, files):
        self.options["image"] = str(installer.make_image(self.home / name, files))

    def offer(self, host="pve1", check_mode=False, **changed):
        variables = VARIABLES | {f"pve_install_{name}": value for name, value in changed.items()}
        return run(install_answer, {**self.options, "host": host, "variables": variables}, check_mode)

    def get(self, path, address="127.0.0.1"):
        connection = http.client.HTTPConnection(address, self.options["boot_port"], timeout=20)
        connection.request("GET", f"/{path}")
        answer = connection.getresponse()
        return answer.read() if answer.status == 200 else answer.status

    def files(self, query):
        return re.findall(r"(?m)^(?:kernel|initrd) (\S+)", self.get(f"machine?{query}").decode())

    def has_ended(self):
        return not (server.running(self.directory) or server.running(self.directory, boot_server.RUNNING))


@pytest.fixture
def controller(tmp_path, monkeypatch):
    monkeypatch.setattr(install_answer.ActionBase, "run", lambda *_arguments: {})
    made = Controller(tmp_path)
    yield made
    made.directory.mkdir(exist_ok=True)
    for file in made.directory.glob("*.json"):
        file.unlink()
    Deadline(30).until("the servers to end", lambda: (made.has_ended(), None), interval=0.05)


def ask(image, machine):
    return installer.request(installer.settings(image)["http"]["url"], content=machine)[0]


@pytest.mark.system
class TestServers:
    def test_a_machine_gets_the_installer_until_it_has_its_answer(self, controller):
        controller.use_image("packed", {"boot/initrd.img": subprocess.check_output(["zstd"], input=b"early files")})
        lines = controller.offer()["dhcp"]
        assert f"dhcp-boot=tag:ipxe,http://127.0.0.1:{controller.options['boot_port']}/boot.ipxe\n" in lines
        assert (controller.directory / "dhcp.conf").read_text() == lines
        kernel, initrd = controller.files(f"serial=&mac={OTHER}&mac={MAC.upper()}&mac=")
        assert controller.get(kernel) == b"kernel"
        first, _magic, second = controller.get(initrd).partition(b"070701")
        assert (gzip.decompress(first), len(first) % 4) == (b"early files", 0)
        size, name, content = int(second[48:56], 16), second[104:116], second[118:]
        assert (name, content[:size]) == (b"proxmox.iso\0", controller.network_image.read_bytes())
        answer = installer.fetch_answer(controller.network_image, installer.description("X7", MAC))
        assert answer["global"]["reboot-mode"] == "reboot"
        assert (controller.files(f"mac={MAC}"), controller.get(initrd)) == ([], 404)
        assert not (controller.directory / "strangers").exists()
        assert installer.report(answer) == 200

    def test_other_machines_get_nothing(self, controller):
        controller.offer(serial="0123456789")
        controller.offer("pve2", serial="K7 Q2", mac="52:54:00:00:00:0c")
        for query in ("", "mac=&serial=", f"mac={OTHER}&serial=0123456789", "serial=%1B%0A{{x}}"):
            assert controller.files(query) == []
        assert (controller.directory / "strangers").read_text().splitlines()[-1] == "serial number ????x??, MAC "
        ticket = controller.files("serial=K7%20Q2%20")[0].partition("/")[0]
        assert {controller.get(path) for path in ("x/initrd.img", "secret", f"{ticket}/../secret")} == {404}

    def test_the_unencrypted_image_opens_nothing_of_other_methods(self, controller):
        controller.offer("pve2", method="media", mac=OTHER)
        controller.offer()
        assert controller.files(f"mac={OTHER}") == []
        assert ask(controller.network_image, installer.description("X8", OTHER)) == 404
        answer = installer.fetch_answer(controller.network_image, installer.description("X7", MAC))
        secret = (controller.directory / "secret").read_bytes()
        assert secret not in controller.network_image.read_bytes() + json.dumps(answer).encode()

    def test_http_boot_needs_its_loader(self, controller):
        with pytest.raises(AnsibleActionFail, match="pve1: pve_install_ipxe: there is no file"):
            controller.offer(method="http")
        (controller.home / "loader.efi").write_bytes(b"MZ")
        controller.offer(method="http")
        assert controller.get("ipxe.efi") == b"MZ"

    def test_the_stick_of_another_product_gets_no_answer(self, controller):
        controller.offer(method="stick")
        machine, stick = installer.description("X7", MAC), controller.directory / "proxmox.iso"
        assert ask(stick, machine | {"product": {"product": "pbs"}}) == 404
        assert installer.fetch_answer(stick, machine)["global"]["reboot-mode"] == "power-off"

    def test_the_number_of_a_chassis_does_not_name_one_of_its_machines(self, controller, monkeypatch):
        monkeypatch.setitem(VARIABLES, "pve_network_interfaces", [{"name": "eno1", "addresses": ["127.0.0.1/8"]}])
        controller.offer(method="stick", serial="TWIN4", mac="")
        sibling, stick = installer.description("X8", OTHER), controller.directory / "proxmox.iso"
        sibling["dmi"]["chassis"]["serial"] = "TWIN4"
        assert [ask(stick, one) for one in (sibling, installer.description("TWIN4", MAC))] == [404, 200]

    def test_the_answer_of_a_killed_run_is_not_served(self, controller):
        controller.directory.mkdir()
        (controller.directory / "old.json").write_text(
            json.dumps({"serial": "X8", "mac": "", "answer": {}, "secret": "s"})
        )
        controller.offer(method="media")
        assert ask(controller.directory / "proxmox.iso", installer.description("X8", OTHER)) == 404

    @pytest.mark.skipif(not socket.has_dualstack_ipv6(), reason="needs IPv6")
    def test_both_listen_on_ipv6(self, controller):
        controller.offer()
        assert (
            f" http://[::1]:{controller.options['boot_port']}/machine?" in controller.get("boot.ipxe", "::1").decode()
        )
        assert installer.request(f"https://[::1]:{controller.options['port']}/") == (404, b"")

    def test_a_second_image_does_not_replace_the_first(self, controller):
        controller.offer()
        controller.use_image("second", {})
        with pytest.raises(AnsibleActionFail, match="pve2: pve_install_iso: pve1 is being installed from"):
            controller.offer("pve2", mac=OTHER)

    @pytest.mark.parametrize(
        ("info", "options", "refusal"),
        [
            ("PRODUCT='pbs'\nRELEASE='4.2'", {}, "is no Proxmox VE image"),
            ("PRODUCT='pve'\nRELEASE='8.3'", {}, "expected 8.4 or later, found Proxmox VE 8.3"),
            ("PRODUCT='pve'\nRELEASE='9.2'", {"network": {"vlan": {"vid": 7}}}, "network.vlan: the installer of"),
            ("", {"first-boot": {"source": "from-iso"}}, "has no program for the first boot"),
        ],
    )
    def test_check_mode_compares_the_answer_with_the_image(self, controller, info, options, refusal):
        controller.use_image("wrong", {".cd-info": info.encode()})
        with pytest.raises(AnsibleActionFail, match=refusal):
            controller.offer(check_mode=True, answer=options)
        controller.use_image("right", {".cd-info": b"PRODUCT='pve'\nRELEASE='9.10'", "proxmox-first-boot": b"#!"})
        assert "dhcp" in controller.offer(check_mode=True, answer=options)
        assert not controller.directory.exists()


def test_the_wait_says_which_machines_are_missing(tmp_path):
    said, events = [], iter(["pve10.asked", "pve10.report", "pve2.report", "unrelated"])

    def display(line):
        said.append(line)
        (tmp_path / next(events)).touch()

    found = run(install_wait, {"hosts": ["pve10", "pve2"], "directory": str(tmp_path), "timeout": 1}, display=display)
    assert said == [
        "Still waiting for: pve2, pve10.",
        "Installing: pve10. Still waiting for: pve2.",
        "Installed: pve10. Still waiting for: pve2.",
        "Installed: pve2, pve10.",
    ]
    assert found == {"changed": False, "waiting": [], "installing": [], "installed": ["pve2", "pve10"]}


def test_the_wait_names_a_stranger_once_and_gives_up(tmp_path):
    said = []
    (tmp_path / "strangers").write_text("serial number Q\n" * 2)
    found = run(install_wait, {"hosts": ["pve1"], "directory": str(tmp_path), "timeout": 1}, display=said.append)
    assert said == ["No installation is waiting for the machine with serial number Q.", "Still waiting for: pve1."]
    assert found["waiting"] == ["pve1"]
