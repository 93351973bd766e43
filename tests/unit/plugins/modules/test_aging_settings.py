# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Settings that Proxmox accepts, but that do not work, or no longer do."""

import time

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.access.tokens import Token
from ansible_collections.baremetal.proxmox.plugins.module_utils.backups.jobs import BackupJob
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.plugins.module_utils.ha.objects import HaResource
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.resources.storage import Storage

from .standin_cluster import Cluster

DAY = 86400
STORAGES = """
zfspool: tank\n\tpool tank\n\tcontent images\n
nfs: nas\n\tserver 192.0.2.20\n\texport /vol/pve\n\tpath /mnt/pve/nas\n\tcontent images\n
cifs: smb\n\tserver 192.0.2.20\n\tshare pve\n\tpath /mnt/pve/smb\n\tcontent iso\n
"""


@pytest.fixture
def node(tmp_path, monkeypatch):
    return Cluster(tmp_path, monkeypatch, STORAGES, nodes=("pve1",))


def warnings(node, resource, item, words=""):
    result = node.module(resource, config=[item], check=True)
    assert not result["failed"], result["msg"]
    return [text for text in result["warnings"] if words in text]


@pytest.mark.parametrize(
    ("item", "old"),
    [
        ({"storage": "nas", "server": "192.0.2.21"}, "server"),
        ({"storage": "nas", "export": "/vol/new"}, "export"),
        ({"storage": "smb", "share": "new", "password": None}, "share"),
        ({"storage": "nas", "type": "dir", "path": "/srv/nas"}, "mount"),
    ],
)
def test_a_recreated_share_keeps_its_old_mount(node, item, old):
    (text,) = warnings(node, Storage, {**item, "recreate": True}, f"the nodes keep the old {old} until they mount")
    assert f"umount /mnt/pve/{item['storage']}" in text


def test_a_recreated_pool_has_no_mount(node):
    assert warnings(node, Storage, {"storage": "tank", "pool": "other", "recreate": True}, "mount") == []


@pytest.mark.parametrize(("balloon", "count"), [(4096, 1), (0, 0), (16384, 0)])
def test_a_new_vm_with_a_pci_device_and_a_balloon(node, balloon, count):
    item = {"vmid": 140, "memory": 16384, "balloon": balloon, "pci": {"hostpci0": {"host": "0000:00:02.0"}}}
    assert len(warnings(node, VirtualMachine, item, "Remove balloon, or set it to 0")) == count


def test_a_balloon_for_a_vm_that_has_a_pci_device_already(node):
    node.write("nodes/pve1/qemu-server/140.conf", "memory: 16384\nhostpci0: 0000:00:02.0\n")
    node.write("nodes/pve1/qemu-server/141.conf", "memory: 16384\nusb0: host=0529:0001\n")
    assert len(warnings(node, VirtualMachine, {"vmid": 140, "balloon": 4096}, "locks all memory")) == 1
    assert warnings(node, VirtualMachine, {"vmid": 141, "balloon": 4096}, "locks all memory") == []


@pytest.mark.parametrize(("days", "words"), [(-1, "has expired on 20"), (20, "expires on 20"), (40, "")])
def test_a_token_near_its_end(node, days, words):
    expire = int(time.time()) + days * DAY
    node.write("user.cfg", f"user:ci@pve:1:0::::::\ntoken:ci@pve!old:{expire}:1::\n")
    for item in ({"tokenid": "ci@pve!new", "expire": expire}, {"tokenid": "ci@pve!old"}):
        assert [words in text for text in warnings(node, Token, item, "expire")] == [True] * bool(words)


def test_ha_on_a_standalone_node_misses_no_other_node(node):
    node.write("nodes/pve1/qemu-server/140.conf", "scsi0: tank:vm-140-disk-0,size=1G\nhostpci0: 0000:00:02.0\n")
    assert warnings(node, HaResource, {"sid": "vm:140"}, "HA cannot") == []


def test_a_short_id_is_refused_for_its_length(node):
    assert "at least two" in node.module(BackupJob, config=[{"id": "n", "schedule": "daily", "all": True}])["msg"]
