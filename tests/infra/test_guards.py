"""The guards that protect data refuse on real Ceph, corosync, disks and systemd. Each test leaves the rack as it was."""

from __future__ import annotations

import json
import os

import pytest
from guarded import until

pytestmark = pytest.mark.skipif(os.environ["RACK_RELEASE"] != "trixie", reason="guards run in the scenario default")

RECORD = "/etc/pve/priv/baremetal-proxmox.json"
DISKS = [f"{{{{ rack_disks[{number}] }}}}" for number in range(3)]
OBJECTS = 64
WITH_POOL = """
import rados
with rados.Rados(conffile="", conf={"rados_osd_op_timeout": "60"}) as cluster, cluster.open_ioctx("single") as pool:
    print(sum(%s for number in range(%d)))
"""
WRITE = WITH_POOL % ("pool.write_full(str(number), bytes([number]) * 4096) is None", OBJECTS)
READ = WITH_POOL % ("pool.read(str(number)) == bytes([number]) * 4096", OBJECTS)
REBOOT = {"state": "entered", "step": "reboot", "patience": 1}


@pytest.fixture(scope="module", autouse=True)
def healthy_afterwards(site):
    yield
    site.until_healthy()


class TestDisks:
    @pytest.fixture(autouse=True)
    def data(self, site):
        site.shell("pve3", "echo kept > /mnt/pve/scratch/data")
        yield
        assert site.shell("pve3", "cat /mnt/pve/scratch/data; rm /mnt/pve/scratch/data") == "kept\n"

    def test_mounted_disk_is_never_wiped(self, site):
        config = [{"device": DISKS[2], "wipe": True}]
        site.refuses("pve3", "ceph_osd", ["/mnt/pve/scratch"], config=config, allow_wipe=True)

    def test_wipe_needs_its_switch(self, site):
        with site.stopped("pve3", "mnt-pve-scratch.mount"):
            site.refuses("pve3", "ceph_osd", ["allow_wipe"], config=[{"device": DISKS[2], "wipe": True}])

    def test_stopped_mount_is_not_started_over_files(self, site):
        config, file = [{"name": "store1", "devices": [DISKS[0]]}], "/mnt/datastore/store1/unnoticed"
        with site.stopped("pbs1", "mnt-datastore-store1.mount"):
            site.run("pbs1", ["touch", file])
            refused = site.module("pbs1", "pbs_disk", config=config)
            site.run("pbs1", ["rm", file])
            assert refused["failed"] and "/mnt/datastore/store1" in refused["msg"], refused
            assert site.module("pbs1", "pbs_disk", config=config)["changed"]
            site.run("pbs1", ["test", "-d", "/mnt/datastore/store1/.chunks"])

    def test_disk_of_an_osd_is_not_formatted(self, site):
        config = [{"name": "other", "type": "ext4", "devices": [DISKS[0]]}]
        site.refuses("pve3", "node_storage", ["config[other].devices"], config=config)


class TestCeph:
    def test_pool_of_a_file_system(self, site):
        pool = {"config": [{"name": "cephfs_data"}], "state": "deleted", "allow_remove": ["cephfs_data"]}
        site.refuses("pve1", "ceph_pool", ["cephfs_data", "ceph_fs"], **pool)

    def test_file_system_needs_its_switch(self, site):
        site.refuses("pve1", "ceph_fs", ["allow_remove"], config=[{"name": "cephfs"}], state="deleted")

    def test_file_system_of_a_storage(self, site):
        filesystem = {"config": [{"name": "cephfs"}], "state": "deleted", "allow_remove": ["cephfs"]}
        site.refuses("pve1", "ceph_fs", ["cephfs", "storage"], **filesystem)

    def test_last_osds_of_a_host(self, site):
        config = [{"device": device} for device in DISKS[:2]]
        site.refuses("pve1", "ceph_osd", ["vms", "archive-data"], config=config, state="absent", drain_timeout=1)


@pytest.fixture(scope="class")
def single(site):
    """A pool with one copy of each object."""

    def settled():
        (status,) = site.ceph("status")
        states = {one["state_name"] for one in status["pgmap"]["pgs_by_state"]}
        return set(status["health"]["checks"]) == {"POOL_NO_REDUNDANCY"} and states == {"active+clean"}

    site.shell(
        "pve1",
        """
        ceph config set global mon_allow_pool_size_one true
        ceph osd pool create single 32 32 --autoscale-mode off
        ceph osd pool set single size 1 --yes-i-really-mean-it
        ceph osd pool application enable single rbd
        """,
    )
    try:
        site.run("pve1", ["python3", "-c", WRITE])
        until(settled, "Ceph to report the new pool")
        yield
        assert int(site.run("pve1", ["python3", "-c", READ])) == OBJECTS
    finally:
        site.shell("pve1", "ceph osd pool rm single single --yes-i-really-really-mean-it")
        site.shell("pve1", "ceph config rm global mon_allow_pool_size_one")


