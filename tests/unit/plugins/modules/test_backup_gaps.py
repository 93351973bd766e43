# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Backups that lack a volume, or are of another guest with the same VMID."""

from __future__ import annotations

import time

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.container import Container
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.plugins.modules import usage_info
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules import judged
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.backup_site import fixture_site  # noqa: F401

VM, CT = "nodes/pve1/qemu-server/110.conf", "nodes/pve1/lxc/120.conf"
MOUNT = "mp0: guests:120/vm-120-disk-1.raw,mp=/srv,size=1G"
DISK = "scsi1: guests:110/vm-110-disk-1.raw,size=1M"
REMOVE = {"state": "deleted", "allow_remove": ["110 web", "120 dns"], "require_backup": "1d"}
UUID = "smbios1: uuid=00000000-0000-4000-8000-00000000000{}"


def add(site, name, line):
    site.write(name, f"{site.read(name)}{line}\n")


def usage(site, **options):
    connection = {"api_host": "pve.example.org", "api_token_id": "root@pam!x", "api_token_secret": "unused"}
    found = site.run(usage_info.run, **connection, **options)
    return {**found, "guests": [{**one, "scheduled": True} for one in found["guests"]]}


@pytest.mark.parametrize(
    ("mount", "written"),
    [
        ({"storage": "guests", "size": "1G"}, "guests:1,backup=1,mp=/srv"),
        ({"volume": "guests:1"}, "guests:1,backup=1,mp=/srv"),
        ({"storage": "guests", "size": "1G", "backup": "false"}, "guests:1,backup=0,mp=/srv"),
        ({"source": "/mnt/data"}, "/mnt/data,mp=/srv"),
    ],
)
def test_new_volume_is_backed_up(site, mount, written):
    config = [{"vmid": 120, "mounts": {"mp0": {"mp": "/srv", **mount}}}]
    result = site.module(Container, config=config)
    assert sorted(site.writes[0][2]["mp0"].split(",")) == sorted(written.split(","))
    assert result["warnings"] == []
    for state in ("merged", "replaced"):
        assert "mounts" not in str(site.module(Container, config=config, state=state, check=True)["changes"])


def test_listed_volume_is_backed_up(site):
    add(site, CT, f"{MOUNT}\nmp1: /mnt/data,mp=/data")
    config = [{"vmid": 120, "mounts": {"mp0": {"mp": "/srv", "size": "1G"}, "mp1": {"mp": "/data"}}}]
    result = site.module(Container, config=config)
    ((_method, _path, written),) = site.writes
    assert ("backup=1" in written["mp0"], "mp1" in written, result["warnings"]) == (True, False, [])
    assert not site.module(Container, config=config)["changed"]


def test_new_clone_is_backed_up(site):
    volumes = {f"mp{number}": {"mp": f"/srv/{number}", "storage": "guests", "size": "1G"} for number in range(3)}
    assert not site.module(Container, config=[{"vmid": 120, "mounts": volumes}])["failed"]
    site.write(CT, site.read(CT).replace(",backup=1", ""))
    clone = {"vmid": 130, "hostname": "copy", "clone": 120, "mounts": {"mp1": {"backup": False}, "mp2": {"size": "1G"}}}
    result = site.module(Container, config=[clone])
    assert not result["failed"], result["msg"]
    mounts = site.module(Container, config=[{"vmid": 130}], state="gathered")["gathered"][0]["mounts"]
    assert {slot: keys["backup"] for slot, keys in mounts.items()} == {"mp0": True, "mp1": False, "mp2": True}
    assert not site.module(Container, config=[clone])["changed"]


def test_adoption_changes_no_mount_point(site):
    add(site, CT, MOUNT)
    gathered = site.module(Container, config=[{"vmid": 120}], state="gathered")["gathered"]
    result = site.module(Container, config=Container().inventory_value(gathered))
    assert (result["changed"], len(result["not_backed_up"])) == (False, 1)


