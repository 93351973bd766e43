# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The demo goes from Proxmox VE 9.2 to 9.3, where guests have identities. The tests build on each other."""

from __future__ import annotations

import dataclasses
import json
import re

import pytest
from backups_under_test import NODES, Demo, drills
from pve_rehearsal.rack.rack import Rack
from pve_rehearsal.rack.spec import load_spec
from site_under_test import ROOT
from watching import assert_unchanged

SPEC = load_spec(ROOT / "tests/rack/specs/demo.yml", "minor-upgrade-test")
RULES = json.dumps({"pve_upgrade_guests": {"*": "interrupt"}})


@pytest.fixture(scope="module", name="site")
def fixture_site():
    with Rack.running(dataclasses.replace(SPEC, proxmox="9.2")) as rack:
        site = Demo(rack)
        site.converge()
        site.write_data()
        site.back_up(*site.guests())
        site.home = places(site)
        Rack.bring_up(dataclasses.replace(SPEC, proxmox="9.3"))
        yield site
        (ROOT / "report.html").unlink(missing_ok=True)


def places(site):
    return {vmid: (row["node"], row["status"]) for vmid, row in site.guests().items()}


def releases(site):
    return [site.get(f"/nodes/{node}/version")["release"] for node in NODES]


def uid(site, vmid):
    found = re.search(r"uid=(\w+)", site.get(f"{site.path(vmid)}/config").get("meta", ""))
    return found and found[1]


def test_mixed_cluster(site):
    assert releases(site) == ["9.2", "9.2", "9.2"]
    site.converge("-e", RULES, "--limit", "pve1", playbook="upgrade.yml")
    assert releases(site) == ["9.3", "9.2", "9.2"]
    assert places(site) == site.home
    assert_unchanged(site.converge())


def test_upgrade(site):
    site.converge("-e", RULES, playbook="upgrade.yml")
    assert releases(site) == ["9.3", "9.3", "9.3"]
    assert (places(site), site.checksums()) == (site.home, site.sums)
    assert_unchanged(site.converge("-e", RULES, playbook="upgrade.yml"))
    assert_unchanged(site.converge())


@pytest.mark.parametrize("made_on", ["9.2", "9.3"])
def test_site_first_then_restore(site, made_on):
    if made_on == "9.3":
        site.back_up(122)
    before = uid(site, 122)
    site.destroy(122)
    site.converge()
    assert before and uid(site, 122) not in (None, before)
    site.converge("-e", '{"pve_restore_guests": [122], "pve_restore_replace": ["122 proxy"]}', playbook="restore.yml")
    assert site.checksums() == site.sums


def test_drill_within_an_enforced_range(site):
    site.run("pve1", ["pvesh", "set", "/cluster/options", "--next-id", "lower=100,upper=1000,enforce=1,unique=1"])
    site.back_up(123, 130)
    before = site.everything()
    done = drills(site.converge("-v", "-e", "pve_drill_guests=git,build", playbook="drill.yml"))
    assert set(done) == {123, 130} and done[123]["booted"] and not any(one["error"] for one in done.values()), done
    assert site.everything() == before
