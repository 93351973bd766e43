"""The stages of accept.yml that are safe on a cluster in service. tests/acceptance has the others."""

from __future__ import annotations

import json

from run import ansible


def test_the_cabling_and_the_nodes_are_as_the_inventory_says(tmp_path):
    given = {"pve_accept_files": [str(tmp_path / "acceptance.json")]}
    ansible("ansible-playbook", "playbooks/accept.yml", "--tags", "cabling,sameness", "-e", json.dumps(given))
    cabling, sameness, *others = json.loads((tmp_path / "acceptance.json").read_text())["stages"]
    assert (cabling["status"], sameness["status"]) == ("passed", "passed")
    assert {one["status"] for one in others} == {"not run"}
    assert {one["title"]: one["rows"] for one in cabling["grids"]} == {
        f"network {name}": [" ..", ". .", ".. "] for name in ("management", "cluster", "storage")
    }
    # the inventory accepts it
    assert [one["id"] for one in sameness["findings"]] == ["pve3/disks"]
