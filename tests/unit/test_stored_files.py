# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Today's readers get the right values from the files that releases have written. See tests/stored/README.md."""

import json
import re
import shutil
import ssl
import tarfile
from configparser import ConfigParser
from contextlib import nullcontext
from dataclasses import asdict, replace
from pathlib import Path
from types import SimpleNamespace

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible_collections.baremetal.proxmox.plugins.module_utils.accept import own_guests
from ansible_collections.baremetal.proxmox.plugins.module_utils.access import secret_files
from ansible_collections.baremetal.proxmox.plugins.module_utils.alerts import (
    incidents,
    proof,
    watch,
    watch_settings,
    watch_setup,
)
from ansible_collections.baremetal.proxmox.plugins.module_utils.alerts.options import WATCH_CONFIG
from ansible_collections.baremetal.proxmox.plugins.module_utils.api import backup_proof, file_backup_runner
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.product import VIRTUAL_ENVIRONMENT
from ansible_collections.baremetal.proxmox.plugins.module_utils.apt import ceph_record
from ansible_collections.baremetal.proxmox.plugins.module_utils.backups import file_backup
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph import quorum
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.osd import disk_safety
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.resources.rgw import S3User
from ansible_collections.baremetal.proxmox.plugins.module_utils.cluster import membership
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.formats import NewerFormat
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather import site as gathered_site
from ansible_collections.baremetal.proxmox.plugins.module_utils.guest_config.config import GuestConfig
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.image_files import versions
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.options import notes, tags
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.rebuild import journal as rebuilds
from ansible_collections.baremetal.proxmox.plugins.module_utils.history import reading as history
from ansible_collections.baremetal.proxmox.plugins.module_utils.history import store as history_store
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease import losses, shutdown_record, turn_record
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease import record as lease
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine import configuration
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import _MARKED, MARKS, Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.network import guard, transaction
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.recovery import record as recovery
from ansible_collections.baremetal.proxmox.plugins.module_utils.pbs.recovery import sharing
from ansible_collections.baremetal.proxmox.plugins.module_utils.recover import config_stash
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources import records
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources.tracking import record as tracking
from ansible_collections.baremetal.proxmox.plugins.module_utils.restore import journal as restores
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage import boot_disk
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.iscsi import runner as iscsi_runner
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.iscsi import service as iscsi
from ansible_collections.baremetal.proxmox.plugins.module_utils.upgrade import release
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.accept import earlier
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.backups import key_files, storages
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.gather import project
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.guests.addresses.reservations import Reservations
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.health.report import changes, page
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.install import progress
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.install import server as install_server
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan import approval, artifacts
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.upgrade import saved_plan
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules import test_ceph_rgw_tables as rgw
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules import test_file_backup as file_backups
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils import week
from netaddr import IPNetwork
from validate_in_process import judge

ROOT = Path(__file__).resolve().parents[2]
STORED = ROOT / "tests/stored"
DIRECTORIES = sorted(STORED.glob("*/*"))
READERS = {}


def reads(name):
    def register(reader):
        READERS[name] = reader
        return reader

    return register


class Sample:
    """The files of one format and release. C(root) is an empty machine, on which a reader can put them."""

    def __init__(self, directory, root, monkeypatch):
        self.directory, self.root, self.monkeypatch = directory, root, monkeypatch
        self.release = tuple(map(int, directory.parent.name.split(".")))
        self.machine = Machine(root)
        (root / "etc/pve/priv/lock").mkdir(parents=True)
        monkeypatch.setattr(records, "Machine", lambda: self.machine)
        self.unread = {file for file in directory.rglob("*") if file.is_file() and "__pycache__" not in file.parts}

    def has(self, name):
        return (self.directory / name).exists()

    def path(self, name):
        self.unread.discard(self.directory / name)
        return self.directory / name

    def text(self, name):
        return self.path(name).read_text()

    def install(self, name, path):
        target = self.machine.path(str(path))
        target.parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(self.path(name), target)
        target.chmod(0o600)
        return target

    def install_all(self, path, pattern="**/*"):
        for file in self.unread.intersection(self.directory.glob(pattern)):
            name = file.relative_to(self.directory)
            self.install(name, Path(path, name))
        return self.machine.path(path)


def test_each_format_has_a_file_and_a_reader():
    assert {directory.name for directory in DIRECTORIES} == READERS.keys()
    assert [file.name for file in STORED.iterdir() if file.is_file()] == ["README.md"]


@pytest.mark.parametrize("directory", DIRECTORIES, ids=lambda path: f"{path.name}-{path.parent.name}")
def test_files_open_whole(directory, tmp_path, monkeypatch):
    sample = Sample(directory, tmp_path, monkeypatch)
    READERS[directory.name](sample)
    assert sample.unread == set()


def refuses_newer(file, *uses):
    """Give a file the number of a later format. Each use has to refuse it, and leave it as it is."""
    before = file.read_text()
    stored = json.loads(before)
    newer = {"format": 99, "unknown": True}
    text = json.dumps([line | newer for line in stored] if isinstance(stored, list) else stored | newer)
    file.write_text(text)
    for use in uses:
        with pytest.raises(NewerFormat, match=r"has format 99, but .* Use a newer release"):
            use()
        assert file.read_text() == text
    file.write_text(before)


