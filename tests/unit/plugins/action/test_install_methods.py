# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Network boots and sticks, with the real servers."""

import contextlib
import gzip
import http.client
import json
import re
import socket
import subprocess
import time
from types import SimpleNamespace

import ports
import pytest
from ansible.errors import AnsibleActionFail
from ansible_collections.baremetal.proxmox.plugins.action import install_answer, install_wait
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.wait import Deadline
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.install import boot_server, progress, server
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


def info(product, release, build=1, version=None):
    files = {".cd-info": f"PRODUCT='{product}'\nRELEASE='{release}'\nISORELEASE='{build}'".encode()}
    return files | ({f"proxmox/packages/proxmox-first-boot_{version}_amd64.deb": b""} if version else {})


def wait(controller, said, boot_timeout=60, timeout=60, hosts=("pve1",)):
    booted = [{"host": host, "boot_timeout": boot_timeout, "timeout": timeout} for host in hosts]
    run(install_wait, {"hosts": [], "booted": booted, "directory": str(controller.directory)}, display=said)
    return server.Machines(controller.directory).failure("pve1")


VLAN = {"answer": {"network": {"vlan": {"vid": 20}}}}
BOND = {"answer": {"network": {"bond": {"members": [MAC, OTHER], "mode": "active-backup"}}}}
BTRFS = {"filesystem": "btrfs", "disks": ["/dev/disk/by-id/ata-A", "/dev/disk/by-id/ata-B"]}
BTRFS_BY_FILTER = {
    **BTRFS,
    "disks": [],
    "answer": {"disk-setup": {"filter": {"ID_MODEL": "A*"}, "btrfs": {"raid": "RAID10"}}},
}


