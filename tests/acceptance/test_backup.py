"""A backup server and a cluster of one node that backs up to it, file backups, and the loss of the server.

The tests build on each other.
"""

from __future__ import annotations

import json
import os
import re
import stat
from collections.abc import Iterator
from pathlib import Path

import pytest
import yaml
from pve_rehearsal.rack.rack import Rack
from pve_rehearsal.rack.spec import load_spec, parse_spec
from site_under_test import ROOT, Site

SPEC = ROOT / "tests/rack/specs/backup.yml"
KEPT = "/etc/pve/priv/storage"
DATASTORE = "/mnt/datastore/store1"
STORE = {"name": "store1", "path": DATASTORE}
# what any run writes in logs: a ticket is asked for
LOGIN = "POST /access/ticket"
DATA = '/srv/a b/"100%" $HOME\'s'
JOBS = [
    {"name": "data", "paths": [DATA], "mount": "/mnt/nas", "keep": 2},
    {"name": "node", "node_configuration": True, "storage": "pbs", "schedule": "Sun 03:00"},
]
FILES = ("-e", json.dumps({"pve_backup_files": JOBS}))
TOOL = "/usr/local/sbin/baremetal-file-backup"
MANAGER = "proxmox-backup-manager"


class Backup(Site):
    def both(self, *arguments: str) -> dict[str, int]:
        """Both phases; how much each changed."""
        runs = [self.converge(*arguments, playbook=name) for name in ("backup_server.yml", "backup.yml")]
        return {host: count for run in runs for host, count in run.changed.items()}

    def calls(self, node: str) -> list[str]:
        return [call for call in self.writes(node) if call != LOGIN]

    @property
    def secret(self) -> str:
        return self.run("pve1", ["cat", f"{KEPT}/pbs.pw"]).strip()

    @property
    def key_file(self) -> Path:
        return self.rack.directory / "backup.key"


@pytest.fixture(scope="module", name="made")
def fixture_made() -> Iterator[Backup]:
    with Rack.running(load_spec(SPEC, "files", os.environ.get("RACK_RELEASE", "trixie"))) as rack:
        yield Backup(rack)


def test_check_mode_on_bare_machines(made: Backup):
    run = made.converge("--check", "--diff", playbook="backup_server.yml")
    assert run.changed["pbs1"] > 0
    assert "store1" in run.output
    made.run("pbs1", ["test", "!", "-e", "/etc/proxmox-backup"])
    made.run("pbs1", ["sh", "-c", "! blkid --probe /dev/sdb"])
    assert made.converge("--check", "--diff", playbook="backup.yml").changed["pve1"] > 0


def test_from_bare_machines_and_no_secret_is_shown(made: Backup):
    made.converge(playbook="host.yml")
    made.converge(playbook="cluster.yml")
    made.converge(playbook="backup_server.yml")
    run = made.converge("-vvvv", "--diff", playbook="backup.yml")
    key = json.loads(made.key_file.read_text())["data"]
    assert len(made.secret) == 36
    assert made.secret not in run.output
    assert key not in run.output
    assert stat.S_IMODE(made.key_file.stat().st_mode) == 0o600
    assert key in made.run("pve1", ["cat", f"{KEPT}/pbs.enc"])
    for node in made.nodes:
        found = made.rack.exec(
            node,
            ["grep", "-rlsF", "-e", made.secret, "-e", key, "/root", "/tmp", "/var/log", "/etc"],
            capture_output=True,
            text=True,
        ).stdout.split()
        assert [file for file in found if not file.startswith(KEPT)] == [], node


def test_what_the_token_may_do(made: Backup):
    """Its namespace, and nothing that removes."""
    lines = made.run("pbs1", ["cat", "/etc/proxmox-backup/acl.cfg"]).split()
    assert len(lines) == 1
    assert lines[0].startswith("acl:1:/datastore/store1/")
    assert lines[0].endswith(":DatastoreBackup")
    assert "rack@pbs!pbs" in lines[0]


def test_a_second_run_and_check_mode_write_nothing(made: Backup):
    before = made.calls("pbs1"), made.calls("pve1")
    assert set(made.both().values()) == {0}
    assert set(made.both("--check", "--diff").values()) == {0}
    assert (made.calls("pbs1"), made.calls("pve1")) == before


