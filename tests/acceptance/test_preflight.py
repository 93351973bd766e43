"""Preflight on containers: every fault is found, and nothing is invented."""

from __future__ import annotations

import json
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from preflight_under_test import SMALL, Preflight, networks
from pve_rehearsal.rack import processes
from pve_rehearsal.rack.rack import Rack
from pve_rehearsal.rack.spec import parse_spec
from site_under_test import Site, site

pytestmark = pytest.mark.usefixtures("impatient_ssh")

CONTAINERS = {"kvm_usable": "containers", "cpu_virtualization": "containers"}


@pytest.fixture(name="mixed")
def fixture_mixed(tmp_path: Path) -> Iterator[Preflight]:
    """Three containers of which two show vmx. They are gone before the rack of the other tests comes up."""
    nodes = [{"name": f"pve{number}", "cpu_flags": ["-vmx" if number == 2 else "vmx", "-svm"]} for number in (1, 2, 3)]
    spec = parse_spec({"name": "mixed", "nodes": nodes, "defaults": {"disks": [{"size": "1G"}]}}, "test_preflight.py")
    with Rack.running(spec) as rack:
        yield Preflight(Site(rack), tmp_path)


def test_machines_that_differ(mixed: Preflight) -> None:
    """Containers have the host's clock, so here date says 5 s more; on metal it is the clock itself."""
    machines = mixed.machines
    variables = {
        "pve_networks": networks(),
        "pve_ceph_osds": [{"device": "{{ rack_disks[0] }}"}],
        "pve_preflight_requirements": SMALL,
        "pve_preflight_overrides": {"kvm_usable": "containers"},
    }
    assert mixed.found(**variables) == {("fail", "pve2", "cpu_virtualization")}
    identity = machines.run("pve1", ["cat", "/etc/machine-id"])
    wrong = "#!/bin/sh\nexec /usr/bin/date -d '+5 seconds' \"$@\"\n"
    for node, path, content in (("pve3", "/etc/machine-id", identity), ("pve2", "/usr/local/bin/date", wrong)):
        machines.run(node, ["python3", "-c", f"open({path!r}, 'w').write({content!r})"])
    machines.run("pve2", ["chmod", "755", "/usr/local/bin/date"])
    machines.run("pve3", ["mkfs.ext4", "-q", "/dev/sdb"])
    # the switch's port of pve3's third NIC takes less than the machines do
    namespace = f"--net={machines.rack.check_network()}"
    subprocess.run(["nsenter", namespace, "ip", "link", "set", "p2-2", "mtu", "1400"], check=True)
    assert mixed.found(**variables) == {
        ("fail", "pve2", "cpu_virtualization"),
        ("fail", "pve2", "clock_offset"),
        ("fail", "pve1", "machine_id_unique"),
        ("fail", "pve3", "machine_id_unique"),
        ("fail", "pve3", "osd_device_empty"),
        ("fail", "pve3", "network_mtu"),
    }


@pytest.fixture(name="containers", scope="module")
def fixture_containers(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Preflight]:
    with site("preflight") as machines:
        yield Preflight(machines, tmp_path_factory.mktemp("preflight"))


def test_nothing_is_invented_on_fresh_machines(containers: Preflight) -> None:
    declared = networks(storage={"purposes": ["storage"]})
    for arguments in ((), ("--check", "--diff")):
        assert containers.found(*arguments, pve_networks=declared, pve_preflight_overrides=CONTAINERS) == set()


def test_a_disk_that_is_used_and_one_that_is_not_there(containers: Preflight) -> None:
    machines = containers.machines
    variables = {
        "pve_ceph_osds": [{"device": "{{ rack_disks[0] }}"}],
        "pve_preflight_overrides": CONTAINERS,
        "pve_preflight_requirements": SMALL,
    }
    assert containers.found(**variables) == set()
    machines.run("pve2", ["mkfs.ext4", "-q", "/dev/sdb"])
    assert containers.found(**variables) == {("fail", "pve2", "osd_device_empty")}
    machines.run("pve2", ["wipefs", "-aq", "/dev/sdb"])
    held = (
        "import os, time; f = os.open('/dev/sdb', os.O_RDONLY | os.O_EXCL); print('held', flush=True); time.sleep(3600)"
    )
    machines.run("pve3", ["systemd-run", "--unit=holder", "--collect", "python3", "-c", held])
    journal = ["journalctl", "--unit=holder", "--output=cat"]
    processes.wait_until(lambda: "held" in machines.run("pve3", journal).splitlines(), 30, "the disk is held")
    assert containers.found(**variables) == {("fail", "pve3", "osd_device_empty")}
    machines.run("pve3", ["systemctl", "stop", "holder"])
    variables["pve_ceph_osds"] = [{"device": "/dev/disk/by-id/ata-nowhere"}]
    assert containers.found(**variables) == {("fail", host, "osd_device_exists") for host in machines.nodes}


def test_copies_of_one_installation(containers: Preflight) -> None:
    machines = containers.machines
    keys = machines.run("pve1", ["cat", "/etc/ssh/ssh_host_ed25519_key.pub"])
    saved = machines.run("pve3", ["cat", "/etc/ssh/ssh_host_ed25519_key.pub"])
    identity, own = (machines.run(node, ["cat", "/etc/machine-id"]).strip() for node in ("pve1", "pve3"))

    def write(path: str, content: str) -> None:
        machines.run("pve3", ["python3", "-c", f"open({path!r}, 'w').write({content!r})"])

    write("/etc/machine-id", identity)
    write("/etc/ssh/ssh_host_ed25519_key.pub", keys)
    machines.run("pve3", ["ip", "address", "add", "10.98.0.11/32", "dev", "lo"])
    found = containers.found(pve_preflight_overrides=CONTAINERS)
    write("/etc/machine-id", own)
    write("/etc/ssh/ssh_host_ed25519_key.pub", saved)
    machines.run("pve3", ["ip", "address", "del", "10.98.0.11/32", "dev", "lo"])
    names = ("machine_id_unique", "host_keys_unique", "address_unique")
    assert found == {("fail", host, name) for host in ("pve1", "pve3") for name in names}
    assert containers.found(pve_preflight_overrides=CONTAINERS) == set()


def test_a_name_that_is_another_machine(containers: Preflight) -> None:
    machines = containers.machines
    hosts = machines.run("pve1", ["cat", "/etc/hosts"])

    def write(content: str) -> None:
        machines.run("pve1", ["python3", "-c", f"open('/etc/hosts', 'w').write({content!r})"])

    write(hosts + "10.99.0.13 pve2\n10.99.0.12 pve3\n")
    found = containers.found(pve_networks=networks(), pve_preflight_overrides=CONTAINERS)
    write(hosts)
    assert found == {("fail", "pve1", "name_forward"), ("fail", "pve1", "name_reverse")}


def test_a_machine_that_does_not_answer_is_a_finding(containers: Preflight) -> None:
    machines = containers.machines
    machines.rack.cut("pve3")
    found = containers.found(pve_networks=networks(), pve_preflight_overrides=CONTAINERS)
    machines.rack.start("pve3")
    assert found == {("fail", "pve3", "reachable")}


def test_a_wrong_word_of_the_inventory_is_an_error(containers: Preflight) -> None:
    variables = {"pve_preflight_overrides": {**CONTAINERS, "memori": "x", "clock_offset": ""}}
    run = containers.machines.play("-e", json.dumps(variables), playbook="preflight.yml")
    run.assert_refused("pve_preflight_overrides.memori", "pve_preflight_overrides.clock_offset")
    assert {one.role for one in run.failures} == {"pve_validate"}
