# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""docs/backup.md on the demo, word by word, and with failures and kills."""

from __future__ import annotations

import hashlib
import html
import json
import random
import re
import ssl

import builds
import pytest
import selfsigned
from backups_under_test import NODES, Demo, drills
from site_under_test import ROOT
from watching import assert_unchanged, returned

BUILD = builds.DEMO
JOURNAL = "/etc/pve/priv/baremetal-proxmox-restores.json"
PLAN = "Check backups, keys, VMIDs and storages"
REPORT = ROOT / "report.html"
# The module and Proxmox's task, as a crash ends them
KILL_ON_NODE = """
import json, os, subprocess
tasks = json.loads(subprocess.check_output("pvesh get /nodes/localhost/tasks --source active --output-format json".split()))
holder = json.load(open("/etc/pve/priv/baremetal-proxmox.json"))["holder"]
workers = [int(one.split()[1]) for one in holder["workers"] if one.split()[0] == os.uname().nodename]
for pid in workers + [one["pid"] for one in tasks if one["type"].endswith("restore")]:
    os.kill(pid, 9)
"""


def points_to_restore(run, guest):
    """A plan wraps its notes, and indents their further lines by four."""
    unwrapped = re.sub(r'",\n *" {4}', " ", run.output)
    return re.search(rf'{guest} [^"]*playbooks/restore\.yml', " ".join(unwrapped.split()))


@pytest.fixture(scope="module", name="site")
def fixture_site(rack):
    site = Demo(rack)
    site.write_data()
    site.back_up(*site.guests())
    yield site
    REPORT.unlink(missing_ok=True)


def test_back_up_now(site):
    before = site.get("/nodes/pve1/storage/pbs/content")
    assert json.loads(site.documented("guest_backup").output.partition(" => ")[2])["changed"] is False
    assert len(site.get("/nodes/pve1/storage/pbs/content")) == len(before)


def test_removed_guest(site):
    site.destroy(123)
    changes = returned(site.documented("pve_restore_guests=git", "--check"), "changes")
    assert [(one["action"], one["vmid"]) for one in changes if "backup" in one] == [("restore", 123)]
    assert 123 not in site.guests()
    site.documented("pve_restore_guests=git", without=("--check", "replace"))
    assert site.checksums() == site.sums
    assert_unchanged(site.documented("pve_restore_guests=git", without=("--check", "replace")))


def test_beside_its_original(site):
    site.documented("new_vmid")
    assert site.get(f"{site.path(523)}/status/current")["status"] == "stopped"
    site.destroy(523)


def test_replacement(site):
    site.inside(123, "echo later > /srv/data")
    site.documented("pve_restore_replace")
    assert site.checksums() == site.sums and max(site.guests()) == 900


def test_site_protects_the_backups_of_a_guest_that_it_creates(site):
    site.destroy(122)
    for run in (site.converge(playbook="plan.yml"), site.converge("-v")):
        assert points_to_restore(run, "122 proxy"), run.output
    assert [row.get("protected") for row in site.get("/nodes/pve1/storage/pbs/content", "--vmid", "122")][-1]
    site.converge("-e", '{"pve_restore_guests": [122], "pve_restore_replace": ["122 proxy"]}', playbook="restore.yml")
    assert site.checksums() == site.sums


def test_drills(site):
    before = site.everything()
    done = drills(site.documented("drill.yml", without=("pve_drill_guests",)))
    assert len(done) == 3 and done[120]["booted"] and not any(one["error"] for one in done.values()), done
    REPORT.unlink()
    assert drills(site.documented("pve_drill_checks"))[123]["booted"]
    assert REPORT.exists()
    guests = site.module("pve1", "usage_info")["guests"]
    assert {one["vmid"] for one in guests if one["drill"] and one["drill"]["passed"]} == {*done, 123}
    site.refused({"pve_verify_drill_max_age": "1d"}, "pve_verify_drill_max_age", "121 dns2", playbook="verify.yml")
    site.converge("-e", "pve_verify_backup_max_age=1d", playbook="verify.yml")
    assert site.everything() == before


