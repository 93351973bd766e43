"""The whole demo from Proxmox VE 8 to 9, and its backup server from 3 to 4."""

from __future__ import annotations

import json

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


def test_the_next_release() -> None:
    with Rack.running(load_spec(ROOT / "tests/rack/specs/demo.yml", "major-test", "bookworm")) as rack:
        made = Site(rack)
        made.converge()
        before = guests(made)
        run = made.play("-e", json.dumps(UPGRADE), playbook="upgrade.yml", timeout=3600)
        assert run.code == 0, run.output
        made.run("pve1", ["ceph", "osd", "require-osd-release", "reef"])
        assert guests(made) == before
        releases = {node: made.run(node, ["cat", "/etc/debian_version"]).split(".")[0] for node in made.nodes}
        assert releases == dict.fromkeys(["pve1", "pve2", "pve3", "pbs1"], "13")
        assert_unchanged(made.converge())