@pytest.mark.system
class TestInstallersThatCannotSucceed:
    @pytest.mark.parametrize(
        ("image", "variables", "refusal"),
        [
            (("pve", "9.2"), BTRFS, "pve_install_filesystem: with btrfs on several disks"),
            (("pve", "9.2"), BTRFS_BY_FILTER, "pve_install_filesystem: with btrfs on several disks"),
            (("pve", "9.3", 1, "9.2.9"), BTRFS, "the installer 9.2.9 of Proxmox VE 9.3 cannot report"),
            (("pve", "9.2"), {"filesystem": "btrfs"}, None),
            (("pve", "9.3"), BTRFS, None),
            (("pve", "9.2"), {"dhcp_vlan": 7}, "pve_install_dhcp_vlan: the installer of Proxmox VE 9.2 needs"),
            (("pbs", "4.2"), BOND, "network.bond: the installer of"),
            (("pbs", "4.2"), VLAN, "network.vlan: the installer of"),
            (("pbs", "4.2"), {"answer": {"global": {"subscription-key": "pbsc-0123456789"}}}, "does not know it"),
            (("pbs", "4.2", 2, "9.2.5"), {"answer": {"global": {"subscription-key": "pbsc-0123456789"}}}, None),
            (("pbs", "4.2", 2, "9.2.5"), VLAN, "network.vlan: the installer 9.2.5 of"),
            (("pbs", "4.2", 2, "9.2.13"), VLAN, None),
            (("pbs", "4.2", 2), VLAN, None),
            (("pbs", "3.4", 2), VLAN, "network.vlan: the installer of"),
        ],
    )
    def test_before_the_machine_boots(self, controller, image, variables, refusal):
        controller.use_image("other", info(*image))
        controller.options["product"] = image[0]
        with pytest.raises(AnsibleActionFail, match=refusal) if refusal else contextlib.nullcontext():
            controller.offer(check_mode=True, **variables)

    def test_an_ipv6_address_needs_a_new_installer(self, controller):
        controller.options["address"] = "2001:db8::7"
        controller.use_image("old", info("pve", "9.2"))
        with pytest.raises(AnsibleActionFail, match="cannot connect to the IPv6 address"):
            controller.offer(check_mode=True)
        controller.use_image("new", info("pve", "9.3"))
        found = controller.offer(check_mode=True)
        assert found["url"] == f"https://[2001:db8::7]:{controller.options['port']}"
        assert "http://[2001:db8::7]:" in found["dhcp"]

    @pytest.mark.parametrize(
        ("variables", "machine", "cause"),
        [
            (VLAN, installer.description("X7", MAC), "network.vlan: this installer does not know it"),
            (BOND, installer.description("X7", MAC, OTHER), "network.bond: this installer does not know it"),
            (BOND, installer.description("X7", MAC) | {"$schema": {"version": "1.1"}}, f"the machine has no {OTHER}"),
            ({"mac": "", "serial": "X7"}, installer.description("X7", MAC), f"no NIC eno2 .* NICs are eno1 {MAC}"),
        ],
    )
    def test_by_its_request(self, controller, monkeypatch, variables, machine, cause):
        if "serial" in variables:
            bridge = {"name": "vmbr0", "bridge_ports": ["eno2"], "addresses": ["192.0.2.11/24"], "gateway": "192.0.2.1"}
            monkeypatch.setitem(VARIABLES, "pve_network_interfaces", [bridge])
            monkeypatch.setitem(VARIABLES, "pve_host_address", "192.0.2.11")
            controller.options["address"] = "127.0.0.1"
        controller.offer(**variables)
        assert ask(controller.network_image, machine) == 404
        assert re.search(cause, wait(controller, print))

    @pytest.mark.parametrize("keys", [{"ed25519": "unknown"}, {}, None, "unknown"])
    def test_by_a_report_without_a_key(self, controller, keys):
        controller.offer()
        controller.offer("pve2", mac=OTHER)
        assert installer.report(
            installer.fetch_answer(controller.network_image, installer.description("X7", MAC)), keys
        )
        said, began = [], time.monotonic()

        def display(line):
            said.append(line)
            (controller.directory / "pve2.report").touch()

        assert "could not read the SSH host key" in wait(controller, display, hosts=["pve1", "pve2"])
        assert said[0].startswith("pve1 has failed: the installer has finished, but")
        assert time.monotonic() - began < 30
        controller.offer()
        assert server.Machines(controller.directory).failure("pve1") is None

    @pytest.mark.parametrize(("release", "is_named"), [("9.2", True), ("9.3", False)])
    def test_one_that_never_asks(self, controller, release, is_named):
        controller.use_image("other", info("pve", release))
        url = controller.offer()["url"]
        cause = wait(controller, print, boot_timeout=0)
        assert cause.startswith("the installer has not asked for its answer file within 0 s. Nothing was seen of it.")
        assert (url in cause, "InfiniBand" in cause) == (True, is_named)
        assert ask(controller.network_image, installer.description("X7", MAC)) == 404

    def test_the_wait_says_what_it_has_last_seen(self, controller, monkeypatch):
        monkeypatch.setattr(progress, "REMINDER_SECONDS", 0)
        controller.offer()
        said, answers, machine = [], [], installer.description("X7", MAC)
        events = [
            lambda: controller.files(f"mac={MAC}"),
            lambda: controller.get(controller.files(f"mac={MAC}")[1]),
            lambda: answers.append(installer.fetch_answer(controller.network_image, machine)),
            lambda: None,
            lambda: installer.report(answers[0]),
        ]

        def display(line):
            said.append(re.sub(r"\d+ s ago", "just", line))
            events.pop(0)()

        assert wait(controller, display, 1200, 3600) is None
        request = "pve1: waiting up to 20 min more for the installer's request for its answer file."
        assert said == [
            f"{request} Nothing was seen of it.",
            f"{request} Last seen just: iPXE asked what to boot.",
            f"{request} Last seen just: it has loaded the image.",
            "pve1 has its answer file, and is being installed.",
            "pve1: waiting up to 60 min more for the installer's report. Last seen just: it asked for its answer file.",
        ]

    def test_a_bmc_that_reads_the_image_is_seen(self, controller):
        controller.offer(method="media")
        installer.request((controller.directory / "url").read_text(), Range="bytes=0-9")
        assert "a BMC last read the image" in wait(controller, print, boot_timeout=0)


@pytest.mark.system
class TestTaggedNetwork:
    @pytest.mark.parametrize(("more", "tag"), [({}, 20), ({"dhcp_vlan": 7}, 7), ({"dhcp_vlan": 0}, None)])
    def test_the_installer_gets_the_tag(self, controller, more, tag):
        controller.use_image("new", info("pve", "9.3"))
        controller.offer(**VLAN, **more)
        script = controller.get(f"machine?mac={MAC}").decode()
        assert re.findall(r"(?m)^kernel .* proxmox-vlan=(\d+)$", script) == ([str(tag)] if tag else [])
        assert "vlan_id" not in installer.settings(controller.network_image)
        controller.offer(method="media", **VLAN, **more)
        assert installer.settings(controller.directory / "proxmox.iso").get("vlan_id") == tag
        machine = installer.description("X7", MAC, schema="1.1")
        assert installer.fetch_answer(controller.directory / "proxmox.iso", machine)["network"]["vlan"] == {"vid": 20}

    def test_another_tag_does_not_replace_the_image_in_use(self, controller):
        controller.offer(method="media", **VLAN)
        controller.offer("pve3", mac="52:54:00:00:00:0c")
        with pytest.raises(AnsibleActionFail, match="pve2: pve_install_dhcp_vlan: pve1 is being installed from"):
            controller.offer("pve2", method="stick", mac=OTHER)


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
