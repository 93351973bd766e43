"""The recovery of a lost cluster as docs/backup.md describes it, in AWX and with the key in a vault."""

from __future__ import annotations

import base64
import json
import re
from pathlib import Path

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret
from rack.rack import Rack
from rack.spec import load_spec
from site_under_test import ROOT, Site

KEY = {"kdf": None, "data": base64.b64encode(bytes(range(32))).decode(), "fingerprint": ":".join(["e5"] * 32)}
VARIABLES = {
    "pve_guests": [{"name": "erp", "kind": "vm", "vmid": 200, "storage": "guests"}],
    "pve_access_pools": [{"poolid": "office", "vms": [200]}],
    "pve_ha_guests": [{"sid": "vm:200"}],
    "pve_backup_jobs": [
        {"id": "erp", "storage": "pbs", "vmid": [200], "schedule": "sat"},
        {"id": "office", "storage": "pbs", "pool": "office", "schedule": "sun"},
    ],
}


def test_the_cluster_gets_its_old_key_and_no_guests(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    ((tags, extra),) = re.findall(r"site\.yml --skip-tags (\S+) -e '(.+)'", (ROOT / "docs/backup.md").read_text())
    monkeypatch.setenv("AWX_PRIVATE_DATA_DIR", str(tmp_path))
    (tmp_path / "password").write_text("secret")
    arguments = ("-e", json.dumps(VARIABLES), f"--vault-password-file={tmp_path}/password")
    with Rack.running(load_spec(ROOT / "tests/rack/specs/backup.yml", "recovery-test", "trixie")) as rack:
        made = Site(rack, skip=tags)
        run = made.play(*arguments, "-e", extra)
        assert "a new key could not be kept" in " ".join(run.output.split()), run.output[-5000:]
        made.run("pve1", ["test", "!", "-e", "/etc/pve/priv/storage/pbs.enc"])

        (rack.directory / "backup.key").write_bytes(VaultLib().encrypt(json.dumps(KEY), VaultSecret(b"secret")))
        run = made.converge(*arguments, "-e", extra, "-vvv", "--diff")
        assert KEY["data"] not in run.output
        assert json.loads(made.run("pve1", ["cat", "/etc/pve/priv/storage/pbs.enc"])) == KEY
        assert made.run("pve1", ["ls", "/etc/pve/nodes/pve1/qemu-server"]) == ""

        plan = Site(rack).converge(*arguments, playbook="plan.yml").output
        assert "erp" in plan
        assert "encryption" not in plan
