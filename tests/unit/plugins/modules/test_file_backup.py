# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module file_backup, and the program that it installs, with real tar and SQLite."""

import http.server
import json
import multiprocessing
import os
import shutil
import signal
import sqlite3
import subprocess
import tarfile
import threading
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible_collections.baremetal.proxmox.plugins.module_utils.api import file_backup_runner as runner
from ansible_collections.baremetal.proxmox.plugins.module_utils.backups import file_backup
from ansible_collections.baremetal.proxmox.plugins.module_utils.backups.options import FileBackupOptions
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import InputError, ProxmoxError
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.wording import changes_in
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.option import read_options, spec_of
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.commands import Output
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.plan_lines import changes

TIMER = "baremetal-file-backup-wiki.timer"
CALENDAR = "systemd-analyze calendar daily"
STATE = f"systemctl show --property=ActiveState,UnitFileState,NeedDaemonReload {TIMER}"
ENABLE = ["systemctl daemon-reload", f"systemctl enable --now {TIMER}"]
TAR = {"name": "wiki", "paths": ["/srv/wiki"], "mount": "/mnt/nas", "keep": 2}
SERVER = {
    "name": "wiki",
    "paths": ["/srv/wiki"],
    "repository": "a@pbs!b@pbs1:store1",
    "namespace": "rack/files/wiki-120",
}
KEY = {"kdf": None, "data": "canary-key"}


class Host:
    def __init__(self, root):
        self.root, self.asked, self.active = root, [], False

    def run(self, command, **given):
        argv = command.argv(given)
        self.asked.append(" ".join(argv))
        self.active = {"enable": True, "disable": False}.get(argv[1], self.active)
        state = "ActiveState=active\nUnitFileState=enabled\nNeedDaemonReload=no\n" if self.active else ""
        return Output(argv, int(argv[-1] == "sometimes"), state)

    def converge(self, *jobs, check=False, **more):
        self.asked = []
        params = (
            ArgumentSpecValidator(spec_of(FileBackupOptions))
            .validate({"config": list(jobs), **more})
            .validated_parameters
        )
        return file_backup.schedule_jobs(
            Machine(self.root, self), read_options(FileBackupOptions, params), check_mode=check
        )

    def program(self, path, text="exit 0"):
        file = self.root / path
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(f"#!/bin/sh\n{text}\n")
        file.chmod(0o755)

    def recorder(self, name, more=""):
        """A program that writes its arguments, environment and input to files."""
        log = self.root / name
        self.program(f"usr/bin/{name}", f'printf "%s\\n" "$@" > {log}.argv; env > {log}.env; {more}')

    def recorded(self, name):
        return (self.root / name).read_text().splitlines()


@pytest.fixture(name="host")
def fixture_host(tmp_path, monkeypatch):
    host = Host(tmp_path)
    for name in ("JOBS", "RUNTIME", "DATABASE", "STORAGE_SECRETS", "MOUNTS", "FSTAB"):
        path = getattr(runner, name)
        monkeypatch.setattr(runner, name, str(tmp_path) + path)
    monkeypatch.setattr(
        file_backup, "runner", SimpleNamespace(**{**vars(runner), "JOBS": "/etc/baremetal-file-backup"})
    )
    Path(runner.MOUNTS).parent.mkdir(parents=True)
    Path(runner.MOUNTS).write_text("1 0 8:1 / / rw - ext4 /dev/sda1 rw\n")
    monkeypatch.setattr(runner, "host", lambda: "pve1")
    monkeypatch.setenv("PATH", f"{tmp_path}/usr/bin:{os.environ['PATH']}")
    monkeypatch.chdir(tmp_path)
    host.data, host.share = tmp_path / 'srv/-a b/"100%" $HOME\'s \\n*', tmp_path / "nas"
    host.data.mkdir(parents=True)
    (host.data / "file").write_bytes(os.urandom(4096))
    host.share.mkdir()
    host.mounts = {str(host.share)}
    monkeypatch.setattr(os.path, "ismount", lambda path: str(path) in host.mounts)
    host.job = {**TAR, "paths": [str(host.data)], "mount": str(host.share), "directory": "own"}
    return host