def test_another_key_is_refused(made: Backup):
    before = made.key_file.read_text()
    calls = made.calls("pbs1"), made.calls("pve1")
    made.key_file.write_text(json.dumps({**json.loads(before), "fingerprint": "00:11"}))
    run = made.play(playbook="backup.yml")
    made.key_file.write_text(before)
    run.assert_refused("pve_backup_storages[pbs].encryption_key_file", "00:11")
    assert made.run("pve1", ["cat", f"{KEPT}/pbs.enc"]).strip() == before.strip()
    assert (made.calls("pbs1"), made.calls("pve1")) == calls


@pytest.fixture(scope="module", name="site")
def fixture_site(made: Backup) -> Site:
    """With the jobs for files."""
    made.converge(*FILES, "--tags", "backup_server,backup")
    return made


def start(site: Site, job: str) -> int:
    return site.rack.exec("pve1", ["systemctl", "start", f"baremetal-file-backup-{job}.service"]).returncode


def planned(site: Site, folder: Path, *arguments: str) -> list[str]:
    site.converge(*arguments, "-e", f"pve_plan_file={folder}/plan.json", playbook="plan.yml")
    return [line["change"] for line in json.loads((folder / "plan.json").read_text())]


def test_plan_shows_only_the_job_that_differs(site: Site, tmp_path: Path):
    jobs = {"pve_backup_files": [{**JOBS[0], "keep": 3}, JOBS[1]]}
    lines = planned(site, tmp_path, "-e", json.dumps(jobs))
    assert [line for line in lines if "file_backup" in line] == ["update file_backup data"]


def test_service_writes_an_archive_with_the_same_bytes(site: Site):
    site.run("pve1", ["sh", "-c", 'mkdir -p "$1" /mnt/nas && head -c 1M /dev/urandom > "$1/file"', "sh", DATA])
    assert "baremetal-file-backup-data.timer" in site.run("pve1", ["systemctl", "list-timers"])
    assert start(site, "data") != 0
    assert site.run("pve1", ["ls", "-A", "/mnt/nas"]) == ""
    site.run("pve1", ["mount", "-t", "tmpfs", "nas", "/mnt/nas"])
    # the stand-in has no Perl modules to notify with, which only a failure does
    assert start(site, "data") == 0
    (archive,) = site.run("pve1", [TOOL, "list", "data"]).splitlines()
    site.run("pve1", ["tar", "--extract", "--file", archive, "--directory", "/var/tmp"])
    site.run("pve1", ["cmp", f"{DATA}/file", f"/var/tmp{DATA}/file"])
    assert set(site.converge(*FILES, playbook="backup.yml").changed.values()) == {0}


def test_guest_backs_up_with_a_token_of_its_own(site: Site, tmp_path: Path):
    """The node plays the guest, because it already has the client."""
    jobs = [{"name": "wiki", "guests": ["wiki"], "paths": [DATA], "storage": "pbs"}]
    guests = [{"name": "wiki", "vmid": 120, "kind": "container", "image": "local:vztmpl/debian.tar.zst"}]
    alias = {"wiki-120": site.rack.inventory()["_meta"]["hostvars"]["pve1"]}
    (tmp_path / "guest.json").write_text(json.dumps({"guest_system": {"hosts": alias}}))
    arguments = ("-i", str(tmp_path / "guest.json"), "-e", json.dumps({"pve_backup_files": jobs, "pve_guests": guests}))
    run = site.converge(*arguments, "-vvv", "--diff", playbook="guest_system.yml")
    assert run.changed == {"pve1": 1, "wiki-120": 1}
    secret = json.loads(site.run("pve1", ["cat", "/etc/baremetal-file-backup/wiki.secrets"]))["secret"]
    assert secret not in run.output + site.run("pve1", ["cat", "/etc/pve/priv/storage/pbs.pw"])
    lines = [line for line in site.run("pbs1", ["cat", "/etc/proxmox-backup/acl.cfg"]).split() if "wiki-120" in line]
    assert [line.split(":")[2::2] for line in lines] == [["/datastore/store1/files/files/wiki-120", "DatastoreBackup"]]
    assert set(site.converge(*arguments, playbook="guest_system.yml").changed.values()) == {0}
    assert start(site, "wiki") == 0, site.run("pve1", ["journalctl", "-u", "baremetal-file-backup-wiki"])


def reinstall(rack: Rack, name: str, aside: Path) -> None:
    """A bare machine with the contents of the old data disk."""
    rack.exec(name, ["umount", DATASTORE], check=True)
    device = rack.exec(name, ["readlink", "-f", "/dev/sdb"], capture_output=True, text=True, check=True).stdout.strip()
    with (aside / "disk.gz").open("wb") as image:
        rack.exec(name, ["sh", "-c", f"gzip -1 < {device}"], stdout=image, check=True)
    rack.replace(name)
    with (aside / "disk.gz").open("rb") as image:
        rack.exec(
            name,
            ["sh", "-c", f"gunzip | dd of={device} bs=1M conv=sparse,fsync iflag=fullblock"],
            stdin=image,
            check=True,
        )


