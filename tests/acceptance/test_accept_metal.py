"""accept.yml on machines with bonds and VLANs: each fault of hardware is found and named, and nothing else."""

from __future__ import annotations

import contextlib
import json

import pytest
from accept_under_test import Accept
from pve_rehearsal.rack.machine import node_dir
from pve_rehearsal.rack.metal import qemu, qmp
from pve_rehearsal.rack.rack import Rack
from pve_rehearsal.rack.spec import load_spec
from site_under_test import PATIENCE, ROOT, Site

pytestmark = pytest.mark.qemu

SPEC = ROOT / "tests/rack/specs/accept.yml"
SAFE = "cabling,sameness"
BONDS_WORK = """
for second in $(seq 120); do
  [ "$(grep -c 'port state: 63' /proc/net/bonding/bond0)" = %d ] && exit 0
  sleep 1
done
cat /proc/net/bonding/bond0; exit 1
"""


@pytest.fixture(name="accept", scope="module")
def fixture_accept(tmp_path_factory):
    with Rack.running(load_spec(SPEC, "accept", "trixie")) as rack:
        site = Site(rack, inventory="tests/acceptance/accept_inventory")
        built = site.play("--tags", "network,host,cluster", "-e", json.dumps(PATIENCE), timeout=3600)
        assert built.code == 0, built.output
        yield Accept(site, tmp_path_factory.mktemp("accept"))


def await_members(accept, node, count):
    """Each member has a state of its own and one of its partner."""
    accept.site.run(node, ["sh", "-c", BONDS_WORK % (2 * count)])


@contextlib.contextmanager
def port(accept, node, nic, wrong, right, members=2):
    accept.site.rack.set_port(node, nic, **wrong)
    try:
        await_members(accept, node, members)
        yield
    finally:
        accept.site.rack.set_port(node, nic, **right)
        await_members(accept, node, 2)


def only_finding(done):
    assert done.run.code != 0 and len(done.findings) == 1, done.findings
    return next(iter(done.findings.items()))


def test_links_fail_over_and_a_node_comes_back(accept):
    before = accept.state()
    done = accept("failure", confirm="rack", page=True)
    done.assert_passed("failure")
    pauses = {one["title"]: len(one["points"]) for one in done.stage("failure")["series"]}
    # of three nodes: four members and two links each
    assert list(pauses.values()) == [12, 18, 3]
    assert accept.state() == before


def test_a_member_comes_back_without_the_run(accept):
    down = "ip link show ens19 | grep -q 'state DOWN'"
    with accept.running("failure", confirm="rack") as running:
        running.until_task("Take one link after another down")
        kill = "pkill -KILL --full '^/usr/bin/python3( .*AnsiballZ.*)?$'"
        accept.site.run("pve1", ["timeout", "300", "sh", "-c", f"until {down}; do sleep 0.2; done; {kill}; {down}"])
    await_members(accept, "pve1", 2)
    accept("sameness").assert_passed("sameness")


@pytest.mark.parametrize("_time", range(3))
def test_a_clean_rack_passes(accept, _time):
    """After the failures above, so that it finds what they have left."""
    stages = ("cabling", "sameness", "network", "disks", "function")
    done = accept(",".join(stages))
    done.assert_passed(*stages)
    grids = {one["title"]: (one["mtu"], one["rows"]) for one in done.stage("cabling")["grids"]}
    rows = [" ..", ". .", ".. "]
    assert grids == {
        "network management": (1500, rows),
        "network storage": (9000, rows),
        "VLAN 20 on vmbr1": (9000, rows),
        "VLAN 30 on vmbr1": (9000, rows),
    }


def test_a_vlan_missing_on_one_port(accept):
    with port(accept, "pve2", "ens19", {"tagged": [20]}, {"tagged": [20, 30]}):
        name, text = only_finding(accept(SAFE, page=True))
    assert name == "pve2/ens19/vlan" and text.startswith("pve2 ens19 (sw1 Eth1/7): VLAN 30 does not pass")


def test_an_mtu_of_1500_on_one_port(accept):
    """The standby member, which no ping would try."""
    with port(accept, "pve3", "ens22", {"mtu": 1500}, {"mtu": 9000}):
        name, text = only_finding(accept(SAFE))
    assert name == "pve3/ens22/mtu" and "(sw1 Eth1/15)" in text and "1500 bytes, expected 9000" in text


def test_two_swapped_cables(accept):
    swap = {"swap": "pve1/ens22"}
    with port(accept, "pve1", "ens20", swap, swap, members=1):
        name, text = only_finding(accept(SAFE))
    assert name == "pve1/ens20/swapped" and text.startswith("pve1 ens20 (sw1 Eth1/5) and pve1 ens22 (sw1 Eth1/3)")


def test_a_bond_member_outside_its_lacp_group(accept):
    with port(accept, "pve3", "ens20", {"lag": None}, {"lag": "lan"}, members=1):
        name, text = only_finding(accept(SAFE))
    assert name == "pve3/ens20/lacp" and "(sw1 Eth1/13)" in text


def test_a_throttled_disk(accept):
    def throttle(iops):
        unlimited = dict.fromkeys(("bps", "bps_rd", "bps_wr", "iops_rd", "iops_wr"), 0)
        with qmp.Monitor(node_dir(accept.site.rack.directory, "pve2") / qemu.CONTROL) as monitor:
            monitor.command("block_set_io_throttle", device="disk1", iops=iops, **unlimited)

    link = qemu.by_id(accept.site.rack.spec.node("pve2"), 1)
    disk = accept.site.run("pve2", ["realpath", link]).strip().removeprefix("/dev/")
    throttle(5)
    try:
        done = accept(f"{SAFE},network,disks")
    finally:
        throttle(0)
    assert only_finding(done)[0] == f"pve2/{disk}/latency"


def test_a_node_with_less_memory(accept):
    rack = accept.site.rack
    path = rack.directory / "spec.json"
    spec = json.loads(path.read_text())
    spec["nodes"][1]["memory"] -= 512 << 20
    rack.cut("pve2")
    path.write_text(json.dumps(spec))
    rack.start("pve2")
    await_members(accept, "pve2", 2)
    assert only_finding(accept(SAFE))[0] == "pve2/memory"
