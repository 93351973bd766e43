# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Jobs of a backup server that end with warnings, hang or no longer start."""

import json
import os
import time
from datetime import UTC, datetime
from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.client import Client
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.product import BACKUP_SERVER
from ansible_collections.baremetal.proxmox.plugins.module_utils.health import (
    server_jobs,
    server_scheduler,
    server_task_logs,
)
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.check import Consumer, typed
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.rows.servers import Job
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.table import Examination

from . import server_job_answers as answers
from .health_rack import DAY, Rack, refused, verdict, warnings

GC_STATE = "/var/lib/proxmox-backup/jobstates/garbage_collection-store1.json"
MISSING = "missing-chunks/pbs1/store1"
STRAY = "/mnt/store1/old/disk.img.fidx"
STRAY_WARNINGS = (
    answers.missing_chunk(7, STRAY),
    f"Marked chunks for unexpected index file at '\"{STRAY}\"'",
    "Found 1 index files outside of expected directory scheme",
)
AWAY = [{"maintenance": "offline"}, {"maintenance": "read-only"}, {"mount-status": "notmounted"}]


@pytest.fixture
def rack(tmp_path, monkeypatch):
    return Rack(tmp_path, monkeypatch)


def examine(rack):
    rack.current = rack.pbs1
    examination = Examination(Consumer.WATCH)
    for row in server_jobs.read(Client.local(BACKUP_SERVER, reads=True)):
        examination.judge(typed(Job, row), "pbs1")
    return examination


def problem_ids(rack):
    return [problem.id for problem in examine(rack).problems]


def only_sentence(rack):
    (problem,) = examine(rack).problems
    return str(problem)


def close_datastore(rack, state):
    """The server omits a datastore that it cannot open from the list of garbage collections."""
    rack.api["/admin/datastore"] = [{"store": "store1", **state}]
    rack.api["/config/datastore"] = [{"name": "store1", "gc-schedule": "daily"}]
    rack.api["/admin/gc"] = []


def test_missing_chunks_fail_the_verification_and_name_backups_and_commands(rack):
    other = "/mnt/store1/ct/101/2026-12-14T01:00:00Z/root.pxar.didx"
    answers.collect(rack, answers.missing_chunk(1), answers.missing_chunk(2, other), *STRAY_WARNINGS)
    host = rack.host()
    assert verdict(host)["findings"] == [
        "pbs1: datastore store1 has lost chunks that these backups need, and possibly others:"
        " ct/101/2026-12-14T01:00:00Z, rack/vm/100/2026-12-15T08:40:46Z. Find all damaged backups with"
        " `proxmox-backup-manager verify store1 --ignore-verified false`. Replace them, and then run"
        " `proxmox-backup-manager garbage-collection start store1`"
    ]
    assert warnings(host) == []


def test_chunks_of_a_stray_index_file_are_only_a_warning(rack):
    upid = answers.collect(rack, *STRAY_WARNINGS)
    assert verdict(rack.host())["passed"]
    assert only_sentence(rack) == (
        "pbs1: garbage collection store1 has ended with WARNINGS: 3 (Found 1 index files outside of expected directory"
        f" scheme). Run `proxmox-backup-manager task log {upid}`"
    )


def test_warnings_are_reported_without_their_log(rack):
    upid = answers.lose_chunks(rack)
    rack.api[f"tasks/{upid}/log"] = refused("log")
    assert problem_ids(rack) == ["job-warnings/pbs1/gc/store1"]
    assert "WARNINGS: 2, which usually means that backups have lost chunks" in only_sentence(rack)
    assert f"{MISSING}/" in examine(rack).unknown


def test_a_clean_collection_ends_missing_chunks(rack):
    answers.collect(rack)
    examination = examine(rack)
    assert (examination.problems, examination.unknown) == ([], set())


def test_a_collection_without_a_schedule_finds_missing_chunks(rack):
    answers.lose_chunks(rack)
    del rack.api["/admin/gc"][0]["schedule"]
    assert problem_ids(rack) == [MISSING]


def test_chunks_stay_missing_after_an_aborted_collection(rack):
    answers.lose_chunks(rack)
    rack.api["/admin/gc"][0]["last-run-state"] = "task aborted"
    assert problem_ids(rack) == [MISSING]


def test_chunks_stay_missing_during_the_next_collection(rack):
    upid = answers.lose_chunks(rack)
    rack.api["/admin/gc"] = [{"store": "store1", "schedule": "daily", "upid": upid, "next-run": rack.now + 60}]
    running = answers.add_task(rack, "garbage_collection:store1", rack.now - 5, [])
    rack.pbs1.api["tasks"] = [{"upid": running}, {"upid": upid, "status": "WARNINGS: 2", "endtime": rack.now - 60}]
    assert problem_ids(rack) == [MISSING]


def test_chunks_stay_missing_on_an_unplugged_datastore(rack):
    upid = answers.lose_chunks(rack)
    close_datastore(rack, {"mount-status": "notmounted"})
    rack.pbs1.api["tasks"] = [{"upid": upid, "status": "WARNINGS: 2", "endtime": rack.now - 9 * DAY}]
    assert problem_ids(rack) == [MISSING]


