# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The demo goes from Proxmox VE 9.2 to 9.3. The tests build on each other."""

from __future__ import annotations

import dataclasses
import json

import pytest
from backups_under_test import NODES, Demo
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
        site.home = places(site)
        Rack.bring_up(dataclasses.replace(SPEC, proxmox="9.3"))
        yield site


def places(site):
    return {vmid: (row["node"], row["status"]) for vmid, row in site.guests().items()}


def releases(site):
    return [site.get(f"/nodes/{node}/version")["release"] for node in NODES]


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
