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
from pathlib import Path
from types import SimpleNamespace

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible_collections.baremetal.proxmox.plugins.module_utils.node import file_backup, file_backup_runner
from ansible_collections.baremetal.proxmox.plugins.module_utils.node.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources.access import secret_files
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources.ceph.rgw import S3User
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources.tracking import record as tracking
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.backups import key_files, storages
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.gather import project
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.install import progress
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.install import server as install_server
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.phases.context import Run
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan import approval, artifacts
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules import test_ceph_rgw_tables as rgw
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules import test_file_backup as file_backups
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
    host = host_with(pve_plan_approved=str(sample.path("plan.json")))
    # the plans of 0.1.0 have no guests
    planned = PLANNED[:-1] if sample.release == (0, 1, 0) else PLANNED
    assert approval.beyond(host, [*planned, OTHER_MEMORY]) == [OTHER_MEMORY]


@reads("plan-artifacts")
def plan_artifacts(sample):
    variables = json.loads(sample.text("artifacts.json"))
    assert approval.beyond(host_with(**variables), [*PLANNED, OTHER_MEMORY]) == [OTHER_MEMORY]
    if sample.release >= (0, 4, 0):
        assert not artifacts.is_of_another_commit({**variables, "awx_project_revision": "1234567890" * 4})
        assert artifacts.is_of_another_commit({**variables, "awx_project_revision": "f" * 40})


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
    assert host.converge(mail)["tested"] == ([] if sample.has("mail.tested") else ["mail"])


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