def enter(context):
    with context:
        pass


def host_with(**variables):
    hosts = {"groups": {"pve": ["pve1"]}, "ansible_play_hosts": ["pve1"], "ansible_play_hosts_all": ["pve1"]}
    return Run({"inventory_hostname": "pve1", **hosts, **variables}, DataLoader()).own


# -- declared objects and members


def read_record(sample, name):
    directory = sample.install(f"{name}.json", f"/{name}/1.json").parent
    (record,) = tracking.Shelf(directory, pytest.fail).others.values()
    return record


def list_identities(objects):
    return {kind: sorted(marks) for kind, marks in objects.items()}


@reads("declared")
def declared(sample):
    check_cluster_record(sample, read_record(sample, "cluster"))
    named = read_record(sample, "named")
    assert (named.name, named.declared, named.former) == ("team", {"user": {"lea@pve": ""}}, {})
    node = read_record(sample, "node-pve1")
    assert list_identities(node.declared) == {"firewall_node_rule": ["in ACCEPT proto=tcp dport=9100"]}
    assert list_identities(node.former) == {"firewall_node_rule": ["in ACCEPT proto=udp dport=161"]}
    if sample.has("server.json"):
        server = read_record(sample, "server")
        assert list_identities(server.declared) == {
            "pbs_acl": ["/datastore/store1 backup@pbs!rack DatastoreBackup"],
            "pbs_datastore": ["store1"],
            "pbs_token": ["backup@pbs!rack"],
            "pbs_user": ["backup@pbs"],
        }
        assert list_identities(server.former) == {"pbs_user": ["old@pbs"]}
    if sample.has("members.json"):
        tasks = read_record(sample, "members")
        assert tasks.name == tracking.TASKS
        assert tasks.members == {
            "backup_job": {"weekly": {"vmid": ["101", "102"]}},
            "pool": {"lab": {"storage": ["tank"], "vms": ["102"]}},
        }


def check_cluster_record(sample, record):
    assert (record.name, len(record.sources)) == ("", 1)
    assert list_identities(record.declared) == {
        "acl": ["/ operators PVEAdmin", "/vms eva@pve!ci PVEAuditor"],
        "backup_job": ["nightly"],
        "firewall_ipset": ["office"],
        "firewall_rule": ["in ACCEPT http source=203.0.113.0/24"],
        "group": ["auditors", "operators"],
        "guest_firewall": ["101"],
        "ha_group": ["near"],
        "ha_resource": ["vm:101"],
        "ha_rule": ["ha-group-near", "near"],
        "pool": ["prod"],
        "token": ["eva@pve!ci"],
        "user": ["eva@pve", "ida@pve", "max@pve"],
        "vm": ["101"],
    }
    assert list_identities(record.former) == {
        "acl": ["/storage max@pve PVEAuditor"],
        "firewall_rule": ["in ACCEPT ping"],
        "group": ["interns"],
        "token": ["max@pve!old"],
        "user": ["tom@pve"],
        "vm": ["102"],
    }
    assert (record.declared["vm"]["101"], record.former["vm"]["102"]) == (tracking.mark("web"), tracking.mark("db"))
    if sample.release == (0, 5, 0):
        unrecorded = {"backup_job": ["nightly"], "ha_rule": ["ha-group-near", "near"], "pool": ["prod"]}
        assert (record.members, record.without_members, record.revisions) == ({}, unrecorded, [])
        return
    assert record.members == {
        "backup_job": {"nightly": {"vmid": ["101"]}},
        "ha_rule": {"near": {"resources": ["vm:101"]}},
        "pool": {"prod": {"storage": ["nas"], "vms": ["101"]}},
    }
    last = record.revisions[-1]
    assert (last.commit, last.time, last.person, last.uncommitted) == (
        "3f901ccf1c",
        1800003651,
        "root@controller",
        True,
    )
    if sample.release == (0, 6, 0):
        assert [revision.added for revision in record.revisions] == [None]
        return
    labels = [
        tuple(tracking.label_objects(added)) for added in ({"user": {"ida@pve": ""}}, {"group": {"auditors": ""}})
    ]
    assert [revision.added for revision in record.revisions] == [None, *labels]


# -- plans


def plan_line(action, subject, old, new, *, name="", effects=()):
    change = f"{action} {subject}: {', '.join(old)}" if old else f"{action} {subject}"
    place = {"step": "resources", "id": "resources.cluster", "host": "pve1", "kind": "change"}
    words = {"change": change, "action": action, "subject": subject, "name": name}
    return {**place, **words, "old": old, "new": new, "effects": list(effects)}


GROUPS = ({"groups": ["interns", "operators"]}, {"groups": ["operators"]})
PLANNED = [
    plan_line("update", "user eva@pve", *GROUPS, effects=["interrupts"]),
    plan_line("create", "user max@pve", {}, {"userid": "max@pve", "comment": "on"}),
    plan_line("update", "backup_job nightly", {"schedule": "daily"}, {"schedule": "21:00"}),
    plan_line("update", "vm 101", {"memory": 4096}, {"memory": 2048}, name="web"),
]
OTHER_MEMORY = plan_line("update", "vm 101", {"memory": 4096}, {"memory": 1024}, name="web")


