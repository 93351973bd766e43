"""Preflight on containers: every fault is found, and nothing is invented."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from preflight_under_test import SMALL, Preflight, networks
from pve_rehearsal.rack import processes
from site_under_test import site

pytestmark = pytest.mark.usefixtures("impatient_ssh")

CONTAINERS = {"kvm_usable": "containers", "cpu_virtualization": "containers"}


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
