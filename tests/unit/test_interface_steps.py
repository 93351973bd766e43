"""From the interfaces of the inventory to their module."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.health.phases import verify
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.network.phases import network
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.pbs.phases import server_network
from test_backup_inventories import host

ABSENT = {"name": "vmbr1", "state": "absent"}


@pytest.mark.parametrize("staying", [[], [{"name": "eno1"}]])
def test_an_absent_interface_reaches_the_module_without_its_options(staying):
    items = [ABSENT | {"bridge_ports": ["eno1"]}, *staying]
    node = host("pve1", {"pve_network_interfaces": items})
    server = host("pbs1", pbs1={"ansible_host": "192.0.2.31", "pbs_server_interfaces": items})
    assert server_network.wanted(server)
    for (call,) in (network.survey(node), server_network.survey(server)):
        assert call.arguments["config"] == [*staying, ABSENT]


UPLINK = {"name": "eno2.100", "addresses": ["198.51.100.2/30"], "gateway": "198.51.100.1", "vrf": "vrf_office"}
ZONE = {"zone": "office", "type": "evpn", "controller": "evpn", "vrf_vxlan": 100}


@pytest.mark.parametrize(
    ("variables", "awaited"),
    [
        ({"pve_sdn_zones": [ZONE]}, ["vrf_office"]),
        ({"pve_sdn_zones": [ZONE | {"nodes": ["pve2", "pve1"]}]}, ["vrf_office"]),
        ({"pve_sdn_zones": [{"zone": "office", "type": "simple"}]}, ["vrf_office"]),
        ({"__pve_recover_situation": {"rejoining": ["pve1"]}}, ["vrf_office"]),
        ({"pve_sdn_zones": [ZONE | {"zone": "ofice"}]}, []),
        ({"pve_sdn_zones": [ZONE | {"nodes": ["pve2", "pve11"]}]}, []),
        ({"pve_sdn_zones": [ZONE | {"nodes": "pve2,pve11"}]}, []),
        ({"pve_sdn_zones": [ZONE | {"state": "absent"}]}, []),
        ({"pve_sdn_zones": [{"zone": "office", "type": "vlan", "bridge": "vmbr0"}]}, []),
    ],
)
def test_only_a_vrf_that_sdn_may_bring_is_awaited(variables, awaited):
    (call,) = network.survey(host("pve1", {"pve_network_interfaces": [UPLINK], "pve_host_name": "pve1", **variables}))
    assert call.arguments["awaited_vrfs"] == awaited


@pytest.mark.parametrize("held", [{}, {"eno2.100": "vrf_office"}])
def test_a_held_interface_is_not_pinged_and_fails_the_end_of_the_run(held):
    seen = {"node": {"addresses": [], "cluster": {"member": False}}}
    given = {"pve_network_confirm_pings": [{"address": "198.51.100.1", "interface": "eno2.100"}]}
    node = host(
        "pve1", given | {"pve_network_interfaces": [UPLINK], "__pve_network_plan": {"held": held}, "__pve_read": seen}
    )
    assert ("198.51.100.1" in [one["address"] for one in network.pings(node)]) == (not held)
    for step in (network.complete, verify.result):
        assert any("pve1: pve_network_interfaces: this run is not complete" in one for one in step(node)) == bool(held)