def test_job_is_created_once_and_removed(host):
    assert list(changes(host.converge(TAR, check=True))) == ["create file_backup wiki"]
    assert (host.asked, (host.root / "etc").exists()) == ([CALENDAR], False)
    assert host.converge(TAR)["changed"]
    assert host.asked == [CALENDAR, *ENABLE]
    assert "/srv/wiki" not in "".join(file.read_text() for file in (host.root / "etc/systemd/system").iterdir())
    assert not host.converge(TAR)["changed"]
    assert host.asked == [CALENDAR, STATE]
    (change,) = changes_in(host.converge({**TAR, "keep": 3}, check=True))
    assert (change.action, change.old, change.new) == ("update", {"keep": 2}, {"keep": 3})
    assert host.converge({"name": "wiki", "state": "absent"})["changed"]
    assert host.asked == [f"systemctl disable --now {TIMER}", "systemctl daemon-reload"]
    assert [file for file in (host.root / "etc").rglob("*") if file.is_file()] == []
    assert not host.converge({"name": "wiki", "state": "absent"})["changed"]


def test_stopped_timer_is_started(host):
    host.converge(TAR)
    host.active = False
    assert host.converge(TAR)["changed"]
    assert host.asked == [CALENDAR, STATE, *ENABLE]


def test_installed_program_runs_by_itself(host):
    host.converge(TAR)
    done = subprocess.run([host.root / file_backup.PROGRAM[1:]], capture_output=True, text=True, check=False)
    assert (done.returncode, "Usage" in done.stderr) == (2, True)


def test_secrets_are_private_and_kept_if_omitted(host):
    host.program("usr/bin/proxmox-backup-client")
    job = {**SERVER, "webhook": "https://hooks.example.org/canary", "encryption_key": KEY}
    result = host.converge({**job, "secret": "canary", "fingerprint": "AA"})
    assert "canary" not in repr([result, list(changes_in(result)), host.asked])
    holders = [file for file in host.root.rglob("*") if file.is_file() and b"canary" in file.read_bytes()]
    assert {(file.name, file.stat().st_mode & 0o777) for file in holders} == {
        ("wiki.secrets", 0o600),
        ("wiki.key", 0o600),
    }
    assert not host.converge(job)["changed"]
    assert host.converge({**job, "secret": "new"})["changed"]


def test_missing_programs_are_planned(host):
    source = {"name": "c", "uri": "http://example.org", "suite": "trixie", "components": ["main"], "signed_by": "/k"}
    nfs = {**TAR, "name": "other", "mount": None, "nfs": "nas:/a"}
    result = host.converge(SERVER, nfs, check=True, client_source=source)
    assert [one["item"] for one in result["changes"]] == ["nfs-common", "proxmox-backup-client-static", "wiki", "other"]


@pytest.mark.parametrize("existed", [False, True])
def test_new_source_is_removed_if_the_installation_fails(host, monkeypatch, existed):
    def fail(*_arguments, **_options):
        raise ProxmoxError("no Release file")

    name = "etc/apt/sources.list.d/c.sources"
    if existed:
        host.program(name)
    monkeypatch.setattr(file_backup.repositories, "configure", lambda _options, check: host.program(name))
    monkeypatch.setattr(file_backup, "ensure", fail)
    source = {"name": "c", "uri": "http://example.org", "suite": "trixie", "components": ["main"], "signed_by": "/k"}
    with pytest.raises(ProxmoxError, match="no Release file"):
        host.converge({**SERVER, "secret": "canary"}, client_source=source)
    assert (host.root / name).exists() is existed


@pytest.mark.parametrize(
    ("wrong", "message"),
    [
        ({"paths": []}, "paths: required"),
        ({"paths": ["srv"]}, "an absolute path"),
        ({"paths": [""]}, "an absolute path"),
        ({"schedule": "daily\nUnit=reboot.target"}, "a calendar event"),
        ({"schedule": 1350}, "in quotes"),
        ({"schedule": "sometimes"}, "not a future calendar event"),
        ({"keep": 0}, "at least 1"),
        ({"mount": "/"}, "other than /"),
        ({"mount": None}, "found none"),
        ({"nfs": "nas:/a"}, "expected one of"),
        ({"directory": "a/../../b"}, "inside the share"),
        ({"mount": None, "storage": "pbs"}, "prune jobs remove old backups"),
        ({"node_configuration": True}, "encrypt_to: required"),
        ({"node_configuration": True, "unencrypted": True}, "only valid on a Proxmox VE node"),
        ({"encrypt_to": ["AGE-SECRET-KEY-canary"]}, "a public key"),
        ({"webhook": "file:///canary"}, "HTTPS URL"),
        ({"mail": ["-oQ/tmp"]}, "an email address"),
        ({"mail": ["root"]}, "no /usr/sbin/sendmail"),
        ({"encryption_key": "canary"}, "text of a key file"),
        ({"name": "good"}, "listed twice"),
    ],
)
def test_refused_before_any_change(host, wrong, message):
    with pytest.raises(InputError, match=message) as error:
        host.converge({**TAR, "name": "good"}, {**TAR, **wrong})
    assert "canary" not in str(error.value)
    assert not (host.root / "etc").exists()


