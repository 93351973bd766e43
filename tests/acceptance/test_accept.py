"""accept.yml on a cluster with Ceph: all stages, and a node that is off. test_accept_metal.py has the faults of hardware."""

from __future__ import annotations

from xml.etree import ElementTree

import builds
import pytest
from accept_under_test import Accept
from site_under_test import Site

BUILD = builds.CEPH
STAGES = ("cabling", "sameness", "network", "disks", "function", "failure")
CONFIRMED = {"confirm": "rack", "seconds": 3}
# The third disk of pve3 is the one that is empty
KNOWN = {"pve3/disks": "it has a spare disk"}


@pytest.fixture(name="accept", scope="module")
def fixture_accept(rack, tmp_path_factory):
    return Accept(Site(rack), tmp_path_factory.mktemp("accept"))


def shell(accept, node, script):
    return accept.site.run(node, ["sh", "-ec", script])


def test_check_mode_lists_the_tests_and_changes_nothing(accept):
    before = accept.state(), accept.site.writes("pve1")
    run = accept.play("all", "--check", **CONFIRMED)
    assert run.code == 0 and not any(run.changed.values()), run.output
    assert all(f'"{name}' in run.output for name in STAGES) and "RESET pve3" in run.output
    assert (accept.state(), accept.site.writes("pve1")) == before
    assert not list(accept.directory.iterdir())


def test_all_stages_pass_and_leave_nothing(accept):
    # these have the first VMIDs that the canary would get
    shell(
        accept,
        "pve2",
        "qm create 9000000 --name accept-canary; pveum acl modify /vms/9000001 --users alice@pve --roles PVEVMUser",
    )
    before, boot = accept.state(), shell(accept, "pve3", "stat -c %Y /proc/1")
    done = accept("all", page=True, known=KNOWN, **CONFIRMED)
    assert (list(done.findings), done.statuses) == (list(KNOWN), dict.fromkeys(STAGES, "passed"))
    assert done.run.code == 0, done.run.output
    assert accept.state() == before
    assert "/vms/9000001" in shell(accept, "pve2", "cat /etc/pve/user.cfg")
    assert shell(accept, "pve3", "stat -c %Y /proc/1") != boot
    back = {one["node"]: one["value"] for one in done.stage("failure")["series"][-1]["points"]}
    assert back.keys() == {"node", "cluster", "ceph", "canary"} and back["canary"] > 2
    assert f"{back['canary']:g} s after the reset of pve3" in (accept.directory / "result.html").read_text()
    assert [one.get("name") for one in ElementTree.parse(accept.directory / "result.xml").getroot()] == list(STAGES)


def test_a_node_that_is_off_is_never_shown_as_passed(accept):
    accept.site.rack.cut("pve3")
    done = accept("cabling,sameness,function,failure", page=True, storage="guests", **CONFIRMED)
    assert done.statuses == {
        "cabling": "incomplete",
        "sameness": "incomplete",
        "function": "incomplete",
        "failure": "refused",
    }
    assert list(done.findings) == ["pve3/absent"] and done.run.code != 0
    assert "Has not passed" in (accept.directory / "result.html").read_text()