def test_maintenance_neither_reports_nor_ends_missing_chunks(rack):
    answers.lose_chunks(rack)
    rack.api["/admin/datastore"] = [{"store": "store1", "maintenance": "read-only"}]
    examination = examine(rack)
    assert examination.problems == []
    assert f"{MISSING}/" in examination.unknown


def test_the_warning_of_a_prune_job_is_quoted(rack):
    upid = answers.prune_with_warning(rack)
    assert only_sentence(rack) == (
        f"pbs1: prune job old has ended with WARNINGS: 1 ({answers.NOT_REMOVED})."
        f" Run `proxmox-backup-manager task log {upid}`"
    )


def test_the_next_run_does_not_resolve_warnings_before_it_ends(rack):
    answers.keep_running(rack, "/admin/prune", "prunejob:store1", 0, 0)
    assert "job-warnings/pbs1/prune/offsite/" in examine(rack).unknown


@pytest.mark.parametrize(
    ("earlier_result", "days", "silent_days", "hangs"),
    [
        ("OK", 2.9, 2.9, False),
        ("OK", 3.1, 3.1, True),
        ("OK", 29, 1, False),
        ("OK", 31, 0, True),
        ("sync aborted", 40, 1, False),
        ("sync aborted", 13, 13, False),
        ("sync aborted", 15, 15, True),
    ],
)
def test_a_sync_hangs_when_it_is_silent_or_endless(rack, earlier_result, days, silent_days, hangs):
    answers.stall_sync(rack, days, silent_days)
    rack.pbs1.api["tasks"] = [
        {"worker_id": "far:main:store1::offsite"},
        {"worker_id": "far:main:store1::other-offsite", "status": "OK"},
        {"worker_id": "far:main:store1::offsite", "status": earlier_result},
    ]
    assert problem_ids(rack) == ["job-hangs/pbs1/sync/offsite"] * hangs


@pytest.mark.parametrize(("job_type", "days", "hangs"), [("prune", 2, True), ("verify", 2, False), ("verify", 4, True)])
def test_the_allowed_silence_depends_on_the_type(rack, job_type, days, hangs):
    answers.keep_running(rack, f"/admin/{job_type}", "job:store1", days, days)
    assert problem_ids(rack) == [f"job-hangs/pbs1/{job_type}/offsite"] * hangs


def test_a_job_that_logs_but_does_not_end_is_reported_with_its_duration(rack):
    answers.keep_running(rack, "/admin/verify", "verificationjob:store1", 45, 0)
    assert "verification job offsite seems to hang: it has been running for 45 days." in only_sentence(rack)


def test_a_hanging_collection_is_found_in_the_tasks(rack):
    rack.api["/admin/gc"] = [{"store": "store1", "schedule": "daily", "next-run": rack.now + 60}]
    rack.pbs1.api["tasks"] = [{"upid": answers.add_task(rack, "garbage_collection:store1", rack.now - 4 * DAY, ["a"])}]
    assert problem_ids(rack) == ["job-hangs/pbs1/gc/store1"]


def test_a_hanging_job_gives_a_command_for_the_shell_and_is_listed_as_running(rack):
    upid = answers.stall_sync(rack)
    assert f"`proxmox-backup-manager task log '{upid}'`" in only_sentence(rack)
    assert "pbs1: sync job offsite: running for 90 days." in verdict(rack.host())["summary"]


def test_the_last_entry_of_a_long_log_counts():
    lines = ["2027-01-01T00:00:00+00:00: early"] * 45000 + ["2027-01-04T10:00:00+02:00: late", "its second line"]

    def get(_path, start, limit):
        return [{"t": line} for line in lines[start - 1 : start - 1 + limit]]

    expected = datetime(2027, 1, 4, 8, tzinfo=UTC).timestamp()
    assert server_task_logs.last_entry_time(SimpleNamespace(get=get), "UPID") == expected


@pytest.mark.parametrize(("late_seconds", "overdue"), [(-DAY, False), (3500, False), (3700, True)])
def test_a_job_that_never_ran_is_overdue_after_an_hour(rack, late_seconds, overdue):
    job = {"id": "new", "store": "store1", "schedule": "daily", "next-run": rack.now - late_seconds}
    rack.api["/admin/verify"] = [job]
    assert problem_ids(rack) == ["job-overdue/pbs1/verify/new"] * overdue


def test_an_overdue_job_gives_the_command_that_starts_it(rack):
    answers.skip_prune(rack)
    assert only_sentence(rack) == (
        "pbs1: prune job old was due 89 days ago, but has not started. Look for the reason with"
        " `journalctl -u proxmox-backup-proxy`, or try `proxmox-backup-manager prune-job run old`"
    )


@pytest.mark.parametrize("plant", [answers.skip_prune, answers.prune_with_warning, answers.stall_sync])
@pytest.mark.parametrize("setting", [{"disable": True}, {"schedule": None}])
def test_a_disabled_or_unscheduled_job_is_no_problem(rack, plant, setting):
    plant(rack)
    (job,) = rack.api.get("/admin/prune") or rack.api["/admin/sync"]
    job.update(setting)
    assert problem_ids(rack) == []


