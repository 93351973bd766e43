# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What packages and node_upgrade do so that a host comes back from a new kernel: pins for NICs, and the shim."""

import os
import struct

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.apt.modules import packages as operation
from ansible_collections.baremetal.proxmox.plugins.module_utils.hardware.firmware import EFI_VARIABLES, GLOBAL
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.cluster.world import Call
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.node.fake_apt import inst, remv
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules import test_node_upgrade, test_packages
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_node_upgrade import (
    KERNEL,
    PLAN,
    SIMULATE,
    installed,
    write,
)
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_packages import APT, DPKG, UPDATE, query

machine = test_node_upgrade.machine
PINS = "/usr/local/lib/systemd/network"
MAC = "3c:ec:ef:00:00:01"
PIN = f"[Match]\nMACAddress={MAC}\nType=ether\n\n[Link]\nName=eno1\n"
DEBIAN, PROXMOX = "MZ grub.proxmox,2 shim.debian,1,Debian,shim", "MZ grub.proxmox,2 shim.proxmox,1,Proxmox,shim"


class Server:
    def __init__(self, machine, monkeypatch):
        self.machine, self.monkeypatch, self.links = machine, monkeypatch, []
        monkeypatch.setattr(operation, "Machine", lambda: machine)
        monkeypatch.setattr(operation, "require_root", lambda: None)
        monkeypatch.setattr(Machine, "links", lambda _self: self.links)

    def nic(self, name="eno1", mac=MAC, files=None, **link):
        index = len(self.links) + 2
        card = self.machine.path(f"/sys/devices/pci0000:00/0000:0{index}:00.0")
        card.mkdir(parents=True)
        self.machine.path(f"/sys/class/net/{name}").mkdir(parents=True)
        self.machine.path(f"/sys/class/net/{name}/device").symlink_to(card)
        for path, text in (files or {}).items():
            write(self.machine, path if path.startswith("/") else f"/sys/class/net/{name}/{path}", text)
        self.links.append({"ifindex": index, "ifname": name, "link_type": "ether", "address": mac, **link})

    def pins(self):
        return {path.name: path.read_text() for path in self.machine.path(PINS).glob("*")}

    def variable(self, name, value):
        self.machine.path(EFI_VARIABLES).mkdir(parents=True, exist_ok=True)
        self.machine.path(f"{EFI_VARIABLES}/{name}-{GLOBAL}").write_bytes(b"\7\0\0\0" + value)

    def secure_boot(self, shims, running="6.12.48+deb13-amd64", kernel="6.17.13-2-pve", written=2000):
        """shims: {directory: content}, in the boot order. PXE comes before them."""
        self.variable("SecureBoot", b"\1")
        self.variable("BootOrder", struct.pack(f"<{len(shims) + 1}H", *range(9, 10 + len(shims))))
        self.variable("Boot0009", b"\1\0\0\0\4\0" + "PXE\0".encode("utf-16-le") + b"\x7f\xff\4\0")
        for number, (name, content) in enumerate(shims.items(), 10):
            file = f"\\EFI\\{name}\\shimx64.efi\0".upper().encode("utf-16-le")
            path = b"\4\1\x2a\0" + bytes(38) + b"\4\4" + struct.pack("<H", len(file) + 4) + file + b"\x7f\xff\4\0"
            self.variable(
                f"Boot{number:04X}", struct.pack("<IH", 1, len(path)) + f"{name}\0".encode("utf-16-le") + path
            )
            write(self.machine, f"/boot/efi/EFI/{name}/shimx64.efi", content)
            os.utime(self.machine.path(f"/boot/efi/EFI/{name}/shimx64.efi"), (written, written))
        write(self.machine, "/proc/sys/kernel/osrelease", running)
        write(self.machine, f"/boot/vmlinuz-{kernel}", "")

    def packages(self, *calls, **arguments):
        return test_packages.run(self.machine, self.monkeypatch, *calls, **arguments)

    def prepare(self):
        return self.packages(Call(DPKG), bootable=True)

    def upgrade(self, *calls, plan=""):
        first = [Call(DPKG), Call(UPDATE), Call(SIMULATE, stdout=plan)]
        return test_node_upgrade.run(self.machine, self.monkeypatch, *first, *calls)


