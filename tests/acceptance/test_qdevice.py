"""Two nodes whose backup server has the third vote: one fails, a third one joins, dies, and is replaced."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator
from pathlib import Path

import plan_lines
import pytest
from contracts_on_rack import assert_contracts
from pve_rehearsal.rack import processes
from site_under_test import ROOT, Rack, Site, load_spec

QDEVICE = ("-e", "pve_cluster_qdevice=pbs1")
NAME = "qdevice-test"


def spec(nodes: int):
    return load_spec(ROOT / "tests/rack/specs/edge.yml", NAME, os.environ.get("RACK_RELEASE", "trixie"), nodes)


@pytest.fixture(scope="module", name="made")
def fixture_made() -> Iterator[Site]:
    with Rack.running(spec(2)) as rack:
        made = Site(rack, skip="ceph,guest")
        made.converge(*QDEVICE)
        yield made


def votes(made: Site, node: str = "pve1") -> tuple[int, int, str]:
    """Expected and present ones, and whether there is quorum."""
    output = made.run(node, ["sh", "-c", "corosync-quorumtool -s || true"])
    found = dict(re.findall(r"^(Expected votes|Total votes|Quorate): +(\S+)", output, re.MULTILINE))
    return int(found["Expected votes"]), int(found["Total votes"]), found["Quorate"]


def await_votes(made: Site, present: int) -> None:
    processes.wait_until(lambda: votes(made) == (3, present, "Yes"), 90, f"{present} of 3 votes", interval=1)


def test_the_second_run_changes_nothing(made: Site):
    assert votes(made) == (3, 3, "Yes")
    assert set(made.converge(*QDEVICE).changed.values()) == {0}


def test_the_recorded_answers_agree_with_corosync(made: Site):
    assert_contracts(made.rack, "qdevice")


def test_the_plan_for_a_removed_qdevice_is_what_the_run_does(made: Site, tmp_path: Path):
    site, file = Site(made.rack, skip="ceph,guest", callback=plan_lines.CALLBACK), tmp_path / "plan.json"

    def plan() -> list[tuple[str, str]]:
        site.converge(*QDEVICE, "-e", f"pve_plan_file={file}", playbook="plan.yml")
        return plan_lines.of_plan(file)

    site.run("pve1", ["pvecm", "qdevice", "remove"])
    before, planned = site.run("pve1", ["cat", "/etc/pve/corosync.conf"]), plan()
    assert planned == [("pve1", "set up the QDevice")]
    assert site.run("pve1", ["cat", "/etc/pve/corosync.conf"]) == before
    assert plan_lines.of_run(site.converge(*QDEVICE, "-e", f"pve_plan_approved={file}").output) == plan_lines.as_shown(
        planned
    )
    assert votes(site) == (3, 3, "Yes")
    assert plan() == []


def test_one_node_goes_on_without_the_other(made: Site):
    made.rack.cut("pve2")
    await_votes(made, 2)
    made.run("pve1", ["pvesh", "set", "/cluster/options", "--description", "written by one node"])
    made.rack.start("pve2")
    await_votes(made, 3)


def test_three_nodes_need_no_qdevice(made: Site):
    made.rack.bring_up(spec(3))
    larger = Site(made.rack, skip="ceph,guest")
    larger.converge(*QDEVICE)
    assert votes(larger, "pve3") == (3, 3, "Yes")
    assert "device" not in larger.run("pve1", ["cat", "/etc/pve/corosync.conf"])
    assert set(larger.converge(*QDEVICE).changed.values()) == {0}


def test_a_new_machine_takes_the_place_of_a_dead_one(made: Site):
    made.rack.cut("pve3")
    await_votes(made, 2)
    larger = Site(made.rack, skip="ceph,guest")
    removed = larger.module("pve1", "node_remove", name="pve3")
    assert removed.get("changes") == [{"action": "remove", "item": "node pve3"}], removed
    left = larger.run("pve1", ["sh", "-c", "grep -rlw pve3 /etc/pve || true"]).split()
    # a log, and what the HA manager has seen last
    assert set(left) <= {"/etc/pve/.clusterlog", "/etc/pve/ha/manager_status"}
    made.rack.replace("pve3")
    larger.converge(*QDEVICE)
    assert votes(larger, "pve3") == (3, 3, "Yes")
    assert set(larger.converge(*QDEVICE).changed.values()) == {0}