@reads("plan")
def plan(sample):
    file = sample.install("plan.json", "/plan.json")
    host = host_with(pve_plan_approved=str(file))
    refuses_newer(file, lambda: approval.beyond(host, PLANNED))
    # the plans of 0.1.0 have no guests
    planned = PLANNED[:-1] if sample.release == (0, 1, 0) else PLANNED
    assert approval.beyond(host, [*planned, OTHER_MEMORY]) == [OTHER_MEMORY]


@reads("plan-of-a-week")
def plan_of_a_week(sample):
    host = host_with(pve_plan_approved=str(sample.path("plan.json")))
    assert approval.beyond(host, week.plan_network(sample.root / "network")) == []
    assert len(approval.beyond(host, week.plan_network(sample.root / "network", mtu=8000))) == 1
    for other, refused in (
        ({}, []),
        ({"group": "guests", "role": "PVEAdmin"}, ["user bob@pve", "acl / ops PVEAdmin"]),
        ({"schedule": "03:00", "tag": 31}, ["vm 102", "backup_job nightly"]),
        ({"memory": 2048}, ["vm 101", "vm 102"]),
    ):
        lines = week.plan_resources(sample.root / "-".join(["node", *other]), sample.monkeypatch, **other)
        assert (len(lines), [one["subject"] for one in approval.beyond(host, lines)]) == (8, refused)
    found = saved_plan.SavedPlan.from_file(str(sample.path("updates.json")), "variable")
    (debian,) = found.for_host("pve1", saved_plan.NODE).versions
    assert debian.packages == {"proxmox-kernel-6.17": "6.17.13-2", "jq": "1.10"}
    assert debian.previous == {"proxmox-kernel-6.17": "6.17.9-1"}


@reads("plan-artifacts")
def plan_artifacts(sample):
    variables = json.loads(sample.text("artifacts.json"))
    assert approval.beyond(host_with(**variables), [*PLANNED, OTHER_MEMORY]) == [OTHER_MEMORY]
    with pytest.raises(NewerFormat):
        approval.beyond(host_with(proxmox_plan=[line | {"format": 99} for line in variables["proxmox_plan"]]), PLANNED)
    if sample.release >= (0, 4, 0):
        assert not artifacts.is_of_another_commit({**variables, "awx_project_revision": "1234567890" * 4})
        assert artifacts.is_of_another_commit({**variables, "awx_project_revision": "f" * 40})


@reads("upgrade-plan")
def upgrade_plan(sample):
    file = sample.install("updates.json", "/updates.json")
    found = saved_plan.SavedPlan.from_file(str(file), "variable")
    artifact = json.loads(sample.text("artifacts.json"))[saved_plan.ARTIFACT].removeprefix(saved_plan.ARTIFACT_PREFIX)
    assert saved_plan.SavedPlan.from_text(artifact, "artifact").hosts == found.hosts
    node = found.for_host("pve1", saved_plan.NODE)
    (debian,) = node.versions
    assert (debian.release, debian.packages) == ("trixie", {"pve-manager": "9.2.11", "jq": "1.10", "libnew": "1"})
    assert debian.previous == {"pve-manager": "9.2.10", "libnew": None, "old": "3"}
    assert node.kernels == ["proxmox-kernel-6.8.12-9-pve-signed"]
    assert found.for_host("pbs1", saved_plan.SERVER).versions[0].packages == {"proxmox-backup-server": "4.2.3"}
    refuses_newer(file, lambda: saved_plan.SavedPlan.from_file(str(file), "variable"))


# -- results


@reads("history")
def history_of_runs(sample):
    (file,) = sample.install_all(f"/etc/pve/{history_store.DIRECTORY}").iterdir()
    sample.machine.path("/etc/pve/local").mkdir()
    sample.monkeypatch.setattr(history_store, "PMXCFS", sample.machine.path("/etc/pve"))
    found = history.read()
    (run,) = found.records.values()
    assert (found.problems, str(run.origin)) == ([], "root@controller, ad hoc command, commit 2e7a4154614c")
    assert [(str(event), event.state, event.host, event.time) for event in run.changes()] == [
        ("create group operators", "done", "pve1", 1800000017),
        ("create vm 101 (web)", "done", "pve1", 1800000017),
    ]
    file.write_text(file.read_text().replace('"format":1', '"format":99'))
    (problem,) = history.read().problems
    assert (f"{file} has format 99" in problem, "amaged" in problem) == (True, False)


@reads("report")
def report(sample):
    for name in [name for name in ("report.json", "report.html") if sample.has(name)]:
        before = page.parse(sample.text(name))
        assert (before["cluster"]["name"], [node["name"] for node in before["nodes"]]) == (
            "prod",
            ["pve1", "pve2", "pve3"],
        )
        now = {**before, "guests": [{**before["guests"][0], "node": "pve1"}], "storages": []}
        lines = [
            "Guest 101 (guest101): removed",
            "Guest 100 (guest100): moved from pve2 to pve1",
            "Storage vms: removed",
        ]
        assert changes.since(before, now) == lines
    file = sample.install("report.json", "/report.json")
    refuses_newer(file, lambda: page.parse(file.read_text()))


