# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The network of a machine, as a user describes it."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal

from ..definitions.option import option, spec_of
from ..interfaces.terms import TYPES


@dataclass(frozen=True, kw_only=True)
class Route:
    to: str
    """Destination network."""
    via: str
    """Address of the router."""
    metric: int | None = None
    """Metric of the route."""


@dataclass(frozen=True, kw_only=True)
class Match:
    mac: str | None = None
    """Permanent MAC address."""
    pci: str | None = None
    """PCI address, such as V(0000:01:00.0)."""


@dataclass(frozen=True, kw_only=True)
class Interface:
    name: str
    """Name of the interface, at most 15 characters."""
    state: Literal["present", "absent"] | None = option(None, added="0.7.0")
    """V(absent) removes the interface, or the configuration of a NIC, and ignores the other options. It is refused while
    another interface needs this one. The default is V(present)."""
    type: str | None = option(None, choices=list(TYPES))
    """Type of the interface. By default, the type is derived from the name and the options, as in Proxmox VE."""
    autostart: bool = True
    """Whether to start the interface at boot."""
    method: Literal["static", "dhcp", "manual"] | None = None
    """IPv4 configuration method. The default is V(static) if the interface has an address, and V(manual) otherwise."""
    method6: Literal["static", "dhcp", "auto", "manual"] | None = None
    """IPv6 configuration method. The default is V(static) if the interface has an address, and V(manual) otherwise."""
    addresses: list[str] | None = None
    """IPv4 and IPv6 addresses with their prefix length.

    Proxmox VE supports one address of each family per interface. Additional addresses are written as aliases (C(vmbr0:1))."""
    gateway: str | None = None
    """IPv4 default gateway."""
    gateway6: str | None = None
    """IPv6 default gateway."""
    vrf: str | None = option(None, added="0.8.0")
    """VRF of the interface, such as that of an SDN zone. Its gateways and routes are then in that VRF.

    With O(state=merged), the present one is kept if you omit this option. An empty string removes it."""
    ip_forward: bool | None = option(None, added="0.8.0")
    """Forward the IPv4 packets that arrive here, as on the uplink of an SDN zone with its own VRF.

    With O(state=merged), the present setting is kept if you omit this option."""
    mtu: int | None = None
    """MTU, from 1280 to 65520. By default, a VLAN uses the MTU of its parent device, and a bond member uses the MTU of the
    bond. All other interfaces, including bridges, use 1500."""
    comments: str | None = None
    """Comment lines, without C(${) and C(<%), which ifupdown2 may run as a template."""
    slaves: list[str] | None = None
    """NICs of a bond."""
    bond_mode: str | None = None
    """Mode of a bond, one of V(balance-rr) (default), V(active-backup), V(balance-xor), V(broadcast), V(802.3ad) (LACP),
    V(balance-tlb) and V(balance-alb).

    Mode of an OVSBond, one of V(active-backup) (default), V(balance-slb), V(lacp-balance-slb) and V(lacp-balance-tcp)."""
    bond_miimon: int | None = None
    """Link monitoring interval in milliseconds. The default is 100. If an existing bond has no link monitoring, monitoring is
    only enabled if you set this option."""
    bond_lacp_rate: Literal["slow", "fast"] | None = None
    """Rate of LACP packets for V(802.3ad). The default is V(slow)."""
    bond_xmit_hash_policy: str | None = None
    """Transmit hash policy for V(802.3ad) and V(balance-xor), one of V(layer2) (default), V(layer2+3), V(layer3+4),
    V(encap2+3), V(encap3+4) and V(vlan+srcmac)."""
    bond_primary: str | None = None
    """Preferred NIC for V(active-backup)."""
    bridge_ports: list[str] | None = None
    """Ports of a bridge."""
    bridge_vlan_aware: bool | None = None
    """Whether the bridge is VLAN-aware."""
    bridge_vids: object = None
    """VLAN tags and ranges that a VLAN-aware bridge forwards. The default is C(2-4094).

    An existing VLAN-aware bridge that lacks this setting forwards no VLANs. The default is not applied to such a bridge, so
    set the option explicitly."""
    bridge_stp: bool | None = None
    """Whether to enable the spanning tree protocol. The default is V(false)."""
    bridge_fd: int | None = None
    """Forwarding delay in seconds. The default is 0 without O(config[].bridge_stp)."""
    hwaddress: str | None = None
    """MAC address of a bridge, for providers and switches that only accept the MAC address of a specific NIC. By default, a
    bridge uses the MAC address of one of its ports.

    With O(state=merged), an existing C(hwaddress) is kept if you omit this option."""
    vlan_raw_device: str | None = None
    """Parent device of a VLAN. Required unless the interface name starts with the name of that device."""
    vlan_id: int | None = None
    """VLAN tag, from 1 to 4094. Required unless the interface name ends with the tag."""
    ovs_ports: list[str] | None = None
    """Ports of an OVSBridge."""
    ovs_bonds: list[str] | None = None
    """NICs of an OVSBond."""
    ovs_bridge: str | None = None
    """OVSBridge of a port."""
    ovs_tag: int | None = None
    """VLAN tag of a port, from 1 to 4094."""
    ovs_options: str | None = None
    """Additional options for Open vSwitch."""
    routes: list[Route] | None = None
    """Static routes."""
    pre_up: list[str] | None = None
    """Commands to run before the interface is brought up."""
    post_up: list[str] | None = None
    """Commands to run after the interface is brought up."""
    pre_down: list[str] | None = None
    """Commands to run before the interface is taken down."""
    post_down: list[str] | None = None
    """Commands to run after the interface is taken down."""
    match: Match | None = None
    """Selects the NIC by its permanent MAC address or PCI address.

    Without O(config[].pin), the current name of the NIC replaces O(config[].name) in all interfaces."""
    pin: bool | None = None
    """Whether to permanently rename the matched NIC to O(config[].name), using the file C(50-pmx-NAME.link) in
    C(/usr/local/lib/systemd/network), like C(pve-network-interface-pinning).

    The NIC is renamed immediately, which interrupts its link for a moment, and gets its old name back on a rollback. The file
    is written when the change is confirmed.

    References to the NIC in firewall rules, SDN controllers and fabrics are not changed."""


@dataclass(frozen=True, kw_only=True)
class NetworkOptions:
    config: list[Interface] = option([])
    """The interfaces, with the parameters of Proxmox's API and C(_) instead of C(-).

    With O(state=merged), listed interfaces get exactly these options. Lines without a matching option are kept, as are
    comments if O(config[].comments) is not set. Other interfaces are not changed.

    With O(state=overridden), interfaces that are not listed are removed. NICs stay without configuration, and the loopback
    interface and C(source) lines are kept."""
    state: Literal["merged", "overridden", "gathered"] = "merged"
    """V(merged) configures the listed interfaces, V(overridden) also removes all others.

    V(gathered) changes nothing, and returns the current interfaces as O(config)."""
    confirm_timeout: int = option(60, least=1, variable="pve_network_confirm_timeout")
    """Time limit for the confirmation in seconds. After that, the change is rolled back."""
    awaited_vrfs: list[str] = option([], added="0.8.0")
    """VRFs that SDN has yet to create. If an interface is in one that the node lacks, it is not refused.

    Its addresses, gateways, routes and commands then stay as they are, and RV(held) names it. Check mode reports a change."""
    variable: str = "config"
    """Name of the variable with O(config) for error messages."""
    host: str | None = None
    """Inventory name of the machine for error messages."""


INTERFACE = spec_of(Interface)