def test_backup_that_does_not_boot(site):
    site.inside(125, "mv /sbin/init /sbin/init.away")
    site.back_up(125)
    site.inside(125, "mv /sbin/init.away /sbin/init")
    before = site.everything()
    variables = {"pve_drill_guests": "metrics, build", "pve_drill_timeout": 20}
    run = site.play("-v", "-e", json.dumps(variables), playbook="drill.yml")
    run.assert_refused("125 metrics")
    done = drills(run)
    # it was restored, so only its boot has failed
    assert done[125]["error"] and done[125]["seconds"] is not None and not done[125]["booted"], done
    assert not done[130]["error"], done
    assert done[125]["error"][:60] in html.unescape(REPORT.read_text())
    assert site.everything() == before
    site.back_up(125)


def test_failures_lose_nothing(site):
    site.inside(123, "head -c 1M /dev/urandom > /srv/unique")
    site.back_up(123)
    damage = ["env", "PYTHONPATH=/usr/share/pbs-standin", "python3", "-m", "pbsstandin.damage"]
    site.run("pbs1", [*damage, f"store1:{site.rack.name}", "ct/123"])
    before, replace = site.everything(), {"pve_restore_guests": ["git"], "pve_restore_replace": ["123 git"]}
    # only the restore itself has items: the checks before it have passed
    assert [str(one.result.get("item")) for one in site.refused(replace, "123 git").failures] == ["123"]
    site.refused({"pve_restore_guests": [777]}, "777")
    site.refused({"pve_restore_guests": [{"vmid": 123, "new_vmid": 120}]}, "120", "dns1")
    site.refused({"pve_restore_guests": []}, "pve_restore_guests", role="pve_restore")
    site.run("pve1", ["sh", "-c", "echo '{\"guests\": 0}' > /etc/pve/standin-space.json"])
    (full,) = site.refused(replace, task=PLAN).failures
    # the storage, and not an item of the option of the same name
    assert re.search(r"\bguests\b(?!\[)", full.result["msg"]), full
    site.run("pve1", ["rm", "/etc/pve/standin-space.json"])
    site.run("pbs1", ["systemctl", "stop", "proxmox-backup-proxy", "proxmox-backup"])
    site.refused(replace, "backup_storage", "pbs", "pve1", task=PLAN)
    site.run("pbs1", ["systemctl", "start", "proxmox-backup", "proxmox-backup-proxy"])
    assert (site.everything(), site.checksums()) == (before, site.sums)
    site.inside(123, "rm /srv/unique")
    site.back_up(123)


def test_ten_kills(site):
    """Of the controller, at a random time after the first entry in the journal. Four times also of module and task."""
    dice, node = random.Random(31), site.guests()[123]["node"]

    def comparable():
        """A replaced container has other names for its volumes than a restored one, which is registered anew."""
        return re.sub(r"(disk-|rtime=)\d+", r"\1", repr(site.everything()))

    before = comparable()
    restore = ("restore.yml", json.dumps({"pve_restore_guests": [{"vmid": 123, "node": node}]}))

    def begun():
        return '"backup"' in site.rack.exec(node, ["cat", JOURNAL], capture_output=True, text=True).stdout

    for number in range(10):
        playbook, variables = ("drill.yml", "pve_drill_guests=git") if number % 2 else restore
        if not number % 2:
            site.destroy(123)
        if crash := number < 4:
            site.rack.fault(node, "delay", "TASK vzrestore", seconds=60)
        with site.running("-e", variables, playbook=playbook) as running:
            running.until(begun, "the start of the restore", 60)
            if crash:
                running.until(
                    lambda: not any(one.get("times") for one in site.rack.faults(node)), "its paused task", 60
                )
            running.ends_within(dice.uniform(0, 3))
            running.interrupt()
        if crash:
            site.run(node, ["python3", "-c", KILL_ON_NODE])
        site.converge("-e", variables, playbook=playbook)
        assert comparable() == before, number
        assert json.loads(site.run(node, ["cat", JOURNAL]))["restores"] == {}
    assert site.checksums() == site.sums