@pytest.mark.parametrize(("line", "item"), [("tags: a", {}), ("protection: 1", {"mounts": {"mp0": {"mp": "/srv"}}})])
def test_unlisted_or_protected_volume_is_named_and_left_alone(site, line, item):
    add(site, CT, f"{MOUNT}\n{line}")
    result = site.module(Container, config=[{"vmid": 120, **item}])
    assert (result["changed"], site.writes) == (False, [])
    (note,) = result["not_backed_up"]
    assert note.startswith("Backups of container 120 dns leave out mp0 (/srv). Set backup: true")
    assert result["warnings"] == [f"{note}."]


def test_volume_may_stay_out_of_backups(site):
    add(site, CT, MOUNT)
    decided = site.module(Container, config=[{"vmid": 120, "mounts": {"mp0": {"mp": "/srv", "backup": False}}}])
    assert (decided["changed"], decided["warnings"]) == (True, [])


@pytest.mark.parametrize(
    ("name", "line", "vmid", "lacking"),
    [
        (CT, MOUNT, 120, "mp0 (/srv)"),
        (CT, f"{MOUNT},backup=0", 120, "mp0 (/srv)"),
        (CT, "mp0: /mnt/data,mp=/srv,backup=1", 120, "mp0 (/srv)"),
        (VM, f"{DISK},backup=0", 110, "scsi1"),
    ],
)
def test_backup_drill_and_usage_name_what_is_left_out(site, name, line, vmid, lacking):
    add(site, name, line)
    for result in (site.backup(vmid, check=True), site.backup(vmid), site.backup(vmid, max_age="1h")):
        assert f"leave out {lacking}" in result["warnings"][0]
    assert site.drill(vmid, check=True)["drills"][0]["left_out"] == [lacking]
    assert lacking in judged.left_out(usage(site))[0]


def test_setting_that_waits_for_a_restart_is_still_named(site):
    add(site, CT, MOUNT)
    site.call("POST", "/nodes/pve1/lxc/120/status/start")
    config = [{"vmid": 120, "mounts": {"mp0": {"mp": "/srv", "backup": True}}}]
    for result in (site.module(Container, config=config), site.module(Container, config=config, check=True)):
        assert result["not_backed_up"] == ["Backups of container 120 dns leave out mp0 (/srv) until it restarts"]
    assert "leave out mp0 (/srv)" in site.backup(120)["warnings"][0]
    assert "mp0 (/srv)" in judged.left_out(usage(site))[0]
    assert "not_backed_up" not in site.module(Container, config=[{**config[0], "restart": True}])


def test_complete_backups_name_nothing(site):
    add(site, CT, f"{MOUNT},backup=1")
    add(site, VM, "ide2: none,media=cdrom\nide3: guests:110/vm-110-cloudinit.qcow2,media=cdrom")
    assert site.backup(110, 120, check=True)["warnings"] == []
    assert [one["left_out"] for one in usage(site)["guests"]] == [[], []]


@pytest.mark.parametrize(("flag", "fails"), [("", True), (",backup=0", False), (",backup=1", False)])
def test_age_check_fails_for_a_volume_that_nobody_excluded(site, flag, fails):
    add(site, CT, MOUNT + flag)
    site.saved(110), site.saved(120)
    found = list(judged.of_usage(usage(site), time.time(), backup="1d"))
    assert ["120 dns leave out mp0 (/srv)" in one for one in found] == [True] * fails


@pytest.mark.parametrize("flag", ["", ",backup=0"])
def test_removal_refuses_a_backup_without_a_volume(site, flag):
    add(site, CT, MOUNT + flag)
    site.saved(120)
    result = site.module(Container, config=[{"vmid": 120}], **REMOVE)
    assert "lacks mp0 (/srv)" in result["msg"]
    assert site.writes == []


def test_backup_from_before_a_new_disk_does_not_count(site):
    site.saved(110)
    add(site, VM, DISK)
    assert "lacks scsi1" in site.module(VirtualMachine, config=[{"vmid": 110}], **REMOVE)["msg"]
    assert site.backup(110, max_age="1d", check=True)["changed"]