def older(host):
    (host.share / "own").mkdir()
    names = ["wiki-20200101T000000Z.tar.gz", "wiki-20200102T000000Z.tar.gz", "wiki-2-20200101T000000Z.tar.gz", "notes"]
    for name in names:
        (host.share / "own" / name).write_text("good")
    return set(names)


def test_archives_from_the_future_push_out_no_others(host):
    host.converge({**host.job, "keep": 2})
    (host.share / "own").mkdir()
    names = {f"wiki-{year}0101T000000Z.tar.gz" for year in (2020, 2998, 2999)}
    for name in names:
        (host.share / "own" / name).touch()
    assert runner.main(["run", "wiki"]) == 0
    assert names < set(os.listdir(host.share / "own"))


def test_archive_has_the_bytes_and_replaces_the_oldest(host):
    (host.root / "link").symlink_to(host.data)
    host.converge({**host.job, "paths": [str(host.root / "link")]})
    before = older(host)
    assert runner.main(["run", "wiki"]) == 0
    after = set(os.listdir(host.share / "own"))
    (new,) = after - before
    assert before - after == {"wiki-20200101T000000Z.tar.gz"}
    assert (host.share / "own" / new).stat().st_mode & 0o777 == 0o600
    with tarfile.open(host.share / "own" / new) as archive:
        assert archive.extractfile(f"{host.data}/file"[1:]).read() == (host.data / "file").read_bytes()


@pytest.mark.parametrize(
    ("damage", "message"),
    [
        (lambda host: host.mounts.clear(), "nothing is mounted"),
        (lambda host: shutil.rmtree(host.data), "does not exist"),
        (lambda host: (host.data / "file").unlink(), "is empty"),
        (lambda host: host.program("usr/bin/tar", "echo part; echo No space >&2; exit 2"), "incomplete: No space"),
        (lambda host: host.converge({**host.job, "before": ["false"]}), "false exited with 1"),
        (lambda host: host.converge({**host.job, "paths": [str(host.share)]}), "contains the archives"),
    ],
)
def test_failed_run_leaves_the_archives(host, capsys, damage, message):
    host.converge({**host.job, "keep": 1})
    before = older(host)
    damage(host)
    assert runner.main(["run", "wiki"]) == 1
    assert message in capsys.readouterr().err
    assert set(os.listdir(host.share / "own")) == before


def test_unreachable_nfs_share_writes_nothing(host, capsys):
    host.program("usr/bin/mount.nfs")
    host.recorder("mount", "exit 32")
    host.converge({**host.job, "mount": None, "nfs": "nas:/a b"})
    assert runner.main(["run", "wiki"]) == 1
    assert host.recorded("mount.argv")[:3] == ["-t", "nfs", "nas:/a b"]
    assert sorted(os.listdir(runner.RUNTIME)) == ["wiki.lock", "wiki.outcome"]


@pytest.mark.parametrize(("code", "names"), [(0, [".age"]), (1, [])])
def test_archive_passes_through_age(host, code, names):
    host.recorder("age", f"cat > /dev/null; echo sealed; exit {code}")
    host.converge({**host.job, "encrypt_to": ["ssh-ed25519 AAAA a b"]})
    assert runner.main(["run", "wiki"]) == code
    assert host.recorded("age.argv") == ["--recipient=ssh-ed25519 AAAA a b"]
    assert [(file.suffix, file.read_text()) for file in (host.share / "own").iterdir()] == [
        (one, "sealed\n") for one in names
    ]


@pytest.fixture(name="node")
def fixture_node(host, monkeypatch):
    host.program("usr/bin/pveversion")
    pmxcfs = host.root / "etc/pve"
    (pmxcfs / "priv/storage").mkdir(parents=True)
    (pmxcfs / ".rrd").write_text("computed")
    (pmxcfs / "priv/storage/pbs.pw").write_text("canary\n")
    host.mounts.add(str(pmxcfs))
    monkeypatch.setattr(runner, "NODE_PATHS", (str(pmxcfs),))
    os.makedirs(os.path.dirname(runner.DATABASE))
    live = sqlite3.connect(runner.DATABASE)
    live.executescript("pragma journal_mode=wal; create table tree (name); insert into tree values ('in the log');")
    yield host
    live.close()