@pytest.fixture
def server(machine, monkeypatch):
    return Server(machine, monkeypatch)


@pytest.mark.parametrize(
    ("name", "upgrade"), [("proxmox-ve", False), ("proxmox-kernel-6.14", False), ("proxmox-backup-server", True)]
)
def test_nics_are_pinned_before_a_kernel_is_installed(server, name, upgrade):
    server.nic()
    seen = []
    commands = [*["dist-upgrade"] * upgrade, f"install {name}"]
    calls = [Call(f"{APT} {one}", effect=lambda: seen.append(server.pins())) for one in commands]
    result = server.packages(Call(DPKG), query(name), Call(UPDATE), *calls, name=[name], upgrade=upgrade)
    assert seen[0] == {"50-pmx-eno1.link": PIN}
    assert result["pinned"] == ["eno1"]


def test_nics_are_pinned_before_an_upgrade_with_a_kernel(server):
    server.nic()
    seen = []
    server.upgrade(Call(f"{APT} dist-upgrade", effect=lambda: seen.append(server.pins())), plan=PLAN)
    assert seen == [{"50-pmx-eno1.link": PIN}]


def test_no_kernel_is_installed_without_the_headers_that_dkms_needs(server):
    status = [
        f"Package: {name}\nStatus: install ok installed\nVersion: 1\n" for name in ("dkms", "proxmox-headers-6.17")
    ]
    write(server.machine, "/var/lib/dpkg/status", "\n".join(status))
    result = server.upgrade(plan=inst("proxmox-kernel-6.17.4-1-pve-signed", None, "6.17.4-1"))
    assert "without its headers, so DKMS cannot build modules for it" in result["msg"]


def test_nics_are_pinned_for_a_kernel_that_waits_for_its_reboot(server):
    server.nic()
    installed(server.machine, KERNEL, 2000)
    assert [server.upgrade()["changed"] for _run in range(2)] == [True, False]
    assert server.pins() == {"50-pmx-eno1.link": PIN}


def test_other_packages_and_check_mode_pin_nothing(server):
    server.nic()
    server.packages(Call(DPKG), query("jq"), Call(UPDATE), Call(f"{APT} install jq"), name=["jq"])
    server.upgrade(Call(f"{APT} dist-upgrade"), plan=inst("jq", "1.6", "1.7"))
    predicted = server.packages(bootable=True, _ansible_check_mode=True)
    assert (predicted["changed"], predicted["pinned"], server.pins()) == (True, ["eno1"], {})


def test_a_pin_has_the_permanent_address_and_the_alternative_names(server):
    bond = {"info_slave_data": {"perm_hwaddr": MAC.upper()}}
    server.nic(mac="3c:ec:ef:00:00:02", linkinfo=bond, altnames=["enp2s0"])
    assert [server.prepare()["changed"] for _run in range(2)] == [True, False]
    assert server.pins() == {"50-pmx-eno1.link": f"{PIN}AlternativeName=enp2s0\n"}


@pytest.mark.parametrize(
    "nic",
    [
        {
            "files": {
                "/etc/systemd/network/70-wan.link": f"[Match]\nPermanentMACAddress={MAC.upper()}\n[Link]\nName=wan"
            }
        },
        {"files": {"/etc/systemd/network/70-lan.link": "[Match]\nPath=pci-0000:02:00.0\n[Link]\nName=eno1\n"}},
        {"files": {f"{PINS}/50-pve-nic0.link": PIN.replace("eno1", "nic0")}},
        {"files": {"/etc/udev/rules.d/70-persistent-net.rules": 'KERNELS=="0000:02:00.0", NAME="eno1"'}},
        {
            "files": {
                "/etc/systemd/network/70-tso.link": "[Match]\nDriver=e1000e\n[Link]\nTCPSegmentationOffload=no\n",
                "/run/udev/data/n2": "E:ID_NET_LINK_FILE=/etc/systemd/network/70-tso.link\n",
            }
        },
        {"files": {"device/physfn": ""}},
        {"files": {"addr_assign_type": "1\n"}},
        {"files": {"/run/systemd/container": "lxc"}},
        {"name": "eth0"},
        {"name": "enxbe3af2b6059f"},
        {"name": "ibp2s0", "link_type": "infiniband"},
    ],
)
def test_nics_with_a_rule_or_without_a_lasting_address_are_left_alone(server, nic):
    server.nic(**nic)
    before = server.pins()
    assert (server.prepare()["changed"], server.pins()) == (False, before)


