# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Drills, and what their copies cannot reach."""

from __future__ import annotations

import itertools

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.backups.saved import Saved
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import variables
from ansible_collections.baremetal.proxmox.plugins.module_utils.restore import drill, restorer
from ansible_collections.baremetal.proxmox.plugins.module_utils.restore.isolation import isolated
from ansible_collections.baremetal.proxmox.plugins.module_utils.view.cluster import HOME_TAG
from ansible_collections.baremetal.proxmox.plugins.modules import usage_info
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules import judged
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.backup_site import (
    Killed,
    fixture_site,  # noqa: F401
)

COPY = "/nodes/pve1/qemu/9000000"


def state(site):
    return site.guests(), site.volumes(), site.running(), site.disk(110).read_bytes(), site.journal().restores


def usage(site, monkeypatch):
    monkeypatch.setattr(usage_info, "Machine", lambda: site.machine)
    return site.run(usage_info.run)


def test_vm_boots_and_its_copy_is_removed(site):
    volume, before = site.saved(110), state(site)
    predicted = site.drill(110, check=True)
    assert (site.writes, site.journal().drills) == ([], {})
    result = site.drill({"name": "web", "check": "/bin/true 'a b'"})
    note = site.writes[0][2].pop("description")
    settings = {"tags": "drill", "onboot": "0", "protection": "0", "name": "drill-web"}
    assert site.writes == [
        ("POST", "/nodes/pve1/qemu", {"vmid": "9000000", "archive": volume, **settings}),
        ("POST", f"{COPY}/status/start", {}),
        ("POST", f"{COPY}/agent/ping", {}),
        ("POST", f"{COPY}/agent/exec", {"command": ["/bin/true", "a b"]}),
        ("POST", f"{COPY}/status/stop", {}),
        ("DELETE", COPY, {}),
    ]
    assert note.startswith("Temporary copy")
    assert (result["changes"], result["diff"]) == (predicted["changes"], predicted["diff"])
    assert (result["drills"][0]["booted"], result["drills"][0]["error"], state(site)) == (True, None, before)
    assert not site.drill(110, max_age="1d")["changed"]


def test_no_copy_starts_on_a_node_in_maintenance(site):
    site.saved(110)
    site.call("PUT", "/nodes/pve1/qemu/110/config", tags=f"{HOME_TAG}pve1")
    assert "End the maintenance first" in site.drill(110)["msg"] and site.writes == []


def test_container_runs_its_check_without_a_shell(site):
    site.saved(120)
    assert site.drill({"vmid": 120, "check": "test -d '/srv/$HOME; x'"})["drills"][0]["booted"]
    assert site.executed == [["pct", "exec", "9000000", "--", "test", "-d", "/srv/$HOME; x"]]
    site.code = 1
    assert "waited 3 s for its system to boot; last seen: exit code 1: systemd: starting" in site.drill(120)["msg"]


def test_backup_that_does_not_boot_fails_and_is_reported(site, monkeypatch):
    site.call("POST", "/cluster/backup", id="all", all=1, storage="backup", schedule="daily")
    site.saved(110, days=1)
    site.saved(120)
    site.drill(110)
    site.disk(110).write_bytes(b"no boot sector" * 100)
    site.saved(110)
    before = state(site)
    result = site.drill(110, 120)
    assert result["msg"].startswith(
        "The drill of guest 110 web failed: it does not boot: waited 3 s for its guest agent"
    )
    assert ([bool(one["error"]) for one in result["drills"]], state(site)) == ([True, False], before)
    used = usage(site, monkeypatch)
    web, now = used["guests"][0]["drill"], used["guests"][1]["drill"]["passed"]
    assert web["error"] and web["passed"]
    assert [text.partition(":")[0] for text in judged.of_usage(used, now, "1d", "1d")] == [
        "The last drill of 110 web failed"
    ]
    assert list(judged.of_usage(used, now + 2 * 86400, "1d", "1d"))[:2] == [
        "pve_verify_backup_max_age: no intact backup within 1d of 110 web, 120 dns",
        "pve_verify_drill_max_age: no successful drill within 1d of 110 web, 120 dns",
    ]
    # a failed one is repeated
    assert [one["vmid"] for one in site.drill(110, 120, max_age="1d", fail=False)["drills"]] == [110]


