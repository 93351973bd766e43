"""Ceph's modules on real daemons: pools, rules and settings, the removal of OSDs with data, and S3.

The tests build on each other. The Molecule scenarios deploy Ceph with site.yml.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import builds
import pytest
import selfsigned
from ceph_under_test import Ceph, osds, wait_for
from cluster_under_test import extra
from contracts_on_rack import assert_contracts
from site_under_test import ROOT, Rack, Run, Site

BUILD = builds.CLUSTER
NO_POOLS = {"pve_ceph_pools": [], "pve_ceph_filesystems": [], "pve_ceph_mds": []}
OBJECTS, S3_OBJECTS = 300, 200
LOG_LENGTHS = ("osd_min_pg_log_entries", "osd_max_pg_log_entries", "osd_pg_log_trim_min")
ADDRESS = "10.99.0.100"
CREDENTIALS = "/etc/pve/priv/s3-backup"
CLIENT = Path(__file__).with_name("s3_client.py")
WRITE = f"""
import rados
with rados.Rados(conffile="") as cluster, cluster.open_ioctx("data") as pool:
    for number in range({OBJECTS}):
        pool.write_full(f"object-{{number}}", b"%8d" % number * 8192)
"""
READ = f"""
import rados
with rados.Rados(conffile="", conf={{"rados_osd_op_timeout": "60"}}) as cluster, cluster.open_ioctx("data") as pool:
    print(sum(pool.read(f"object-{{number}}", 65536) == b"%8d" % number * 8192 for number in range({OBJECTS})))
