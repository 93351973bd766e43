# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The effects that the resources of Ceph and of backup servers declare."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.resources.flags import Flag
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.resources.pools import CephPool
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.changes import Change, Present
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.resources.datastores import Datastore
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.resources.jobs import PruneJob, SyncJob

WEEK = {"keep_daily": 7}


def update(before, to_set, *to_unset):
    return Change("update", "item", None, Present("item", None, before, {}), to_set, to_unset)


@pytest.mark.parametrize(
    ("resource", "change", "effects"),
    [
        (CephPool, update({}, {"size": 2}), ["moves data"]),
        (CephPool, update({}, {}, "target_size_ratio"), ["moves data"]),
        (CephPool, update({}, {"add_storages": True}), []),
        (Flag, Change("create", "pause"), ["interrupts"]),
        (Flag, Change("delete", "pause"), []),
        (Datastore, update({}, {"maintenance-mode": {"type": "offline"}}), ["interrupts"]),
        (Datastore, update({}, {}, "maintenance-mode"), []),
        (PruneJob, Change("create", "item", to_set={"keep-last": 1}), ["destroys"]),
        (PruneJob, update(WEEK, {"keep-daily": 6}), ["destroys"]),
        (PruneJob, update(WEEK, {"keep-daily": 8, "keep-weekly": 1}), []),
        (PruneJob, update(WEEK, {}, "keep-daily"), []),
        (PruneJob, update({**WEEK, "ns": "site"}, {}, "ns"), ["destroys"]),
        (PruneJob, update({**WEEK, "disable": True}, {"disable": False}), ["destroys"]),
        (SyncJob, update({}, {"remove-vanished": True}), ["destroys"]),
        (SyncJob, update({"remove_vanished": True}, {"remote-store": "other"}), ["destroys"]),
        (SyncJob, update({"remove_vanished": True}, {"comment": "Site 2"}), []),
    ],
)
def test_effects(resource, change, effects):
    assert list(resource().effects(change)) == effects
