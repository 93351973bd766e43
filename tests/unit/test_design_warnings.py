"""Design warnings of the validation, and how users accept them."""

import re
from pathlib import Path

import pytest
import yaml
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.design import IDS
from validate_in_process import judge

SLOW = {"name": "bond0", "slaves": ["eno1", "eno2"], "bond_mode": "802.3ad", "addresses": ["{{ ansible_host }}/24"]}


@pytest.fixture
def validate(tmp_path):
    def run(oak3=None, nodes=3, **variables):
        hosts = {f"oak{one}": {"ansible_host": f"192.0.2.{10 + one}", "n": 10 + one} for one in range(1, nodes + 1)}
        if oak3:
            hosts["oak3"] |= oak3
        groups = {"pve": {"hosts": hosts, "vars": {"pve_cluster_name": "oak", **variables}}}
        (tmp_path / "hosts.yml").write_text(yaml.safe_dump(groups, sort_keys=False))
        return judge(tmp_path / "hosts.yml")

    return run


def test_the_manual_has_a_row_for_each_id():
    page = (Path(__file__).parents[2] / "docs/design.md").read_text()
    table = page.partition("## The warnings")[2].partition("\n## ")[0]
    assert sorted(re.findall(r"(?m)^\| `([a-z0-9-]+)` \|", table)) == sorted(IDS)


def test_a_warning_is_accepted_for_the_hosts_that_say_so(validate):
    verdict = validate({"pve_validate_known": {"corosync-bond-mode": "Old switch"}}, pve_network_interfaces=[SLOW])
    (text,) = verdict.warnings
    assert text.startswith("oak1, oak2: ")
    assert text.endswith("To accept this, add `corosync-bond-mode: REASON` to pve_validate_known")


def test_a_mistyped_id_and_a_missing_reason(validate):
    mistyped, empty = validate(pve_validate_known={"corosync_bond_mode": "Old", "corosync-bond-mode": None}).errors
    assert "did you mean `corosync-bond-mode`" in mistyped
    assert "expected a reason" in empty