def test_database_has_what_is_only_in_its_log(node):
    node.converge({**node.job, "paths": [], "node_configuration": True, "unencrypted": True})
    assert runner.main(["run", "wiki"]) == 0
    with tarfile.open(next((node.share / "own").iterdir())) as archive:
        assert {os.path.basename(name) for name in archive.getnames()} == {
            "pve",
            "priv",
            "storage",
            "pbs.pw",
            "config.db",
        }
        (node.root / "copy").write_bytes(archive.extractfile(runner.DATABASE[1:]).read())
    copy = sqlite3.connect(node.root / "copy")
    assert copy.execute("select name from tree").fetchall() == [("in the log",)]
    copy.close()


@pytest.mark.parametrize("command", ["notify", "run"])
def test_copy_of_the_database_is_removed_after_a_kill(node, monkeypatch, command):
    node.converge({**node.job, "paths": [], "node_configuration": True, "unencrypted": True})
    runtime = node.root / "run"

    def killed(*_arguments):
        # the service may end while the job runs by hand
        runner.main(["notify", "wiki"])
        os.kill(os.getpid(), signal.SIGKILL)

    with monkeypatch.context() as patch:
        patch.setattr(runner, "to_share", killed)
        child = multiprocessing.get_context("fork").Process(target=runner.main, args=(["run", "wiki"],))
        child.start()
        child.join()
    assert (child.exitcode, len(list(runtime.rglob("config.db")))) == (-signal.SIGKILL, 1)
    assert runner.main([command, "wiki"]) == 0
    assert list(runtime.rglob("config.db")) == []


def test_node_uses_token_and_key_of_its_storage(node, capsys):
    storage = {"type": "pbs", "server": "fd00::1", "datastore": "store1", "username": "a@pbs!b", "namespace": "rack"}
    node.program("usr/bin/pvesh", f"echo '{json.dumps(storage)}'")
    node.recorder("proxmox-backup-client")
    node.converge({"name": "wiki", "node_configuration": True, "storage": "pbs"})
    assert runner.main(["run", "wiki"]) == 1
    assert "no encryption key" in capsys.readouterr().err
    key = node.root / "etc/pve/priv/storage/pbs.enc"
    key.touch()
    assert runner.main(["run", "wiki"]) == 0
    options = f"--backup-type host --backup-id pve1-wiki --ns rack --crypt-mode encrypt --keyfile {key}"
    assert node.recorded("proxmox-backup-client.argv")[3:] == options.split()
    wanted = {"PBS_REPOSITORY=a@pbs!b@[fd00::1]:8007:store1", "PBS_PASSWORD=canary"}
    assert wanted <= set(node.recorded("proxmox-backup-client.env"))


def test_paths_get_distinct_archives():
    assert list(runner.archive_names(["/a/b", "/a b", "/"])) == ["a-b.pxar", "a-b_.pxar", "root.pxar"]


def test_failure_reaches_every_channel(node, monkeypatch):
    posted = []

    class Hook(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            posted.append(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
            self.send_response(500)
            self.end_headers()

    (node.root / "PVE").mkdir()
    (node.root / "PVE/Cluster.pm").write_text("package PVE::Cluster; sub cfs_update {} 1;")
    sent = f"open(my $f, '>', '{node.root}/sent'); print $f qq($_[0] $_[1] $_[3]{{type}} $_[2]{{title}})"
    (node.root / "PVE/Notify.pm").write_text(f"package PVE::Notify; sub notify {{ {sent} }} 1;")
    node.program("usr/sbin/sendmail", f"cat > {node.root}/mail")
    monkeypatch.setattr(runner, "SENDMAIL", f"{node.root}/usr/sbin/sendmail")
    monkeypatch.setenv("PERL5LIB", str(node.root))
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    with http.server.HTTPServer(("127.0.0.1", 0), Hook) as server:
        threading.Thread(target=server.handle_request, daemon=True).start()
        node.converge({**node.job, "mail": ["root"], "webhook": f"http://127.0.0.1:{server.server_port}/hook"})
        assert [runner.main([command, "wiki"]) for command in ("run", "notify")] == [0, 0]
        assert posted == []
        node.mounts.clear()
        monkeypatch.setenv("SERVICE_RESULT", "exit-code")
        # the webhook answers with an error, which does not keep the mail back
        assert [runner.main([command, "wiki"]) for command in ("run", "notify")] == [1, 1]
    title = "File backup wiki on pve1 failed"
    assert [one["text"] for one in posted] == [f"{title}: nothing is mounted on {node.share}"]
    assert f"Subject: {title}" in node.recorded("mail")
    assert node.recorded("sent") == [f"error file-backup file-backup {title}"]
