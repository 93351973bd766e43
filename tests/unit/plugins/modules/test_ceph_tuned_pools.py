# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Pools and rules that somebody has tuned by hand: what Ceph would refuse, and what an adoption cannot keep."""

from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather import resources as gathering

from . import test_ceph_crush_rule as rules
from . import test_ceph_fs as file_systems
from .test_ceph_pool import DATA, FS, METADATA, STORAGES, VM, pool, world


def flagged(entry, flags):
    return {**entry, "flags_names": f"hashpspool,{flags},selfmanaged_snaps"}


@pytest.mark.parametrize("check", [True, False])
@pytest.mark.parametrize(
    ("pools", "item", "words"),
    [
        ([flagged(VM, "nopgchange")], {"name": "vm", "pg_num": 64, "pg_autoscale_mode": "off"}, "vm nopgchange false"),
        ([flagged(VM, "nosizechange")], {"name": "vm", "size": 4}, "size: cannot be changed: pool vm has the flag"),
        ([flagged(VM, "nosizechange")], {"name": "vm", "min_size": 3}, "min_size: cannot be changed"),
        ([METADATA, flagged(DATA, "nopgchange")], {"name": "ec", "pg_num": 64}, "ec-data nopgchange false"),
        ([flagged(METADATA, "nosizechange"), DATA], {"name": "ec", "size": 4}, "ec-metadata nosizechange false"),
    ],
)
def test_a_locked_setting_is_refused_before_any_change(monkeypatch, pools, item, words, check):
    assert words in world([STORAGES], pools).run(monkeypatch, check, config=[item])["msg"]


@pytest.mark.parametrize(
    ("pools", "item"),
    [
        ([flagged(VM, "nopgchange,nodelete")], {"name": "vm", "size": 4, "pg_num": 32}),
        ([flagged(METADATA, "nopgchange"), flagged(DATA, "nosizechange")], {"name": "ec", "size": 4, "pg_num": 64}),
    ],
)
def test_other_settings_of_a_flagged_pool_can_change(monkeypatch, pools, item):
    result = world([STORAGES], pools).run(monkeypatch, True, config=[item])
    assert (result["failed"], result["changed"]) == (False, True)


def test_a_pair_of_pools_is_not_half_removed(monkeypatch):
    cluster = world([STORAGES], [METADATA, flagged(DATA, "nodelete")])
    result = cluster.run(monkeypatch, config=[{"name": "ec"}], state="deleted", allow_remove=["ec"])
    assert "cannot be deleted: pool ec-data has the flag nodelete" in result["msg"]


def test_a_file_system_is_not_half_removed(monkeypatch):
    pools = {"osd dump": {"pools": [flagged(FS, "nodelete"), flagged(VM, "nodelete")]}}
    cluster = file_systems.world([file_systems.NONE], [file_systems.FS], **pools)
    message = file_systems.remove(cluster, monkeypatch)["msg"]
    assert "pool cephfs_data has the flag nodelete" in message and "pool vm" not in message
    assert cluster.writes == []


def notes(monkeypatch, cluster, pools=()):
    def command(prefix, **arguments):
        return {"pools": list(pools)} if prefix == "osd dump" else cluster.ceph.command(prefix, **arguments)

    api = SimpleNamespace(command=command, get=lambda _path: [], client=SimpleNamespace(version=(9, 2)), exclusion=None)
    monkeypatch.setattr(gathering, "of", lambda _part: [cluster.resource()])
    return gathering.read(api, "ceph", gathering.Found()).notes


def test_adoption_names_the_flags(monkeypatch):
    (note,) = notes(monkeypatch, world([], []), [flagged(VM, "nodelete,nopgchange")])
    assert "'vm': nodelete, nopgchange: not supported" in note


def test_adoption_names_the_settings_of_a_pool_that_it_does_not_list(monkeypatch):
    usual = {"pg_autoscale_bias": 4.0, "pg_num_min": 16, "recovery_priority": 5}
    metadata = pool("cephfs_metadata", application_metadata={"cephfs": {}}, options=usual)
    manager = pool(".mgr", application_metadata={"mgr": {}}, options={"pg_num_max": 32, "pg_num_min": 1})
    data = {**FS, "size": 4, "options": {"compression_mode": "aggressive"}}
    (note,) = notes(monkeypatch, world([], []), [manager, metadata, data])
    assert "'cephfs_data' is not listed" in note and note.endswith("lacks its compression_mode, size")


def test_adoption_names_the_buckets_that_a_rule_needs(monkeypatch):
    found = [rules.FIRST, rules.SSD, rules.rule(2, "cold", "archive~hdd"), rules.rule(3, "wide", domain="rack")]
    root, racks = notes(monkeypatch, rules.world(found))
    assert "'cold' needs the CRUSH root archive" in root
    assert "'wide' needs CRUSH buckets of the type rack" in racks
