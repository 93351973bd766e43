"""playbooks/recover.yml with real corosync and Ceph. Each test continues the one before."""

from __future__ import annotations

import json
import re

import builds
import pytest
from ceph_under_test import Ceph, wait_for
from cluster_under_test import extra
from site_under_test import Site

pytestmark = pytest.mark.usefixtures("impatient_ssh")

BUILD = builds.DEMO
NODES = ["pve1", "pve2", "pve3"]
BOTH = ",".join(NODES[1:])
# On a local storage of pve2
BACKED_UP_VM = 130
# Outside of the inventory, on pve3: VMs on Ceph and on its data disk
ON_CEPH, ON_DATA_DISK = 140, 141
IMAGE = f"/mnt/pve/scratch/images/{ON_DATA_DISK}/vm-{ON_DATA_DISK}-disk-0.raw"
MARKER = "written before the loss"
OBJECTS, OBJECT_BYTES = range(16), 4 << 20


@pytest.fixture(name="ceph", scope="module")
def fixture_ceph(rack):
    return Ceph(Site(rack))


@pytest.fixture(name="containers", scope="module")
def fixture_containers(ceph):
    """Those that run on pve3. Each has a marker, and all guests have a backup except the VM on the data disk."""
    found = [vmid for vmid, one in guests(ceph).items() if (one["node"], one["status"]) == ("pve3", "running")]
    assert found
    for vmid in found:
        ceph.run("pve3", f"pct exec {vmid} -- sh -c 'echo {MARKER} > /root/marker'")
    for node in NODES[1:]:
        vmids = [str(vmid) for vmid, one in guests(ceph).items() if one["node"] == node]
        ceph.run(node, f"vzdump {' '.join(vmids)} --storage pbs")
    ceph.run("pve3", f"qm create {ON_CEPH} --name shared --memory 64 --scsi0 vms:0.01 && qm start {ON_CEPH}")
    ceph.run("pve3", f"qm create {ON_DATA_DISK} --name local --memory 64 --scsi0 scratch:0.01")
    ceph.run("pve3", f"echo {MARKER} | dd of={IMAGE} conv=notrunc,fsync && qm start {ON_DATA_DISK}")
    ceph.run("pve1", f"head -c {OBJECT_BYTES} /dev/urandom > /root/object")
    for number in OBJECTS:
        ceph.run("pve1", f"rados -p vms put object-{number} /root/object")
    return found


def guests(ceph):
    rows = json.loads(ceph.run("pve1", "pvesh get /cluster/resources --type vm --output-format json"))
    return {int(row["vmid"]): row for row in rows}


def online(ceph):
    members = json.loads(ceph.run("pve1", "cat /etc/pve/.members"))["nodelist"]
    return {name: member["id"] for name, member in members.items() if member["online"]}


def reported_guests(ceph, node):
    status = json.loads(ceph.run("pve1", f"cat /etc/pve/nodes/{node}/lrm_status"))
    return set(map(int, status["standin-report"]["guests"]))


def osds(ceph):
    return {row["osd"]: row for row in ceph.json("osd", "dump")["osds"]}


def recover(ceph, *arguments, nodes="pve3", confirm=True, **variables):
    variables |= {"node": nodes, **({"confirm": nodes} if confirm else {})}
    words = [word for name, value in variables.items() for word in ("-e", f"pve_recover_{name}={value}")]
    run = ceph.site.play(*words, *arguments, playbook="recover.yml")
    print(run.output)
    return run


def assert_markers(ceph, containers):
    for vmid in containers:
        node = guests(ceph)[vmid]["node"]
        assert ceph.site.run(node, ["pct", "exec", str(vmid), "--", "cat", "/root/marker"]).strip() == MARKER


def assert_converged(ceph, tmp_path):
    ceph.site.converge()
    file = tmp_path / "plan.json"
    ceph.site.converge("-e", f"pve_plan_file={file}", playbook="plan.yml")
    assert [line for line in json.loads(file.read_text()) if line["action"] != "note"] == []


