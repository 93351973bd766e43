"""S3 on three nodes with Ceph: two object gateways share an address, one fails, and no object is lost."""

from __future__ import annotations

import json
import subprocess
import sys
from collections.abc import Mapping
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import builds
import pytest
import selfsigned
from ceph_under_test import Ceph, wait_for
from contracts_on_rack import assert_contracts
from site_under_test import Rack, Run, Site

BUILD = builds.CLUSTER
NODES = ["pve1", "pve2", "pve3"]
OTHER = "s3"
"""A machine outside of the cluster."""
ADDRESS = "10.99.0.100"
CREDENTIALS = "/etc/pve/priv/s3-backup"
CLIENT = Path(__file__).with_name("s3_client.py")
OBJECTS = 200


@dataclass
class Gateways:
    """C(variables): the file with those of the gateways; C(certificate): what clients trust."""

    ceph: Ceph
    variables: Path
    certificate: Path

    def converge(self, *arguments: str, **changed: Any) -> Run:
        more = ("-e", json.dumps(changed)) if changed else ()
        return self.ceph.site.converge("-e", f"@{self.variables}", *more, *arguments, playbook="ceph.yml")

    @property
    def keys(self) -> Mapping[str, str]:
        lines = self.ceph.run("pve3", f"cat {CREDENTIALS}").splitlines()
        return dict(line.split(" = ") for line in lines if " = " in line)

    @property
    def owner(self) -> str:
        """The machine that has the shared address."""
        (machine,) = [one for one in (*NODES, OTHER) if self.owns(one)]
        return machine

    def owns(self, machine: str) -> bool:
        return f" {ADDRESS}/" in self.ceph.run(machine, "ip -4 address")

    def client(self, *, write: bool, prefix: str = "object", objects: int = OBJECTS) -> subprocess.Popen[str]:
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
        assert (process.wait(), len(lines)) == (0, what.get("objects", OBJECTS))


@pytest.fixture(name="made", scope="module")
def fixture_made(rack: Rack, tmp_path_factory: pytest.TempPathFactory) -> Gateways:
    folder = tmp_path_factory.mktemp("rgw")
    certificate, key, variables = folder / "s3.pem", folder / "s3.key", folder / "rgw.json"
    selfsigned.make(certificate, key, subject="/CN=s3", address=ADDRESS)
    given = {
        # nothing else is needed
        **{"pve_ceph_pools": [], "pve_ceph_filesystems": [], "pve_ceph_mds": []},
        "pve_ceph_rgw": ["pve1", "pve2"],
        "pve_ceph_rgw_address": ADDRESS,
        "pve_ceph_rgw_certificate": certificate.read_text(),
        "pve_ceph_rgw_key": key.read_text(),
        "pve_ceph_rgw_users": [{"name": "backup", "quota": "2G", "secret_file": CREDENTIALS}],
        "pve_ceph_rgw_buckets": [{"name": "backup", "owner": "backup"}],
    }
    variables.write_text(json.dumps(given))
    Rack.bring_up(replace(rack.spec, nodes=[*rack.spec.nodes, builds.spec("s3").node(OTHER)]))
    site = Site(rack)
    site.nodes = NODES
    made = Gateways(Ceph(site), variables, certificate)
    made.converge()
    return made


def test_the_fake_agrees_with_radosgw_admin(made: Gateways):
    assert_contracts(made.ceph.site.rack, "rgw")


def test_objects_survive_the_loss_of_a_gateway(made: Gateways):
    """The machine with the shared address is cut off while a client writes."""
    first = made.owner
    writer = made.client(write=True)
    assert writer.stdout
    for _number in range(OBJECTS // 4):
        writer.stdout.readline()
    made.ceph.site.rack.cut(first)
    rest = writer.stdout.read().splitlines()
    assert (writer.wait(), len(rest)) == (0, OBJECTS - OBJECTS // 4)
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
    run = made.converge()
    assert sum(run.changed.values()) == 1, run.output
    made.transfer(write=False, prefix="after", objects=5)


def test_another_machine_takes_the_place_of_a_node(made: Gateways):
    changed = {"pve_ceph_rgw": ["pve1", OTHER], "pve_ceph_rgw_remove": ["pve2"]}
    made.converge(**changed)
    assert "client.rgw.pve2" not in made.ceph.run("pve1", "ceph auth ls")
    assert not made.ceph.run("pve2", "ls -A /var/lib/ceph/radosgw").split()
    made.ceph.run("pve1", "systemctl stop ceph-radosgw@rgw.pve1")
    wait_for(lambda: made.owns(OTHER), "the gateway outside of the cluster", 20)
    made.transfer(write=False)
    made.converge(**changed)
    assert set(made.converge(**changed).changed.values()) == {0}


def test_a_renewed_certificate_of_the_node(made: Gateways):
    """Proxmox VE writes it without a run."""
    made.converge(pve_ceph_rgw=["pve1"], pve_ceph_rgw_certificate=None, pve_ceph_rgw_key=None)
    process = "systemctl show --value --property=MainPID ceph-radosgw@rgw.pve1"
    first = made.ceph.run("pve1", process)
    made.ceph.run("pve1", "cd /etc/pve/nodes/pve1; cp pve-ssl.key new.key; mv new.key pve-ssl.key")
    wait_for(lambda: made.ceph.run("pve1", process) not in (first, "0\n"), "a restart", 30)
