# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(node_network)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ...definitions.operation import Operation, Result
from ..change import converge
from ..options import NetworkOptions


class NodeNetwork(Operation):
    module = "node_network"
    options = NetworkOptions
    planned = True

    def converge(self, module: AnsibleModule) -> Result:
        return converge(module)

    documentation = """
short_description: Configure node networking with automatic rollback
description:
  - Manages C(/etc/network/interfaces) in the format of Proxmox VE, and applies changes with C(ifreload).
  - Changes have to be confirmed with M(baremetal.proxmox.node_network_confirm). Otherwise, the node restores the previous
    configuration after O(confirm_timeout) seconds, even if the controller is unreachable.
  - The file is only replaced with the confirmation. A reboot or power failure before that also restores the previous
    configuration.
  - The module returns shortly before the network changes, because its connection may break.
  - The module refuses to remove an address that corosync or Ceph uses.
  - It refuses to take the uplink or a VLAN from a running guest because an option is omitted. If you ask for such a change, for
    example with an empty O(config[].bridge_ports), it names the guests in a warning.
  - If an earlier run left an unconfirmed change, the module waits for its rollback.
  - The role C(baremetal.proxmox.pve_network) runs these steps in the right order.
extends_documentation_fragment:
  - baremetal.proxmox.node
seealso:
  - module: baremetal.proxmox.node_network_confirm
"""
    examples = """
- name: Configure a bond with a VLAN-aware bridge and a storage network
  baremetal.proxmox.node_network:
    config:
      - name: bond0
        slaves: [eno1, eno2]
        bond_mode: 802.3ad
        bond_lacp_rate: fast
        bond_xmit_hash_policy: layer3+4
        mtu: 9000
      - name: vmbr0
        bridge_ports: [bond0]
        bridge_vlan_aware: true
        mtu: 9000
      - name: vmbr0.10
        addresses: [192.0.2.11/24, "2001:db8::11/64"]
        gateway: 192.0.2.1
        mtu: 1500
      - name: vmbr0.40
        addresses: [198.51.100.11/24]
        mtu: 9000
  register: network

- name: Confirm the change if the gateway and the other node are reachable
  baremetal.proxmox.node_network_confirm:
    transaction: "{{ network.transaction }}"
    pings:
      - {address: 192.0.2.1, interface: vmbr0.10, what: the gateway}
      - {address: 198.51.100.12, interface: vmbr0.40, mtu: 9000, what: pve2}
  when: network.transaction is defined

- name: Configure Open vSwitch with an LACP bond and a management address in VLAN 10
  baremetal.proxmox.node_network:
    config:
      - {name: bond0, type: OVSBond, ovs_bonds: [eno1, eno2], ovs_bridge: vmbr0, bond_mode: lacp-balance-tcp}
      - {name: vmbr0, type: OVSBridge, ovs_ports: [bond0, mgmt]}
      - {name: mgmt, type: OVSIntPort, ovs_bridge: vmbr0, ovs_tag: 10, addresses: [192.0.2.11/24], gateway: 192.0.2.1}

- name: Configure DHCP, IPv6 router advertisements, a static route, NAT for guests, and a pinned NIC name
  baremetal.proxmox.node_network:
    config:
      - {name: nic0, match: {mac: '52:54:00:12:34:56'}, pin: true}
      - {name: vmbr0, bridge_ports: [nic0], method: dhcp, method6: auto}
      - name: eno2
        addresses: [198.51.100.11/24]
        routes: [{to: 203.0.113.0/24, via: 198.51.100.1, metric: 100}]
      - name: vmbr1
        bridge_ports: []
        addresses: [10.10.10.1/24]
        post_up:
          - iptables -t nat -A POSTROUTING -s 10.10.10.0/24 -o vmbr0 -j MASQUERADE
          # for guests that have a firewall
          - iptables -t raw -I PREROUTING -i fwbr+ -j CT --zone 1
        post_down:
          - iptables -t nat -D POSTROUTING -s 10.10.10.0/24 -o vmbr0 -j MASQUERADE
          - iptables -t raw -D PREROUTING -i fwbr+ -j CT --zone 1

- name: Get the current configuration as variables
  baremetal.proxmox.node_network:
    state: gathered
  register: network
"""
    returns = """
gathered:
  description: The current interfaces as O(config).
  returned: if O(state=gathered)
  type: list
  elements: dict
kept:
  description: Lines without a matching option in O(config), by interface.
  returned: if O(state=gathered)
  type: dict
transaction:
  description: C(id) and C(timeout) of the change for M(baremetal.proxmox.node_network_confirm).
  returned: if the network changes
  type: dict
renames:
  description: Renamed NICs, with the old name by new name.
  returned: unless O(state=gathered)
  type: dict
removed_addresses:
  description: The addresses that the change takes from the machine.
  returned: unless O(state=gathered)
  type: list
  elements: str
  version_added: 0.8.0
held:
  description: The interfaces that wait for one of O(awaited_vrfs), each with that VRF.
  returned: unless O(state=gathered)
  type: dict
  version_added: 0.8.0
mtus:
  description: The MTU of each address of the machine before the change.
  returned: unless O(state=gathered)
  type: dict
due:
  description: Whether the network changes. Unlike C(changed), the task cannot override it.
  returned: unless O(state=gathered)
  type: bool
missing_packages:
  description: Required Debian packages that are not installed. Without check mode, the module fails if there are any.
  returned: unless O(state=gathered)
  type: list
  elements: str
findings:
  description: All reasons why the change is not possible.
  returned: on failure
  type: list
  elements: str
"""
