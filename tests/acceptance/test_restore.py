# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""docs/backup.md on the demo, word by word, and with failures. The simulation has the kills."""

from __future__ import annotations

import html
import json
import re

import builds
import pytest
from backups_under_test import NODES, Demo, drills
from site_under_test import ROOT
from watching import assert_unchanged, returned

BUILD = builds.DEMO
PLAN = "Check backups, keys, VMIDs and storages"
REPORT = ROOT / "report.html"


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


def assert_check_mode_shows_backups(site):
    notes = returned(site.documented("restore.yml", "--check", without=(" -e",)), "notes")
    assert any(re.search(r"120 dns1.* \d{4}-\d\d-\d\d", one) for one in notes), notes


def test_whole_site_on_new_machines(site):
    guests, key = site.guests(), site.rack.directory / "backup.key"
    confirmed = {"pve_restore_confirm": "rack"}
    for node in NODES:
        site.rack.cut(node)
    assert_check_mode_shows_backups(site)
    site.rack.replace(*NODES)
    assert site.run("pve1", ["ls", "/var/lib/lxc"]) == ""

    right = key.read_text()
    key.unlink()
    assert [one.role for one in site.refused(confirmed, "encryption_key_file", str(key)).failures] == ["pve_restore"]
    assert not key.exists()
    key.write_text(json.dumps({**json.loads(right), "fingerprint": ":".join(["00"] * 32)}))
    site.refused(confirmed, "encryption_key_file", "00:00:00:00")
    key.write_text(right)
    plan = site.play(playbook="plan.yml")
    assert points_to_restore(plan, "120 dns1"), plan.output
    assert_check_mode_shows_backups(site)
    site.run("pve1", ["test", "!", "-e", "/etc/pve"])

    site.refused({}, "pve_restore_confirm")
    site.documented("restore.yml", "pve_restore_confirm=rack")
    assert {vmid: row["name"] for vmid, row in site.guests().items()} == {
        vmid: row["name"] for vmid, row in guests.items()
    }
    assert site.checksums() == site.sums
    assert_unchanged(site.converge())
