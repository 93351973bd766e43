"""A backup server in a container of the cluster. Its datastore is on tmpfs, because a container of the rack has no NFS."""

from __future__ import annotations

import json

import pytest
import yaml
from pve_rehearsal.rack.rack import Rack
from pve_rehearsal.rack.spec import load_spec
from site_under_test import SPEC, Site

ADDRESS = "10.99.0.120"


@pytest.fixture(scope="module")
def site():
    with Rack.running(load_spec(SPEC, "server-guest-test", nodes=1)) as rack:
        yield Site(rack, skip="ceph")


@pytest.fixture(scope="module")
def inventory(site, tmp_path_factory):
    directory = tmp_path_factory.mktemp("inventory")
    key = (site.rack.directory / "id_ed25519.pub").read_text().strip()
    image = "local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst"
    guest = {"kind": "container", "storage": "guests", "image": image, "ssh_keys": [key], "memory": 512, "disk": "2G"}
    (directory / "hosts.yml").write_text(yaml.safe_dump({"pbs": {"hosts": {"vault": {"ansible_host": ADDRESS}}}}))
    variables = {
        "pve_install_known_hosts": str(site.rack.directory / "known_hosts"),
        "pve_guests": [
            {**guest, "name": "vault", "vmid": 120, "address": ADDRESS},
            {**guest, "name": "wiki", "vmid": 121, "address": "10.99.0.121"},
        ],
        "pve_backup_storages": [{"storage": "pbs", "host": "vault", "datastore": "store1"}],
        "pve_backup_jobs": [{"id": "all", "storage": "pbs", "vmid": [121], "schedule": "daily"}],
        "pbs_server_disks": [],
        "pbs_server_mounts": [
            {"path": "/mnt/datastore/store1", "src": "tmpfs", "fstype": "tmpfs", "opts": "size=1g,mode=755"}
        ],
    }
    (directory / "site.json").write_text(json.dumps(variables))
    return ["-i", str(directory / "hosts.yml"), "-e", f"@{directory}/site.json"]


def test_one_run_of_an_approved_plan_builds_it(site, inventory, tmp_path):
    plan = tmp_path / "plan.json"
    run = site.converge(*inventory, "-e", f"pve_plan_file={plan}", playbook="plan.yml")
    assert "lost with the cluster" in " ".join(run.output.split())
    lines = [(one["host"], one["change"]) for one in json.loads(plan.read_text())]
    assert ("vault", "set up the backup server") in lines
    site.converge(*inventory, "--check")
    site.converge(*inventory, "-e", f"pve_plan_approved={plan}")
    site.run("pve1", ["vzdump", "121", "--storage", "pbs"])
    assert "ct/121" in site.run("pve1", ["pvesm", "list", "pbs"])
    site.run("pve1", ["pct", "exec", "120", "--", "mountpoint", "/mnt/datastore/store1"])


def test_a_second_run_has_nothing_to_do(site, inventory):
    assert "Nothing to do" in site.converge(*inventory, playbook="plan.yml").output
    assert not any(site.converge(*inventory).changed.values())
