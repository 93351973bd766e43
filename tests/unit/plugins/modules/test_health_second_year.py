# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What changes under a cluster over time: cards, boot disks, addresses, names, keys and tokens."""

import pytest

from .health_faults import in_migration_network, moved_card, replaced_boot_disk, stale_key
from .health_rack import DAY, Rack, verdict
from .test_health_guests import SITE, said


@pytest.fixture
def rack(tmp_path, monkeypatch):
    return Rack(tmp_path, monkeypatch)


def test_a_mapping_that_no_longer_matches_names_its_vm_once(rack):
    moved_card(rack)
    rack.add_guest(200, "hostpci0: mapping=wan", kind="qemu")
    (line,) = said(rack)
    assert "pci mapping wan does not match this node ('iommugroup' does not match for 'wan' (16 != 14))" in line
    assert "VM 200" in line


@pytest.mark.parametrize(
    ("setting", "missing"),
    [
        ("hostpci0: 0000:04:00.0", "0000:04:00.0"),
        ("hostpci0: host=03:00.0;03:00.1,pcie=1", "03:00.1"),
        ("hostpci0: 03:00", ""),
        ("hostpci0: 0000:03:00.0", ""),
        ("usb0: host=0529:0001", ""),
    ],
)
def test_a_vm_whose_card_is_gone(rack, setting, missing):
    rack.pve2.put("sys/bus/pci/devices/0000:03:00.0/vendor", "0x8086")
    rack.add_guest(200, setting, kind="qemu")
    assert [f"pci device {missing} does not exist" in line for line in said(rack)] == [True] * bool(missing)


def test_a_container_whose_device_is_gone(rack):
    rack.add_guest(200, "dev0: /dev/dri/renderD128,gid=104\ndev1: /dev/zfs")
    (line,) = said(rack)
    assert "device /dev/dri/renderD128 does not exist, and these guests need it: container 200" in line


def test_a_boot_disk_that_was_replaced_by_hand(rack):
    replaced_boot_disk(rack)
    (line,) = said(rack)
    assert line.startswith("Warning") and "only 1 of the 2 disks" in line and "proxmox-boot-tool clean" in line


def test_a_cache_device_need_not_boot(rack):
    cache = {"name": "cache", "children": [{"name": "/dev/sdc", "state": "ONLINE"}]}
    replaced_boot_disk(rack, present=("AAAA-1111", "BBBB-2222"), classes=[cache])
    assert said(rack) == []


@pytest.mark.parametrize("option", ["migration", "replication"])
def test_two_addresses_fail_verify_but_not_the_run_that_adds_one(rack, option):
    in_migration_network(rack, "198.51.100.2", "198.51.100.22", "2001:db8::2", option=option)
    assert verdict(rack.host())["ids"] == [f"transfer-address/pve2/{option}"]
    found = verdict(rack.host(**SITE))
    assert found["passed"] and any("2 addresses (198.51.100.2, 198.51.100.22)" in line for line in found["summary"])


def test_one_address_on_two_interfaces_is_one(rack):
    in_migration_network(rack, "198.51.100.2", "198.51.100.2", "192.0.2.2")
    assert said(rack) == []


def test_guests_under_an_old_name(rack):
    rack.add_guest(103, "onboot: 1", kind="qemu", node="oldname", status="unknown")
    assert verdict(rack.host())["ids"] == ["homeless/103"]
    assert "/etc/pve/nodes/oldname: VM 103 g103" in said(rack)[0]
    assert verdict(rack.host(**SITE))["passed"]


@pytest.mark.parametrize(
    ("kind", "settings", "user", "advice"),
    [
        ("cephfs", "", "client.admin", "ceph_storage_keys -a storages=vm"),
        ("rbd", "\tusername own\n", "client.own", "ceph auth get client.own -o /etc/pve/priv/ceph/vm.keyring"),
        ("cephfs", "\tmonhost 192.0.2.1:6789\n", "client.admin", "ceph auth get-key client.admin -o"),
    ],
)
def test_a_stale_key_is_named_with_its_remedy(rack, kind, settings, user, advice):
    stale_key(rack, kind, settings, user)
    host = rack.host()
    (line,) = verdict(host)["findings"]
    assert advice in line
    assert "AQ" not in str(host.result("__pve_verify"))


def test_a_stale_key_explains_its_inactive_storage_which_still_fails_a_run(rack):
    stale_key(rack)
    rack.api["storage"] = [{"storage": "vm", "type": "rbd", "enabled": 1, "active": 0}]
    rack.api["storage/vm/content"] = []
    (line,) = verdict(rack.host())["findings"]
    assert "no longer accepts" in line and "inactive" in line
    found = verdict(rack.host(**SITE))
    assert not found["passed"] and "no longer accepts" in str(found["summary"])


def test_a_staged_key_and_that_of_another_cluster_are_not_stale(rack):
    stale_key(rack, settings="\tmonhost 203.0.113.1\n")
    assert said(rack) == []
    stale_key(rack)
    rack.ceph["auth get"][0]["pending_key"] = "AQOld=="
    assert said(rack) == []


@pytest.mark.parametrize(
    ("user", "days", "words"),
    [
        ("1:0", -1, "API token ci@pve!deploy has expired"),
        ("1:0", 20, "API token ci@pve!deploy expires on"),
        ("1:1700000000", 99, "the user of API token ci@pve!deploy has expired"),
        ("1:0", 40, ""),
        ("0:0", -1, ""),
    ],
)
def test_a_token_that_only_the_cluster_has(rack, user, days, words):
    rack.files["/etc/pve/user.cfg"] = (
        f"user:ci@pve:{user}::::::\ntoken:ci@pve!deploy:{int(rack.now + days * DAY)}:1::\n"
    )
    assert [line.startswith(f"Warning: {words}") for line in said(rack)] == [True] * bool(words)
