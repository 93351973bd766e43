# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The first network interface of an entry of C(pve_guests), and how its addresses and SSH keys get into the guest."""

from __future__ import annotations

from collections.abc import Mapping

from ...module_utils.definitions.kinds import parse_property_string
from ..inventory.guest_keys import NETWORK
from .connection import Connection
from .guest import Guest
from .values import Options, Origin, Value
from .volumes import lists_cloud_init

Values = Mapping[str, Value]
# An interface with one of these keys is complete, and may be in another network than the default one
_CONNECTING = {"bridge", "ip", "ip6"}
# Its own bridge may carry the VLAN already, and its own address may have another gateway
_BELONGS_TO = {"tag": "bridge", "gw": "ip", "gw6": "ip6"}


def add_to_container(item: Options, guest: Guest, connection: Connection) -> None:
    item.put("networks", _networks(guest, {"name": Value("eth0")}, {**connection.interface, **connection.addressing}))
    if guest.get("ssh_keys") or guest.get("ssh_keys") == []:
        _put_keys(item, guest, "ssh_public_keys", guest.values["ssh_keys"])


def add_to_vm(item: Options, guest: Guest, connection: Connection) -> None:
    item.put("networks", _networks(guest, {}, connection.interface))
    # any other VM may have cloud-init, too, which only the module can see
    expected = guest.preset == "linux" and (guest.from_image or "clone" in guest.values)
    _add_addresses(item, guest, connection.addressing, expected=expected)
    if not guest.get("ssh_keys"):
        return
    keys = guest.values["ssh_keys"]
    if expected:
        _put_keys(item, guest, "sshkeys", keys)
    elif guest.in_entry("ssh_keys"):
        _put_keys(item, guest, "sshkeys", keys)
        item.adaptable.add("sshkeys")
    elif lists_cloud_init(guest):
        _put_keys(item, guest, "sshkeys", keys.at_creation())


def use_firewall(item: Options) -> None:
    """On the interfaces that the entry describes, unless they say otherwise. Proxmox filters no others."""
    table = item.members["networks"]
    if isinstance(table, Value):
        return
    for slot, member in table.members.items():
        if isinstance(member, Options):
            member.members.setdefault("firewall", Value(True, Origin.IMPLIED))
        elif isinstance(own := _parsed(member).data, Mapping):
            table.members[slot] = member.becomes({"firewall": True, **own})


def _put_keys(item: Options, guest: Guest, option: str, keys: Value) -> None:
    """The option of the module wins over C(ssh_keys)."""
    item.put(option, keys)
    if option in guest.values:
        item.put(option, guest.values[option])


def _add_addresses(item: Options, guest: Guest, addressing: Values, *, expected: bool) -> None:
    own = addressing if guest.preset == "linux" else _without_default_addresses(addressing)
    if expected and (addressing or guest.from_image):
        item.put("ipconfig", _ipconfig(guest, addressing))
    elif own and guest.in_entry("address", "address6"):
        item.put("ipconfig", _ipconfig(guest, own))
        if "ipconfig" not in guest.values:
            item.adaptable.add("ipconfig")
    elif addressing and lists_cloud_init(guest) and "ipconfig" not in guest.values:
        item.put("ipconfig", Options({"ipconfig0": Options(dict(addressing), initial=True)}))


def _without_default_addresses(addressing: Values) -> Values:
    own = {name for name, value in addressing.items() if value.origin is Origin.ENTRY}
    return {name: value for name, value in addressing.items() if _BELONGS_TO.get(name, name) in own}


def _ipconfig(guest: Guest, addressing: Values) -> Value | Options:
    return _table(guest, "ipconfig", "ipconfig0", {}, addressing, {"ip": Value("dhcp", Origin.IMPLIED)})


def _networks(guest: Guest, below: Values, connection: Values) -> Value | Options:
    short = {name: value for name, value in connection.items() if value.enforced}
    table = _table(guest, "networks", "net0", {**below, "bridge": connection["bridge"].at_creation()}, short, {})
    if isinstance(table, Options) and _means_any_first_interface(guest):
        table.adaptable.add("net0")
    return table


def _means_any_first_interface(guest: Guest) -> bool:
    listed = guest.get("networks") or {}
    if "net0" not in listed:
        return guest.copied or guest.in_inventory(*NETWORK)
    own = listed["net0"]
    return isinstance(own, Mapping) and guest.in_entry("address") and not _CONNECTING & own.keys()


def _table(guest: Guest, option: str, slot: str, below: Values, short: Values, fallback: Values) -> Value | Options:
    """Return the table of devices that the guest may have, with its first slot completed.

    C(below): defaults for a new device. C(short): what keys such as C(vlan) say. C(fallback): for a guest that states nothing.
    """
    listed = guest.values.get(option, Value({}))
    if not isinstance(listed.data, Mapping):
        return listed
    table = Options.of(listed.parts())
    own = _parsed(listed.parts().get(slot, Value({})))
    wants_none = option in guest.values and not listed.data
    if wants_none or not isinstance(own.data, Mapping):
        return table
    layers = _in_order(guest, option, short, own.parts())
    if any(layers):
        table.put(slot, Options.of(below, *layers))
    else:
        table.put(slot, Options({**below, **fallback}, initial=slot not in listed.data))
    return table


def _in_order(guest: Guest, option: str, short: Values, own: Values) -> list[Values]:
    """Return what the short keys and the table say about the first device, the stronger one last."""
    has_short_keys = guest.in_entry(*NETWORK)
    if not has_short_keys and _CONNECTING & own.keys():
        return [own]
    if guest.in_entry(option):
        return [{name: value for name, value in short.items() if name in own or _BELONGS_TO.get(name) not in own}, own]
    return [own, short] if has_short_keys else [short, own]


def _parsed(device: Value) -> Value:
    if isinstance(device.data, str):
        return device.becomes(parse_property_string(device.data, "model"))
    return device
