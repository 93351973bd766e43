# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Guests, capacity and backups, with the exact calls."""

from __future__ import annotations

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError
from ansible_collections.baremetal.proxmox.plugins.modules import usage_info

from ..module_utils.fake_api import run_module


def _storage(name: str, node: str, **changes: object) -> dict[str, object]:
    row = {"type": "storage", "storage": name, "node": node, "plugintype": "dir", "status": "available", "shared": 0}
    return {**row, "content": "backup,iso", "disk": 5, "maxdisk": 9, **changes}


RESOURCES = [
    {"type": "pool", "id": "/pool/prod", "pool": "prod"},
    {"type": "qemu", "vmid": 110, "name": "db", "node": "pve1", "status": "running", "maxcpu": 2, "maxmem": 64, "maxdisk": 7},
    {"type": "lxc", "vmid": 104, "node": "pve2", "status": "unknown", "template": 1, "hastate": "started"},
    {"type": "node", "node": "pve2", "status": "offline"},
    {"type": "node", "node": "pve1", "status": "online", "uptime": 60, "maxcpu": 8, "cpu": 0.25, "maxmem": 100, "mem": 40},
    _storage("local", "pve1"),
    _storage("local", "pve2", status="unknown", disk=0, maxdisk=0),
    _storage("pbs", "pve2", shared=1, status="unknown", disk=0, maxdisk=0),
    _storage("pbs", "pve1", shared=1, plugintype="pbs", content="backup"),
    _storage("vms", "pve1", shared=1, content="images"),
]  # fmt: skip
OLD = {"vmid": 110, "ctime": 100, "size": 3}
CALLS = [
    ("GET", "/cluster/resources", {}, RESOURCES),
    ("GET", "/nodes/pve1/storage/local/content", {"content": "backup"}, [OLD]),
    (
        "GET",
        "/nodes/pve1/storage/pbs/content",
        {"content": "backup"},
        [
            {**OLD, "ctime": 90},
            {**OLD, "ctime": 200, "volid": "pbs:backup/vm/100/b", "verification": {"state": "failed"}},
            {"ctime": 300, "size": 1},
        ],
    ),
    ("GET", "/cluster/backup-info/not-backed-up", {}, [{"vmid": 104, "type": "lxc"}]),
    ("GET", "/cluster/backup", {}, []),
    (
        "GET",
        "/nodes/pve1/qemu/110/config",
        {"current": "1"},
        {"scsi0": "vms:vm-110-disk-0", "scsi1": "vms:vm-110-disk-1,backup=0"},
    ),
]


def test_what_it_returns(monkeypatch: pytest.MonkeyPatch) -> None:
    found = run_module(monkeypatch, usage_info.run, {}, CALLS)
    assert (found["failed"], found["changed"], found["errors"]) == (False, False, [])
    assert [(row["node"], row["status"], row["memory_used"]) for row in found["nodes"]] == [
        ("pve1", "online", 40),
        ("pve2", "offline", 0),
    ]
    assert [(row["storage"], row["nodes"], row["size"]) for row in found["storages"]] == [
        ("local", ["pve1"], 9),
        ("local", ["pve2"], 0),
        ("pbs", ["pve1", "pve2"], 9),
        ("vms", ["pve1"], 9),
    ]
    container, machine = found["guests"]
    assert (container["name"], container["template"], container["ha"], container["scheduled"]) == (
        "104",
        True,
        "started",
        False,
    )
    assert container["backup"] is None
    assert machine["scheduled"]
    assert machine["backup"] == {"storage": "pbs", "time": 200, "size": 3, "verified": False}


def test_a_storage_that_does_not_answer(monkeypatch: pytest.MonkeyPatch) -> None:
    broken = ApiError("GET", "/nodes/pve1/storage/pbs/content", 500, "connection refused")
    calls = [(*call[:3], broken) if "pbs" in call[1] else call for call in CALLS]
    found = run_module(monkeypatch, usage_info.run, {}, calls)
    assert found["errors"] == [f"pbs on pve1: {broken}"]
    assert found["guests"][1]["backup"]["storage"] == "local"


def test_a_node_that_has_just_failed_is_not_asked(monkeypatch: pytest.MonkeyPatch) -> None:
    """For five minutes, Proxmox lists its storages and guests with their last status."""
    last = {"storage": "available", "lxc": "running"}
    rows = [{**row, "status": last[row["type"]]} if row.get("status") == "unknown" else row for row in RESOURCES]
    found = run_module(monkeypatch, usage_info.run, {}, [("GET", "/cluster/resources", {}, rows), *CALLS[1:]])
    assert (found["errors"], found["guests"][0]["status"]) == ([], "unknown")


def test_without_proxmox(monkeypatch: pytest.MonkeyPatch) -> None:
    found = run_module(monkeypatch, usage_info.run, {}, installed=False)
    assert (found["failed"], found["guests"]) == (False, [])