def test_node_backs_up_its_configuration(site: Site):
    assert start(site, "node") == 0, site.run("pve1", ["journalctl", "-u", "baremetal-file-backup-node"])


def test_reinstalled_server_takes_over_its_disk(site: Site, tmp_path: Path):
    files = [
        "sh",
        "-c",
        f"echo mark >> {DATASTORE}/mark; find {DATASTORE} -type f ! -name mark -exec sha256sum {{}} + | sort",
    ]
    before, storages = site.run("pbs1", files), site.run("pve1", ["cat", "/etc/pve/storage.cfg"])
    reinstall(site.rack, "pbs1", tmp_path)
    assert [line for line in planned(site, tmp_path, *FILES) if line.startswith("take over") and DATASTORE in line]
    site.run("pbs1", ["test", "!", "-e", DATASTORE])
    site.converge(*FILES, "--tags", "backup_server,backup")
    assert (site.run("pbs1", files), site.run("pbs1", ["cat", f"{DATASTORE}/mark"])) == (before, "mark\nmark\n")
    # the fingerprint
    assert site.run("pve1", ["cat", "/etc/pve/storage.cfg"]) != storages
    site.rack.reboot("pbs1")
    assert set(site.converge(*FILES, "--tags", "backup_server,backup").changed.values()) == {0}


def test_new_token_owns_the_old_backups(site: Site):
    (snapshot,) = site.run("pbs1", ["sh", "-c", f"cd {DATASTORE}/ns/files && ls -d host/pve1-node/2*"]).split()
    site.run(
        "pve1", ["systemd-run", "--wait", "--pipe", TOOL, "restore", "node", snapshot, "etc-pve.pxar", "/var/tmp/pve"]
    )
    site.run("pve1", ["cmp", "/var/tmp/pve/priv/storage/pbs.enc", "/etc/pve/priv/storage/pbs.enc"])
    assert start(site, "node") == 0


def test_empty_datastore_is_not_created_for_a_job_that_removes_copies(site: Site, tmp_path: Path):
    """The node plays the server with the copies, which is only searched."""
    site.run("pve1", ["install", "-D", "/dev/null", "/srv/copy/vm/100/2026-01-01T00:00:00Z/index.json.blob"])
    job = {"id": "copy", "store": "copy", "remote": "far", "remote_store": "fresh", "remove_vanished": True}
    keeper = {
        **site.rack.inventory()["_meta"]["hostvars"]["pve1"],
        **{f"pbs_server_{kind}": [] for kind in ("disks", "prune_jobs", "verify_jobs")},
        "pbs_server_datastores": [{"name": "copy", "path": "/srv/copy"}],
        "pbs_server_remotes": [{"name": "far", "host": "pbs1", "auth_id": "sync@pbs", "password": "not in use"}],
        "pbs_server_sync_jobs": [job],
    }
    stores = [{"name": "store1", "path": DATASTORE}, {"name": "fresh", "path": "/srv/fresh"}]
    hosts = {"pbs1": {"pbs_server_datastores": stores}, "pbs2": keeper}
    (tmp_path / "servers.json").write_text(json.dumps({"pbs": {"hosts": hosts}}))
    run = site.play("-i", str(tmp_path / "servers.json"), "--limit", "pbs1", playbook="backup_server.yml")
    run.assert_refused("pbs_server_sync_jobs[copy].remove_vanished", "fresh", "pbs2")
    site.run("pbs1", ["test", "!", "-e", "/srv/fresh"])


def test_a_mount_from_elsewhere(made: Backup):
    """No machine of the rack has NFS; for the role it is a mount like any other."""
    made.run("pbs1", ["mkdir", "-p", "/srv/elsewhere"])
    elsewhere = {
        "pbs_server_mounts": [{"path": "/mnt/nas", "src": "/srv/elsewhere", "fstype": "none", "opts": "bind"}],
        "pbs_server_datastores": [STORE, {"name": "nas", "path": "/mnt/nas/store"}],
    }
    arguments = ("-e", json.dumps(elsewhere))
    assert made.converge(*arguments, playbook="backup_server.yml").changed["pbs1"] > 0
    assert made.run("pbs1", ["ls", "-A", "/srv/elsewhere"]).split() == ["store"]
    made.rack.reboot("pbs1")
    assert made.converge(*arguments, playbook="backup_server.yml").changed["pbs1"] == 0
    assert "store" in made.run("pbs1", ["ls", "-A", "/mnt/nas"])


