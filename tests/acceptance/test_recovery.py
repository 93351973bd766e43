"""The recovery of a lost cluster as docs/backup.md describes it, in AWX and with the key in a vault."""

from __future__ import annotations

import base64
import json
from pathlib import Path

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret
from pve_rehearsal.rack.rack import Rack
from pve_rehearsal.rack.spec import load_spec
from site_under_test import ROOT, Site
from watching import assert_unchanged

KEY = {"kdf": None, "data": base64.b64encode(bytes(range(32))).decode(), "fingerprint": ":".join(["e5"] * 32)}
INSTALLED = "/etc/pve/priv/storage/pbs.enc"
DISK = Path("/srv/guests/images/200/vm-200-disk-0.qcow2")
WRITE = f"mkdir -p {DISK.parent}; head -c 5M /dev/urandom > {DISK}; truncate -s 1G {DISK}"
READ = f"head -c 8M {DISK} | sha256sum"
VARIABLES = {
    "pve_guests": [
        {"name": "erp", "kind": "vm", "vmid": 200, "storage": "guests", "memory": 256, "disk": "1G", "running": False}
    ],
    "pve_access_pools": [{"poolid": "office", "vms": [200]}],
    "pve_backup_jobs": [
        {"id": "erp", "storage": "pbs", "vmid": [200], "schedule": "sat"},
        {"id": "office", "storage": "pbs", "pool": "office", "schedule": "sun"},
    ],
}


def test_the_cluster_gets_its_old_key_and_its_guest(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("AWX_PRIVATE_DATA_DIR", str(tmp_path))
    (tmp_path / "password").write_text("secret")
    arguments = ("-e", json.dumps(VARIABLES), f"--vault-password-file={tmp_path}/password")
    with Rack.running(load_spec(ROOT / "tests/rack/specs/backup.yml", "recovery-test", "trixie")) as rack:
        made, key_file = Site(rack), rack.directory / "backup.key"

        def installs_the_key(playbook: str) -> None:
            run = made.converge(*arguments, "-vvv", "--diff", playbook=playbook)
            assert KEY["data"] not in run.output
            assert json.loads(made.run("pve1", ["cat", INSTALLED])) == KEY

        # a new key would be lost with the job
        made.play(*arguments).assert_refused("encryption_key_file", str(key_file))
        made.run("pve1", ["test", "!", "-e", INSTALLED])
        assert not key_file.exists()

        vault = VaultLib().encrypt(json.dumps(KEY), VaultSecret(b"secret"))
        key_file.write_bytes(vault)
        installs_the_key("site.yml")
        made.run("pve1", ["sh", "-ec", WRITE])
        checksum = made.run("pve1", ["sh", "-c", READ])
        saved = made.module("pve1", "guest_backup", guests=[{"vmid": 200}], storage="pbs")
        assert saved["changed"] and not saved["failed"], saved

        rack.replace("pve1")
        installs_the_key("restore.yml")
        assert made.run("pve1", ["sh", "-c", READ]) == checksum
        assert_unchanged(made.converge(*arguments))
        assert key_file.read_bytes() == vault
