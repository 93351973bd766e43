# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A stopped mount unit is started, if it is ours and hides nothing."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import InputError
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.converge import plan

from .fake_disks import FakeApi, Shelf, one, wanted

PLACE, UNIT = "/mnt/datastore/store1", "store1.mount"
FILE = f"/etc/systemd/system/{UNIT}"
EXT4 = {"what": "filesystem", "text": "filesystem", "type": "ext4", "uuid": "1234", "label": "store1"}


def put(disks, path, text=""):
    disks.machine.path(path).parent.mkdir(parents=True, exist_ok=True)
    disks.machine.path(path).write_text(text)


def stopped(root, place=PLACE, kind="ext4"):
    disks = Shelf(root=root)
    disks.put("A", {"what": "partition", "text": "partition"}, EXT4 | {"type": kind})
    disks.cli.answers["systemd-escape"] = f"{UNIT}\n"
    put(disks, FILE, f"[Mount]\nWhat=/dev/disk/by-uuid/1234\nWhere={place}\nType={kind}\n")
    disks.machine.path(f"{place}/dump").mkdir(parents=True)
    return disks


def planned(disks, **options):
    return plan(FakeApi(directories=["store1"]), disks, wanted(one(**options)))


@pytest.mark.parametrize(("place", "kind"), [(PLACE, None), ("/mnt/pve/store1", "xfs"), ("/mnt/pve/store1", "btrfs")])
def test_stopped_unit_is_started(tmp_path, place, kind):
    disks = stopped(tmp_path, place, kind or "ext4")
    (step,) = planned(disks, type=kind).steps
    assert (step.summary()["action"], disks.cli.asked) == ("start", [f"systemd-escape --path --suffix=mount {place}"])
    step.run(disks.machine)
    assert disks.cli.asked[1:] == [f"systemctl enable {UNIT}", f"systemctl start {UNIT}"]
    disks.put("A", EXT4 | {"type": kind or "ext4"}, {"what": "mounted", "places": [place]})
    assert planned(disks, type=kind).steps == []


def test_files_in_the_mount_point_are_not_hidden(tmp_path):
    disks = stopped(tmp_path)
    put(disks, f"{PLACE}/dump/.backup")
    with pytest.raises(InputError, match=f"{PLACE} has files that the mount would hide"):
        planned(disks)


FOREIGN = {
    "no unit": lambda disks: disks.machine.path(FILE).unlink(),
    "another source": lambda disks: put(disks, FILE, f"What=nas:/a\nWhere={PLACE}\n"),
    "a drop-in": lambda disks: put(disks, f"{FILE}.d/own.conf", "What = /dev/sdz\n"),
    "another file system": lambda disks: disks.put("A", EXT4 | {"uuid": "5678"}),
    "a clone": lambda disks: disks.put("B", EXT4),
    "mounted elsewhere": lambda disks: disks.put("A", EXT4, {"what": "mounted", "places": ["/mnt/rescue"]}),
    "no disk": lambda disks: disks.all.clear(),
}


@pytest.mark.parametrize("case", FOREIGN)
def test_anything_else_is_refused(tmp_path, case):
    disks = stopped(tmp_path)
    FOREIGN[case](disks)
    with pytest.raises(InputError, match="exists, but is not mounted"):
        planned(disks)