def test_a_datastore_that_is_not_there_does_not_stop_the_others(made: Backup):
    made.run("pbs1", ["umount", "/mnt/nas"])
    assert made.converge(playbook="backup.yml").changed["pve1"] == 0


def test_beside_proxmox_ve(made: Backup):
    """Both products on one node, each with its repository."""
    own = {
        "pbs_hosts": "pve1",
        "pbs_server_repository_url": "{{ rack_repository_url }}/debian/pbs",
        "pbs_server_keyring_url": "{{ rack_repository_url }}/proxmox-archive-keyring.gpg",
        "pbs_server_keyring_checksum": "sha256:{{ rack_keyring_sha256 }}",
        "pbs_server_datastores": [{"name": "beside", "path": "/srv/beside"}],
        # extra variables also replace the datastores of pbs1, to which these refer
        "pve_backup_storages": [],
        "pve_backup_jobs": [],
    }
    arguments = ("-e", json.dumps(own))
    assert made.converge(*arguments, playbook="backup_server.yml").changed["pve1"] > 0
    assert made.converge(*arguments, playbook="backup_server.yml").changed["pve1"] == 0
    assert made.converge(playbook="host.yml").changed["pve1"] == 0
    assert made.converge(playbook="backup.yml").changed["pve1"] == 0


def add_server_with_a_copy(site: Site, inventory: Path) -> Site:
    """pbs2 pulls from pbs1, and would remove whatever pbs1 lacks. Its variables go into C(inventory)."""
    machines = yaml.safe_load(SPEC.read_text())
    machines["nodes"].append({**machines["nodes"][-1], "name": "pbs2"})
    grown = Site(Rack.bring_up(parse_spec(machines, str(SPEC), site.rack.name, site.rack.spec.release)))
    user, password = "sync@pbs", "only for the copy"
    grown.run("pbs1", [MANAGER, "user", "create", user, "--password", password])
    grown.run("pbs1", [MANAGER, "acl", "update", "/datastore/store1", "DatastoreReader", "--auth-id", user])
    (fingerprint,) = re.findall(r"Fingerprint \(sha256\): (\S+)", grown.run("pbs1", [MANAGER, "cert", "info"]))
    remote = {"name": "main", "host": grown.rack.spec.node("pbs1").address, "fingerprint": fingerprint}
    job = {"id": "copy", "store": "store1", "remote": "main", "remote_store": "store1", "remove_vanished": True}
    keeper = {
        "pbs_server_remotes": [{**remote, "auth_id": user, "password": password}],
        "pbs_server_sync_jobs": [{**job, "schedule": "yearly"}],
    }
    inventory.write_text(json.dumps({"pbs": {"hosts": {"pbs2": keeper}}}))
    grown.converge("-i", str(inventory), "--limit", "pbs2", playbook="backup_server.yml")
    grown.run("pbs2", [MANAGER, "sync-job", "run", "copy"])
    return grown


def list_snapshots(site: Site, server: str) -> list[str]:
    return sorted(site.run(server, ["find", f"{DATASTORE}/ns/files", "-name", "2*Z", "-printf", "%P\n"]).split())


def test_server_that_has_lost_its_disk_is_recovered_from_a_copy(site: Site, tmp_path: Path):
    inventory = tmp_path / "servers.json"
    grown = add_server_with_a_copy(site, inventory)
    before = list_snapshots(grown, "pbs1")
    assert list_snapshots(grown, "pbs2") == before
    grown.rack.replace("pbs1")
    grown.converge("-i", str(inventory), *FILES, "-e", "pbs_server_recover=pbs1", playbook="backup_server_recovery.yml")
    assert list_snapshots(grown, "pbs1") == list_snapshots(grown, "pbs2") == before
    assert "yearly" in grown.run("pbs2", ["cat", "/etc/proxmox-backup/sync.cfg"])
    oldest = next(one for one in before if one.startswith("host/pve1-node/"))
    restore = [TOOL, "restore", "node", oldest, "etc-pve.pxar", "/var/tmp/recovered"]
    grown.run("pve1", ["systemd-run", "--wait", "--pipe", *restore])
    grown.run("pve1", ["cmp", "/var/tmp/recovered/priv/storage/pbs.enc", f"{KEPT}/pbs.enc"])
    # only the owner of a group can add to it
    assert start(grown, "node") == 0