@reads("acceptance")
def acceptance(sample):
    file = sample.install("acceptance.json", "/acceptance.json")
    before, now = (earlier.read(text) for text in (file.read_text(), file.read_text().replace("9140.3", "900")))
    assert before["cluster"] == "prod"
    worse = ["Throughput of network management, pve1 to pve2: from 9140.3 to 900 Mbit/s."]
    assert earlier.compare(before, now) == {"time": 1798500000, "compared": ["network"], "worse": worse}
    refuses_newer(file, lambda: earlier.read(file.read_text()))


# -- the health monitor


@reads("monitor-ledger")
def monitor_ledger(sample):
    if sample.has("by-fault.json"):
        # the ledger after each fault of test_watch.py
        ledgers = {fault: saved["ledger"] for fault, saved in json.loads(sample.text("by-fault.json")).items()}
    else:
        ledgers = {"bond/pve1/bond0": json.loads(sample.text("ledger.json"))}
    for stored in ledgers.values():
        assert incidents.Ledger.load(stored, 114).dump()["incidents"] == stored["incidents"] != {}
    bond = incidents.Ledger.load(ledgers["bond/pve1/bond0"], 114).incidents["bond/pve1/bond0/"]
    assert (bond.told, bond.first, bond.seen) == (True, 1800000015, {"node pve1": 1800000195})


@reads("monitor-settings")
def monitor_settings(sample):
    file = sample.install("watch.json", WATCH_CONFIG)
    settings = watch_settings.read_settings(sample.machine)
    round_ = watch.Round(sample.machine, {**settings, "backup_server": True})
    assert (round_.config["interval"], round_.config["heartbeat"]) == (120, "https://hc.example.org/throwaway")
    assert (round_.policy.full_percent, round_.policy.backup_age) == (80, "2d")

    variables = {}
    sample.monkeypatch.setattr(watch_setup, "is_installed", lambda _machine: True)
    gathered_site._watch(sample.machine, SimpleNamespace(add=variables.__setitem__, notes=[]))
    known = {"bond/pve2/bond0": "new cable ordered"} if sample.release > (0, 3, 0) else {}
    assert (variables["pve_ceph_health_accept"], variables["pve_verify_known"]) == (["POOL_NO_REDUNDANCY"], known)
    refuses_newer(
        file,
        lambda: watch_settings.read_settings(sample.machine),
        lambda: list(watch_setup.settings(sample.machine, {**settings, "enabled": False})),
    )


# -- what runs tell each other

HOLDER = lease.Holder(
    id="4362c24f",
    owner="anna@controller",
    reason="upgrade",
    since=1800000000.5,
    renewed=1800000060.5,
    controller="controller",
    process="4711-99",
    holds=["upgrade"],
    workers={"pve1 20366 bf5a1567": 1800000060.5},
)


@reads("lock")
def lock(sample):
    file, record = sample.install("lock.json", lease.PATH), lease.Record(sample.machine)
    assert record.read() == lease.State(
        holder=HOLDER,
        nodes={"pve2": lease.Maintenance("anna@controller", "new memory", 1800000010, temporary=True, found=["noout"])},
        steps={"pve2": lease.Disruption("reboot", "4362c24f", 1800000900, ["pve1", "pve3"], [[1, 0], [3, 0]])},
        ha=lease.Disarmed([["pve1", "pve-ha-lrm"]], arming=True, run="4362c24f"),
    )
    refuses_newer(file, record.read, lambda: enter(record.edit()))


@reads("turn")
def turn(sample):
    file = sample.install("turn.json", turn_record.PATH)
    sample.monkeypatch.setattr(turn_record, "working", lambda _holder: True)
    last = replace(HOLDER, id="second", workers={})
    assert turn_record.read(sample.machine) == turn_record.Turns(HOLDER, last, earlier="first-1800000060.5")
    refuses_newer(file, lambda: turn_record.read(sample.machine), lambda: enter(turn_record.edit(sample.machine)))


@reads("losses")
def lost_nodes(sample):
    file = sample.install("losses.json", losses.PATH)
    parked = losses.Parked(
        "/etc/pve/nodes/pve3/qemu-server/103.conf", ["efidisk0"], {"scsi0": "scsi0"}, {"vmgenid": None}
    )
    assert losses.read(sample.machine) == losses.State(
        rejoining={"pve3": True},
        guests={
            "101": losses.Affected("pve3", start=None, outdated=["pve3"], jobs=["101-0"], ha_state="started"),
            "103": losses.Affected("pve3", start=True, parked=parked),
        },
        pins=[losses.Pin("pve3", "/cluster/ha/resources/vm:101", "failback", None)],
    )
    refuses_newer(file, lambda: enter(losses.LOSSES.edit(sample.machine)))


