# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What is peculiar to jobs, metric servers and notifications, against the stand-in; the rest is in test_contract.py."""

from __future__ import annotations

import socket
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.backups.jobs import BackupJob, ReplicationJob
from ansible_collections.baremetal.proxmox.plugins.module_utils.datacenter.metrics import MetricServer
from ansible_collections.baremetal.proxmox.plugins.module_utils.datacenter.notifications import (
    NotificationMatcher,
    NotificationTarget,
)
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.changes import Change
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.contract_datacenter import FILES
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import StandIn

JOB = {"id": "nightly", "schedule": "02:30", "storage": "local"}
HOOK = {"name": "chat", "type": "webhook", "url": "https://chat.example.org", "method": "post"}


@pytest.fixture(params=["8.4", "9.2"])
def api(request: Any, tmp_path: Path, monkeypatch: Any) -> StandIn:
    made = StandIn(tmp_path / "root", monkeypatch, request.param)
    for name, text in FILES.items():
        made.write(name, text)
    return made


def good(api: StandIn, table: Any, config: Any, state: str = "merged", **options: Any) -> dict[str, Any]:
    result = api.module(table, config=config, state=state, **options)
    assert not result["failed"], result["msg"]
    return result


# Backup jobs


def test_one_way_to_select_guests_takes_the_place_of_another(api: StandIn) -> None:
    ways: list[tuple[dict[str, Any], dict[str, Any]]] = [
        ({"all": True}, {"all": True}),
        ({"exclude": [101, "100"]}, {"all": True, "exclude": [100, 101]}),
        ({"vmid": [100]}, {"vmid": [100]}),
        ({"exclude": [102]}, {"all": True, "exclude": [102]}),
        ({"all": True, "exclude": None}, {"all": True}),
        ({"vmid": "102,100"}, {"vmid": [100, 102]}),
    ]
    for way, shown in ways:
        (job,) = good(api, BackupJob, [{**JOB, **way}])["after"]
        assert {name: job[name] for name in ("all", "vmid", "exclude", "pool") if name in job} == shown
        assert not good(api, BackupJob, [{**JOB, **way}])["changed"]


@pytest.mark.parametrize(
    ("setting", "sentence"),
    [
        ({}, "config[nightly]: selects no guests. Set all, pool or vmid"),
        ({"all": True, "vmid": [100]}, "config[nightly]: all and vmid exclude each other"),
        ({"pool": "p", "exclude": [100]}, "config[nightly]: all and pool exclude each other"),
        ({"all": True, "fleecing": {"enabled": True}}, "config[nightly].fleecing.storage: required"),
        (
            {"all": True, "prune_backups": {"keep_all": True, "keep_last": 1}},
            "config[nightly].prune_backups: keep_all excludes all other keys",
        ),
        (
            {"all": True, "schedule": "every night!"},
            "config[nightly].schedule: expected a calendar event such as 'mon..fri 02:30', found 'every night!'",
        ),
        ({"all": True, "storage": "nosuch"}, "config[nightly].storage: no storage `nosuch`"),
        ({"all": True, "storage": "tank"}, "config[nightly].storage: 'tank' does not allow the content type backup"),
        (
            {"all": True, "schedule": "bogus"},
            "config[nightly].schedule: expected a calendar event such as 'mon..fri 02:30', found 'bogus'",
        ),
    ],
)
def test_refused(api: StandIn, setting: Any, sentence: str) -> None:
    result = api.module(BackupJob, config=[{**JOB, **setting}])
    assert result["failed"]
    assert sentence in result["msg"] + str(result.get("hint", ""))
    assert not (api.pve / "jobs.cfg").exists()


def test_a_comment_is_as_long_as_proxmox_can_read_back(api: StandIn) -> None:
    """PVE/Job/Registry.pm encodes it, and PVE/SectionConfig.pm checks the length of what is in the file."""
    for text in ("Größe: 1", "ö" * 85, "all of it "):
        good(api, BackupJob, [{**JOB, "all": True, "comment": text}])
        assert not good(api, BackupJob, [{**JOB, "all": True, "comment": text}])["changed"]
    result = api.module(BackupJob, config=[{**JOB, "comment": "ö" * 86}])
    assert result["failed"]
    assert "config[nightly].comment: too long: 516 characters as Proxmox encodes it, at most 512 fit" in result["msg"]


def test_a_job_that_somebody_made_without_a_name(api: StandIn) -> None:
    api.call("POST", "/cluster/backup", schedule="02:00", all=1, storage="local")
    found = api.module(BackupJob, state="gathered")["gathered"]
    assert not good(api, BackupJob, found, "overridden")["changed"]


def test_to_switch_on_is_written(api: StandIn) -> None:
    """Proxmox does not let the setting be taken away."""
    good(api, BackupJob, [{**JOB, "all": True, "enabled": False}])
    good(api, BackupJob, [{"id": "nightly", "enabled": None}])
    assert [params for _method, _path, params in api.writes] == [{"enabled": "1"}]


