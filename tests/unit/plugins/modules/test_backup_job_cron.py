# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Backup jobs in vzdump.cron, whose IDs change with every write of the file. Against the stand-in."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.backups.jobs import BackupJob
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.resource import Item
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.contract_datacenter import FILES
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import StandIn

PATH = "/cluster/backup"
NIGHTLY = (
    "5 2 * * * root vzdump --all 1 --storage local --prune-backups keep-last=3 --exclude-path /a --exclude-path /b\n"
)
WEEKLY = "0 3 * * 7,sat root #vzdump 101 100 --mailto 'b@example.org a@example.org'\n"
MONDAY = "0 4 * * 1 root /usr/bin/vzdump 102 --quiet 1\n"
# Inventories hold these names
NAMES = {"nightly": "cron-d17c5df6", "weekly": "cron-13924acb", "monday": "cron-2677f94b"}


@pytest.fixture(params=["8.4", "9.2"])
def api(request: pytest.FixtureRequest, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> StandIn:
    api = StandIn(tmp_path / "node", monkeypatch, request.param)
    for name, text in {**FILES, "vzdump.cron": NIGHTLY + WEEKLY + MONDAY}.items():
        api.write(name, text)
    return api


def run(api: StandIn, **arguments: object) -> Item:
    result = api.module(BackupJob, check=False, **arguments)
    assert (result["failed"], result["warnings"]) == (False, []), result
    return result


def jobs(api: StandIn) -> dict[str, Item]:
    return {one["id"]: one for one in run(api, state="gathered")["gathered"]}


def test_jobs_are_named_after_their_settings(api: StandIn) -> None:
    found = jobs(api)
    assert found.keys() == set(NAMES.values())
    assert found[NAMES["weekly"]] == {
        "id": NAMES["weekly"],
        "schedule": "sat,sun 03:00",
        "enabled": False,
        "vmid": [100, 101],
        "mailto": ["b@example.org", "a@example.org"],
    }
    assert not run(api, config=list(found.values()), state="overridden")["changed"]


def test_change_moves_only_that_job(api: StandIn) -> None:
    wanted, name = jobs(api), NAMES["nightly"]
    wanted[name]["schedule"] = "02:30"
    line = api.call("GET", PATH)[0]["id"]
    run(api, config=[{"id": name, "schedule": "02:30"}])
    form = {"schedule": "02:30", "all": "1", "enabled": "1", "storage": "local", "prune-backups": "keep-last=3"}
    assert api.writes == [
        ("POST", PATH, {"id": name, **form, "exclude-path": ["/a", "/b"]}),
        ("DELETE", f"{PATH}/{line}", {}),
    ]
    assert jobs(api) == wanted


def test_several_jobs_change_in_one_run(api: StandIn) -> None:
    found = jobs(api)
    wanted = [{**found[NAMES["weekly"]], "comment": "off"}, {"id": NAMES["monday"], "schedule": "04:00", "all": True}]
    run(api, config=wanted, state="overridden")
    assert [method for method, _path, _form in api.writes] == ["POST", "DELETE", "POST", "DELETE", "DELETE"]
    assert jobs(api) == {one["id"]: {"enabled": True, **one} for one in wanted}


def test_interrupted_move_is_completed(api: StandIn) -> None:
    job = {"id": NAMES["monday"], "mode": "stop"}
    api.call("POST", PATH, **job, schedule="mon 04:00", vmid="102")
    run(api, config=[job])
    assert [method for method, _path, _form in api.writes] == ["PUT", "DELETE"]
    assert "102" not in api.read("vzdump.cron")
    assert not run(api, config=[job])["changed"]


def test_equal_lines_are_one_job(api: StandIn) -> None:
    api.write("vzdump.cron", MONDAY + WEEKLY + MONDAY)
    run(api, config=[{"id": NAMES["monday"]}], state="deleted")
    assert [method for method, _path, _form in api.writes] == ["DELETE", "DELETE"]
    assert jobs(api).keys() == {NAMES["weekly"]}


def test_job_that_proxmox_has_moved_keeps_its_id(api: StandIn) -> None:
    name = api.call("GET", PATH)[0]["id"]
    api.call("PUT", f"{PATH}/{name}", comment="edited")
    run(api, config=[{"id": name, "mode": "stop"}])
    assert api.writes == [("PUT", f"{PATH}/{name}", {"mode": "stop"})]


def test_changing_id_of_a_line_is_refused(api: StandIn) -> None:
    name = api.call("GET", PATH)[0]["id"]
    result = api.module(BackupJob, config=[{"id": name, "schedule": "01:00", "all": True}])
    assert f"config[{name}].id: no such job, and the ID of a new one must start with a letter" in result["msg"]
    assert api.writes == []
