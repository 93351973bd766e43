# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Rehearsals on containers: the example inventories, a bad change, and Molecule."""

from __future__ import annotations

import json
import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from pve_rehearsal.rehearsal.model import Options
from pve_rehearsal.rehearsal.stages import Rehearsal
from rehearsal_under_test import EXAMPLES, ON_KVM, ON_QEMU, assert_example_passes, rehearse, results
from site_under_test import ROOT

INTERFACES = """
pve_network_interfaces:
  - {name: eno1, type: eth}
  - {name: vmbr0, bridge_ports: [eno1], addresses: ["{{ ansible_host }}/24"], gateway: 192.0.2.1}
  - {name: %s, type: eth}
  - {name: vmbr1, bridge_ports: [%s]}
  - {name: %s, addresses: ["{{ cluster_address }}/24"]}
"""


@pytest.mark.parametrize("name", [name for name in EXAMPLES if name not in ON_QEMU + ON_KVM])
def test_an_example_passes_unchanged(tmp_path, name):
    assert_example_passes(tmp_path, name)


def test_a_change_that_cuts_corosync_fails(tmp_path):
    """Its address moves to the NIC whose cable leads to the guests' switch."""
    for name, nics in (("old", ("eno3", "eno3", "eno2")), ("new", ("eno2", "eno2", "eno3"))):
        shutil.copytree(ROOT / "inventories/three_node", tmp_path / name)
        with (tmp_path / name / "group_vars/pve.yml").open("a") as file:
            file.write(INTERFACES % nics)
    rack = Rehearsal(Options(tmp_path / "new")).rack
    try:
        assert rehearse(tmp_path, "INVENTORY=new", "FROM=old", "KEEP=1").returncode != 0
        assert results(tmp_path / "results") == {
            **dict.fromkeys(("create", "older", "plan", "report"), "passed"),
            "site": "FAILED",
        }
        command = ["cat", "/run/baremetal-proxmox-network/state.json"]
        change = json.loads(rack.exec(rack.spec.nodes[0].name, command, check=True, capture_output=True).stdout)
    finally:
        rack.down()
    assert change["state"] == "rolled_back"
    assert re.search(r"198\.51\.100\.12|corosync", change["reason"])


def test_the_molecule_scenario(tmp_path):
    """With a role and tests of its own, and a pull request that adds a node."""
    project = Path(shutil.copytree(ROOT / "examples/rehearsal", tmp_path / "project"))
    older = shutil.copytree(project, project / "before") / "inventory/hosts.yml"
    older.write_text(re.sub(r".*pve[23].*\n", "", older.read_text()))
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    environment |= {"BAREMETAL_PROXMOX": str(ROOT), "REHEARSAL_FROM": "before/inventory"}
    subprocess.run(["molecule", "test"], cwd=project, env=environment, check=True)
    stages = ["create", "older", "plan", "site", "verify", "tests", "report"]
    assert results(project / "rehearsal") == dict.fromkeys(stages, "passed")
    assert "6 passed" in (project / "rehearsal/rehearsal.log").read_text()
    hosts = {line["host"] for line in json.loads((project / "rehearsal/plan.json").read_text())}
    assert {"pve2.example.org", "pve3.example.org"} <= hosts
