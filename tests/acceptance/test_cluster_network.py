"""Network and link changes on a running cluster with real corosync. Each test starts where the one before ended."""

from __future__ import annotations

import re

import builds
import pytest
from cluster_under_test import extra, quorum_log, rollback
from pve_rehearsal.rack import processes
from pve_rehearsal.rack.rack import Rack
from site_under_test import Site

BUILD = builds.CLUSTER
CLUSTER, MANAGEMENT = "{{ rack_networks.cluster }}", "{{ rack_networks.management }}"
RENUMBERED = "{{ rack_networks.cluster | replace('10.98.', '10.96.') }}"
NIC = "{{ rack_interfaces.cluster }}"
# The validation wants each address in a declared network
NETWORKS = {
    "management": {"cidr": "10.99.0.0/24", "gateway": "10.99.0.1", "purposes": ["management"]},
    "cluster": {"cidr": "10.98.0.0/24"},
    "renumbered": {"cidr": "10.96.0.0/24"},
    "storage": {"cidr": "10.97.0.0/24", "purposes": ["storage", "ceph_public", "ceph_cluster"]},
}


def links(*addresses: str) -> dict:
    items = [{"number": number, "address": one} for number, one in enumerate(addresses)]
    return {"pve_cluster_links": items, "pve_networks": NETWORKS}


def nic(*addresses: str, **options) -> dict:
    item = {"name": NIC, "type": "eth", "addresses": [f"{one}/24" for one in addresses], **options}
    return {"pve_network_interfaces": [item], "pve_networks": NETWORKS}


@pytest.fixture(scope="module", name="site")
def fixture_site(rack: Rack) -> Site:
    site = Site(rack, skip="ceph")
    site.converge(*extra(links(CLUSTER)), playbook="cluster.yml")
    assert_links(site, "10.98")
    return site


def read(site: Site, path: str) -> list[str]:
    return [site.run(node, ["cat", path]) for node in site.nodes]


def assert_links(site: Site, *networks: str) -> None:
    for node in site.nodes:
        status = site.run(node, ["corosync-cfgtool", "-s"])
        found = re.findall(r"LINK ID (\d).*\n\s*addr\s*= (\d+\.\d+)", status)
        assert found == [(str(number), one) for number, one in enumerate(networks)]
        assert status.count("\tconnected") == 2 * len(networks)


def test_cutting_the_only_link_rolls_back(site: Site):
    unplugged = {"name": "vmbr9", "type": "bridge", "bridge_ports": [], "addresses": [f"{CLUSTER}/24"]}
    variables = {"pve_network_interfaces": [{"name": NIC, "type": "eth"}, unplugged], "pve_network_confirm_timeout": 30}
    before = read(site, "/etc/network/interfaces")
    with quorum_log(site) as log:
        run = site.play(*extra(variables), playbook="network.yml")
    reason = rollback(run, "pve1")
    assert "corosync" in reason and "pve2" in reason, reason
    assert read(site, "/etc/network/interfaces") == before
    log.assert_quorate("pve2", "pve3", members=2)
    assert not all(one.quorate for one in log.samples["pve1"])
    assert_links(site, "10.98")


def test_member_without_quorum_is_only_changed_on_request(site: Site):
    def alone() -> bool:
        return '"quorate":0' in site.run("pve1", ["cat", "/etc/pve/.members"]).replace(" ", "")

    device = site.run("pve1", ["ip", "-brief", "address", "show", "to", "10.98.0.11"]).partition("@")[0]
    site.run("pve1", ["ip", "address", "flush", "dev", device])
    processes.wait_until(alone, 60, "pve1 has lost quorum", "see pvecm status")
    repair = (*extra({**nic(CLUSTER, mtu=1500), "pve_ceph_health_timeout": 5}), "--limit", "pve1")
    before = read(site, "/etc/network/interfaces")
    site.play(*repair, playbook="network.yml").assert_refused("pve1", "pve_network_wait_for_cluster")
    assert alone() and read(site, "/etc/network/interfaces") == before
    site.converge(*repair, "-e", "pve_network_wait_for_cluster=false", playbook="network.yml")
    processes.wait_until(lambda: not alone(), 60, "pve1 has quorum", "see pvecm status")


def test_removing_the_address_of_a_link_is_refused(site: Site):
    run = site.play(*extra(nic(RENUMBERED)), playbook="network.yml")
    run.assert_refused("10.98.0.11", "pve_cluster_links")
    assert {one.role for one in run.failures} == {"pve_network"}
    assert set(run.changed.values()) == {0}
    assert_links(site, "10.98")


@pytest.mark.parametrize("mtu", [9000, 1500])
def test_mtu_changes(site: Site, mtu):
    def adopted() -> bool:
        sizes = [re.findall(r"mtu: (\d+)", site.run(node, ["corosync-cfgtool", "-n"])) for node in site.nodes]
        return all(found and all(mtu - 200 < int(size) < mtu for size in found) for found in sizes)

    # ifupdown2 sets the MTU through /sys, which is read-only in a container
    variables = nic(CLUSTER, mtu=mtu, post_up=[f"ip link set dev {NIC} mtu {mtu}"])
    with quorum_log(site) as log:
        run = site.converge(*extra(variables), playbook="network.yml")
        assert re.findall(r"^changed: \[(\w+)", run.output, re.MULTILINE) == site.nodes
        processes.wait_until(adopted, 180, f"corosync uses MTU {mtu}", "see corosync-cfgtool -n", interval=1)
        site.run("pve1", ["sh", "-ec", "head -c 100000 /dev/urandom > /etc/pve/large; rm /etc/pve/large"])
    log.assert_quorate(*site.nodes, members=3)


def test_second_link_is_added_and_the_first_renumbered(site: Site):
    with quorum_log(site) as log:
        site.converge(*extra(links(CLUSTER, MANAGEMENT)), playbook="cluster.yml")
        assert_links(site, "10.98", "10.99")
        site.converge(*extra(nic(CLUSTER, RENUMBERED)), playbook="network.yml")
        site.converge(*extra(links(RENUMBERED, MANAGEMENT)), playbook="cluster.yml")
        site.converge(*extra(nic(RENUMBERED)), playbook="network.yml")
    log.assert_quorate(*site.nodes, members=3)
    assert_links(site, "10.96", "10.99")


def test_same_links_and_the_default_change_nothing(site: Site):
    for variables in (links(RENUMBERED, MANAGEMENT), links()):
        assert set(site.converge(*extra(variables), playbook="cluster.yml").changed.values()) == {0}


def test_link_is_removed(site: Site):
    with quorum_log(site) as log:
        site.converge(*extra(links(RENUMBERED)), playbook="cluster.yml")
    log.assert_quorate(*site.nodes, members=3)
    assert_links(site, "10.96")


def test_playbook_of_sdn_brings_a_vnet_to_all_nodes(site: Site):
    lists = {"pve_sdn_zones": [{"zone": "lan", "type": "simple"}], "pve_sdn_vnets": [{"vnet": "office", "zone": "lan"}]}
    site.converge(*extra(lists), playbook="sdn.yml")
    assert all("iface office" in text for text in read(site, "/etc/network/interfaces.d/sdn"))


def test_playbook_of_the_firewall_writes_a_group(site: Site):
    groups = [{"group": "ssh", "rules": [{"type": "in", "action": "ACCEPT", "macro": "SSH"}]}]
    site.converge(*extra({"pve_firewall_groups": groups}), playbook="firewall.yml")
    assert all("[group ssh]" in text for text in read(site, "/etc/pve/firewall/cluster.fw"))
