# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(node_network)."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ..core.operation import Operation, Result
from ..network.change import ARGUMENTS, converge


class NodeNetwork(Operation):
    module = "node_network"
    arguments = ARGUMENTS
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
options:
  config:
    description:
      - The interfaces, with the parameters of Proxmox's API and C(_) instead of C(-).
      - With O(state=merged), listed interfaces get exactly these options. Lines without a matching option are kept, as are
        comments if O(config[].comments) is not set. Other interfaces are not changed.
      - With O(state=overridden), interfaces that are not listed are removed. NICs stay without configuration, and the loopback
        interface and C(source) lines are kept.
    suboptions:
      name:
        description: Name of the interface, at most 15 characters.
      state:
        description: >-
          V(absent) removes the interface, or the configuration of a NIC, and ignores the other options. It is refused while
          another interface needs this one. The default is V(present).
        version_added: 0.7.0
      type:
        description: Type of the interface. By default, the type is derived from the name and the options, as in Proxmox VE.
      autostart:
        description: Whether to start the interface at boot.
      method:
        description: >-
          IPv4 configuration method. The default is V(static) if the interface has an address, and V(manual) otherwise.
      method6:
        description: >-
          IPv6 configuration method. The default is V(static) if the interface has an address, and V(manual) otherwise.
      addresses:
        description:
          - IPv4 and IPv6 addresses with their prefix length.
          - >-
            Proxmox VE supports one address of each family per interface. Additional addresses are written as aliases
            (C(vmbr0:1)).
      gateway:
        description: IPv4 default gateway.
      gateway6:
        description: IPv6 default gateway.
      vrf:
        description:
          - VRF of the interface, such as that of an SDN zone. Its gateways and routes are then in that VRF.
          - With O(state=merged), the present one is kept if you omit this option. An empty string removes it.
        version_added: 0.8.0
      ip_forward:
        description:
          - Forward the IPv4 packets that arrive here, as on the uplink of an SDN zone with its own VRF.
          - With O(state=merged), the present setting is kept if you omit this option.
        version_added: 0.8.0
      mtu:
        description: >-
          MTU, from 1280 to 65520. By default, a VLAN uses the MTU of its parent device, and a bond member uses the MTU of the
          bond. All other interfaces, including bridges, use 1500.
      comments:
        description: Comment lines, without C(${) and C(<%), which ifupdown2 may run as a template.
      slaves:
        description: NICs of a bond.
      bond_mode:
        description:
          - Mode of a bond, one of V(balance-rr) (default), V(active-backup), V(balance-xor), V(broadcast), V(802.3ad) (LACP),
            V(balance-tlb) and V(balance-alb).
          - Mode of an OVSBond, one of V(active-backup) (default), V(balance-slb), V(lacp-balance-slb) and V(lacp-balance-tcp).
      bond_miimon:
        description: >-
          Link monitoring interval in milliseconds. The default is 100. If an existing bond has no link monitoring, monitoring
          is only enabled if you set this option.
      bond_lacp_rate:
        description: Rate of LACP packets for V(802.3ad). The default is V(slow).
      bond_xmit_hash_policy:
        description: >-
          Transmit hash policy for V(802.3ad) and V(balance-xor), one of V(layer2) (default), V(layer2+3), V(layer3+4),
          V(encap2+3), V(encap3+4) and V(vlan+srcmac).
      bond_primary:
        description: Preferred NIC for V(active-backup).
      bridge_ports:
        description: Ports of a bridge.
      bridge_vlan_aware:
        description: Whether the bridge is VLAN-aware.
      bridge_vids:
        description:
          - VLAN tags and ranges that a VLAN-aware bridge forwards. The default is C(2-4094).
          - >-
            An existing VLAN-aware bridge that lacks this setting forwards no VLANs. The default is not applied to such a
            bridge, so set the option explicitly.
      bridge_stp:
        description: Whether to enable the spanning tree protocol. The default is V(false).
      bridge_fd:
        description: Forwarding delay in seconds. The default is 0 without O(config[].bridge_stp).
      hwaddress:
        description:
          - >-
            MAC address of a bridge, for providers and switches that only accept the MAC address of a specific NIC. By
            default, a bridge uses the MAC address of one of its ports.
          - With O(state=merged), an existing C(hwaddress) is kept if you omit this option.
      vlan_raw_device:
        description: Parent device of a VLAN. Required unless the interface name starts with the name of that device.
      vlan_id:
        description: VLAN tag, from 1 to 4094. Required unless the interface name ends with the tag.
      ovs_ports:
        description: Ports of an OVSBridge.
      ovs_bonds:
        description: NICs of an OVSBond.
      ovs_bridge:
        description: OVSBridge of a port.
      ovs_tag:
        description: VLAN tag of a port, from 1 to 4094.
      ovs_options:
        description: Additional options for Open vSwitch.
      routes:
        description: Static routes.
        suboptions:
          to:
            description: Destination network.
          via:
            description: Address of the router.
          metric:
            description: Metric of the route.
      pre_up:
        description: Commands to run before the interface is brought up.
      post_up:
        description: Commands to run after the interface is brought up.
      pre_down:
        description: Commands to run before the interface is taken down.
      post_down:
        description: Commands to run after the interface is taken down.
      match:
        description:
          - Selects the NIC by its permanent MAC address or PCI address.
          - Without O(config[].pin), the current name of the NIC replaces O(config[].name) in all interfaces.
        suboptions:
          mac:
            description: Permanent MAC address.
          pci:
            description: PCI address, such as V(0000:01:00.0).
      pin:
        description:
          - >-
            Whether to permanently rename the matched NIC to O(config[].name), using the file C(50-pmx-NAME.link) in
            C(/usr/local/lib/systemd/network), like C(pve-network-interface-pinning).
          - >-
            The NIC is renamed immediately, which interrupts its link for a moment, and gets its old name back on a rollback.
            The file is written when the change is confirmed.
          - References to the NIC in firewall rules, SDN controllers and fabrics are not changed.
  state:
    description:
      - V(merged) configures the listed interfaces, V(overridden) also removes all others.
      - V(gathered) changes nothing, and returns the current interfaces as O(config).
  confirm_timeout:
    description: Time limit for the confirmation in seconds. After that, the change is rolled back.
  awaited_vrfs:
    description:
      - VRFs that SDN has yet to create. If an interface is in one that the node lacks, it is not refused.
      - Its addresses, gateways, routes and commands then stay as they are, and RV(held) names it. Check mode reports a change.
    version_added: 0.8.0
  variable:
    description: Name of the variable with O(config) for error messages.
  host:
    description: Inventory name of the machine for error messages.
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
