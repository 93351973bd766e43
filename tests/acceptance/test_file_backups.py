"""File backups of a node that restore the same bytes, and a reinstalled backup server that takes over its disk."""

from __future__ import annotations

import json
import os
from collections.abc import Iterator
from pathlib import Path

import pytest
from pve_rehearsal.rack.rack import Rack
from pve_rehearsal.rack.spec import load_spec
from site_under_test import ROOT, Site

DATA = '/srv/a b/"100%" $HOME\'s'
JOBS = [
    {"name": "data", "paths": [DATA], "mount": "/mnt/nas", "keep": 2},
    {"name": "node", "node_configuration": True, "storage": "pbs", "schedule": "Sun 03:00"},
]
FILES = ("-e", json.dumps({"pve_backup_files": JOBS}))
STORE = "/mnt/datastore/store1"
TOOL = "/usr/local/sbin/baremetal-file-backup"


@pytest.fixture(scope="module", name="site")
def fixture_site() -> Iterator[Site]:
    spec = load_spec(ROOT / "tests/rack/specs/backup.yml", "files", os.environ.get("RACK_RELEASE", "trixie"))
    with Rack.running(spec) as rack:
        site = Site(rack)
        site.converge(*FILES, "--tags", "host,cluster,backup_server,backup")
        yield site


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
    rack.exec(name, ["umount", STORE], check=True)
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
    files = ["sh", "-c", f"echo mark >> {STORE}/mark; find {STORE} -type f ! -name mark -exec sha256sum {{}} + | sort"]
    before, storages = site.run("pbs1", files), site.run("pve1", ["cat", "/etc/pve/storage.cfg"])
    reinstall(site.rack, "pbs1", tmp_path)
    assert [line for line in planned(site, tmp_path, *FILES) if line.startswith("take over") and STORE in line]
    site.run("pbs1", ["test", "!", "-e", STORE])
    site.converge(*FILES, "--tags", "backup_server,backup")
    assert (site.run("pbs1", files), site.run("pbs1", ["cat", f"{STORE}/mark"])) == (before, "mark\nmark\n")
    # the fingerprint
    assert site.run("pve1", ["cat", "/etc/pve/storage.cfg"]) != storages
    site.rack.reboot("pbs1")
    assert set(site.converge(*FILES, "--tags", "backup_server,backup").changed.values()) == {0}


def test_new_token_owns_the_old_backups(site: Site):
    (snapshot,) = site.run("pbs1", ["sh", "-c", f"cd {STORE}/ns/files && ls -d host/pve1-node/2*"]).split()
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
    stores = [{"name": "store1", "path": STORE}, {"name": "fresh", "path": "/srv/fresh"}]
    hosts = {"pbs1": {"pbs_server_datastores": stores}, "pbs2": keeper}
    (tmp_path / "servers.json").write_text(json.dumps({"pbs": {"hosts": hosts}}))
    run = site.play("-i", str(tmp_path / "servers.json"), "--limit", "pbs1", playbook="backup_server.yml")
    run.assert_refused("pbs_server_sync_jobs[copy].remove_vanished", "fresh", "pbs2")
    site.run("pbs1", ["test", "!", "-e", "/srv/fresh"])
