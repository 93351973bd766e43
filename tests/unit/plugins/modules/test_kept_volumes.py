# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Nothing frees or overwrites the volumes that a recovery keeps, and no message advises either."""

import os
import re
import time
from pathlib import Path

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.client import Client
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.connection import Api
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ProxmoxError
from ansible_collections.baremetal.proxmox.plugins.module_utils.operations.guest_restore import GuestRestore
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources.guests.apply import lock_timeouts
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources.jobs import ReplicationJob

from .lost_node import fixture_site  # noqa: F401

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
        "module_utils/resources/guests/images.py",
        "module_utils/resources/guests/image_files/snippets.py",
    }
