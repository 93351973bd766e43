"""The whole demo from Proxmox VE 8 to 9, and its backup server from 3 to 4."""

from __future__ import annotations

import json

import pytest
from site_under_test import ROOT, Rack, Site, load_spec
from test_upgrade import guests
from watching import assert_unchanged

UPGRADE = {
    "pve_upgrade_to": 9,
    "pbs_server_upgrade_to": 4,
    "pve_upgrade_guests": {"*": "interrupt"},
    # here, the release of Ceph changes with that of Debian, and the last step of that is the administrator's
    "pve_ceph_health_accept": ["OSD_UPGRADE_FINISHED"],
}


@pytest.fixture(scope="module")
def made():
    with Rack.running(load_spec(ROOT / "tests/rack/specs/demo.yml", "major-test", "bookworm")) as rack:
        site = Site(rack)
        site.converge()
        yield site


def upgrade(made, *arguments):
    run = made.play("-e", json.dumps(UPGRADE), *arguments, playbook="upgrade.yml", timeout=3600)
    assert run.code == 0, run.output


def releases(made):
    return {node: made.run(node, ["cat", "/etc/debian_version"]).split(".")[0] for node in made.nodes}


def test_the_first_node_alone(made):
    before = guests(made)
    # verify.yml accepts no mix of Ceph's releases
    upgrade(made, "--limit", "pve1", "--skip-tags", "verify")
    assert guests(made) == before
    assert releases(made) == {"pve1": "13", "pve2": "12", "pve3": "12", "pbs1": "12"}
    for node, major in {"pve1": 9, "pve2": 8, "pve3": 8}.items():
        assert made.run(node, ["pveversion"]).startswith(f"pve-manager/{major}.")


def test_the_next_release(made):
    before = guests(made)
    upgrade(made)
    made.run("pve1", ["ceph", "osd", "require-osd-release", "reef"])
    assert guests(made) == before
    assert releases(made) == dict.fromkeys(["pve1", "pve2", "pve3", "pbs1"], "13")
    assert_unchanged(made.converge())