def test_the_jobs_of_realms_stay(api: StandIn) -> None:
    section = "realm-sync: corp\n\trealm corp\n\tschedule hourly\n\tscope both\n\tenabled 1\n\n"
    api.write("jobs.cfg", section)
    good(api, BackupJob, [{**JOB, "all": True}])
    good(api, BackupJob, [], "overridden")
    assert api.read("jobs.cfg") == section


# Replication


@pytest.mark.parametrize(
    ("job", "sentence"),
    [
        ({"id": "500-0", "target": "pve2"}, "config[500-0].id: no guest `500`"),
        ({"id": "100-0", "target": "pve1"}, "config[100-0].target: guest 100 runs on pve1"),
        ({"id": "100-0", "target": "pve9"}, "config[100-0].target: no node `pve9` (did you mean `pve3`?)"),
        ({"id": "100-7", "target": "pve3"}, "config[100-7]: job '100-1' already replicates guest 100 to pve3"),
    ],
)
def test_replication_that_cannot_be(api: StandIn, job: Any, sentence: str) -> None:
    good(api, ReplicationJob, [{"id": "100-1", "type": "local", "target": "pve3"}])
    result = api.module(ReplicationJob, config=[{**job, "type": "local"}])
    assert sentence in result["msg"]
    assert api.writes == []


def test_replication_needs_zfs(api: StandIn) -> None:
    api.write("storage.cfg", "dir: srv\n\tpath /srv\n\tcontent images\n\n")
    api.call("POST", "/nodes/pve1/qemu", vmid=300, scsi0="srv:1")
    result = api.module(ReplicationJob, config=[{"id": "300-0", "type": "local", "target": "pve2"}])
    assert "Only volumes on ZFS can be replicated." in result["msg"]


def test_replication_that_is_being_removed(api: StandIn) -> None:
    """It is gone for the plan, but Proxmox still has it; here its scheduler has run when the list was read."""
    job = {"id": "100-0", "type": "local", "target": "pve2"}
    api.write("replication.cfg", "local: 100-0\n\ttarget pve2\n\tremove_job full\n\n")
    assert api.module(ReplicationJob, state="gathered")["gathered"] == []
    assert good(api, ReplicationJob, [job])["changed"]


def test_replication_that_is_still_being_removed() -> None:
    rows: dict[str, Any] = {
        "/cluster/replication": [{"id": "100-0", "target": "pve2", "remove_job": "full"}],
        "/cluster/resources": [{"vmid": 100, "node": "pve1", "type": "qemu"}],
        "/nodes": [{"node": "pve1"}, {"node": "pve2"}],
    }

    class Asked:
        @staticmethod
        def get(path: str, **_more: Any) -> Any:
            return rows[path]

    wanted = Change("create", "100-0", to_set={"target": "pve2"})
    (finding,) = ReplicationJob().problems(Asked, [wanted])
    assert str(finding) == "a job with this ID is still being removed. Run again when Proxmox has removed it"
    assert finding.pending


def test_a_target_is_fixed(api: StandIn) -> None:
    good(api, ReplicationJob, [{"id": "100-0", "type": "local", "target": "pve2"}])
    result = api.module(ReplicationJob, config=[{"id": "100-0", "target": "pve3"}])
    assert "config[100-0].target: pve3 has no replica of guest 100: the job leads to pve2" in result["msg"]
    assert (result["failed"], api.writes) == (True, [])


# Metric servers


def test_a_server_that_does_not_answer(api: StandIn) -> None:
    server = {"id": "graph", "type": "graphite", "server": "127.0.0.1", "port": 1, "proto": "tcp"}
    result = api.module(MetricServer, config=[server])
    assert result["failed"]
    assert (
        "500). This node connects to 127.0.0.1:1 before it saves the settings. Start the server, or set disable: true for now."
        in result["msg"] + str(result.get("hint"))
    )
    good(api, MetricServer, [{**server, "disable": True}])
    # every change carries the address
    good(api, MetricServer, [{"id": "graph", "path": "rack.four"}])
    assert api.writes == [
        ("PUT", "/cluster/metrics/server/graph", {"path": "rack.four", "server": "127.0.0.1", "port": "1"})
    ]