@reads("lost-guests")
def lost_guests(sample):
    sample.install("103.conf", f"{config_stash.FOLDER}/103.conf")
    home = sample.machine.path("/etc/pve/103.conf")
    state = losses.State(guests={"103": losses.Affected("pve3", parked=losses.Parked("/etc/pve/103.conf"))})
    ledger = SimpleNamespace(machine=sample.machine, state=state, editing=lambda: nullcontext(state))
    config_stash.ConfigStash(ledger, None).put_back("103")
    settings = GuestConfig.from_file(home.read_text()).current.settings
    assert (settings["name"], settings["scsi0"]) == ("wiki", "local:103/vm-103-disk-1.raw,format=raw,size=2098K")


@reads("restores")
def restores_and_drills(sample):
    file = sample.install("restores.json", restores.PATH)
    disk = "guests:110/vm-110-disk-0.raw"
    entry = restores.Entry(
        vmid=110,
        type="qemu",
        node="pve1",
        backup="backup:backup/vzdump-qemu-110-2027_01_09-16_08_48.vma.zst",
        run="ab80ca31",
        storages=["guests"],
        tasks=["UPID:pve1:00000001:3B9ACA01:6B425BCC:vzdump:110:root@pam:"],
        volumes=[disk],
        replaced=[disk],
        mark="Temporary copy",
        moves={"scsi0": "other"},
        unlisted=["nas"],
        **dict.fromkeys(("firewall", "stopped", "start", "restored"), True),
    )
    if sample.release >= (0, 5, 0):
        entry = replace(entry, paused=["110-0"], replicas={"pve2": ["tank:vm-110-disk-0"]})
    drill = restores.Drill("dns", 1800000000, "it does not boot", passed=1799900000, seconds=12.5, booted=True)
    journal = restores.Journal(sample.machine)
    assert journal.read() == restores.State({110: entry}, {120: drill})
    refuses_newer(file, journal.read, lambda: enter(journal.edit()))


@reads("shutdown")
def shutdown(sample):
    file = sample.install("shutdown.json", shutdown_record.PATH)
    assert shutdown_record.SHUTDOWN.find(sample.machine) == shutdown_record.Shutdown(
        [110, 120], {"vm:110": "started"}, noout=True, osds={"pve1": [0], "pve2": []}, epoch=7, stopped=True
    )
    refuses_newer(file, lambda: shutdown_record.SHUTDOWN.find(sample.machine))


@reads("ceph-upgrade")
def ceph_upgrade(sample):
    file = sample.install("ceph-upgrade.json", ceph_record.PATH)
    filesystems = {"cephfs": {"allow_standby_replay": "true", "max_mds": "2"}}
    managers = {"a": "pve1"} if sample.release >= (0, 3, 0) else {}
    record = ceph_record.Record.read(sample.machine)
    assert record == ceph_record.Record("squid", noout=True, filesystems=filesystems, managers=managers)
    refuses_newer(file, lambda: ceph_record.Record.read(sample.machine))
    record.save(sample.machine)
    assert (json.loads(file.read_text())["format"], ceph_record.Record.read(sample.machine)) == (1, record)


@reads("server-recovery")
def server_recovery(sample):
    file = sample.install("recovery", recovery.RECOVERY.path)
    grant = {"path": "/datastore/store1/site", "role": "DatastoreBackup", "propagate": True}
    assert recovery.Record.read(sample.machine, "pbs1") == recovery.Record(
        server="pbs1",
        settings={"/config/prune/keep": {"disable": False}, "/config/datastore/store1": {"gc-schedule": "daily"}},
        acl=[{**grant, "auth-id": "site@pbs"}, {**grant, "auth-id": "site@pbs!pve"}],
        owners={"store1/site/ct/100": "site@pbs!pve"},
        stores=["store1"],
    )
    refuses_newer(file, lambda: recovery.Record.read(sample.machine, "pbs1"))
    if sample.has("recovery.token"):
        sample.install("recovery.token", f"{MARKS}/recovery.token")
        assert sample.machine.read(sharing.SECRET_FILE) == "a38c9cd2-bc82-45f7-b464-036354d89090"


@reads("canary")
def canary(sample):
    file = sample.install("accept.json", own_guests.PATH)
    mark = "Made by accept.yml 3023d8f24a6344c29677805d5bd6d425. It is removed by the next run."
    assert own_guests.CANARY.find(sample.machine) == own_guests.Record(9000000, mark, [["pve1", "backup"]])
    refuses_newer(file, lambda: own_guests.CANARY.find(sample.machine))


# -- guests

LOCAL_API = SimpleNamespace(host=None, installed=True)


def install_record(sample, subject, name, source=None):
    """Return the records of a subject with this one, after checking that a later format would stay."""
    found = records.Records(LOCAL_API, subject)
    file = sample.install(source or f"{name}.json", f"/etc/pve/priv/baremetal-proxmox-{subject}/{name}.json")
    refuses_newer(file, lambda: found.read(name), lambda: found.write(name, {}))
    found.write("copy", found.read(name))
    assert (json.loads(sample.machine.read(found.path("copy")))["format"], found.read("copy")) == (1, found.read(name))
    return found


