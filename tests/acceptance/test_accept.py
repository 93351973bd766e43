"""accept.yml on a cluster with Ceph: all stages, its refusals, and kills. test_accept_metal.py has the faults of hardware."""

from __future__ import annotations

import json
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
HA = "pvesh get /cluster/ha/status/current --output-format json"
BLOCK = ["from", "10.98.0.12", "ipproto", "udp", "blackhole"]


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


def test_load_and_faults_are_refused(accept):
    accept.play("failure", confirm="prod").assert_refused("pve_accept_confirm")
    shell(accept, "pve2", "qm start 9000000")
    try:
        done = accept("cabling,network,disks,failure")
        assert done.statuses == {"cabling": "passed", "network": "refused", "disks": "refused", "failure": "refused"}
        assert done.run.code != 0 and "9000000" in done.stage("network")["reason"]
        accept("network", with_guests=True, seconds=1).assert_passed("network")
        ungated = accept.site.module("pve2", "accept_fault", fault="corosync", link=0, confirm="rack")
        assert ungated["failed"] and "gate" in ungated["msg"]
        busy = accept.site.module("pve2", "accept_fault", check=True, fault="reset", confirm="rack")
        assert busy["failed"] and "9000000" in busy["msg"]
    finally:
        shell(accept, "pve2", "qm stop 9000000")


def test_only_an_empty_disk_is_written_to(accept):
    disk = shell(accept, "pve3", "realpath $(ls /dev/disk/by-id/* | tail -1)").strip()

    def method():
        (found,) = accept.site.module("pve3", "accept_disks", seconds=1, stop_ms=1000)["disks"]
        return found["method"], "ms" in found

    def digest():
        return shell(accept, "pve3", f"head -c 256M {disk} | cksum")

    for occupy, release in (
        (f"echo data | dd of={disk} bs=1M seek=1 conv=fsync", f"dd if=/dev/zero of={disk} bs=1M count=2 conv=fsync"),
        (f"echo 'scsi0: {disk}' > /etc/pve/local/qemu-server/777.conf", "rm /etc/pve/local/qemu-server/777.conf"),
    ):
        shell(accept, "pve3", occupy)
        before = digest()
        assert method() == ("read", True)
        assert accept.site.module("pve3", "accept_disks", test="burn_in", seconds=1)["disks"] == []
        assert digest() == before
        shell(accept, "pve3", release)
    before = digest()
    (burnt,) = accept.site.module("pve3", "accept_disks", test="burn_in", seconds=3, stop_ms=1000)["disks"]
    assert burnt["verified"] > 0 and burnt["error"] is None and digest() != before
    assert method() == ("raw", True)
    assert accept.site.module("pve3", "accept_tools", name=["stress-ng"])["installed"] == ["stress-ng"]
    memory = accept.site.module("pve3", "accept_disks", test="memory", seconds=3, memory_share=0.01, stop_ms=1000)
    assert memory["memory"]["bytes"] > 0 and not memory["memory"]["corrupted"]


def runs(accept, node, script):
    return lambda: accept.site.rack.exec(node, ["sh", "-c", script], capture_output=True).returncode == 0


def test_load_stops_when_corosync_loses_a_link(accept):
    with accept.running("network", seconds=120) as running:
        running.until(runs(accept, "pve2", "pgrep -f 'iperf3 --clien[t]'"), "load", 120)
        accept.site.run("pve2", ["ip", "rule", "add", *BLOCK])
        try:
            running.until(runs(accept, "pve2", "! pgrep -f 'iperf3 --clien[t]'"), "the end of the load", 20)
        finally:
            accept.site.run("pve2", ["ip", "rule", "del", *BLOCK])
    accept("sameness", known=KNOWN)