def test_a_node_that_is_only_cut_off_is_refused(ceph, containers):
    ceph.run("pve3", "systemctl stop corosync")
    wait_for(lambda: "pve3" not in online(ceph), "the loss of pve3", 60)
    recover(ceph).assert_refused("pve3", role="pve_recover")
    assert {guests(ceph)[vmid]["node"] for vmid in (*containers, ON_CEPH)} == {"pve3"}
    ceph.run("pve3", "systemctl start corosync")
    wait_for(lambda: "pve3" in online(ceph) and guests(ceph)[ON_CEPH]["status"] == "running", "its return", 120)


def test_the_guests_of_a_dead_node_come_back(ceph, containers):
    own = ceph.json("osd", "ls-tree", "pve3")
    # like pvestatd, the stand-in tells the cluster of a started guest some seconds later
    wait_for(lambda: {ON_CEPH, ON_DATA_DISK} <= reported_guests(ceph, "pve3"), "the report of pve3", 60)
    ceph.run("pve1", "ceph config set mon mon_osd_down_out_interval 10")
    ceph.site.rack.cut("pve3")
    wait_for(lambda: not any(osds(ceph)[number]["in"] for number in own), "the end of its OSDs", 180)
    ceph.run("pve1", "ceph config rm mon mon_osd_down_out_interval")
    assert recover(ceph).code == 0
    wait_for(lambda: {guests(ceph)[vmid]["status"] for vmid in (*containers, ON_CEPH)} == {"running"}, "the guests", 60)
    assert [vmid for vmid, one in guests(ceph).items() if one["node"] == "pve3"] == [ON_DATA_DISK]
    assert_markers(ceph, containers)


def test_a_node_with_a_new_boot_disk_is_taken_back(ceph, containers, tmp_path):
    before, own = osds(ceph), ceph.json("osd", "ls-tree", "pve3")
    number = json.loads(ceph.run("pve1", "cat /etc/pve/.members"))["nodelist"]["pve3"]["id"]
    fingerprint = ceph.site.rack.reinstall("pve3")
    recover(ceph).assert_refused("pve3", "pve_recover_host_key", fingerprint)
    # as in a cluster in service, whose OSDs take hours to catch up
    ceph.run("pve1", "ceph osd set norecover")
    for name in range(8):
        ceph.run("pve1", f"echo {MARKER} | rados -p vms put missed-{name} -")
    impatient = extra({"pve_ceph_health_timeout": 60, "pve_ceph_health_accept": ["OSDMAP_FLAGS"]})
    hook = tmp_path / "hook.yml"
    hook.write_text("- {name: Greet, ansible.builtin.copy: {content: hello, dest: /root/hook}}")
    hooked = extra({"pve_task_hooks": [{"after": "host", "tasks": str(hook), "plan": True}]})
    run = recover(ceph, *impatient, *hooked, host_key=fingerprint)
    assert run.code == 0 and "PG_DEGRADED" in run.output
    assert "PG_DEGRADED" in ceph.json("health")["checks"]
    assert "running" in ceph.run("pve3", f"qm status {ON_DATA_DISK}")
    assert ceph.run("pve3", "cat /root/hook") == "hello"
    ceph.run("pve1", "ceph osd unset norecover")
    wait_for(lambda: not ceph.json("health")["checks"], "the recovery of Ceph", 300)

    assert online(ceph)["pve3"] == number
    assert {one: (row["uuid"], row["up"], row["in"]) for one, row in osds(ceph).items()} == {
        one: (row["uuid"], 1, 1) for one, row in before.items()
    }
    assert sorted(ceph.json("quorum_status")["quorum_names"]) == NODES
    # With three copies on three hosts, a refill would have sent all objects to pve3
    counters = [ceph.json("tell", f"osd.{one}", "perf", "dump")["osd"] for one in own]
    assert sum(one["subop_push_in_bytes"] for one in counters) < len(OBJECTS) * OBJECT_BYTES / 4
    stored = sum(row["kb_used_data"] << 10 for row in ceph.json("osd", "df")["nodes"] if row["id"] in own)
    assert stored >= len(OBJECTS) * OBJECT_BYTES
    ceph.run("pve3", "rados -p vms get object-0 /root/object")

    assert ceph.run("pve3", f"head -n 1 {IMAGE}").strip() == MARKER
    assert_markers(ceph, containers)
    assert_converged(ceph, tmp_path)


