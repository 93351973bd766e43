"""From the interfaces of the inventory to their module."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.phases import network, server_network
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