@pytest.mark.parametrize("state", AWAY)
def test_jobs_of_a_datastore_that_is_away_are_not_late(rack, state):
    answers.skip_prune(rack)
    answers.stall_sync(rack)
    close_datastore(rack, state)
    rack.pbs1.files[GC_STATE] = json.dumps({"created": {"time": rack.now - 9 * DAY}})
    assert problem_ids(rack) == []


def test_an_unreadable_datastore_explains_its_overdue_jobs(rack):
    answers.skip_prune(rack)
    rack.store = {"store": "store1", "error": "unable to open chunk store"}
    assert verdict(rack.host())["ids"] == ["datastore/pbs1/store1"]


@pytest.mark.parametrize(
    ("status", "overdue"), [({"uptime": 90}, False), ({"uptime": 900}, True), (refused("status"), True)]
)
def test_a_server_may_catch_up_after_it_boots(rack, status, overdue):
    answers.skip_prune(rack)
    rack.pbs1.api["status"] = status
    assert len(problem_ids(rack)) == overdue


@pytest.mark.parametrize(
    "path", ["/run/proxmox-backup/proxy.pid", "/etc/proxmox-backup/datastore.cfg", "/etc/proxmox-backup/prune.cfg"]
)
def test_a_server_may_catch_up_after_a_restart_or_a_change(rack, path):
    answers.skip_prune(rack)
    rack.pbs1.put(path, "")
    os.utime(rack.pbs1.path(path), (rack.now, rack.now))
    examination = examine(rack)
    assert examination.problems == []
    assert "job-overdue/pbs1/prune/old/" in examination.unknown
    rack.now += 200
    assert problem_ids(rack) == ["job-overdue/pbs1/prune/old"]


def test_a_server_may_catch_up_after_a_disk_is_mounted(rack):
    answers.skip_prune(rack)
    rack.pbs1.api["tasks"] = [{"worker_type": "mount-device", "status": "OK"}]
    assert problem_ids(rack) == []


@pytest.mark.parametrize(("changed_ago", "overdue"), [(None, True), (600, False), (3 * DAY, True)])
def test_a_collection_is_due_after_the_change_of_its_schedule(rack, changed_ago, overdue):
    upid = answers.collect(rack, ended_ago=20 * DAY)
    updated = changed_ago and rack.now - changed_ago
    rack.pbs1.files[GC_STATE] = json.dumps({"finished": {"upid": upid, "state": {"OK": {}}, "updated": updated}})
    assert problem_ids(rack) == ["job-overdue/pbs1/gc/store1"] * overdue


@pytest.mark.parametrize(("created_ago", "overdue"), [(600, False), (3 * DAY, True)])
def test_a_first_collection_is_due_after_the_creation_of_its_datastore(rack, created_ago, overdue):
    rack.api["/admin/gc"] = [{"store": "store1", "schedule": "daily", "next-run": rack.now + 60}]
    rack.pbs1.files[GC_STATE] = json.dumps({"created": {"time": rack.now - created_ago}})
    assert problem_ids(rack) == ["job-overdue/pbs1/gc/store1"] * overdue


@pytest.fixture
def two_hours_east():
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("TZ", "EET-2")
        time.tzset()
        yield
    time.tzset()


@pytest.mark.parametrize(
    ("schedule", "expected"),
    [
        ("daily", "2027-01-04T22:00"),
        ("daily UTC", "2027-01-05T00:00"),
        ("sat 18:15", "2027-01-09T16:15"),
        ("monthly", "2027-01-31T22:00"),
        ("2030-01-05", None),
        ("*-02-30", None),
    ],
)
@pytest.mark.usefixtures("two_hours_east")
def test_the_next_event_is_in_the_time_zone_of_the_server(schedule, expected):
    monday = int(datetime(2027, 1, 4, 8, tzinfo=UTC).timestamp())
    seconds = expected and datetime.fromisoformat(f"{expected}+00:00").timestamp()
    assert server_scheduler.next_event(schedule, monday) == seconds


def test_the_watch_reads_no_contents_of_a_datastore(rack):
    answers.lose_chunks(rack)
    answers.stall_sync(rack)
    rack.titles()
    assert rack.sent[0]["severity"] == "error"
    assert [path for _host, path in rack.requests if path.startswith("/admin/datastore/")] == []


@pytest.mark.parametrize("plant", [answers.lose_chunks, answers.prune_with_warning, answers.skip_prune])
def test_the_watch_does_not_take_maintenance_for_a_repair(rack, plant):
    plant(rack)
    assert len(rack.titles()) == 1
    rack.api["/admin/datastore"] = [{"store": "store1", "maintenance": "read-only"}]
    rack.api["/config/datastore"] = [{"name": "store1"}]
    rack.pbs1.files["/etc/proxmox-backup/datastore.cfg"] = (
        "datastore: store1\n\tpath /mnt/store1\n\tmaintenance-mode read-only\n"
    )
    assert rack.titles(40) == []