@pytest.mark.usefixtures("single")
class TestOnlyCopy:
    def test_pool_needs_its_switch(self, site):
        pool = {"config": [{"name": "single"}], "state": "deleted", "allow_remove": ["vms"]}
        site.refuses("pve1", "ceph_pool", ["single", "allow_remove"], **pool)

    def test_reboot_of_its_node(self, site):
        site.refuses("pve1", "cluster_gate", ["OSD", "pve1"], **REBOOT, accept=["POOL_NO_REDUNDANCY"])

    def test_shutdown_of_an_unhealthy_ceph(self, site):
        site.refuses("pve1", "cluster_power", ["POOL_NO_REDUNDANCY"], state="stopped", confirm="rack", patience=5)

    def test_osd_stays_until_its_data_has_moved(self, site):
        """tests/acceptance/test_ceph.py goes on until the data has moved."""
        before = site.state("pve1")["osds"]
        site.shell("pve1", "ceph osd set nobackfill; ceph osd set norecover")
        try:
            result = site.module("pve1", "ceph_osd", config=[{"device": DISKS[0]}], state="absent", drain_timeout=8)
            after = site.state("pve1")["osds"]
        finally:
            site.shell("pve1", "ceph osd in $(ceph osd ls); ceph osd unset nobackfill; ceph osd unset norecover")
        assert result["failed"], result
        assert [(uuid, up) for uuid, up, _inside in after] == [(uuid, up) for uuid, up, _inside in before]
        assert sum(not inside for _uuid, _up, inside in after) == 1


def test_removal_of_a_monitor_that_quorum_needs(site):
    with site.stopped("pve3", "ceph-mon@pve3.service"):
        until(lambda: len(site.ceph("quorum_status")[0]["quorum"]) == 2, "two monitors in quorum")
        site.refuses("pve1", "ceph_mon", ["pve1", "pve2"], state="absent")
    site.until_healthy()


@pytest.fixture(scope="class")
def corosync_down(site):
    def online(node):
        members = json.loads(site.shell(node, "cat /etc/pve/.members"))["nodelist"]
        return sum(one["online"] for one in members.values())

    with site.stopped("pve3", "corosync.service"):
        until(lambda: online("pve1") == 2, "pve3 to leave the cluster")
        yield
    until(lambda: all(online(node) == 3 for node in ("pve1", "pve2", "pve3")), "pve3 to be back")


@pytest.mark.usefixtures("corosync_down")
class TestCorosyncDown:
    def test_reboot_of_another_node(self, site):
        site.refuses("pve1", "cluster_gate", ["pve1", "quorum"], **REBOOT)

    def test_removal_of_a_node_whose_osds_run(self, site):
        osds = [f"osd.{one['id']}" for one in site.ceph("osd metadata")[0] if one["hostname"] == "pve3"]
        site.refuses("pve1", "node_remove", osds, name="pve3", ceph=True)


class TestCluster:
    def test_removal_of_a_live_node(self, site):
        result = site.refuses("pve1", "node_remove", ["pve3"], name="pve3")
        assert {"name", "ceph"} <= {one.partition(":")[0] for one in result["problems"]}

    def test_node_of_another_cluster(self, site):
        result = site.refuses("pve1", "cluster", [], name="other")
        assert (result["found"], result["wanted"]) == ("rack", "other")

    def test_power_off_needs_a_stopped_cluster(self, site):
        site.refuses("pve3", "node_power", ["pve3", "shutdown.yml"], state="off")
        assert "poweroff" not in site.shell("pve3", "cat /run/systemd/transient/*.service 2>/dev/null || true")

    def test_second_run_does_not_get_the_lock(self, site):
        def holds():
            holder = json.loads(site.shell("pve1", f"cat {RECORD} 2>/dev/null || echo {{}}")).get("holder")
            return holder and holder["holds"] == ["first"] and not holder["workers"]

        site.shell("pve2", "touch /run/first-run")
        first = site.start(playbook="../tests/infra/hold_lock.yml")
        try:
            until(holds, "the first run to hold the cluster")
            site.refuses("pve1", "cluster_gate", [str(first.pid)], **REBOOT)
        finally:
            site.shell("pve2", "rm /run/first-run")
            output = first.communicate(timeout=120)[0]
        assert first.returncode == 0, output
        assert RECORD not in site.snapshot("pve1", "/etc/pve/priv")


class TestNetwork:
    def test_address_of_corosync_is_kept(self, site):
        config = [{"name": "{{ rack_interfaces.cluster }}", "type": "eth", "addresses": ["10.98.0.113/24"]}]
        site.refuses("pve3", "node_network", ["10.98.0.13"], config=config, confirm_timeout=5)

    def test_unconfirmed_change_is_rolled_back(self, site):
        def state():
            return json.loads(site.shell("pve3", "cat /run/baremetal-proxmox-network/state.json"))["state"]

        def has_address():
            return "10.98.0.113/" in site.shell("pve3", "ip -brief address")

        addresses = ["10.98.0.13/24", "10.98.0.113/24"]
        config = [{"name": "{{ rack_interfaces.cluster }}", "type": "eth", "addresses": addresses}]
        before = site.snapshot("pve3", "/etc/network")
        assert site.module("pve3", "node_network", config=config, confirm_timeout=5)["changed"]
        until(has_address, "the new address")
        # what the node would boot with after a power failure
        assert site.snapshot("pve3", "/etc/network") == before
        until(lambda: state() == "rolled_back", "the rollback")
        assert not has_address()
        assert site.snapshot("pve3", "/etc/network") == before