@reads("guest-records")
def guest_records(sample):
    assert records.Build.read(install_record(sample, "guests", "310"), "310") == records.Build(
        time=1799510957,
        request=1709294400,
        sources={"disks.scsi0.import_from": "local:import/one.raw"},
        versions={"disks.scsi0.import_from": ""},
        marks=["231f55a0-2dfd-4bf6-b2f8-c522f7dfb5d0"],
        disks=["scsi0", "scsi30"],
    )


@reads("image-records")
def image_records(sample):
    install_record(sample, "images", "local os.raw", "os.raw.json")
    images = versions.ImageVersions(LOCAL_API)
    version = images._recorded("local os.raw", versions.Copy("pve1", "pve1", "", "11 1799510965"))
    assert (version.checksum[:23], version.url) == ("sha512:e960658a8dcdaae6", "bf951ff0cd4de340")
    assert images.downloaded("local:import/os.raw", "pve1") == version.checksum


@reads("rebuild-records")
def rebuild_records(sample):
    entry = rebuilds.Entry.read(install_record(sample, "rebuilds", "310"), "310")
    assert (entry.kind, entry.name, entry.node, entry.request) == ("qemu", "shop", "pve2", 1709294400)
    assert (entry.running, entry.template, entry.removed, entry.untied) == (True, False, False, False)
    is_old = sample.release == (0, 5, 0)
    assert asdict(entry.ties) == {
        "macs": {"net0": "BC:24:11:66:32:26" if is_old else "BC:24:11:13:0E:F5"},
        "pool": "sales",
        "firewall": "[OPTIONS]\nenable: 1\n\n[RULES]\nIN SSH(ACCEPT) # by hand\n",
        "permissions": [{"path": "/vms/310", "type": "group", "ugid": "clerks", "roleid": "PVEVMUser", "propagate": 0}],
        "addresses": [],
        "ha": {"max_restart": 3, "state": "ignored", "sid": "vm:310"},
        "replication": [{"id": "310-0", "type": "local", "target": "pve1", "rate": 5}],
        "filtered": {} if is_old else {"net0": False},
    }


@reads("token-records")
def token_records(sample):
    install_record(sample, "tokens", "87fc8c15df246481")
    sample.machine.path("/etc/pve/priv/token.cfg").write_text("eva@pve!deploy throwaway\n")
    sample.monkeypatch.setattr(secret_files, "_holds_secret", lambda _path, secret: secret == "throwaway")
    assert secret_files.SecretFile(LOCAL_API, "eva@pve!deploy").find_paths(None) == ["/etc/pve/priv/deploy.token"]


@reads("guest-marks")
def tags_and_notes(sample):
    drained = GuestConfig.from_file(sample.text("drained.conf")).current.settings["tags"].split(";")
    assert (tags.select_maintenance_tags(drained), tags.select_own_tags(drained)) == (["back-to-pve1"], ["prod"])
    text = "\n".join(line[1:] for line in sample.text("unfinished.conf").splitlines() if line.startswith("#"))
    assert (notes.is_marked(text, "db"), notes.is_in_transit(text, "db"), notes.remove_marks(text)) == (
        True,
        True,
        None,
    )


@reads("netbox")
def netbox_reservations(sample):
    rows = json.loads(sample.text("ip-addresses.json"))
    reservations = Reservations(SimpleNamespace(all=lambda _path, **_filter: rows), "rack")
    assert reservations.addresses() == {"web": "198.51.100.2", "db": "198.51.100.3"}
    assert reservations.address("db", IPNetwork("198.51.100.0/24")) == "198.51.100.3"


# -- passed tests, and unfinished work on a host


@reads("backup-tests")
def backup_tests(sample):
    file = sample.install("backup-tests.json", backup_proof.RECORD)
    secret = sample.machine.path("/etc/pve/priv/storage/pbs.pw")
    secret.parent.mkdir()
    row = {
        "storage": "pbs",
        "type": "pbs",
        "server": "192.0.2.21",
        "datastore": "store1",
        "username": "backup@pbs!rack",
    }
    for text, is_tested in (("another\n", False), ("throwaway-token\n", True)):
        secret.write_text(text)
        assert backup_proof.state(sample.machine, row, active=False)["tested"] is is_tested

    def prove():
        assert backup_proof.state(sample.machine, row, active=False)["tested"] is False
        client = SimpleNamespace(installed=True, get=lambda _path: [row])
        backup_proof.prove(client, sample.machine, ["pbs"], force=True, check=False)

    refuses_newer(file, prove)


@reads("notification-tests")
def notification_tests(sample):
    tests = proof.Proof(SimpleNamespace(product=VIRTUAL_ENVIRONMENT, installed=True), sample.machine)
    file = sample.install("notification-tests.json", tests.place.record)
    for url, due in (("a", []), ("b", ["chat"])):
        sample.machine.path("/etc/pve/notifications.cfg").write_text(f"webhook: chat\n\turl {url}\n")
        assert tests.run(["chat"], force=False, check=True)["tested"] == due
    refuses_newer(file, lambda: tests.run(["chat"], force=False, check=False))


