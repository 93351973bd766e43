# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a backup server lists, with answers in the form of list_snapshots."""

from __future__ import annotations

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.modules.pbs_backup_info import PbsBackupInfo
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import run_module

PATH = "/admin/datastore/store1/snapshots"


def snapshot(kind, name, time, **more):
    return {"backup-type": kind, "backup-id": name, "backup-time": time, "owner": "rack@pbs!pbs", **more}


def run(monkeypatch, namespaces, calls, **options):
    return run_module(
        monkeypatch, lambda connect: PbsBackupInfo(connect).run(), {"namespaces": namespaces}, calls, **options
    )


def test_only_finished_backups_of_guests(monkeypatch):
    rows = [
        snapshot("ct", "120", 5, size=7, comment="dns", fingerprint="ab:cd", verification={"state": "failed"}),
        snapshot("vm", "110", 9, size=8, verification={"state": "ok"}),
        snapshot("vm", "110", 10),
        snapshot("vm", "web", 3, size=2),
        snapshot("host", "130", 3, size=2, fingerprint="ef:01"),
    ]
    result = run(monkeypatch, [{"store": "store1", "ns": "rack"}], [("GET", PATH, {"ns": "rack"}, rows)])
    keys = ("vmid", "type", "time", "size", "notes", "owner", "fingerprint", "damaged")
    backups = [
        dict(zip(keys, (110, "qemu", 9, 8, "", "rack@pbs!pbs", None, False), strict=True)),
        dict(zip(keys, (120, "lxc", 5, 7, "dns", "rack@pbs!pbs", "ab:cd", True), strict=True)),
    ]
    place = {"store": "store1", "ns": "rack"}
    assert result["namespaces"] == [{**place, "error": None, "backups": backups, "keys": ["ab:cd", "ef:01"]}]
    assert not result["changed"]


@pytest.mark.parametrize(("namespaces", "keys"), [([""], []), (["", "gone"], None)])
def test_error_of_one_namespace_hides_no_other(monkeypatch, namespaces, keys):
    calls = [
        ("GET", PATH, {"ns": "gone"}, ApiError(400, "GET", PATH, "no such namespace")),
        ("GET", "/admin/datastore/store1/namespace", {}, [{"ns": name} for name in namespaces]),
        ("GET", PATH, {}, []),
    ]
    result = run(monkeypatch, [{"store": "store1", "ns": "gone"}, {"store": "store1"}], calls)
    assert [(one["error"], one["backups"]) for one in result["namespaces"]] == [("no such namespace", []), (None, [])]
    assert result["namespaces"][0]["keys"] == keys


def test_machine_without_a_backup_server(monkeypatch):
    result = run(monkeypatch, [{"store": "store1"}], [], installed=False)
    assert result["namespaces"][0]["error"] == "Proxmox Backup Server is not installed"