def test_headers_are_never_shown(tmp_path: Path, monkeypatch: Any, request: Any) -> None:
    api = StandIn(tmp_path / "root", monkeypatch, "9.2")
    server = {"id": "otel", "type": "opentelemetry", "server": "127.0.0.1", "port": 1, "disable": True}
    # Proxmox tries this type even where it is switched off
    refused = api.module(MetricServer, config=[server])
    assert (
        "(HTTP 500). This node connects to 127.0.0.1:1 before it saves the settings, even with disable: true. Start the server."
        in refused["msg"] + str(refused.get("hint"))
    )
    listening = socket.create_server(("127.0.0.1", 0))
    request.addfinalizer(listening.close)
    server["port"] = listening.getsockname()[1]
    config = [{**server, "otel_headers": {"Authorization": "canary"}, "otel_resource_attributes": {"rack": "4"}}]
    result = good(api, MetricServer, config)
    assert "canary" not in str(result)
    assert result["after"][0]["otel_resource_attributes"] == {"rack": "4"}
    assert not good(api, MetricServer, config)["changed"]
    config[0]["otel_headers"] = {"Authorization": "canary-2"}
    result = good(api, MetricServer, config)
    assert result["changed"]
    assert "canary" not in str(result)


# Notifications


def test_secrets_by_name(api: StandIn) -> None:
    good(api, NotificationTarget, [{**HOOK, "secret": {"one": "1", "two": "2"}}])
    other = {**HOOK, "secret": {"one": "other", "two": "2"}, "update_password": "on_create"}
    assert not good(api, NotificationTarget, [other])["changed"]
    assert good(api, NotificationTarget, [{**HOOK, "secret": {"one": "1"}}])["changed"]
    assert not good(api, NotificationTarget, [{**HOOK, "secret": {"one": "1"}}])["changed"]
    assert good(api, NotificationTarget, [{**HOOK, "secret": {"one": "x"}, "update_password": "always"}])["changed"]
    assert "name=one,value=eA==" in api.read("priv/notifications.cfg")
    assert good(api, NotificationTarget, [{**HOOK, "secret": None}])["changed"]
    assert not good(api, NotificationTarget, [{**HOOK, "secret": None}])["changed"]


def test_what_is_taken_away_is_an_array(api: StandIn) -> None:
    good(api, NotificationTarget, [{**HOOK, "comment": "x", "body": "y", "header": {"A": "b"}}])
    good(api, NotificationTarget, [HOOK], "replaced")
    assert api.writes == [
        ("PUT", "/cluster/notifications/endpoints/webhook/chat", {"delete": ["body", "comment", "header"]})
    ]


def test_a_target_in_use_and_one_that_is_not_there(api: StandIn) -> None:
    result = api.module(NotificationMatcher, config=[{"name": "trouble", "target": ["chat"]}])
    assert "config[trouble].target: no notification target `chat`" in result["msg"]
    good(api, NotificationTarget, [HOOK])
    good(api, NotificationMatcher, [{"name": "trouble", "target": ["chat"]}])
    result = api.module(NotificationTarget, config=[{"name": "chat", "type": "webhook"}], state="deleted")
    assert result["failed"]
    assert "Change or remove the matcher that uses it first" in result["msg"] + str(result.get("hint"))


@pytest.mark.parametrize(
    ("table", "item", "sentence"),
    [
        (
            NotificationTarget,
            {"name": "mail", "type": "sendmail"},
            "config[mail]: no recipients. Set mailto or mailto_user",
        ),
        (
            NotificationTarget,
            {"name": "phone", "type": "gotify", "server": "https://g"},
            "config[phone].token: required for type gotify",
        ),
        (
            NotificationTarget,
            {**HOOK, "mailto": ["a@b.c"]},
            "config[chat].mailto: not an option of type webhook; it has body, comment, disable, header, method, secret, url",
        ),
        (
            NotificationTarget,
            {**HOOK, "url": "chat"},
            "config[chat].url: expected a URL that begins with http:// or https://, found 'chat'",
        ),
        (
            NotificationMatcher,
            {"name": "mm", "match_severity": ["bad"]},
            "config[mm].match_severity[0]: expected severities separated by commas ",
        ),
        (
            NotificationMatcher,
            {"name": "mm", "match_field": ["type=vzdump"]},
            "config[mm].match_field: expected a field such as exact:type=vzdump or regex:hostname=^pve, found 'type=vzdump'",
        ),
    ],
)
def test_notifications_refused(api: StandIn, table: Any, item: Any, sentence: str) -> None:
    result = api.module(table, config=[item])
    assert result["failed"]
    assert sentence in result["msg"]
    assert api.writes == []


@pytest.mark.parametrize(
    ("table", "item"),
    [
        (NotificationTarget, {"name": "mail-to-root", "type": "sendmail"}),
        (NotificationMatcher, {"name": "default-matcher"}),
    ],
)
def test_what_proxmox_brings_can_be_changed_but_not_removed(api: StandIn, table: Any, item: Any) -> None:
    assert "]: built in and cannot be removed" in api.module(table, config=[item], state="deleted")["msg"]
    assert good(api, table, [{**item, "comment": "mine"}])["changed"]
    assert not good(api, table, [{**item, "comment": "mine"}])["changed"]
