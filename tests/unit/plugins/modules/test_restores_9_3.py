# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Restores and drills where guests have identities, and the datacenter limits new VMIDs."""

from __future__ import annotations

import pytest
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.backup_site import (
    FILES,
    Killed,
    fixture_site,  # noqa: F401
)
from pvestandin import identities

RELEASE = "9.3"
WEB, DNS = "/nodes/pve1/qemu", "/nodes/pve1/lxc"


def backed_up(site, vmid):
    """Returns the identity that the guest gets with a change."""
    site.call("PUT", f"{WEB if vmid == 110 else DNS}/{vmid}/config", tags="prod")
    site.saved(vmid)
    return identities.uid(site.guests()[vmid])


def created(site):
    return [(int(sent["vmid"]), sorted(set(sent) & FLAGS)) for _method, path, sent in site.writes if path in (WEB, DNS)]


FLAGS = {"force", "allow-identity-mismatch"}


@pytest.mark.parametrize(("vmid", "name"), [(110, "web"), (120, "dns")])
def test_a_guest_that_was_created_empty_is_replaced(site, vmid, name):
    old = backed_up(site, vmid)
    site.lose(vmid)
    file = f"nodes/pve1/{'qemu-server' if vmid == 110 else 'lxc'}/{vmid}.conf"
    site.write(file, f"{'name' if vmid == 110 else 'hostname'}: {name}\nmeta: rtime=1,uid={'a' * 20}\n")
    result = site.restore(vmid, allow_replace=[f"{vmid} {name}"])
    assert not result["failed"], result["msg"]
    assert created(site) == [(9000000, []), (vmid, ["allow-identity-mismatch", "force"])]
    assert identities.uid(site.guests()[vmid]) == "a" * 20 != old


def test_its_own_backup_needs_no_permission_to_differ(site):
    backed_up(site, 110)
    assert not site.restore(110, allow_replace=["110 web"])["failed"]
    assert created(site) == [(9000000, []), (110, ["force"])]


def test_the_stub_of_a_killed_restore_is_no_guest(site):
    uid = backed_up(site, 110)
    site.lose(110)
    site.kill_next_task()
    with pytest.raises(Killed):
        site.restore({"vmid": 110, "node": "pve1"})
    assert "meta: rtime=" in site.guests()[110]
    result = site.restore({"vmid": 110, "node": "pve1"})
    assert [one["action"] for one in result["changes"]] == ["remove the interrupted restore of", "restore", "start"]
    assert site.holds(110) and identities.uid(site.guests()[110]) == uid


@pytest.mark.parametrize(
    ("option", "spare", "copies"),
    [
        ("upper=500", 9000000, [9000000, 9000000]),
        ("enforce=1", 9000000, [999999, 999999]),
        ("enforce=1,upper=121", 9000000, [119, 119]),
        ("enforce=1,unique=1,upper=500", 9000000, [496, 495]),
        ("enforce=1,unique=1,upper=500", 300, [300, 301]),
    ],
)
def test_copies_get_vmids_that_the_datacenter_allows(site, option, spare, copies):
    backed_up(site, 110)
    site.write("datacenter.cfg", f"next-id: {option}\n")
    site.write("virtual-guest/used-guest-ids", "110\n497-600\n")
    for vmid in copies:
        (drill,) = site.drill(110, spare_vmid=spare)["drills"]
        assert (drill["error"], created(site)) == (None, [(vmid, [])])
    assert sorted(site.guests()) == [110, 120]


def test_a_full_range_leaves_the_guest_unchanged(site):
    backed_up(site, 110)
    site.write("datacenter.cfg", "next-id: enforce=1,lower=110,upper=111\n")
    result = site.restore(110, allow_replace=["110 web"])
    assert "next-id leaves no VMID for a copy" in result["msg"]
    assert site.writes == [] and site.holds(110)


def test_check_mode_warns_of_a_vmid_that_cannot_be_used_again(site):
    backed_up(site, 110)
    site.lose(110)
    site.write("datacenter.cfg", "next-id: enforce=1,unique=1\n")
    site.write("virtual-guest/used-guest-ids", "110\n")
    assert "does not allow a VMID that was used before" in str(site.restore(110, check=True)["warnings"])


def test_storages_that_only_take_disks(site):
    backed_up(site, 110)
    site.lose(110)
    site.write("storage.cfg", FILES["storage.cfg"].replace("images,rootdir", "vm-state,ct-vol"))
    assert "does not take the content images" in site.restore(110)["msg"]
    site.write("storage.cfg", FILES["storage.cfg"].replace("images,rootdir", "vm-vol"))
    site.kill_next_task()
    with pytest.raises(Killed):
        site.restore(110)
    assert not site.restore(110)["failed"]
    assert site.holds(110) and site.volumes() == [f"guests/images/{vmid}/vm-{vmid}-disk-0.raw" for vmid in (110, 120)]