def test_what_cannot_be_tested_is_a_failure(site):
    assert "no storage has a backup" in site.drill(110)["msg"]
    site.damage(site.saved(110, days=1))
    before = state(site)
    assert "it cannot be restored" in site.drill(110)["msg"]
    site.saved(110)
    assert "exit code 1" in site.drill({"vmid": 110, "check": "false"})["msg"]
    site.write("standin-space.json", '{"guests": 1000}')
    assert "on the storage guests" in site.drill(110)["msg"] and site.writes == []
    assert state(site) == before


def test_older_backup_does_not_pass_while_a_storage_cannot_be_listed(site):
    site.saved(110, days=5)
    site.add_unreadable_storage("dumps")
    assert "the backups on dumps cannot be listed" in site.drill(110)["msg"]
    assert site.writes == []


def test_vm_without_an_agent_is_only_restored(site):
    site.call("PUT", "/nodes/pve1/qemu/110/config", agent="0")
    site.saved(110)
    assert site.drill(110)["drills"][0]["booted"] is False
    assert [call[0] for call in site.writes] == ["POST", "DELETE"]
    assert "has no guest agent" in site.drill({"vmid": 110, "check": "true"})["msg"]


def test_vm_that_is_too_large_for_the_node(site):
    site.call("PUT", "/nodes/pve1/qemu/110/config", memory=4_000_000)
    site.saved(110)
    assert "it needs 3.81 TiB of memory" in site.drill(110)["msg"] and site.writes == []


@pytest.mark.parametrize(
    ("item", "options", "text"),
    [
        ({"vmid": 111}, {}, "no guest and no backup has the VMID 111"),
        ({"vmid": 110, "check": "echo 'a"}, {}, "guests[110].check: not a command line"),
        ({"vmid": 110, "check": " "}, {}, "guests[110].check: expected a command"),
        ({"vmid": 110}, {"spare_vmid": 5}, "spare_vmid: expected a VMID"),
        ({"vmid": 110}, {"timeout": 0}, "timeout: expected"),
        ({"vmid": 110}, {"max_age": "7"}, "max_age: expected an age"),
    ],
)
def test_refusals(site, item, options, text):
    site.saved(120)
    assert text in site.drill(120, item, **options)["msg"]
    assert (site.writes, site.journal().drills) == ([], {})


def test_lack_of_spare_vmids_names_the_variable_of_the_step(site, monkeypatch):
    site.saved(110)
    monkeypatch.setattr(restorer, "_SPARES", 1)
    result = site.drill(110, spare_vmid=110, **{variables.KEY: {"spare_vmid": "pve_drill_spare_vmid"}})
    assert "pve_drill_spare_vmid: none of the 1 VMIDs from 110 on is free" in result["msg"]


def test_spare_vmid_has_no_guest_and_no_volume(site):
    site.saved(110)
    site.disk(111).parent.mkdir()
    site.disk(111).write_bytes(b"of another cluster")
    before = state(site)
    site.drill(110, spare_vmid=110)
    assert (site.writes[0][2]["vmid"], state(site)) == ("112", before)


@pytest.mark.slow
@pytest.mark.parametrize("vmid", [110, 120])
def test_killed_after_every_change(site, vmid):
    site.saved(vmid)
    before, copies = state(site), 0
    for fuse in itertools.count():
        site.fuse = fuse
        try:
            site.drill(vmid)
        except Killed:
            copy = site.guests().get(9000000, "")
            assert 9000000 not in site.running() or "net0" not in copy
            copies += bool(copy)
            assert not site.drill()["failed"]
        assert state(site) == before, fuse
        if site.fuse is not None:
            break
    assert copies > 3


