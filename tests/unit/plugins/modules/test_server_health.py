# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Pools, datastores and garbage collections of a backup server, in the watch and in verify.yml."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError

from .health_rack import DAY, Rack, refused, verdict, warnings

STATUS = """  pool: tank
 state: DEGRADED
status: One or more devices has experienced an error resulting in data
\tcorruption.  Applications may be affected.
   see: https://openzfs.github.io/openzfs-docs/msg/ZFS-8000-8A
config:

\tNAME             STATE     READ WRITE CKSUM
\ttank             DEGRADED     0     0     0
\t  mirror-0       DEGRADED     0     0     0
\t    spare-0      DEGRADED     0     0     0
\t      4711       UNAVAIL      0     0     0  was /dev/sdb1
\t      /dev/sde1  ONLINE       0     0     0
\t    /dev/sdc1    ONLINE       0     0  1200
\tlogs\t
\t  /dev/sdd1      ONLINE       0     0     0
\tspares
\t  /dev/sde1      INUSE     currently in use
\t  /dev/sdf1      FAULTED   corrupted data
\t  /dev/sdg1      AVAIL

errors: 5 data errors, use '-v' for a list
"""


@pytest.fixture
def rack(tmp_path, monkeypatch):
    return Rack(tmp_path, monkeypatch)


def pool(*classes, cksum=0, **more):
    disk = {"name": "/dev/sdc1", "state": "ONLINE", "read": 0, "write": 0, "cksum": cksum}
    return {"name": "tank", "state": "ONLINE", "children": [{"name": "tank", "children": [disk]}, *classes], **more}


def sent_ids(rack, rounds=4):
    rack.titles(rounds)
    lines = [line for one in rack.sent for line in one["text"].splitlines()]
    return [line.partition(":")[0] for line in lines if line.startswith(("zfs/", "unread/"))]


def degrade(rack, status):
    rack.pbs1.api["disks/zfs/tank"] = refused("disks/zfs/tank")
    rack.pbs1.programs["zpool"] = lambda: status if "status" in rack.pbs1.argv else "tank\tDEGRADED\n"


def test_damage_in_an_online_pool_is_reported(rack):
    rack.pbs1.api["disks/zfs/tank"] = pool(cksum=3, errors="5 data errors, use '-v' for a list")
    assert sent_ids(rack) == ["zfs/pbs1/tank/data", "zfs/pbs1/tank/sdc"]
    assert rack.sent[0]["severity"] == "error"
    told = " ".join(warnings(rack.host()))
    assert "/dev/sdc had 3 errors" in told and "5 data errors" in told


@pytest.mark.parametrize("failing", ["disks/zfs/tank", "/version"])
def test_zpool_is_asked_when_the_api_fails(rack, failing):
    degrade(rack, STATUS)
    rack.pbs1.api[failing] = refused(failing)
    found = [one for one in sent_ids(rack) if "zfs" in one]
    assert found == [f"zfs/pbs1/tank/{part}" for part in ("data", "sdb", "sdc", "sdf")]


def test_a_state_without_details_is_sent_and_stays_open_with_them(rack):
    degrade(rack, "")
    assert sent_ids(rack) == ["unread/zfs/pbs1", "zfs/pbs1/tank/state"]
    degrade(rack, STATUS)
    assert "zfs/pbs1/tank/sdb" in sent_ids(rack, 8)
    assert not any("state DEGRADED" in one["text"] for one in rack.sent)


@pytest.mark.parametrize(("machine", "state"), [("pve3", "FAULTED"), ("pve3", "UNAVAIL"), ("pbs1", "REMOVED")])
def test_a_dead_hot_spare_is_a_warning(rack, machine, state):
    spares = [{"name": "/dev/sdx1", "state": state}, {"name": "/dev/sdy1", "state": "AVAIL"}]
    rack.boxes[machine].api["disks/zfs/tank"] = pool({"name": "spares", "children": spares})
    assert sent_ids(rack) == [f"zfs/{machine}/tank/sdx"]
    assert f"the hot spare /dev/sdx is {state}" in warnings(rack.host())[0]


@pytest.mark.parametrize(
    "row",
    [
        {"mount-status": "notmounted"},
        {"error": "datastore 'store1' is unavailable: offline maintenance mode: new shelf"},
        {"error": "datastore 'store1' is unavailable: S3 refresh maintenance mode: "},
        {"error": "datastore 'store1' is unavailable: datastore is being unmounted"},
    ],
)
def test_a_datastore_that_is_away_on_purpose_is_no_problem(rack, row):
    rack.store = {"store": "store1", **row}
    result = row.get("error", "datastore 'store1' is not mounted")
    rack.api["/admin/sync"] = [{"id": "copy", "store": "store1", "schedule": "daily", "last-run-state": result}]
    host = rack.host()
    assert (rack.titles(), verdict(host)["findings"], warnings(host)) == ([], [], [])


def test_jobs_may_fail_while_a_datastore_is_read_only(rack):
    rack.pbs1.files["/etc/proxmox-backup/datastore.cfg"] += "\tmaintenance-mode read-only\n"
    rack.api["/admin/prune"] = [{"id": "old", "store": "store1", "schedule": "daily", "last-run-state": "read-only"}]
    told = verdict(rack.host())
    assert told["findings"] == []
    assert "pbs1: datastore store1 is in maintenance." in told["summary"]


def test_a_failed_sync_still_counts_after_the_disk_is_unmounted(rack):
    rack.store = {"store": "store1", "mount-status": "notmounted"}
    rack.api["/admin/sync"] = [{"id": "copy", "store": "store1", "schedule": "daily", "last-run-state": "no space"}]
    assert verdict(rack.host())["findings"] == ["pbs1: sync job copy has failed: no space"]


@pytest.mark.parametrize(("empty_days", "used_days", "messages"), [(1, 1, 0), (12, 2, 0), (0, 6, 0), (0, 8, 1)])
def test_the_estimate_needs_a_week_with_data(rack, empty_days, used_days, messages):
    history = [0.001] * 48 * empty_days + [0.3 + step / 1000 for step in range(48 * used_days)]
    history = [None] * (1440 - len(history)) + history
    rack.store |= {"history": history, "history-delta": 1800, "estimated-full-date": rack.now + 6 * DAY}
    assert len(rack.titles()) == messages


@pytest.mark.parametrize(
    ("results", "fails"), [([], False), (["EIO"], True), ([None, "EIO"], True), (["OK", "EIO"], False)]
)
def test_a_collection_without_a_state_is_judged_by_its_tasks(rack, results, fails):
    rack.api["/admin/gc"] = [{"store": "store1", "schedule": "weekly"}]
    rack.api["tasks"] = [{"status": one, "endtime": rack.now} if one else {} for one in results]
    assert verdict(rack.host())["findings"] == ["pbs1: garbage collection store1 has failed: EIO"] * fails


def test_a_new_certificate_is_named_once_for_all_nodes(rack):
    reason = f"error fetching datastores - fingerprint '{':'.join(['ED'] * 32)}' not verified, abort"
    rack.api["storage"] = [{"storage": "pbs", "type": "pbs", "enabled": 1, "active": 0}]
    rack.api["storage/pbs/content"] = ApiError(500, "GET", "/content", f"pbs: {reason}!\n")
    assert verdict(rack.host())["findings"] == [
        f"pve1, pve2, pve3: storage pbs is inactive: {reason}. If the server has a new certificate, run site.yml,"
        " or set the fingerprint of the storage"
    ]
