# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""All readers of a guest's configuration see the same disks, also on a bus that only devices.py knows."""

import json
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.backups import gaps
from ansible_collections.baremetal.proxmox.plugins.module_utils.backups.saved import Saved
from ansible_collections.baremetal.proxmox.plugins.module_utils.guest_config import devices
from ansible_collections.baremetal.proxmox.plugins.module_utils.guest_config.config import GuestConfig, Section
from ansible_collections.baremetal.proxmox.plugins.module_utils.guest_config.guest import VM, Guest
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests import rollback
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.migration_plan import Migration
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.plugins.module_utils.recover.copies import list_data_disks
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources import attached, guest_references
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources.relations.equipment import Equipment
from ansible_collections.baremetal.proxmox.plugins.module_utils.restore.space import Layout
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.datasets.users import list_host_paths
from ansible_collections.baremetal.proxmox.plugins.module_utils.view import volume_users
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_view import view_of

VOLUME = "bulk:vm-100-disk-1"
ROW = {"vmid": 100, "type": "qemu", "node": "pve1", "name": "web"}
FILE = """\
#notes: with a colon
name: web
memory: current=2048,max=4096
scsi0: tank:vm-100-disk-0,size=8G
ide2: local:iso/debian.iso,media=cdrom
scsi30: tank:vm-100-cloudinit,media=cdrom
unused0: nas:100/vm-100-disk-9.raw
net0: virtio=BC:24:11:00:00:01,bridge=vmbr0,tag=30

[PENDING]
scsi1: fast:vm-100-disk-2,size=1G

[special:cloudinit]
name: old

[before]
scsi0: old:vm-100-disk-0,size=4G
"""


def test_sections_of_a_file():
    config = GuestConfig.from_file(FILE)
    assert (config.current.name, config.current.memory) == ("web", 2 * 2**30)
    assert [list(config.current.disks), list(config.pending.disks)] == [["scsi0", "ide2", "scsi30"], ["scsi1"]]
    assert {name: section.disks["scsi0"].storage for name, section in config.snapshots.items()} == {"before": "old"}
    assert config.current.list_data_storages() == {"tank", "nas"}
    nic = config.current.nics["net0"]
    assert (nic.model, nic.mac_address, nic.bridge, nic.tag) == ("virtio", "BC:24:11:00:00:01", "vmbr0", "30")


def list_blind_readers(slot, text):
    """Return the readers that do not find the storage bulk in a configuration with this disk."""
    settings, file = {slot: text}, f"{slot}: {text}\n"
    answers = {
        "/nodes": [{"node": "pve1", "status": "online"}],
        "/cluster/resources": [ROW],
        "/cluster/replication": [],
        "/storage": [{"storage": "bulk", "type": "zfspool"}],
        "/nodes/pve1/qemu/100/config": settings,
        "/nodes/pve1/qemu/100/pending": [{"key": slot, "value": text}],
        "/nodes/pve1/qemu/100/status/current": {"status": "stopped"},
    }
    guest = Guest("100", VM, "pve1")
    view = view_of(answers, {guest.config_file: file})
    api = view.api
    left_out = Saved.of("qemu", {slot: f"{text},backup=0"})
    backup = Saved("qemu", f"{file}#qmdump#map:{slot}:drive-{slot}:bulk:raw:\n")
    sees = {
        "removal": volume_users.list_owned_volumes(view, guest) == [VOLUME],
        "removal of another guest": [use.location for use in volume_users.list_volume_uses(view)] == [VOLUME],
        "storage removal": "bulk" in guest_references.find_users(api, ["bulk"], guest_references.list_storages),
        "firewall": [one.storages for one in attached.read(api)] == [{"bulk"}],
        "failover": [one.storage for one in Equipment(Section(settings)).list_volumes()] == ["bulk"],
        "migration": Migration(view, None, guest, "pve2").copied_storages == ["bulk"],
        "rollback": rollback._volumes(settings) == {VOLUME},
        "backup gaps": [one.storage for one in gaps.left_out(left_out)] == ["bulk"],
        "restore": Layout.of(backup, {}).storages == ["bulk"],
        "datasets": list_host_paths(file.replace(VOLUME, "/bulk/disk.raw")) == ["/bulk/disk.raw"],
        "node recovery": list(list_data_disks(view.guests.read_settings(guest))) == [slot],
    }
    return [reader for reader, has_seen in sees.items() if not has_seen]


@pytest.mark.parametrize("text", [f"{VOLUME},size=8G", f"file={VOLUME},size=8G", f"size=8G,volume={VOLUME}"])
def test_every_reader_finds_the_storage(text):
    assert list_blind_readers("scsi1", text) == []


def test_no_reader_knows_another_bus():
    assert len(list_blind_readers("quantum0", VOLUME)) == 11


@pytest.mark.slow
def test_one_edit_teaches_every_reader_a_bus(tmp_path):
    root = tmp_path / "ansible_collections/baremetal/proxmox"
    shutil.copytree(Path(devices.__file__).parents[2], root / "plugins", ignore=shutil.ignore_patterns("__pycache__"))
    file = root / "plugins/module_utils/guest_config/devices.py"
    file.write_text(file.read_text().replace('DISK_BUSES = ("ide",', 'DISK_BUSES = ("quantum", "ide",'))
    program = (
        f"import json, runpy, sys; sys.path[:0] = [{str(tmp_path)!r}]; test = runpy.run_path({__file__!r});"
        "test['VirtualMachine'].field('disks').read({'quantum0': {'storage': 'bulk'}});"
        "print(json.dumps(test['list_blind_readers']('quantum0', test['VOLUME'])))"
    )
    done = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True)
    assert (done.stderr, json.loads(done.stdout or "null")) == ("", [])


def test_definition_refuses_state():
    with pytest.raises(AttributeError, match="belongs to the run"):
        VirtualMachine().rows_of_this_run = {}