# The stage, and on which node and by what the moment shows
MOMENTS = (
    ("cabling", "pve1", "test -e /run/baremetal-proxmox-accept/listener.ready"),
    ("network", "pve2", "pgrep -f 'iperf3 --serve[r]'"),
    ("network", "pve2", "pgrep -f 'iperf3 --clien[t]'"),
    ("disks", "pve3", "pgrep -x fio"),
    ("disks", "pve1", "pgrep -x rados"),
    ("function", "pve1", "test -e /etc/pve/priv/baremetal-proxmox-accept.json"),
    ("function", "pve1", "grep -q accept-canary /etc/pve/nodes/pve3/qemu-server/*"),
    ("function", "pve1", "test -e /etc/pve/priv/baremetal-proxmox-restores.json"),
    ("failure", "pve1", "ip rule | grep blackhole"),
    ("failure", "pve1", "test -e /run/baremetal-proxmox-accept/watch.ready"),
)


@pytest.mark.parametrize("number", range(len(MOMENTS)))
def test_a_kill_leaves_nothing_after_the_next_run(accept, number):
    """Every second kill also ends the modules on the node, which otherwise finish their work."""
    stage, node, sign = MOMENTS[number]
    before = accept.state()
    with accept.running(stage, **CONFIRMED) as running:
        running.until(runs(accept, node, sign), sign, 900)
        running.interrupt()
    if number % 2 == 0 or "restores" in sign:
        shell(accept, node, "pkill -KILL --ns $$ --nslist pid --full '^/usr/bin/python3( .*AnsiballZ.*)?$' || true")
    if "blackhole" in sign:
        # with neither the run nor its module
        shell(
            accept,
            node,
            "ip rule | grep blackhole; timeout 60 sh -c 'while ip rule | grep -q blackhole; do sleep 1; done'",
        )
    done = accept("sameness", known=KNOWN)
    assert done.run.code == 0, done.run.output
    assert accept.state() == before
    assert not json.loads(
        shell(accept, "pve1", "cat /etc/pve/priv/baremetal-proxmox.json 2> /dev/null || echo {}")
    ).get("holder")


def test_ha_is_armed_again_without_another_run(accept):
    with accept.running("failure", **CONFIRMED) as running:
        running.until(runs(accept, "pve1", f"{HA} | grep -q disarmed"), "HA to be disarmed", 900)
        running.interrupt()
    waiting = f"{HA} | grep -q disarm || test -e /usr/local/lib/baremetal-proxmox-arm-ha"
    assert runs(accept, "pve1", f"timeout 480 sh -c 'while {waiting}; do sleep 5; done'")()
    assert accept("sameness", known=KNOWN).run.code == 0


def test_a_warning_of_ceph_allows_no_fault_and_no_canary(accept):
    before, writes = accept.state(), len(accept.site.writes("pve1"))
    shell(accept, "pve1", "ceph osd set nobackfill")
    try:
        done = accept("failure", "-e", json.dumps({"pve_ceph_health_timeout": 10}), **CONFIRMED)
    finally:
        shell(accept, "pve1", "ceph osd unset nobackfill")
    assert done.statuses == {"failure": "incomplete"} and done.run.code != 0
    assert sorted(done.findings) == ["pve1/gate", "pve2/gate", "pve3/gate", "pve3/reset"]
    assert sum("OSDMAP_FLAGS" in text for text in done.findings.values()) == 1, done.findings
    assert "gate" in done.findings["pve3/reset"]
    assert accept.site.writes("pve1")[writes:] == []
    assert accept.state() == before


def test_a_node_that_is_lost_in_a_stage_is_in_the_result(accept):
    with accept.running("network", page=True, seconds=10) as running:
        running.until(runs(accept, "pve3", "pgrep -f 'iperf3 --clien[t]'"), "load", 120)
        accept.site.rack.cut("pve3")
        run = running.result()
    accept.site.rack.start("pve3")
    done = accept.judged(run)
    assert done.statuses["network"] != "passed" and run.code != 0
    assert any(name.startswith("pve3/") for name in done.findings), done.findings
    assert "Has not passed" in (accept.directory / "result.html").read_text()
    shell(accept, "pve1", "timeout 300 sh -c 'until ceph health | grep -q HEALTH_OK; do sleep 2; done'")
    # the lock does not hold up the next run
    assert accept("sameness", known=KNOWN).run.code == 0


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