@reads("marks")
def marks(sample):
    machine = sample.machine
    sample.install_all(MARKS)
    unfinished = {"install": True, "kernel": True, "ceph": True, "backup_server": True, "recovery": False}
    assert {name: machine.path(f"{MARKS}/{name}").exists() for name in _MARKED} == unfinished
    assert machine.lstat(configuration.PENDING + configuration.DAEMON_RELOAD.name)
    assert release.begun(machine) == "trixie"
    disk = SimpleNamespace(name="sdc", facts={"serial": "S455NY0M"}, size=480103981056, empty=True, contents=[])
    disk.is_named = "sdc".__eq__
    old = boot_disk.BootDisk(disk, 3, 2)
    assert old.begun(machine, disk)
    for other in ({"is_named": "sdd".__eq__}, {"facts": {"serial": "S455NY0N"}}, {"size": 960197124096}):
        assert not old.begun(machine, SimpleNamespace(**vars(disk) | other))
    monitor = quorum.Survivor(machine, "pve1", None)
    assert machine.read(monitor._mark) == "/var/lib/ceph/set-aside/mon-pve1-copy-20270109T161243"

    disks = disk_safety.Marks(machine)
    assert disks.read() == {"sdb": 4000787030016}
    refuses_newer(machine.path(disk_safety.STATE), disks.read, lambda: disks.add(disk))
    assert membership.read_mark(machine) == membership.Mark("join", "rack", "ab" * 32, 1799511163.6807182)

    def join():
        assert membership.read_mark(machine) is None
        membership.set_mark(machine, "join", "rack", None)

    refuses_newer(machine.path(membership.MARK), join)


@reads("network-transaction")
def network_transaction(sample):
    directory = sample.install_all("/run/network")
    change = transaction.Transaction(directory=directory)
    state = change.state()
    is_old = sample.release == (0, 1, 0)
    assert (state["state"], state["id"], state["timeout"]) == (
        "armed",
        "d4793d66a3ae" if is_old else "78d0b3d7f0ca",
        60,
    )
    assert change.baseline() == (None if is_old else {"addresses": {}, "members": [], "peers": []})
    armed = guard.Guard(directory)
    assert armed.transaction["new"]["interfaces"]["vmbr0"]["addresses"] == ["192.0.2.11/24"]
    assert "iface vmbr0 inet static" in armed.candidate.read_text()
    refuses_newer(directory / "transaction.json", change.pending)


# -- keys, tokens and file backups

FINGERPRINT = "61:45:7d:48:2c:17:48:7e:8f:5b:5a:9e:b9:01:d6:4f:0e:8c:e8:8c:2d:18:a4:cb:d8:8e:75:b9:a2:c8:14:a7"
BACKUP_KEY = {"data": "Cjp4P7u0yFZ1pQ0sis9O1toe+jXH2Qvi5ZGWwA1UilU=", "fingerprint": FINGERPRINT, "kdf": None}
BACKUP_KEY |= dict.fromkeys(("created", "modified"), "2026-01-01T00:00:00+00:00")


@reads("secret-files")
def files_with_secrets(sample):
    vault = VaultLib([("default", VaultSecret(b"throwaway"))])
    for name in ("backup.key", "backup-in-vault.key"):
        key = key_files.read(str(sample.path(name)), lambda path: vault.decrypt(Path(path).read_bytes()).decode())
        assert (json.loads(key), storages.fingerprint_of(key)) == (BACKUP_KEY, FINGERPRINT)
    assert secret_files._holds_secret(str(sample.path("deploy.token")), "ee527ee3-c7bc-4279-a399-657def305ded")

    gateway = rgw.Gateway(sample.monkeypatch, sample.root)
    user = {"name": "backup", "secret_file": rgw.FILE}
    rgw.run(gateway, sample.monkeypatch, S3User, user)
    gateway.file(rgw.FILE).write_text(sample.text("s3-backup"))
    assert rgw.run(gateway, sample.monkeypatch, S3User, user)["changed"] is False


@reads("iscsi-logins")
def iscsi_logins(sample):
    file = sample.install("logins.json", f"/{iscsi_runner.CONFIG}")
    target, portals = "iqn.2026-01.org.example:san", ("192.0.2.30:3260", "[2001:db8::30]:3261")
    credentials = {"username": "pve1", "password": "first #secret = '$x'"}
    credentials |= {"username_in": "san", "password_in": "second-secret-ä"}
    login = iscsi.Stored(portals, credentials)
    assert iscsi.read_logins(sample.machine) == {target: login}
    refuses_newer(file, lambda: iscsi.save_login(sample.machine, target, None))
    # the program that an earlier release has installed takes each key for a target
    iscsi.save_login(sample.machine, target, login)
    assert file.read_text() == sample.text("logins.json")


@reads("file-backup")
def file_backup_jobs(sample):
    jobs = sample.install_all(file_backup_runner.JOBS, "mail.*")
    sample.install_all(file_backup_runner.JOBS, "wiki.*")
    with sample.monkeypatch.context() as patch:
        patch.setattr(file_backup_runner, "JOBS", str(jobs))
        check_file_backup_program(sample)
    check_file_backup_module(sample)