def test_nics_that_share_an_address_are_left_alone(server):
    server.nic()
    server.nic("eno2")
    assert server.prepare()["pinned"] == []


def test_a_replaced_card_takes_over_the_pin_of_its_name(server):
    default = "/usr/lib/systemd/network/99-default.link"
    files = {default: f"# {MAC}", "/run/udev/data/n2": f"E:ID_NET_LINK_FILE={default}\n"}
    server.nic(files={**files, f"{PINS}/50-pmx-eno1.link": PIN.replace(MAC, "3c:ec:ef:00:00:99")})
    server.prepare()
    assert server.pins() == {"50-pmx-eno1.link": PIN}


def test_virtual_functions_keep_their_names(server):
    server.nic(files={"device/sriov_totalvfs": "8", "device/sriov_numvfs": "2"})
    server.prepare()
    assert server.pins() == {"51-pmx-eno1.link": PIN}


@pytest.mark.parametrize(
    ("boot", "problem"),
    [
        ({"shims": {"proxmox": PROXMOX, "debian": DEBIAN}}, ""),
        ({"shims": {"debian": PROXMOX}}, ""),
        ({"shims": {"debian": DEBIAN, "proxmox": PROXMOX}}, "/boot/efi/EFI/debian/shimx64.efi is not Proxmox's shim"),
        ({"shims": {"debian": DEBIAN}, "written": 500}, "is not Proxmox's shim"),
        ({"shims": {}}, "no boot loader was found in /boot/efi"),
        # the owner's keys
        ({"shims": {"debian": DEBIAN}, "running": "6.14.8-2-pve", "written": 500}, ""),
        ({"shims": {"proxmox": DEBIAN}, "running": "6.14.8-2-pve"}, "is not Proxmox's shim"),
        # backup servers on Debian's kernel
        ({"shims": {"debian": DEBIAN}, "kernel": "6.12.57+deb13-amd64"}, ""),
        ({"shims": {"debian": PROXMOX}, "kernel": "6.12.57+deb13-amd64"}, "may refuse the Debian kernel"),
    ],
)
@pytest.mark.parametrize("how", ["upgrade", "prepare"])
def test_the_shim_has_to_fit_the_kernel(server, boot, problem, how):
    server.secure_boot(**boot)
    result = getattr(server, how)()
    assert bool(result.get("failed")) is bool(problem)
    assert problem in result.get("msg", "")


def test_any_shim_will_do_without_secure_boot(server):
    server.secure_boot({"debian": DEBIAN})
    server.variable("SecureBoot", b"\0")
    assert not server.prepare().get("failed")


@pytest.mark.parametrize(("shim", "failed"), [(PROXMOX, False), (DEBIAN, True)])
@pytest.mark.parametrize(("architecture", "file"), [("x86_64", "shimx64"), ("aarch64", "shimaa64")])
def test_the_packaged_shim_counts_with_proxmox_boot_tool(server, shim, failed, architecture, file, monkeypatch):
    monkeypatch.setattr("platform.machine", lambda: architecture)
    server.secure_boot({}, running="6.14.8-2-pve")
    write(server.machine, "/etc/kernel/proxmox-boot-uuids", "ABCD-1234\n")
    write(server.machine, f"/usr/lib/shim/{file}.efi.signed", shim)
    assert bool(server.upgrade().get("failed")) is failed


@pytest.mark.parametrize("package", ["shim-signed", "grub-efi-amd64-signed"])
def test_an_upgrade_brings_no_boot_loader_that_refuses_the_kernel(server, package):
    server.secure_boot({"debian": DEBIAN}, kernel="6.12.57+deb13-amd64")
    result = server.upgrade(plan=inst(package, "1.47", "1.47+pmx1"))
    assert f"would install Proxmox's {package}" in result["msg"]


def test_an_upgrade_never_removes_the_support_for_secure_boot(server):
    server.secure_boot({"proxmox": PROXMOX})
    result = server.upgrade(plan=remv("proxmox-secure-boot-support", "1.0.4"))
    assert "would remove proxmox-secure-boot-support" in result["msg"]