def test_removal_accepts_a_backup_with_all_volumes(site):
    add(site, CT, f"{MOUNT},backup=1\nmp1: /mnt/data,mp=/mnt\nunused0: guests:120/vm-120-disk-7.raw")
    site.saved(120)
    result = site.module(Container, config=[{"vmid": 120}], **REMOVE, check=True)
    assert result["changed"]
    assert "unused0 is in no backup" in result["warnings"][0]


def twins(site, stranger):
    """VM 110 has a backup, and a newer one is of the VM that C(stranger) makes of its configuration."""
    add(site, VM, UUID.format(1))
    own, text = site.saved(110, days=0.5), site.read(VM)
    site.write(VM, stranger(text))
    other = site.saved(110, days=0.1)
    site.write(VM, text)
    return own, other


def renamed(text):
    return text.replace("name: web", "name: shop")


def namesake(text):
    return text.replace(UUID.format(1), UUID.format(2))


@pytest.mark.parametrize("chosen", [{"guests": [{"vmid": 110}]}, {"guests": [], "all": True}])
def test_guest_is_not_replaced_by_another_guest(site, chosen):
    own, _other = twins(site, renamed)
    result = site.restore(*chosen["guests"], all=chosen.get("all", False), allow_replace=["110 web"])
    assert "is of the VM shop, not of web" in result["msg"]
    assert f"set backup: {own}" in result["msg"]
    assert site.writes == []


def test_named_backup_of_another_guest_is_a_warning(site):
    own, other = twins(site, renamed)
    for item in ({"backup": other}, {"vmid": 110, "name": "shop"}):
        (warning,) = site.restore(item, allow_replace=["110 web"], check=True)["warnings"]
        assert "VM 110 web is replaced by shop" in warning
    assert site.restore({"backup": own}, allow_replace=["110 web"], check=True)["warnings"] == []


def test_guest_is_not_replaced_by_its_namesake(site):
    own, other = twins(site, namesake)
    message = site.restore(110, allow_replace=["110 web"])["msg"]
    assert "another SMBIOS UUID" in message and own in message
    assert site.writes == []
    assert site.restore({"backup": other}, allow_replace=["110 web"], check=True)["changed"]


def test_guest_that_was_created_anew_is_replaced_with_a_warning(site):
    add(site, VM, UUID.format(1))
    site.saved(110)
    site.write(VM, namesake(site.read(VM)))
    result = site.restore(110, allow_replace=["110 web"], check=True)
    assert result["changed"] and "another SMBIOS UUID" in result["warnings"][0]


@pytest.mark.parametrize("stranger", [renamed, namesake])
@pytest.mark.parametrize(("age", "late"), [("6h", True), ("1d", False)])
def test_age_check_does_not_count_the_backup_of_another_guest(site, stranger, age, late):
    twins(site, stranger)
    site.saved(120)
    found = list(judged.of_usage(usage(site, backup_max_age=age), time.time(), backup=age))
    assert found == [f"pve_verify_backup_max_age: no intact backup within {age} of 110 web"] * late


def test_lost_guest_whose_vmid_is_shared_is_a_warning(site):
    own, _other = twins(site, renamed)
    site.lose(110)
    (warning,) = site.restore(110, check=True)["warnings"]
    assert "shop" in warning and own in warning


@pytest.mark.parametrize("stranger", [renamed, namesake])
def test_removal_does_not_count_the_backup_of_another_guest(site, stranger):
    twins(site, stranger)
    assert (
        "no usable backup"
        in site.module(VirtualMachine, config=[{"vmid": 110}], **REMOVE | {"require_backup": "6h"})["msg"]
    )
    assert site.module(VirtualMachine, config=[{"vmid": 110}], **REMOVE, check=True)["changed"]


def test_backup_of_a_container_is_not_that_of_a_vm(site):
    site.saved(120)
    site.lose(120)
    site.write("nodes/pve1/qemu-server/120.conf", "name: dns\n")
    assert [one["backup"] for one in usage(site)["guests"]] == [None, None]
