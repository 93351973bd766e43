"""Runs that compete for a cluster with HA and guests, and runs that are killed while they hold it."""

from __future__ import annotations

import json
import socket
import time
from concurrent.futures import ThreadPoolExecutor

import builds
import pytest
from cluster_under_test import extra, quorum_log
from site_under_test import Site
from test_upgrade import OUTDATE, guests

BUILD = builds.CLUSTER
RECORD = "/etc/pve/priv/baremetal-proxmox.json"
CONFIRM = "Reconnect, test connectivity and confirm the change"
# inventories/rack has more than this cluster
PLAIN = extra({"pve_verify_ha_guests": ["vm:110"], "pve_verify_checks": []})


@pytest.fixture(scope="module")
def site(rack):
    made = Site(rack, skip="ceph")
    if "vm:110" not in made.run("pve1", ["pvesh", "get", "/cluster/ha/resources"]):
        share_disks(made)
        made.run("pve1", ["pvesh", "create", "/cluster/ha/resources", "--sid", "vm:110"])
    if guests(made)[111][1] != "running":
        made.run("pve1", ["pvesh", "create", "/nodes/pve1/qemu/111/status/start"])
    until(lambda: guests(made)[110][1] == "running")
    return made


def share_disks(site):
    """The stand-in only shows a volume on all nodes if its storage was shared when the volume was created."""
    site.run("pve1", ["pvesm", "add", "dir", "shared", "--path", "/srv/shared", "--content", "images", "--shared", "1"])
    for vmid in guests(site):
        move = ["--disk", "scsi0", "--storage", "shared", "--delete", "1"]
        site.run("pve1", ["pvesh", "create", f"/nodes/pve1/qemu/{vmid}/move_disk", *move])


def until(condition, seconds=180):
    end = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < end
        time.sleep(0.1)


def record(site):
    return json.loads(site.run("pve3", ["sh", "-c", f"cat {RECORD} 2> /dev/null || echo {{}}"]))


def armed(site):
    rows = json.loads(site.run("pve3", ["pvesh", "get", "/cluster/ha/status/current", "--output-format", "json"]))
    return all(row.get("armed-state", "armed") == "armed" and row.get("state") != "freeze" for row in rows)


def boots(site):
    return {site.run(node, ["cat", "/proc/sys/kernel/random/boot_id"]) for node in site.nodes}


@pytest.mark.parametrize("outdated", [("pve1", "pve2", "pve3"), ("pve2", "pve3")], ids=["all", "not the first"])
def test_two_upgrades_in_the_same_second(site, outdated):
    for node in outdated:
        site.run(node, ["python3", "-c", OUTDATE])
    home, before = guests(site), boots(site)
    with quorum_log(site) as log, ThreadPoolExecutor() as pool:
        runs = pool.map(lambda _number: site.play(*PLAIN, playbook="upgrade.yml"), range(2))
        winner, loser = sorted(runs, key=lambda run: run.code)
    assert winner.code == 0, winner.output
    loser.assert_refused(f"root@{socket.gethostname()}", "upgrade")
    assert set(loser.changed.values()) == {0}
    assert len(boots(site) - before) == len(outdated)
    # with two nodes down, none has quorum; a sampler skips a second now and then
    quorate = {one.second for samples in log.samples.values() for one in samples if one.quorate}
    assert [second for second in range(log.start, log.end) if not {second, second + 1} & quorate] == []
    assert (guests(site), record(site)) == (home, {})


def kill_at(site, task, condition, *arguments, playbook):
    """As soon as the task has begun, and the record meets the condition."""
    with site.running(*arguments, playbook=playbook) as running:
        running.until_task(task)
        running.until(lambda: (found := record(site)) and condition(found), "the record", 180, interval=0.1)
    assert record(site)["holder"]


def working(found):
    return found["holder"]["workers"]


@pytest.mark.parametrize(
    ("task", "condition"),
    [
        ("Look for guests that have not returned", bool),
        ("Move the guests to other nodes", lambda found: found["nodes"]),
        ("Upgrade all packages", working),
        ("Wait until the cluster has the node back", bool),
        ("Bring the guests back", working),
    ],
)
def test_killed_upgrade_is_completed(site, task, condition):
    site.run("pve1", ["python3", "-c", OUTDATE])
    home, before = guests(site), boots(site)
    kill_at(site, task, condition, *PLAIN, playbook="upgrade.yml")
    site.converge(*PLAIN, playbook="upgrade.yml")
    assert len(boots(site) - before) == 1
    assert (guests(site), record(site), armed(site)) == (home, {}, True)


@pytest.mark.parametrize(
    ("task", "condition"),
    [
        ("Change cluster members one at a time", lambda found: found["ha"]),
        ("Apply the network change", bool),
        (CONFIRM, bool),
        (CONFIRM, lambda found: "pve3" in found["steps"]),
        (CONFIRM, lambda found: found["ha"]["arming"]),
    ],
)
def test_killed_network_change_is_completed(site, task, condition):
    comment = f"changed at {time.time():.0f}"
    bridge = {"name": "vmbr9", "type": "bridge", "comments": comment}
    change = extra(
        {"pve_network_interfaces": [bridge], "pve_network_state": "merged", "pve_network_confirm_timeout": 30}
    )
    kill_at(site, task, condition, *change, playbook="network.yml")
    if task == "Apply the network change":
        assert not armed(site)
        # before Proxmox VE 9.2, HA is disarmed by stopping its services
        remedy = "pve-ha-lrm" if record(site)["ha"]["services"] else "arm-ha"
        site.play(*PLAIN, playbook="verify.yml").assert_refused(remedy)
    site.converge(*change, playbook="network.yml")
    assert all(comment in site.run(node, ["cat", "/etc/network/interfaces"]) for node in site.nodes)
    assert (record(site), armed(site)) == ({}, True)


def test_deliberate_drain_outlasts_an_upgrade(site):
    home = guests(site)
    assert site.module("pve1", "node_maintenance", reason="new fans")["changed"]
    drained = guests(site)
    second = site.module("pve2", "node_maintenance", state="present")
    assert second["failed"] and "new fans" in second["msg"], second
    assert list(record(site)["nodes"]) == ["pve1"]
    site.run("pve1", ["python3", "-c", OUTDATE])
    site.converge(*PLAIN, playbook="upgrade.yml")
    assert guests(site) == drained != home
    assert site.module("pve1", "node_maintenance", state="absent")["changed"]
    assert (guests(site), record(site)) == (home, {})
