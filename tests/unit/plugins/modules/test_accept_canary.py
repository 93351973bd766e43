# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import contextlib
import itertools

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.accept import own_guests, survey
from ansible_collections.baremetal.proxmox.plugins.module_utils.accept.modules.accept_canary import AcceptCanary
from ansible_collections.baremetal.proxmox.plugins.module_utils.accept.modules.accept_cleanup import AcceptCleanup
from ansible_collections.baremetal.proxmox.plugins.module_utils.accept.reset import require_spare
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.client import Client
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.connection import Api
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import InputError
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import started

from . import backup_site

site = backup_site.fixture_site
VM = "/nodes/pve1/qemu/9000000"
CREATE = {"action": "create", "node": "pve1", "storage": "guests", "bridge": "vmbr0"}
WAY = (CREATE, {"action": "start", "node": "pve1"}, {"action": "backup", "storage": "backup"}, {"action": "restore"})


def canary(site, **arguments):
    return site.run(started(AcceptCanary), **arguments)


def clean(site, **arguments):
    return site.run(lambda connect: AcceptCleanup(connect, lambda _module: None).run(), scope="guests", **arguments)


def calls(site):
    return [f"{method} {path}" for method, path, _params in site.writes]


def state(site):
    return (
        site.guests(),
        site.volumes(),
        sorted(site.root.glob("srv/backup/dump/*")),
        own_guests.CANARY.find(site.machine),
    )


def test_the_calls_of_its_whole_life(site):
    before = state(site)
    assert canary(site, **CREATE)["done"] == ["create the canary on pve1"]
    mark = own_guests.CANARY.find(site.machine).mark
    devices = {"scsihw": "virtio-scsi-single", "scsi0": "guests:1", "net0": "virtio,bridge=vmbr0,link_down=1"}
    settings = {"vmid": "9000000", "name": "accept-canary", "description": mark, "memory": "128", "kvm": "1", **devices}
    assert site.writes == [("POST", "/nodes/pve1/qemu", settings)]
    canary(site, **WAY[1])
    assert calls(site) == [f"POST {VM}/status/start"]
    canary(site, **WAY[2])
    quiet = {"remove": "0", "protected": "0", "notes-template": mark, "notification-mode": "legacy-sendmail"}
    assert site.writes == [
        ("POST", "/nodes/pve1/vzdump", {"vmid": "9000000", "storage": "backup", "compress": "zstd", **quiet})
    ]
    canary(site, **WAY[3])
    copy = "/nodes/pve1/qemu/9000001"
    assert calls(site) == [
        "POST /nodes/pve1/qemu",
        f"POST {copy}/status/start",
        f"POST {copy}/status/stop",
        f"DELETE {copy}",
    ]
    assert not canary(site, action="migrate", node="pve1")["changed"] and site.writes == []
    assert canary(site, action="migrate", node="pve2")["source"] == "pve1"
    assert site.writes == [("POST", f"{VM}/migrate", {"target": "pve2", "online": "1", "with-local-disks": "1"})]
    assert clean(site, check=True)["changed"] and site.writes == []
    assert clean(site)["done"] == ["remove the canary 9000000"]
    assert state(site) == before
    assert not clean(site)["changed"] and site.writes == []


@pytest.mark.parametrize("arguments", WAY)
def test_check_mode(site, arguments):
    assert canary(site, check=True, **arguments)["changed"]
    assert (site.writes, own_guests.CANARY.find(site.machine)) == ([], None)


@pytest.mark.slow
@pytest.mark.parametrize("number", range(len(WAY)))
def test_a_kill_at_any_point_is_cleared_up(site, number):
    before = state(site)
    for fuse in itertools.count():
        for arguments in WAY[:number]:
            canary(site, **arguments)
        site.fuse, site._state = fuse, None
        with contextlib.suppress(backup_site.Killed):
            canary(site, **WAY[number])
        survived, site.fuse = site.fuse is not None, None
        assert not clean(site).get("failed")
        assert state(site) == before
        if survived:
            break
    assert fuse > 1


def test_a_guest_that_has_got_its_vmid_stays_with_its_backup(site):
    for arguments in WAY[:3:2]:
        canary(site, **arguments)
    site.call("DELETE", VM)
    site.call("POST", "/nodes/pve1/qemu", vmid=9000000, name="accept-canary", scsi0="guests:1")
    (ours,) = site.root.glob("srv/backup/dump/*.notes")
    ours.write_text("Not made by the tests")
    before = state(site)[:3]
    assert canary(site, action="start", node="pve1")["failed"] and site.writes == []
    clean(site)
    assert (site.writes, state(site)) == ([], (*before, None))


def test_vmids_with_a_volume_a_permission_or_a_firewall_are_left_alone(site):
    site.disk(9000000).parent.mkdir()
    site.disk(9000000).write_bytes(b"data")
    site.write("user.cfg", "user:alice@pve:1:0::::::\nacl:1:/vms/9000001:alice@pve:PVEAuditor:\n")
    site.write("firewall/9000002.fw", "[OPTIONS]\n")
    canary(site, **CREATE)
    assert own_guests.CANARY.find(site.machine).vmid == 9000003


def test_a_backup_storage_that_is_gone_does_not_hold_the_record(site):
    for arguments in WAY[:3:2]:
        canary(site, **arguments)
    site.call("DELETE", "/storage/backup")
    assert not clean(site).get("failed") and own_guests.CANARY.find(site.machine) is None


@pytest.mark.parametrize("text", ["[]", '{"format": 2}', '{"format": 1, "vmid": 110, "mark": " ", "backups": []}'])
def test_a_record_that_cannot_be_read_removes_nothing(site, text):
    site.machine.path(own_guests.PATH).write_text(text)
    assert own_guests.PATH in clean(site)["msg"] and site.writes == []


@pytest.mark.parametrize(
    "wrong", [{"node": "pve9"}, {"storage": "guests:5,import-from=/etc"}, {"bridge": "vmbr0,tag=5"}, {"bridge": ""}]
)
def test_malformed_names(site, wrong):
    assert next(iter(wrong)) in canary(site, **CREATE | wrong)["msg"] and site.writes == []


def test_only_the_guests_of_users_keep_a_node_from_its_reset(site):
    canary(site, **CREATE | {"node": "pve2"})
    api = Api(Client(site, local=True))
    require_spare(api, site.machine, "pve2")
    with pytest.raises(InputError, match="VM 110 web"):
        require_spare(api, site.machine, "pve1")
    seen = survey.of_cluster(api, site.machine)
    assert [(one["node"], one["running"]) for one in seen["guests"]] == [("pve1", False)] * 2
    assert [one["bridge"] for one in seen["attached"]] == ["vmbr0"] * 2
