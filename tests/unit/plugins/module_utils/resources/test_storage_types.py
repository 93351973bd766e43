# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The table against what the plugins of pve-storage 9.1.7 answered, for a volume of each format on each type.

A storage is named after its type. C(targets) are those for which storage_migrate found a common stream.
"""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import TaskError
from ansible_collections.baremetal.proxmox.plugins.module_utils.guest_config import storage_types
from ansible_collections.baremetal.proxmox.plugins.module_utils.guest_config.devices import Disk
from ansible_collections.baremetal.proxmox.plugins.module_utils.guest_config.volume_id import VolumeId

ANSWERS = [json.loads(line) for line in Path(__file__).with_name("storage_plugins_9.2.jsonl").read_text().splitlines()]
LOCAL = [one for one in ANSWERS if "targets" in one]


def storage(volume):
    kind, _dash, chain = volume.partition(":")[0].partition("-")
    return {"type": kind, "snapshot-as-volume-chain": int(bool(chain))}


@pytest.mark.parametrize("answer", ANSWERS, ids=lambda one: one["volume"])
def test_features_are_those_of_the_plugin(answer):
    row, features = storage(answer["volume"]), answer["features"]
    able = storage_types.abilities(row)
    assert set(able.formats) == {one["format"] for one in ANSWERS if storage(one["volume"]) == row}
    assert (answer["format"] in able.snapshots) == ("snapshot" in features)
    assert (able.base_volumes, able.replicates) == ("template" in features, "replicate" in features)
    for kind in ["lxc"] if answer["format"] == "subvol" else ["lxc", "qemu"]:
        assert (kind in able.linked_clones) == (f"clone-{kind}" in features)


@pytest.mark.parametrize("answer", LOCAL, ids=lambda one: one["volume"])
def test_migrations_are_those_of_the_plugin(answer):
    row, form = storage(answer["volume"]), VolumeId.parse(answer["volume"]).format
    names = sorted({one["volume"].partition(":")[0] for one in LOCAL})
    assert [one for one in names if storage_types.migrates(form, row, storage(one))] == answer["targets"]
    # PVE/QemuMigrate.pm refuses these before it asks the plugin
    refused = form == "vmdk" or row["snapshot-as-volume-chain"]
    found = [one for one in names if storage_types.migrates(form, row, storage(one), snapshots=True)]
    assert found == ([] if refused else answer["with_snapshots"])


def test_nothing_is_refused_for_an_unknown_type():
    unknown, zfs = {"type": "drbd"}, {"type": "zfspool"}
    assert storage_types.migrates("raw", unknown, zfs, snapshots=True) and storage_types.migrates("raw", zfs, unknown)
    assert not storage_types.breaks_replication(unknown) and not storage_types.needs_size(unknown)


@pytest.mark.parametrize(
    ("setting", "expected"),
    [
        ("a:900/base-900-disk-0.raw/101/vm-101-disk-0.qcow2,size=1G", ("101", "qcow2", False, "900")),
        ("mp=/base-1-disk-0/x,volume=a:basevol-900-disk-1/subvol-101-disk-0", ("101", "subvol", False, "900")),
        ("a:base-900-data/vm-101-disk-0", ("101", "raw", False, "900")),
        ("a:900/base-900-disk-0.vmdk", ("900", "vmdk", True, None)),
        ("base-900-disk-0:101/own.raw", ("101", "raw", False, None)),
        ("a:iso/base-900-disk-0.iso,media=cdrom", None),
        ("/srv/a:base-900-disk-0", None),
        ("virtio=BC:24:11:00:00:01,bridge=vmbr0", None),
        ("a:8", None),
    ],
)
def test_volume_ids(setting, expected):
    found = VolumeId.parse(Disk.from_text("scsi0", setting).location)
    assert (found and (found.owner, found.format, found.is_base, found.template)) == expected


def test_cause_of_a_failed_migration_outlasts_its_cleanup():
    log = ["shutdown CT 101", "can't migrate local volume 'a:vm-101-disk-0': owned by other guest", *["cleanup"] * 6]
    reason = TaskError("UPID:", "migration aborted", log).reason
    assert "owned by other guest" in reason and "shutdown" not in reason
