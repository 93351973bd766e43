"""site.yml on nodes as the ISO leaves them. The tests build on each other."""

from __future__ import annotations

import json
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest
from installers import OLD_LIBRARY, proxmox_iso, shell
from site_under_test import ROOT, Rack, Site, load_spec

NODES = ["pve1", "pve2", "pve3"]
CEPH = json.dumps(
    {
        "pve_ceph_mons": NODES,
        "pve_ceph_repository_url": "{{ rack_repository_url }}/debian/ceph-squid",
        "pve_ceph_osds": [{"device": "{{ rack_disks[0] }}"}],
        "pve_ceph_pools": [{"name": "plain"}],
        "pve_ceph_settings": [
            {"who": "osd", "name": "osd_memory_target", "value": "1G"},
            {"who": "global", "name": "mon_warn_on_slow_ping_time", "value": 10000},
        ],
        "pve_storage_definitions": [{"storage": "plain", "type": "rbd", "pool": "plain", "content": ["images"]}],
    }
)


@pytest.fixture(scope="module", name="site")
def fixture_site() -> Iterator[Site]:
    with Rack.running(load_spec(ROOT / "tests/rack/specs/iso.yml", "first-run")) as rack:
        site = Site(rack)
        with ThreadPoolExecutor() as pool:
            list(pool.map(lambda node: proxmox_iso(site, node), NODES))
        yield site


def library(site: Site, node: str) -> str:
    return site.run(node, ["dpkg-query", "--show", "--showformat", "${Version}", "libpve-storage-perl"])


def storage_is_active(site: Site, node: str, name: str) -> bool:
    rows = json.loads(shell(site, node, f"pvesh get /nodes/{node}/storage --output-format json"))
    return any(row["active"] for row in rows if row["storage"] == name)


def test_check_mode_announces_the_upgrade(site: Site) -> None:
    """It is all that Ceph adds to the phase host."""
    without = site.converge("--check", playbook="host.yml")
    run = site.converge("-e", CEPH, "--check", playbook="host.yml")
    assert [node for node in NODES if run.changed[node] > without.changed[node]] == NODES, run.output
    assert {library(site, node) for node in NODES} == {"9.1.5"}


def test_package_lists_are_downloaded_without_a_subscription(site: Site) -> None:
    refused = site.module("pve2", "packages", update=True)
    assert refused["failed"], refused
    assert "enterprise.proxmox.com" in refused["msg"]
    result = site.module("pve2", "packages", update=True, subscribed=False)
    assert not result["failed"], result


def test_node_with_guests_is_neither_upgraded_nor_given_ceph(site: Site) -> None:
    guest = "/etc/pve/nodes/pve3/qemu-server/100.conf"
    shell(site, "pve3", f"echo 'name: erp' > {guest}")
    site.converge("-e", CEPH, "--limit", "pve3", playbook="host.yml")
    result = site.module("pve3", "packages", name=["ceph"], ceph=True)
    shell(site, "pve3", f"rm {guest}")
    assert library(site, "pve3") == "9.1.5"
    assert result["failed"], result
    assert "libpve-storage-perl 9.1.5" in result["msg"]
    assert site.rack.read("pve3", "/var/lib/dpkg/info/ceph-base.list") is None


def test_first_run_ends_healthy(site: Site) -> None:
    run = site.play("-e", CEPH, timeout=2400)
    assert run.code == 0, run.output
    assert shell(site, "pve1", "ceph health").strip() == "HEALTH_OK"
    pool = json.loads(shell(site, "pve1", "ceph osd pool get plain all --format json"))
    assert [pool[key] for key in ("size", "min_size", "pg_num", "pg_autoscale_mode")] == [3, 2, 32, "on"]
    assert all(storage_is_active(site, node, name) for node in NODES for name in ("plain", "pbs"))
    site.run("pbs1", ["mountpoint", "/mnt/datastore/store1"])


def test_second_run_changes_nothing(site: Site) -> None:
    writes = [site.writes(node) for node in NODES]
    # with tags, the phases run although nothing differs
    for tags in ((), ("--tags", "host,ceph,backup_server")):
        run = site.converge("-e", CEPH, *tags)
        assert set(run.changed.values()) == {0}, run.output
    assert [site.writes(node) for node in NODES] == writes


def test_storage_library_of_the_iso_cannot_use_the_pool(site: Site) -> None:
    assert storage_is_active(site, "pve3", "plain")
    shell(site, "pve3", OLD_LIBRARY)
    assert not storage_is_active(site, "pve3", "plain")
