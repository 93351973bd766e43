"""Upgrades, which come last, because they move guests.

tests/acceptance/test_major_upgrade.py takes the rack to the next release.
"""

from __future__ import annotations

import json
import os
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


def upgrade(node: str, **variables: Any) -> str:
    """Only one, because all nodes have a reboot pending."""
    given = json.dumps({"pve_upgrade_guests": {"*": "interrupt"}, **variables})
    words = ["playbooks/upgrade.yml", "-e", given, "--limit", node]
    return ansible("ansible-playbook", *words, callback="baremetal.proxmox.phases")


def test_guests_leave_and_return() -> None:
    # as if it was on all nodes
    raw("pve1", "pvesm set guests --shared 1")
    before = guests()
    running = {vmid for vmid, (node, state, _tags) in before.items() if (node, state) == (NODE, "running")}
    assert running
    raw(NODE, OUTDATE)
    raw(NODE, "apt-get clean")
    output = upgrade(NODE)
    assert output.index(f"{NODE}: download ") < output.index(f"{NODE}: migrate guest")
    for vmid in running:
        assert f"{NODE}: migrate guest {vmid} " in output
    raw(NODE, "dpkg --compare-versions $(dpkg-query --show --showformat='${Version}' pve-manager) gt 8")
    assert guests() == before


def test_the_next_release_is_refused_with_glusterfs() -> None:
    before = guests()
    raw("pve1", "pvesm add glusterfs old --server 10.99.0.1 --volume old --disable 1")
    with pytest.raises(AssertionError, match=r"glusterfs.*\bold\b"):
        upgrade("pve1", pve_upgrade_to=9)
    raw("pve1", "pvesm remove old")
    assert guests() == before
    raw("pve1", "grep '^12' /etc/debian_version && ! grep -r trixie /etc/apt/sources.list*")
