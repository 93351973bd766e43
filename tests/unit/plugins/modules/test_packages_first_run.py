# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module packages on machines as the installers of Proxmox VE and Debian leave them."""

import pytest
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.cluster.world import Call
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.node.fake_apt import NONE, inst, policy
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules import test_packages
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_packages import APT, DPKG, UPDATE, query, run
from contracts.recording import recorded

machine = test_packages.machine
CEPH = {"name": ["ceph", "ceph-fuse"], "ceph": True, "record": "ceph"}
DHCP = "allow-hotplug eno1\niface eno1 inet dhcp\n"
UNAUTHORIZED = recorded("apt", "no_subscription").text


def write(machine, path, text):
    machine.path(path).parent.mkdir(parents=True, exist_ok=True)
    machine.path(path).write_text(text)


def policies(ceph, library):
    return [
        Call(f"apt-cache policy {name}", stdout=policy(name, installed, candidate))
        for name, (installed, candidate) in (("ceph-base", ceph), ("libpve-storage-perl", library))
    ]


def before_ceph(version, library):
    return [Call(DPKG), query("ceph ceph-fuse", "ceph-fuse"), Call(UPDATE), *policies((NONE, version), library)]


@pytest.mark.parametrize(
    ("ceph", "library"),
    [("19.2.6-pve1", ("9.1.7", "9.1.7")), ("20.2.4-pve1", ("9.1.5", "9.1.5")), ("19.2.6-pve1", ("8.3.7", "8.3.9"))],
)
def test_outdated_node_gets_no_ceph(machine, monkeypatch, ceph, library):
    result = run(machine, monkeypatch, *before_ceph(ceph, library), **CEPH)
    assert f"libpve-storage-perl {library[0]}" in result["msg"]
    assert "upgrade.yml" in result["msg"]
    assert not machine.path("/var/lib/baremetal-proxmox/ceph").exists()


@pytest.mark.parametrize(
    ("ceph", "library"), [("19.2.6-pve1", "9.1.10"), ("20.2.1-pve1", "9.1.7"), ("18.2.7+ds-1", "9.1.7")]
)
def test_clients_of_the_iso_are_upgraded_with_ceph(machine, monkeypatch, ceph, library):
    calls = [*before_ceph(ceph, (library, library)), Call(f"{APT} install ceph ceph-fuse")]
    assert run(machine, monkeypatch, *calls, **CEPH)["installed"] == ["ceph"]


def test_running_ceph_with_short_keys_is_neither_refused_nor_upgraded(machine, monkeypatch):
    write(machine, "/etc/pve/priv/ceph.client.admin.keyring", "[client.admin]\n\tkey = AQAA==\n")
    calls = [Call(DPKG), query("ceph ceph-fuse", "ceph"), Call(UPDATE)]
    calls += policies(("19.2.6-pve1", "19.2.7-pve1"), ("9.1.7", "9.1.10"))
    calls += [Call("apt-mark manual ceph"), Call(f"{APT} install ceph-fuse")]
    assert run(machine, monkeypatch, *calls, **CEPH)["installed"] == ["ceph-fuse"]


RUNNING, PINNED = "/proc/sys/kernel/osrelease", "/etc/kernel/proxmox-boot-pin"
CURRENT = ("9.1.10", "9.1.10")


@pytest.mark.parametrize(("ceph", "path"), [("19.2.7-pve1", RUNNING), ("21.2.0-pve1", PINNED)])
def test_no_new_ceph_on_a_kernel_that_cannot_use_its_keys(machine, monkeypatch, ceph, path):
    write(machine, path, "6.14.11-4-pve\n")
    result = run(machine, monkeypatch, *before_ceph(ceph, CURRENT), **CEPH)
    assert "kernel 6.14.11-4-pve cannot use Ceph keys" in result["msg"]
    assert not machine.path("/var/lib/baremetal-proxmox/ceph").exists()


@pytest.mark.parametrize(
    ("ceph", "proxmox", "conf", "warnings"),
    [("20.2.5", "9.2.1", "mon_host = 192.0.2.1", 1), ("19.2.6", "8.4.21", "", 1), ("20.2.3", "9.2.1", "", 0)],
)
def test_an_old_kernel_stops_no_other_installation(machine, monkeypatch, ceph, proxmox, conf, warnings):
    write(machine, RUNNING, "6.8.12-9-pve\n")
    write(machine, "/etc/pve/ceph.conf", f"[global]\n\t{conf}\n")
    monkeypatch.setattr(machine, "proxmox", lambda: {"version": proxmox})
    calls = [*before_ceph(ceph, CURRENT), Call(f"{APT} install ceph ceph-fuse"), policies((ceph, ceph), CURRENT)[0]]
    result = run(machine, monkeypatch, *calls, **CEPH)
    assert (result["installed"], len(result.get("warnings", ()))) == (["ceph"], warnings)


def test_check_mode_warns_of_an_outdated_node(machine, monkeypatch):
    calls = [*policies((NONE, "19.2.6-pve1"), ("9.1.7", "9.1.10")), query("ceph ceph-fuse")]
    assert "upgrade.yml" in run(machine, monkeypatch, *calls, **CEPH, _ansible_check_mode=True)["warnings"][0]


@pytest.mark.parametrize(
    ("subscribed", "more", "failed"),
    [(False, "", False), (True, "", True), (False, "E: Failed to fetch http://b\n", True)],
)
def test_only_enterprise_lists_may_be_missing(machine, monkeypatch, subscribed, more, failed):
    calls = [Call(DPKG), Call(UPDATE, rc=100, stdout=UNAUTHORIZED + more)]
    assert run(machine, monkeypatch, *calls, update=True, subscribed=subscribed)["failed"] is failed


@pytest.mark.parametrize("swaps", [True, False])
@pytest.mark.parametrize("main", [DHCP, "source /etc/network/interfaces.d/*\n", "source-directory interfaces.d\n"])
def test_dhclient_is_installed_before_ifupdown2(machine, monkeypatch, main, swaps):
    write(machine, "/etc/network/interfaces", main)
    write(machine, "/etc/network/interfaces.d/eno1", f"source ../interfaces\n{DHCP}")
    plan = Call(
        "apt-get --simulate install proxmox-ve", stdout="Reading\n" + inst("ifupdown2", None, "3.3.0-1") * swaps
    )
    client = [Call(f"{APT} install isc-dhcp-client")] * swaps
    calls = [Call(DPKG), query("proxmox-ve"), Call(UPDATE), plan, *client, Call(f"{APT} install proxmox-ve")]
    assert run(machine, monkeypatch, *calls, name=["proxmox-ve"])["changed"] is True


@pytest.mark.parametrize("name", ["zabbix-agent2-plugin-*", "/root/Agent_1.0~rc1_amd64.deb"])
def test_patterns_and_files_reach_apt(machine, monkeypatch, name):
    calls = [Call(DPKG), query(name), Call(UPDATE), Call(f"{APT} install {name}")]
    assert run(machine, monkeypatch, *calls, name=[name])["installed"] == [name]
