"""Upgrades, which come last, because they move guests: of the whole rack to the next release, then of one node within it."""

from __future__ import annotations

import json
import os
import re
from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.tests.infra.run import ansible, raw

NODE = "pve3"
pytestmark = pytest.mark.skipif(os.environ["RACK_RELEASE"] != "bookworm", reason="upgrades run in the scenario eight")
# As if an older version was installed
OUTDATE = r"sed -i '/^Package: pve-manager$/,/^$/ s/^Version: .*/Version: 1.0/' /var/lib/dpkg/status"


def guests() -> dict[int, tuple[str, str, str]]:
    """Node, state and tags."""
    output = raw("pve1", "pvesh get /cluster/resources --type vm --output-format json")
    rows = json.loads(output[output.index("[{") : output.rindex("]") + 1])
    return {row["vmid"]: (row["node"], row["status"], row.get("tags", "")) for row in rows}


def upgrade(**variables: Any) -> str:
    given = json.dumps({"pve_upgrade_guests": {"*": "interrupt"}, **variables})
    return ansible("ansible-playbook", "playbooks/upgrade.yml", "-e", given, callback="baremetal.proxmox.phases")


def test_the_next_release() -> None:
    before = guests()
    raw("pve1", "pvesm add glusterfs old --server 10.99.0.1 --volume old --disable 1")
    with pytest.raises(AssertionError, match=r"glusterfs.*\bold\b"):
        upgrade(pve_upgrade_to=9)
    raw("pve1", "pvesm remove old")
    # here, the release of Ceph changes with that of Debian, and the last step of that is the administrator's
    upgrade(pve_upgrade_to=9, pbs_server_upgrade_to=4, pve_ceph_health_accept=["OSD_UPGRADE_FINISHED"])
    raw("pve1", "ceph osd require-osd-release reef")
    assert guests() == before
    versions = raw("pve:pbs", "cat /etc/debian_version")
    assert re.findall(r"(?m)^(\d+)\.\d+\r?$", versions) == ["13"] * 4
    recap = ansible("ansible-playbook", "playbooks/site.yml")
    assert set(re.findall(r"(?m)^\S+ +: ok=\d+ +changed=(\d+) ", recap)) == {"0"}, recap


def test_guests_leave_and_return() -> None:
    # as if it was on all nodes
    raw("pve1", "pvesm set guests --shared 1")
    before = guests()
    running = {vmid for vmid, (node, state, _tags) in before.items() if (node, state) == (NODE, "running")}
    assert running
    raw(NODE, OUTDATE)
    output = upgrade()
    for vmid in running:
        assert f"{NODE}: migrate guest {vmid} " in output
    raw(NODE, "dpkg --compare-versions $(dpkg-query --show --showformat='${Version}' pve-manager) gt 9")
    assert guests() == before