"""


@pytest.fixture(name="running", scope="module")
def fixture_running(rack: Rack) -> Ceph:
    made = Ceph(Site(rack))
    made.site.converge(*extra(NO_POOLS), playbook="ceph.yml")
    for node in made.nodes[:2]:
        made.run(node, "pveceph mds create")
    return made


# -- pools, rules and settings


def call(running: Ceph, module: str, check: bool = False, **arguments: Any) -> dict[str, Any]:
    return running.site.module(running.nodes[0], module, check=check, **arguments)


def converge(running: Ceph, module: str, **arguments: Any) -> dict[str, Any]:
    """Predicted, done, and then nothing left to do."""
    predicted = call(running, module, check=True, **arguments)
    done = call(running, module, **arguments)
    assert not done["failed"], done
    # the pools of this test mix device classes, and have min_size 1 for a while
    expected = ("autoscaler skips", "].min_size: with 1")
    assert all(any(text in one for text in expected) for one in done["warnings"]), done
    assert [predicted["changed"], predicted["changes"]] == [True, done["changes"]]
    again = call(running, module, **arguments)
    assert [again["failed"], again.get("changed")] == [False, False], again
    return done


def refused(running: Ceph, module: str, *names: str, **arguments: Any) -> None:
    """The module fails and names these things. What it gathers stays the same."""
    before = gathered(running, module)
    result = call(running, module, **arguments)
    assert result["failed"], result
    assert all(name in result["msg"] for name in names), result
    after = gathered(running, module)
    # the autoscaler changes the number by itself
    assert [{**one, "pg_num": None} for one in after] == [{**one, "pg_num": None} for one in before]


def gathered(running: Ceph, module: str) -> list[dict[str, Any]]:
    return call(running, module, state="gathered")["gathered"]


def device_class(running: Ceph) -> str:
    return str(running.json("osd", "crush", "class", "ls")[0])


def test_rules(running: Ceph):
    running.run(running.nodes[0], "ceph osd erasure-code-profile set p k=2 m=1 crush-failure-domain=osd")
    config = [
        {"name": "by_class", "type": "replicated", "device_class": device_class(running)},
        {"name": "by_osd", "type": "replicated", "failure_domain": "osd"},
        {"name": "coded", "type": "erasure", "profile": "p"},
    ]
    converge(running, "ceph_crush_rule", config=config)
    converge(running, "ceph_crush_rule", config=[{"name": "by_osd", "failure_domain": "host", "recreate": True}])
    config = [{"name": "x", "type": "replicated", "device_class": "floppy"}]
    refused(running, "ceph_crush_rule", "floppy", config=config)
    converge(running, "ceph_crush_rule", config=[{"name": "coded"}, {"name": "by_osd"}], state="deleted")


def test_pools(running: Ceph):
    config = [
        {"name": "vm", "size": 3, "min_size": 2, "pg_num": 16, "target_size": "1G", "add_storages": True},
        {"name": "auto", "pg_num": 8, "pg_autoscale_mode": "on", "target_size_ratio": 0.2, "crush_rule": "by_class"},
        {"name": "ec", "pg_num": 16, "erasure_coding": {"k": 2, "m": 1}},
    ]
    done = converge(running, "ceph_pool", config=config)
    assert [change["item"] for change in done["changes"]] == ["vm", "auto", "ec"]
    storages = running.run(running.nodes[0], "cat /etc/pve/storage.cfg")
    assert "rbd: vm" in storages
    assert "data-pool ec-data" in storages
    running.settle()
    # shown, and put right
    running.run(running.nodes[0], "ceph osd pool set vm size 2; ceph osd pool set ec-data pg_num 32")
    drift = call(running, "ceph_pool", check=True, config=config)
    assert [(change["item"], change["set"]) for change in drift["changes"]] == [("vm", ["size"]), ("ec", ["pg_num"])]
    converge(running, "ceph_pool", config=config)
    found = {pool["pool_name"]: pool for pool in running.json("osd", "dump")["pools"]}
    assert (found["vm"]["size"], found["vm"]["min_size"]) == (3, 2)


def test_settings(running: Ceph):
    config = [
        {"who": "osd", "name": "osd_memory_target", "value": "1G"},
        {"who": f"osd/class:{device_class(running)}", "name": "osd_max_backfills", "value": 2},
        {"who": "global", "name": "mon_allow_pool_size_one", "value": "yes"},
        {"who": "mgr", "name": "target_max_misplaced_ratio", "value": 0.08},
        {"who": "client.rgw", "name": "rgw_keystone_admin_password", "secret_value": "not-for-logs"},
        {"who": "mgr", "name": "mgr_tick_period", "value": "3s"},
    ]
    done = converge(running, "ceph_config", config=config)
    assert "not-for-logs" not in json.dumps(done).replace('"secret_value": "not-for-logs"', "")
    dump = {row["name"]: row["value"] for row in running.json("config", "dump")}
    assert dump["rgw_keystone_admin_password"] == "not-for-logs"
    assert [dump["osd_memory_target"], dump["target_max_misplaced_ratio"]] == ["1073741824", "0.080000"]
    running.run(running.nodes[0], "ceph config set osd osd_memory_target 2G")
    drift = call(running, "ceph_config", check=True, config=config)
    assert [change["item"] for change in drift["changes"]] == ["osd osd_memory_target"]
    converge(running, "ceph_config", config=config)
    for who, name, value, option in (
        ("osd", "osd_memory_targt", 1, "name"),
        ("mon", "mon_osd_nearfull_ratio", 0.8, "name"),
        ("osd", "osd_memory_target", "1M", "value"),
    ):
        result = call(running, "ceph_config", config=[{"who": who, "name": name, "value": value}])
        assert result["failed"] and f"config[{who} {name}].{option}" in result["msg"], result
    converge(running, "ceph_config", config=[config[2], config[4], config[5]], state="deleted")


def test_a_file_system(running: Ceph):
    converge(running, "ceph_pool", config=[{"name": "wide", "pg_num": 8, "application": "cephfs"}])
    converge(running, "ceph_fs", config=[{"name": "cephfs", "pg_num": 16, "data_pools": ["wide"]}])
    states = [mds["state"] for mds in running.json("fs", "dump")["filesystems"][0]["mdsmap"]["info"].values()]
    assert states == ["up:active"]
    refused(running, "ceph_pool", "wide", "cephfs", config=[{"name": "wide"}], state="deleted", allow_remove=["wide"])


def test_removal(running: Ceph):
    for state, config in (("deleted", [{"name": "vm"}]), ("overridden", [])):
        refused(running, "ceph_pool", "allow_remove", "vm", config=config, state=state)
    running.run(running.nodes[0], "rbd create vm/vm-100-disk-0 --size 1M")
    refused(running, "ceph_pool", "storage 'vm'", config=[{"name": "vm"}], state="deleted", allow_remove=["vm"])
    assert running.run(running.nodes[0], "rbd ls vm").split() == ["vm-100-disk-0"]
    running.run(running.nodes[0], "rbd rm vm/vm-100-disk-0 --no-progress")
    names = ["vm", "ec", "auto"]
    arguments = {"config": [{"name": name} for name in names], "state": "deleted", "allow_remove": names}
    assert call(running, "ceph_pool", **arguments)["changed"]
    assert call(running, "ceph_pool", **arguments)["changed"] is False
    assert "rbd:" not in running.run(running.nodes[0], "cat /etc/pve/storage.cfg")
    assert "pve_ec_ec" not in running.json("osd", "erasure-code-profile", "ls")
    assert "ec-data" not in running.json("osd", "crush", "rule", "ls")
    gone = {"config": [{"name": "cephfs"}], "state": "deleted", "allow_remove": ["cephfs"]}
    assert call(running, "ceph_fs", **gone)["changed"]
    assert call(running, "ceph_fs", **gone)["changed"] is False
    assert running.json("osd", "pool", "ls") == [".mgr"]


def test_the_full_ratios_are_set_and_restored(running: Ceph):
    def read() -> list[float]:
        osd_map = running.json("osd", "dump")
        return [round(osd_map[f"{name}_ratio"], 4) for name in wanted]

    wanted = {"nearfull": 0.6, "backfillfull": 0.7, "full": 0.8}
    config = [{"who": "global", "name": f"mon_osd_{name}_ratio", "value": value} for name, value in wanted.items()]
    assert running.site.module("pve1", "ceph_config", check=True, config=config)["changed"]
    assert running.site.module("pve1", "ceph_config", config=config[2:])["failed"], "below the other two"
    assert read() == [0.85, 0.9, 0.95]
    running.site.converge(*extra({**NO_POOLS, "pve_ceph_settings": config}), playbook="ceph.yml")
    assert read() == [0.6, 0.7, 0.8]
    assert running.site.module("pve1", "ceph_config", config=config)["changed"] is False
    gathered = running.site.module("pve1", "ceph_config", state="gathered")["gathered"]
    assert {"who": "global", "name": "mon_osd_full_ratio", "value": "0.800000"} in gathered
    assert not running.site.module("pve1", "ceph_config", config=config, state="deleted")["failed"]
    assert read() == [0.85, 0.9, 0.95]


# -- OSDs


def fill(made: Ceph) -> None:
    made.run(
        "pve1", "ceph osd pool create data 32 32 --autoscale-mode off; ceph osd pool application enable data rados"
    )
    # with a short log, Ceph has to backfill, as in a cluster that has been in use
    for name in LOG_LENGTHS:
        made.run("pve1", f"ceph config set osd {name} 1")
    wait_for(lambda: made.json("status")["pgmap"]["num_pgs"] >= 32, "the new pool", 120)
    made.site.run("pve1", ["python3", "-c", WRITE])
    made.settle()


def remove(made: Ceph, seconds: int) -> subprocess.CompletedProcess[str]:
    """The OSD on the first disk of each host."""
    options = {"config": [{"device": "{{ rack_disks[0] }}"}], "state": "absent", "cleanup": True}
    arguments = json.dumps({**options, "drain_timeout": seconds})
    return subprocess.run(
        ["ansible", "-i", "inventories/rack", "pve", "-m", "baremetal.proxmox.ceph_osd", "-a", arguments],
        cwd=ROOT,
        env={**os.environ, "RACK_NAME": made.site.rack.name},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )


def test_osds_are_destroyed_only_after_their_data_has_moved(running: Ceph):
    """One of each host, at the same time."""
    fill(running)
    before = [row["uuid"] for row in osds(running)]
    running.run("pve1", "ceph osd set nobackfill; ceph osd set norecover")
    paused = remove(running, 40)
    print(paused.stdout)
    assert paused.returncode != 0
    assert [(row["uuid"], row["up"]) for row in osds(running)] == [(one, 1) for one in before]
    assert sum(not row["in"] for row in osds(running)) == 3

    running.run("pve1", "ceph osd unset nobackfill; ceph osd unset norecover")
    finished = remove(running, 900)
    assert finished.returncode == 0, finished.stdout
    assert [(row["up"], row["in"]) for row in osds(running)] == [(1, 1)] * 3
    assert int(running.site.run("pve1", ["python3", "-c", READ])) == OBJECTS


# -- S3


@dataclass
class Gateways:
    """C(variables): the file with those of the gateways; C(certificate): what clients trust."""

    ceph: Ceph
    variables: Path
    certificate: Path

    def converge(self, *arguments: str) -> Run:
        return self.ceph.site.converge("-e", f"@{self.variables}", *arguments, playbook="ceph.yml")

    @property
    def keys(self) -> Mapping[str, str]:
        lines = self.ceph.run("pve3", f"cat {CREDENTIALS}").splitlines()
        return dict(line.split(" = ") for line in lines if " = " in line)

    @property
    def owner(self) -> str:
        """The machine that has the shared address."""
        (machine,) = [one for one in self.ceph.nodes if self.owns(one)]
        return machine

    def owns(self, machine: str) -> bool:
        return f" {ADDRESS}/" in self.ceph.run(machine, "ip -4 address")

    def client(self, *, write: bool, prefix: str = "object", objects: int = S3_OBJECTS) -> subprocess.Popen[str]:
        """A client that tells each object."""
        given = {
            "options": {"endpoint_url": f"https://{ADDRESS}:7480", **self.keys},
            "ca": str(self.certificate),
            "bucket": "backup",
            "prefix": prefix,
            "objects": objects,
            "write": write,
        }
        namespace = self.ceph.site.rack.check_network()
        command = ["nsenter", f"--net={namespace}", sys.executable, str(CLIENT)]
        process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        assert process.stdin
        with process.stdin as stdin:
            json.dump(given, stdin)
        return process

    def transfer(self, **what: Any) -> None:
        process = self.client(**what)
        assert process.stdout
        lines = process.stdout.read().splitlines()
        assert (process.wait(), len(lines)) == (0, what.get("objects", S3_OBJECTS))


@pytest.fixture(name="made", scope="module")
def fixture_made(running: Ceph, tmp_path_factory: pytest.TempPathFactory) -> Gateways:
    """The same run gives the emptied disks new OSDs."""
    folder = tmp_path_factory.mktemp("rgw")
    certificate, key, variables = folder / "s3.pem", folder / "s3.key", folder / "rgw.json"
    selfsigned.make(certificate, key, subject="/CN=s3", address=ADDRESS)
    given = {
        **NO_POOLS,
        "pve_ceph_rgw": ["pve1", "pve2"],
        "pve_ceph_rgw_address": ADDRESS,
        "pve_ceph_rgw_certificate": certificate.read_text(),
        "pve_ceph_rgw_key": key.read_text(),
        "pve_ceph_rgw_users": [{"name": "backup", "quota": "2G", "secret_file": CREDENTIALS}],
        "pve_ceph_rgw_buckets": [{"name": "backup", "owner": "backup"}],
    }
    variables.write_text(json.dumps(given))
    for name in LOG_LENGTHS:
        running.run("pve1", f"ceph config rm osd {name}")
    made = Gateways(running, variables, certificate)
    made.converge()
    assert len(osds(running)) == 6
    running.settle(seconds=300)
    return made


def test_the_fake_agrees_with_radosgw_admin(made: Gateways):
    assert_contracts(made.ceph.site.rack, "rgw")


def test_objects_survive_the_loss_of_a_gateway(made: Gateways):
    """The machine with the shared address is cut off while a client writes."""
    first = made.owner
    writer = made.client(write=True)
    assert writer.stdout
    for _number in range(S3_OBJECTS // 4):
        writer.stdout.readline()
    made.ceph.site.rack.cut(first)
    rest = writer.stdout.read().splitlines()
    assert (writer.wait(), len(rest)) == (0, S3_OBJECTS - S3_OBJECTS // 4)
    made.transfer(write=False)
    made.ceph.site.rack.start(first)
    made.ceph.settle()
    made.transfer(write=False)
    assert made.owner != first


def test_no_secret_is_shown_and_a_second_run_changes_nothing(made: Gateways):
    run = made.converge("-vvv", "--diff")
    assert set(run.changed.values()) == {0}, run.output
    ceph_key = made.ceph.run("pve1", "ceph auth print-key client.rgw.pve1")
    secrets = [made.keys["aws_secret_access_key"], ceph_key, json.loads(made.variables.read_text())["pve_ceph_rgw_key"]]
    journal = made.ceph.run("pve1", "journalctl --output=cat")
    for secret in secrets:
        assert secret.splitlines()[-2:][0] not in run.output + journal


def test_a_gateway_that_stops_loses_the_address(made: Gateways):
    first = made.owner
    made.ceph.run(first, f"systemctl stop ceph-radosgw@rgw.{first}")
    wait_for(lambda: not made.owns(first), "the other gateway", 20)
    made.transfer(write=True, prefix="after", objects=5)


def test_a_gateway_is_removed_and_the_other_follows_the_certificate_of_its_node(made: Gateways):
    """Proxmox VE renews it without a run."""
    own = {"pve_ceph_rgw_certificate": None, "pve_ceph_rgw_key": None}
    made.converge(*extra({"pve_ceph_rgw": ["pve1"], "pve_ceph_rgw_remove": ["pve2"], **own}))
    assert "client.rgw.pve2" not in made.ceph.run("pve1", "ceph auth ls")
    assert not made.ceph.run("pve2", "ls -A /var/lib/ceph/radosgw").split()
    process = "systemctl show --value --property=MainPID ceph-radosgw@rgw.pve1"
    first = made.ceph.run("pve1", process)
    assert first != "0\n"
    made.ceph.run("pve1", "cd /etc/pve/nodes/pve1; cp pve-ssl.key new.key; mv new.key pve-ssl.key")
    wait_for(lambda: made.ceph.run("pve1", process) not in (first, "0\n"), "a restart", 30)