def test_copy_that_somebody_has_adopted_stays(site, monkeypatch):
    site.saved(120)
    site.code = Killed
    with pytest.raises(Killed):
        site.drill(120)
    assert [one["vmid"] for one in usage(site, monkeypatch)["guests"]] == [110, 120]
    site.call("PUT", "/nodes/pve1/lxc/9000000/config", description="mine now")
    assert not site.drill()["changed"]
    assert 9000000 in site.running()


def test_backup_of_a_copy_is_no_guest(site):
    site.write("nodes/pve1/qemu-server/119.conf", "#Temporary copy of baremetal.proxmox 0123.\nname: drill-web\n")
    site.saved(119)
    site.lose(119)
    assert not site.restore(all=True)["changed"]


@pytest.mark.parametrize(
    ("kind", "inside", "outside"),
    [
        (
            "qemu",
            "#notes: net0\nide0: tank:vm-900-cloudinit,media=cdrom\nide2: local:iso/a.iso,media=cdrom\n"
            "ide3: none,media=cdrom\nscsi0: dir:900/vm-900-disk-0.qcow2,size=1G\nserial0: socket\n",
            "args: -device x\nhookscript: local:snippets/h\nhostpci0: 01:00\nide1: cdrom,media=cdrom\nivshmem: size=1\n"
            "net0: virtio=BC:24:11:00:00:01\nparallel0: /dev/parport0\nsata0: /dev/disk/by-id/x\nserial1: /dev/ttyS0\n"
            "scsi1: tank:vm-110-disk-1\nscsi2: tank:vm-9000-disk-1\nunused0: tank:vm-110-disk-2\nusb0: host=1-2\n"
            "virtiofs0: share\nstartup: order=1\n",
        ),
        (
            "lxc",
            "mp0: tank:subvol-900-disk-1,mp=/a\nrootfs: volume=tank:subvol-900-disk-0\nlxc.idmap: u 0 1 2\n",
            "dev0: /dev/net/tun\nmp1: /srv,mp=/b\nmp2: /dev/sdb,mp=/c\nnet0: name=eth0\nlxc.net.1.type = phys\n"
            "lxc.mount.entry: /srv srv none bind\nlxc.hook.pre-start: x\nlxc.include: /x\n"
            "lxc.cgroup2.devices.allow: a\nlxc.rootfs.path: /x\nlxc.namespace.share.net: 1\n",
        ),
    ],
)
def test_nothing_leads_out_of_a_copy(kind, inside, outside):
    assert isolated(Saved(kind, inside + outside), 900) == inside


def test_spare_vmid_has_no_permission_and_no_ha_resource(site):
    """A permission would open the copy to its user and go with it. HA would start the copy before it is cut off."""
    site.saved(110)
    site.write("user.cfg", "acl:1:/vms/9000000:root@pam:PVEVMUser:\n")
    site.write("ha/resources.cfg", "vm: 9000001\n\tstate started\n")
    assert not site.drill(110)["failed"]
    assert site.writes[0][2]["vmid"] == "9000002" and "/vms/9000000" in site.read("user.cfg")


@pytest.mark.parametrize(
    ("has_agent", "verdict"), [(False, "it was restored and runs, but no guest agent"), (True, "it does not boot")]
)
def test_silent_agent_only_means_a_failed_boot_if_the_guest_has_one(site, has_agent, verdict):
    site.disk(110).write_bytes(b"nothing answers" * 100)
    site.saved(110)
    if has_agent:
        site.disk(110).write_bytes(site.data)
    site.call("POST", "/nodes/pve1/qemu/110/status/start")
    assert site.drill(110)["drills"][0]["error"].startswith(verdict)


def test_no_drill_begins_without_a_controller(site, lose_controller_after):
    site.saved(110)
    lose_controller_after(drill, "_subjects")
    assert "no longer connected" in site.drill(110)["msg"] and site.writes == []