def test_a_damaged_monitor_is_created_anew(ceph):
    store = "/var/lib/ceph/mon/ceph-pve2/store.db"
    ceph.run("pve2", f"systemctl stop ceph-mon@pve2 && shred --exact -n 1 {store}/*.sst {store}/MANIFEST-*")
    wait_for(lambda: "pve2" not in ceph.json("quorum_status")["quorum_names"], "a quorum of two", 60)
    assert recover(ceph, nodes="pve2").code == 0
    assert sorted(ceph.json("quorum_status")["quorum_names"]) == NODES
    ceph.run("pve2", "ls /var/lib/ceph/set-aside/mon-pve2-*/store.db")


@pytest.fixture(name="first_attempt", scope="module")
def fixture_first_attempt(ceph, containers):
    """Two nodes are lost for good. The restore of a VM would hang on the blocked pools, so it waits for the second run."""
    for node in NODES[1:]:
        ceph.site.rack.cut(node)
    wait_for(lambda: list(online(ceph)) == ["pve1"], "the loss of both", 60)
    assert votes(ceph) == {"Expected votes": "3", "Total votes": "1", "Quorate": "No"}
    assert "pvesm set vms --disable 1" in recover(ceph, "--check", nodes=BOTH, remove=BOTH, confirm=False).output
    assert votes(ceph)["Quorate"] == "No"
    return recover(ceph, nodes=BOTH, remove=BOTH, exclude=BACKED_UP_VM)


def votes(ceph):
    output = ceph.run("pve1", "corosync-quorumtool -s || true")
    return dict(re.findall(r"^(Expected votes|Total votes|Quorate): +(\S+)", output, re.MULTILINE))


def test_the_last_node_gets_the_quorum_of_corosync(ceph, containers, first_attempt):
    assert votes(ceph) == {"Expected votes": "1", "Total votes": "1", "Quorate": "Yes"}, first_attempt.output
    assert {guests(ceph)[vmid]["node"] for vmid in containers} == {"pve1"}
    assert_markers(ceph, containers)


def test_the_last_node_gets_the_quorum_of_ceph(ceph, first_attempt):
    """The erasure-coded pool has lost two of its three parts, so the nodes are not removed."""
    first_attempt.assert_refused("ceph osd pool set vms min_size 1", "archive")
    status = ceph.json("quorum_status")
    assert status["quorum_names"] == [one["name"] for one in status["monmap"]["mons"]] == ["pve1"]
    ceph.run("pve1", "ls /var/lib/ceph/set-aside/mon-pve1-copy-*/store.db")
    running = [number for number, row in osds(ceph).items() if row["up"]]
    assert (sorted(running), len(osds(ceph))) == (sorted(ceph.json("osd", "ls-tree", "pve1")), 6)


def test_two_of_three_nodes_are_removed(ceph, first_attempt):
    ceph.run("pve1", "pvesm remove archive && ceph osd pool rm archive-data archive-data --yes-i-really-really-mean-it")
    for command in set(re.findall(r"ceph osd pool set \S+ min_size 1", first_attempt.output)):
        ceph.run("pve1", command)
    wait_for(lambda: "PG_AVAILABILITY" not in ceph.json("health")["checks"], "active pools", 120)
    assert recover(ceph, nodes=BOTH, remove=BOTH).code == 0

    assert list(json.loads(ceph.run("pve1", "cat /etc/pve/.members"))["nodelist"]) == ["pve1"]
    assert votes(ceph) == {"Expected votes": "1", "Total votes": "1", "Quorate": "Yes"}
    assert {one["node"] for one in guests(ceph).values()} == {"pve1"} and BACKED_UP_VM in guests(ceph)
    assert sorted(osds(ceph)) == sorted(ceph.json("osd", "ls-tree", "pve1"))
    assert ceph.run("pve1", "grep mon_host /etc/pve/ceph.conf").split()[2:] == ["10.97.0.11"]
    ceph.run("pve1", "rados -p vms get object-0 /root/found && cmp /root/object /root/found")