def assert_check_mode_shows_backups(site):
    notes = returned(site.documented("restore.yml", "--check", without=(" -e",)), "notes")
    assert any(re.search(r"120 dns1.* \d{4}-\d\d-\d\d", one) for one in notes), notes


def test_whole_site_on_new_machines(site):
    guests, key = site.guests(), site.rack.directory / "backup.key"
    for node in NODES:
        site.rack.cut(node)
    assert_check_mode_shows_backups(site)
    site.rack.replace(*NODES)
    assert site.run("pve1", ["ls", "/var/lib/lxc"]) == ""

    right = key.read_text()
    key.unlink()
    assert [one.role for one in site.refused({}, "encryption_key_file", str(key)).failures] == ["pve_restore"]
    assert not key.exists()
    key.write_text(json.dumps({**json.loads(right), "fingerprint": ":".join(["00"] * 32)}))
    site.refused({}, "encryption_key_file", "00:00:00:00")
    key.write_text(right)
    plan = site.play(playbook="plan.yml")
    assert points_to_restore(plan, "120 dns1"), plan.output
    assert_check_mode_shows_backups(site)
    site.run("pve1", ["test", "!", "-e", "/etc/pve"])

    site.documented("restore.yml", without=(" -e", "--check"))
    assert {vmid: row["name"] for vmid, row in site.guests().items()} == {
        vmid: row["name"] for vmid, row in guests.items()
    }
    assert site.checksums() == site.sums
    assert_unchanged(site.converge())


def test_datastore_on_our_gateway(site, tmp_path):
    """docs/backup-server.md. The stand-in checks and marks the bucket, but keeps the backups in its cache."""
    address, secret = site.rack.spec.node("pve1").address, "/etc/pve/priv/s3-backup"
    certificate, key = tmp_path / "gateway.pem", tmp_path / "gateway.key"
    selfsigned.make(certificate, key, address=address)
    variables = {
        "pve_ceph_rgw": ["pve1"],
        "pve_ceph_rgw_certificate": certificate.read_text(),
        "pve_ceph_rgw_key": key.read_text(),
        "pve_ceph_rgw_users": [{"name": "backup", "quota": "1G", "secret_file": secret}],
        "pve_ceph_rgw_buckets": [{"name": "backup", "owner": "backup"}],
    }
    (file := tmp_path / "variables.json").write_text(json.dumps(variables))
    site.converge("-e", f"@{file}", playbook="ceph.yml")
    keys = dict(re.findall(r"aws_(\w+) *= *(\S+)", site.run("pve1", ["cat", secret])))
    digest = hashlib.sha256(ssl.PEM_cert_to_DER_cert(certificate.read_text())).digest()
    endpoint = {"id": "ceph", "endpoint": address, "port": 7480, "path_style": True, "fingerprint": digest.hex(":")}
    backend = {"type": "s3", "client": "ceph", "bucket": "backup"}
    variables |= {
        "pbs_server_s3_endpoints": [
            {**endpoint, "access_key": keys["access_key_id"], "secret_key": keys["secret_access_key"]}
        ],
        "pbs_server_datastores": [
            {"name": "store1", "path": "/mnt/datastore/store1", "gc_schedule": "02:00"},
            {"name": "objects", "path": "/var/cache/objects", "gc_schedule": "daily", "backend": backend},
        ],
    }
    file.write_text(json.dumps(variables))
    assert site.converge("-e", f"@{file}", playbook="backup_server.yml").changed["pbs1"]
    assert "datastore: objects" in site.run("pbs1", ["cat", "/etc/proxmox-backup/datastore.cfg"])
    assert "objects/.in-use" in site.run("pve1", ["rados", "-p", "default.rgw.buckets.data", "ls"])
    assert_unchanged(site.converge("-e", f"@{file}", playbook="backup_server.yml"))