def check_file_backup_program(sample):
    environment, namespace, key = file_backup_runner.connection(file_backup_runner.load("mail"))
    login = [environment[f"PBS_{name}"] for name in ("REPOSITORY", "PASSWORD", "FINGERPRINT")]
    assert (login, namespace) == (["a@pbs!b@pbs1:store1", "throwaway-token", "aa:bb"], ["--ns", "rack/files/wiki-120"])
    assert json.loads(Path(key[1]).read_text()) == BACKUP_KEY
    if sample.release >= (0, 7, 0):
        share = sample.install_all("/mnt/nas", "*.tar.gz")
        (archive,) = file_backup_runner.archives({**file_backup_runner.load("wiki"), "directory": share})
        with tarfile.open(archive) as content:
            assert content.extractfile("srv/wiki/index.txt").read() == b"Welcome\n"


def check_file_backup_module(sample):
    """It finds the settings that it would write, keeps the secret, and knows that the test has passed."""
    host = file_backups.Host(sample.root)
    host.program("usr/bin/proxmox-backup-client")
    for unit in sample.install_all(file_backup.UNITS, "baremetal-file-backup-wiki.*").iterdir():
        unit.chmod(0o644)
    sample.monkeypatch.setattr(Machine, "hostname", "wiki")
    # the digest of a passed test includes the path of the key
    target = file_backup.backup_trial.Target
    trial = SimpleNamespace(
        Target=lambda *words: target(*words[:-1], words[-1].removeprefix(str(sample.root))),
        round_trip=lambda *_arguments: None,
    )
    sample.monkeypatch.setattr(file_backup, "backup_trial", trial)
    mail = {**file_backups.SERVER, "name": "mail", "paths": ["/srv/mail"], "encryption_key": BACKUP_KEY, "test": True}
    mail["webhook"] = "https://hooks.example.org/throwaway"
    difference = host.converge(file_backups.TAR, mail, check=True)["diff"]
    assert difference["before"] == difference["after"]
    assert (difference["before"]["wiki"]["keep"], difference["before"]["mail"]["paths"]) == (2, ["/srv/mail"])
    for name in ("mail.json", "mail.secrets"):
        refuses_newer(sample.machine.path(f"{file_backup_runner.JOBS}/{name}"), lambda: host.converge(mail))
    assert host.converge(mail)["tested"] == ([] if sample.has("mail.tested") else ["mail"])


@reads("file-backup-content")
def file_backup_content(sample):
    jobs = sample.install_all(file_backup_runner.JOBS)
    sample.monkeypatch.setattr(file_backup_runner, "JOBS", str(jobs))
    assert file_backup_runner._read_filled({"name": "wiki"}) == ["/srv/wiki", "/srv/wiki/db"]


# -- the installer


@reads("installer")
def installer(sample):
    directory = sample.install_all("/state")
    found = progress.read(directory, ["pve1", "pve2"])
    assert (found.installed, found.installing, found.waiting) == (["pve1"], [], ["pve2"])
    assert (directory / "pve1.report").read_text() == "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5"
    assert progress._strangers(directory) == {"serial number X9 or X9-B, MAC 52:54:00:00:00:09"}
    assert re.fullmatch(r"[\w-]{43}", (directory / "secret").read_text())
    assert re.fullmatch("[0-9a-f]{64}", install_server.fingerprint(directory))
    ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).load_cert_chain(directory / "server.pem")

    def ask(number):
        machine = {"dmi": {"system": {"serial": f"SN700{number}"}}}
        machine["network_interfaces"] = [{"mac": f"52:54:00:00:00:0{number}"}]
        return install_server.Machines(directory).answer(machine)

    assert ask(1) is None
    name, waiting = ask(2)
    assert (name, waiting["answer"]["network"]["cidr"]) == ("pve2", "192.0.2.12/24")
    assert waiting["answer"]["disk-setup"]["filter"] == {"ID_SERIAL": "DISK_A"}


# -- inventories and projects


@reads("inventory")
def gathered_inventory(sample):
    directory = sample.install_all("/inventory")
    verdict = judge(directory)
    assert (verdict.errors, verdict.checked) == ([], {"hosts": 1, "variables": 28})


@reads("project")
def generated_project(sample):
    top = sample.install_all("/rack")
    (top / project.INSTALLED).parent.mkdir(parents=True)
    (top / project.INSTALLED).symlink_to(ROOT)
    for file in top.glob("playbooks/*.yml"):
        (play,) = yaml.safe_load(file.read_text())
        assert play["ansible.builtin.import_playbook"] == f"baremetal.proxmox.{file.stem}"
        assert (ROOT / "playbooks" / file.name).is_file()
    actions = yaml.safe_load((top / "molecule/default/molecule.yml").read_text())["provisioner"]["playbooks"]
    assert [name for name in actions.values() if not (top / "molecule/default" / name).is_file()] == []

    config = ConfigParser()
    config.read(top / "ansible.cfg")
    for callback in (config["defaults"]["stdout_callback"], config["defaults"].get("callbacks_enabled")):
        assert not callback or (ROOT / f"plugins/callback/{callback.removeprefix('baremetal.proxmox.')}.py").is_file()
    verdict = judge(top / config["defaults"]["inventory"])
    assert (verdict.errors, verdict.checked) == ([], {"hosts": 1, "variables": 2})
