# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Nothing frees or overwrites the volumes that a recovery keeps, and no message advises either."""

import os
import re
import time
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.client import Client
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.connection import Api
from ansible_collections.baremetal.proxmox.plugins.module_utils.backups.jobs import ReplicationJob
from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog import batch
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ProxmoxError
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.apply import lock_timeouts
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.plugins.module_utils.recover import outage
from ansible_collections.baremetal.proxmox.plugins.module_utils.restore.modules.guest_restore import GuestRestore
from ansible_collections.baremetal.proxmox.plugins.modules import resources
from pvestandin import nodestat

from .lost_node import HOUR, fixture_site  # noqa: F401
from .test_node_recover_return import manage

VOLUME = "tank:vm-102-disk-0"
KEPT = f"a recovery keeps {VOLUME} on pve3, which may be newer. Finish the recovery first"
HARMFUL = re.compile("pvesm free|pvesr enable|remove the replication job")


@pytest.fixture(params=["back", "offline"])
def recovered(site, request):
    site.add_vm(102, "files", "tank")
    site.replicate("102-0", "pve2")
    site.back_up(102)
    site.kill("pve3")
    site.recover()
    site.schedule()
    if request.param == "back":
        site.set_offline()
    yield site
    assert site.volumes("pve3") == [VOLUME]


def read(result):
    text = " ".join([result.get("msg", ""), *result.get("warnings", ())])
    assert not HARMFUL.search(text)
    return text


def test_rebuild_waits_for_the_recovery(recovered):
    os.utime(recovered.pve / "nodes/pve2/qemu-server/102.conf", (1e9, 1e9))
    item = {
        "vmid": 102,
        "name": "files",
        "rebuild": time.strftime("%Y-%m-%d %H:%M:%S", time.gmtime()),
        "boot": ["net0"],
    }
    assert KEPT in read(recovered.module(VirtualMachine, config=[item], allow_rebuild=["102 files"]))
    assert recovered.writes == []


def test_restore_leaves_them(recovered):
    options = {"guests": [{"vmid": 102}], "allow_replace": ["102 files"]}
    result = recovered.run(lambda connect: GuestRestore(connect).run(), **options)
    assert KEPT in read(result) and result["changed"]
    assert recovered.job("102-0")["disable"]


def test_removal_leaves_them(recovered):
    result = recovered.module(VirtualMachine, config=[{"vmid": 102}], state="deleted", allow_remove=["102 files"])
    assert KEPT in read(result) and result["changed"]


def test_unlisted_job_keeps_them(recovered):
    result = recovered.module(ReplicationJob, config=[], state="overridden")
    recovered.schedule()
    assert "a recovery keeps" in read(result)


def test_they_cannot_be_freed(recovered):
    with pytest.raises(ProxmoxError, match="a recovery keeps"):
        lock_timeouts.free(Api(Client(recovered)), "pve3", VOLUME)


def test_one_file_frees_volumes_and_says_how():
    plugins = Path(__file__).parents[4] / "plugins"
    pattern = re.compile(r"pvesm free|delete\b.*/content/")
    found = {str(file.relative_to(plugins)) for file in plugins.rglob("*.py") if pattern.search(file.read_text())}
    assert found == {
        "module_utils/control/volumes.py",
        # its check leaves out what a recovery keeps
        "module_utils/health/rows/volumes.py",
        # files, not volumes of guests
        "module_utils/accept/canary.py",
        "module_utils/guests/images.py",
        "module_utils/guests/image_files/snippets.py",
    }


NEW = {"vmid": 102, "name": "files", "node": "pve1", "disks": {"scsi0": {"storage": "tank", "size": "1M"}}}
JOB = {"id": "102-0", "type": "local", "target": "pve2"}


def lose_configuration(site):
    site.add_vm(102, "files", "tank", start=False, node="pve1")
    site.replicate("102-0", "pve2")
    (site.pve / "nodes/pve1/qemu-server/102.conf").unlink()


@pytest.mark.parametrize(("node", "place"), [("pve1", "pve2"), ("pve2", "pve1"), ("pve3", "pve2")])
def test_new_guest_does_not_wake_the_job_of_an_earlier_one(site, node, place):
    lose_configuration(site)
    options = {"config": [NEW | {"node": node}], "ignore_volumes": ["102 files"]}
    assert f"of an earlier guest would delete {VOLUME} on {place}" in site.module(VirtualMachine, **options)["msg"]
    assert site.writes == []
    site.call("DELETE", "/cluster/replication/102-0", force=1)
    assert site.module(VirtualMachine, **options)["changed"]


@pytest.mark.parametrize("check", [True, False])
def test_new_guest_gets_no_job_to_the_replicas_of_an_earlier_one(site, monkeypatch, check):
    def start(connect):
        monkeypatch.setattr(batch.Connections, "client", lambda own, _runner: connect(own.module))
        resources.main()

    lose_configuration(site)
    site.call("DELETE", "/cluster/replication/102-0", force=1)
    config = {"vm": {"config": [NEW], "ignore_volumes": ["102 files"]}, "replication_job": {"config": [JOB]}}
    result = site.run(start, config=config, check=check)
    assert f"102-0 may delete {VOLUME} on pve2" in result["msg"] and site.writes == []


def test_stray_volume_is_no_original_of_a_replica(site):
    lose_configuration(site)
    site.call("DELETE", "/cluster/replication/102-0", force=1)
    site.module(VirtualMachine, config=[NEW], ignore_volumes=["102 files"])
    assert f"the job may delete {VOLUME} on pve2" in site.module(ReplicationJob, config=[JOB])["msg"]


@pytest.mark.parametrize("has_rebooted", [True, False])
def test_replica_is_kept_if_ha_may_have_run_the_guest_there(site, monkeypatch, has_rebooted):
    site.add_vm(102, "files", "tank", node="pve2")
    site.replicate("102-0", "pve3")
    manage(site, 102, "pve2:2,pve3:1")
    site.kill("pve3")
    later, machine = time.time() + HOUR, nodestat.machine()
    monkeypatch.setattr(nodestat, "machine", lambda: machine | {"uptime": 60 if has_rebooted else 2 * HOUR})
    monkeypatch.setattr(outage, "time", SimpleNamespace(time=lambda: later), raising=False)
    site.recover()
    assert bool(site.job("102-0").get("disable")) is has_rebooted


def test_absent_container_does_not_stand_for_a_vm_with_its_vmid(site, monkeypatch):
    def start(connect):
        monkeypatch.setattr(batch.Connections, "client", lambda own, _runner: connect(own.module))
        resources.main()

    site.add_vm(105, "owner", "nas", node="pve1", start=False)
    site.add_vm(101, "user", site.config(105)["scsi0"].partition(",")[0], node="pve1", start=False)
    consents = {"allow_remove": ["101 old", "105 owner"]}
    config = {
        "container": {"config": [{"vmid": 101, "state": "absent"}], **consents},
        "vm": {"config": [{"vmid": 105, "state": "absent"}], **consents},
    }
    assert "which VM 101 user uses" in site.run(start, config=config)["msg"] and site.writes == []
