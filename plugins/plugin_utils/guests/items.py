# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The guests of C(pve_guests) as items of the modules C(vm) and C(container)."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any

from ...module_utils.core.findings import Finding, Invalid, did_you_mean, expected, listed, missing
from ...module_utils.core.kinds import BOOL, LIST, TAGS, option_name
from ...module_utils.core.parsers import read_mebibytes, tidied
from ...module_utils.node.locales import read_locale
from ...module_utils.resources.guests.common import ManagedGuest
from ...module_utils.resources.guests.container import Container
from ...module_utils.resources.guests.fields import ADDRESSING
from ...module_utils.resources.guests.images import content_type
from ...module_utils.resources.guests.vm import VirtualMachine
from ..common import ip
from ..common.switches import read_switch
from . import dual_stack, firewalls
from .devices import NETWORK, Devices
from .systems import System, join
from .templates import Templates

VARIABLE = "pve_guests"
# The key in C(pve_guest_storages) for guests with any tag or none
EVERY = "*"
KINDS: dict[str, type[ManagedGuest]] = {"container": Container, "vm": VirtualMachine}
Item = dict[str, Any]

# For new guests, below what C(pve_guest_defaults) and the guest itself say
DEFAULTS: Item = {"bridge": "vmbr0", "storage": "local-lvm", "memory": "2G", "onboot": True, "running": True}
PRESETS: dict[str, dict[str, Item]] = {
    "container": {
        # systemd in an unprivileged container needs nesting
        "linux": {"features": {"nesting": True}, "timezone": "host"},
        "docker": {"features": {"nesting": True, "keyctl": True}, "timezone": "host"},
    },
    "vm": {
        "linux": {"ostype": "l26", "agent": {"enabled": True}, "serial0": "socket", "timezone": "host"},
        "windows-11": {
            "ostype": "win11",
            "machine": "q35",
            "bios": "ovmf",
            "efidisk": {"efitype": "4m", "pre_enrolled_keys": True},
            "tpmstate": {"version": "v2.0"},
            "agent": {"enabled": True},
            "localtime": True,
        },
        "appliance": {},
    },
}
# The address of a guest that gets the next free one of its network
NETBOX = "netbox"
# VMIDs of guests whose number depends on an address that is not reserved yet, counted downwards: no guest has them
UNKNOWN = 999_999_999


def vlan_octet(address: Any, vlan: int | None) -> int:
    """30066 for 192.168.30.66 in VLAN 30."""
    if address is None or address.version != 4:
        raise Invalid("the rule vlan_octet needs an IPv4 address", "Set address or vmid")
    if vlan is None:
        raise Invalid("the rule vlan_octet needs a VLAN", "Set vlan or vmid")
    if address.prefixlen < 24:
        problem = f"{address.cidr} is larger than /24, so two guests could get the same VMID"
        raise Invalid(problem, "Set vmid, or pve_guest_vmid: given")
    return vlan * 1000 + int(address.ip) % 256


# What C(pve_guest_vmid) selects, besides "given": address with its network, and VLAN → VMID
NUMBERS: dict[str, Callable[[Any, int | None], int]] = {"vlan_octet": vlan_octet}


@dataclass
class Site:
    """What guests refer to: C(pve_networks), C(pve_guest_images), C(pve_guest_defaults), C(pve_guest_vmid) and
    C(pve_guest_storages). C(pairs), C(pve_guest_pairs), refer to guests.

    C(addresses): those from NetBox by the name of the guest. None, like the address of a guest, if it is not known yet.
    """

    networks: Mapping[str, Any] = field(default_factory=dict)
    images: Sequence[Mapping[str, Any]] = ()
    defaults: Mapping[str, Any] = field(default_factory=dict)
    numbers: str = "given"
    storages: Mapping[str, Sequence[str]] = field(default_factory=dict)
    pairs: Sequence[Mapping[str, Any]] = ()
    addresses: Mapping[str, str | None] | None = field(default_factory=dict)

    def rules(self, tags: Any) -> dict[str, Sequence[str]]:
        """The storages that C(pve_guest_storages) allows a guest with these tags, by tag."""
        known = {EVERY, *(TAGS.read(tags or []) or ())}
        return {tag: LIST.read(allowed) or () for tag, allowed in self.storages.items() if tag in known}

    def storage(self, tags: Any) -> str | None:
        """The first one that all rules allow."""
        first, *others = [*self.rules(tags).values()] or [()]
        return next((one for one in first if all(one in allowed for allowed in others)), None)

    def image(self, name: str, content: str) -> str:
        """The volume of the newest image whose name starts with the given one. Volumes and paths stay as they are."""
        if ":" in name or name.startswith("/"):
            return name
        known = {str(one.get("name")): one for one in self.images if content_type(str(one.get("name"))) == content}
        found = [one for one in known if one == name or re.match(rf"{re.escape(name)}[-_.]", one)]
        if not found:
            hint = "List it in pve_guest_images, or name a volume such as local:iso/debian.iso"
            raise Invalid(missing(f"{content} image", name, known), hint)
        newest = max(found, key=lambda one: [(0, int(part)) if part.isdigit() else (1, part) for part in _parts(one)])
        return f"{known[newest]['storage']}:{content}/{newest}"


def _parts(name: str) -> list[str]:
    return re.findall(r"\d+|\D+", name)


@dataclass
class Described:
    """The items by module, and by VMID the name of their entry. C(findings) have paths inside the variables.

    C(pairs): the shared addresses by the names of their pairs.
    """

    items: dict[str, list[Item]] = field(default_factory=lambda: {kind: [] for kind in KINDS})
    names: dict[str, str] = field(default_factory=dict)
    systems: list[System] = field(default_factory=list)
    pairs: dict[str, Any] = field(default_factory=dict)
    findings: list[Finding] = field(default_factory=list)

    def hosts(self, created: Collection[int] | None = None) -> list[Item]:
        """The guests that have something to configure inside them. C(created): the new ones, None for all."""
        return [
            one.host(created) for one in self.systems if one.packages or one.pairs or one.locale or one.file_backups
        ]

    def templates(self) -> Templates:
        return Templates(self.items, [int(one.item["vmid"]) for one in self.systems if one.template])


def describe(guests: Sequence[Any], site: Site) -> Described:
    result = Described()
    try:
        site = replace(site, defaults=_with_booleans(site.defaults))
        if absent(site.defaults):
            raise Invalid("absent is only valid for a single guest", path="state")
        firewalls.of_entry(site.defaults, {})
    except Invalid as error:
        return Described(findings=[error.inside("pve_guest_defaults").finding])
    addresses: dict[Any, str] = {}
    for index, guest in enumerate(guests):
        name = str(guest.get("name") or index) if isinstance(guest, Mapping) else str(index)
        try:
            if not isinstance(guest, Mapping):
                raise expected("a dictionary", guest)
            strange = list(_unknown(guest))
            result.findings += [one.inside(f"{VARIABLE}[{name}]") for one in strange]
            known = {key: value for key, value in guest.items() if key not in {one.path for one in strange}}
            kind, system, address = _item(_with_booleans(known), site, index)
            vmid = str(system.item["vmid"])
            second = system.net6.ip if system.net6 else None
            for others, value, what in (
                (result.names, vmid, "vmid"),
                (addresses, address, "address"),
                (addresses, second, "address6"),
            ):
                if value is not None and value in others:
                    raise Invalid(f"{value} is also used by {others[value]}", path=what)
        except Invalid as error:
            result.findings.append(error.inside(f"{VARIABLE}[{name}]").finding)
            continue
        result.items[kind].append(system.item)
        result.systems += [] if absent(system.item) else [system]
        result.names[vmid] = name
        addresses |= {one: name for one in (address, second) if one is not None}
    result.pairs, findings = join(site.pairs, result.systems, addresses)
    result.findings += findings
    _find_sources(result)
    return result


def absent(guest: Mapping[str, Any]) -> bool:
    """Raises C(Invalid) for a state that does not exist."""
    if guest.get("state", "present") not in ("present", "absent"):
        raise expected("present or absent", guest["state"]).inside("state")
    return guest.get("state") == "absent"


def _with_booleans(values: Mapping[str, Any]) -> Item:
    """INI inventories, -e and quotes make texts of them. Raises C(Invalid)."""
    result: Item = tidied({"options": FORM}, dict(values))
    for name in (one for one in values if one in _BOOLEANS and values[one] is not None):
        result[name] = read_switch(values[name])
        if result[name] is None:
            raise expected("true or false", values[name]).inside(name)
    return result


def reserved(guests: Sequence[Mapping[str, Any]], site: Site) -> dict[str, Any]:
    """The networks of the guests whose addresses are reserved in NetBox, by name. Raises C(Invalid)."""
    found = {}
    for index, guest in enumerate(guests):
        values = {**site.defaults, **guest}
        if values.get("address") == NETBOX:
            try:
                if not guest.get("name"):
                    raise Invalid("required", path="name")
                if not absent(guest):
                    found[str(guest["name"])] = _pool(values, site)
            except Invalid as error:
                raise error.inside(f"{VARIABLE}[{guest.get('name', index)}]") from None
    return found


def used(guests: Sequence[Mapping[str, Any]], site: Site) -> dict[str, str]:
    """What the inventory says about an address, such as C(the gateway of servers)."""
    given = {str(guest.get("address", "")).partition("/")[0]: f"the address of {guest.get('name')}" for guest in guests}
    return given | {
        str(one["gateway"]): f"the gateway of {name}" for name, one in site.networks.items() if one.get("gateway")
    }


def _find_sources(result: Described) -> None:
    """A clone may name its source, if that is listed, too."""
    numbers = {name: int(vmid) for vmid, name in result.names.items()}
    for item in (one for items in result.items.values() for one in items if "clone" in one):
        source = str(item["clone"])
        if source in numbers:
            item["clone"] = numbers[source]
        elif source.isdecimal():
            item["clone"] = int(source)
        else:
            problem = missing("guest", source, numbers)
            result.findings.append(Finding(f"{VARIABLE}[{result.names[str(item['vmid'])]}].clone", problem))
            del item["clone"]


def _unknown(guest: Mapping[str, Any]) -> Iterator[Finding]:
    """Keys that neither this module nor the one of its kind knows."""
    kind = str(guest.get("kind"))
    own = _OWN | _VOLUMES.get(kind, set()) | _SYSTEM.get(kind, set()) | {"name"}
    for key in guest if kind in KINDS else ():
        options = _OPTIONS[kind]
        if key not in own and option_name(str(key)) not in options:
            near = did_you_mean(key, sorted(own)) or did_you_mean(key, sorted(options))
            hint = "" if near else f"Valid keys: {listed(sorted(own))}, and the options of the module {kind}"
            yield Finding(str(key), f"unknown key{near}", hint)


def ignored_defaults(defaults: Mapping[str, Any]) -> Iterator[Finding]:
    """Warnings for the keys of C(pve_guest_defaults) that reach no guest."""
    known = _OWN.union(*_VOLUMES.values(), *_SYSTEM.values(), *_OPTIONS.values())
    for key in defaults:
        path = f"pve_guest_defaults.{key}"
        if key in ("kind", "preset"):
            yield Finding(path, "ignored", "Set it for each guest in pve_guests", warning=True)
        elif key not in known:
            yield Finding(path, f"ignored, because the key is unknown{did_you_mean(key, sorted(known))}", warning=True)


def _item(guest: Mapping[str, Any], site: Site, index: int) -> tuple[str, System, Any]:
    """(module, guest, what no other guest may have as its address)."""
    kind = guest.get("kind")
    if not isinstance(kind, str) or kind not in KINDS:
        raise expected(" or ".join(KINDS), kind).inside("kind")
    if not guest.get("name"):
        raise Invalid("required", path="name")
    # an imported VM or a clone brings its own settings
    copied = bool({"source", "clone"} & guest.keys())
    as_it_is = copied and "preset" not in guest
    preset = str(guest.get("preset", "linux"))
    if preset not in PRESETS[kind]:
        raise Invalid(f"no preset `{preset}` for kind {kind}", f"There are {listed(PRESETS[kind])}", "preset")
    own = _OWN | _VOLUMES[kind] | _SYSTEM[kind]
    # what only the other kind has does not concern this one
    options = own | _OPTIONS[kind]
    if kind == "vm" and (as_it_is or preset != "linux"):
        # it may be Windows
        options -= {"packages", "locale"}
    if (site.defaults.get("arch") in VirtualMachine.field("arch").choices) != (kind == "vm"):
        # VMs and containers have different names for an architecture
        options -= {"arch"}
    common = {key: value for key, value in site.defaults.items() if key in options}
    chosen = {} if as_it_is else PRESETS[kind][preset]
    idle = {"onboot": False, "running": False} if guest.get("template", common.get("template")) else {}
    values = {**chosen, **DEFAULTS, **common, **idle, **guest, "preset": preset}
    storage = guest.get("storage") or site.storage(values.get("tags")) or common.get("storage")
    values["storage"] = storage or DEFAULTS["storage"]
    for name, meaning in _TABLES.items():
        if name in own and name in values and not isinstance(values[name], Mapping):
            raise expected(meaning, values[name]).inside(name)
    for name in (one for one in ("memory", "disk") if copied and one not in guest):
        values.pop(name, None)
    pool = None
    if values.get("address") == NETBOX:
        pool = _pool(values, site)
        known = {str(guest["name"]): None} if site.addresses is None else site.addresses
        if str(guest["name"]) not in known:
            raise Invalid("`netbox` requires a connection to NetBox", "Set pve_guest_netbox", "address")
        values["address"] = known[str(guest["name"])]
    net, interface, addressing = _network(values, site)
    if "ip6" in addressing and guest.get("address6"):
        raise Invalid("address is an IPv6 address already", "Put the IPv4 address there", "address6")
    if guest.get("gateway6") and not values.get("address6"):
        raise Invalid("only valid with address6", path="gateway6")
    second = {} if "ip6" in addressing else dual_stack.addressing(values, site.networks)
    addressing |= second
    if "memory" in values:
        values["memory"] = _memory(values["memory"])
    if "vmid" not in values:
        # another address makes another VMID
        values.setdefault("unique_name", True)
        if site.numbers not in NUMBERS:
            raise Invalid("required", "Or choose a rule with pve_guest_vmid", "vmid")
        if pool is None or net:
            values["vmid"] = NUMBERS[site.numbers](net, interface.get("tag"))
        else:
            try:
                NUMBERS[site.numbers](pool, interface.get("tag"))
            except Invalid as error:
                raise error.inside("address") from None
            values["vmid"] = UNKNOWN - index
    if not str(values["vmid"]).isdecimal():
        raise expected(KINDS[kind].key.meaning, values["vmid"]).inside("vmid")
    if absent(guest):
        item = {key: values[key] for key in ("vmid", "name", "state")}
        return kind, System(str(guest["name"]), item, None, None, [], None), None
    devices = Devices(values, guest.keys(), {*common, *guest}, partial(_image, site))
    (devices.container if kind == "container" else devices.vm)(interface, addressing)
    firewall = firewalls.of_entry(guest, site.defaults)
    if firewall and read_switch(firewall.get("enable")):
        devices.use_firewall()
    item = {**{key: value for key, value in values.items() if key not in own}, **devices.item}
    if "clone" in values and storage:
        item["storage"] = storage
    # a VM does not boot with another firmware than it was installed with
    implied = {*DEFAULTS, *chosen, *(["bios"] if kind == "vm" else [])} - {*common, *guest}
    implied -= {*(chosen if "preset" in guest else ()), *(["running"] if idle else [])}
    for option, paths in (("create_only", (implied - own) | devices.create_only), ("adapt", devices.adapt)):
        if paths:
            item[option] = sorted(paths.union(LIST.read(item.get(option) or []) or ()))
    packages = values.get("packages") or []
    if not isinstance(packages, list) or not all(isinstance(one, str) for one in packages):
        raise expected("a list of packages", packages).inside("packages")
    timezone = values.get("timezone") if kind == "vm" else None
    locale = read_locale(values["locale"]) if values.get("locale") else None
    golden = bool((packages or locale) and values.get("template"))
    system = System(
        str(guest["name"]),
        item,
        net,
        _user(kind, values),
        packages,
        timezone,
        golden,
        "timezone" in implied,
        locale=locale,
        net6=ip.network(second.get("ip6")),
        firewall=firewall,
    )
    return kind, system, net.ip if net else pool and f"the reservation for {guest['name']}"


def _user(kind: str, values: Mapping[str, Any]) -> str | None:
    """Who has the SSH keys: in a VM the user of cloud-init, which images name after their distribution."""
    if kind == "container":
        return "root"
    image = re.search("debian|ubuntu", str(values.get("image", "")))
    return str(values["ciuser"]) if "ciuser" in values else image and image[0]


# What this module translates. Everything else is an option of the module.
_OWN = {"kind", "preset", "ssh_keys", "image", "disk", "storage", "firewall"} | NETWORK
_OPTIONS = {name: set(kind().spec()) for name, kind in KINDS.items()}
# Of an entry, for C(parsers.tidied)
FORM = {
    "kind": {"choices": list(KINDS)},
    "state": {"choices": ["present", "absent"]},
    "preset": {"choices": sorted({name for presets in PRESETS.values() for name in presets})},
    "vmid": {"type": "int"},
    "vlan": {"type": "int"},
    "packages": {"type": "list", "elements": "str"},
    "address": {"read": ADDRESSING["ip"]},
}
_BOOLEANS = {one.option for kind in KINDS.values() for one in kind.fields if one.kind is BOOL}
_VOLUMES = {"container": {"mounts"}, "vm": {"iso", "disks", "efidisk", "tpmstate", "source"}}
_TABLES = {
    "disks": "volumes by slot, such as {scsi1: 100G}",
    "mounts": "volumes by slot, such as {mp0: {mp: /srv, size: 50G}}",
    "efidisk": "a dictionary",
    "tpmstate": "a dictionary",
}
# What the role guest_system configures inside the guest. Proxmox VE sets the time zone of containers itself.
_SYSTEM = {"container": {"packages", "locale"}, "vm": {"packages", "locale", "timezone"}}


def _memory(value: Any) -> int:
    """In MiB, which a number without a unit is."""
    try:
        return read_mebibytes(value)
    except Invalid as error:
        raise error.inside("memory") from None


# -- network


def _network(values: Mapping[str, Any], site: Site) -> tuple[Any, Item, Item]:
    """(address with its network, settings of the interface, settings of the address)."""
    home = _home(values, site)
    text = str(values.get("address") or "")
    if text and text != "dhcp" and "/" not in text and home:
        text = f"{text}/{str(home['cidr']).rpartition('/')[2]}"
    net = ip.network(text)
    if text and text != "dhcp" and net is None:
        raise expected("an address with its prefix, such as 192.0.2.10/24, or dhcp", text).inside("address")
    if net is not None and (why := ip.reserved(net.ip, net)):
        raise Invalid(f"{net.ip} is {why} of {net.cidr}", path="address")
    vlan = values.get("vlan", home.get("vlan"))
    if vlan and not (str(vlan).isdecimal() and int(vlan) in range(1, 4095)):
        raise expected("a number from 1 to 4094", vlan).inside("vlan")
    interface = {"bridge": values["bridge"]}
    if home or "vlan" in values:
        interface["tag"] = int(vlan) if vlan else None
    if not text:
        return None, interface, {}
    # a network of its own has no gateway
    gateway = values.get("gateway", home.get("gateway") if net and _within(net, home) else None)
    option, via = ("ip6", "gw6") if net and net.version == 6 else ("ip", "gw")
    if gateway and net:
        return net, interface, {option: text, via: str(gateway)}
    return net, interface, {option: text, **({via: None} if net and "gateway" in values else {})}


def _home(values: Mapping[str, Any], site: Site) -> Mapping[str, Any]:
    """The network in C(pve_networks) that a guest names, or that its address or VLAN belongs to."""
    known = {str(name): one for name, one in site.networks.items() if isinstance(one, Mapping) and one.get("cidr")}
    if named := str(values.get("network") or ""):
        if named not in known:
            raise Invalid(missing("network", named, known), "List it in pve_networks", "network")
        return known[named]
    address = ip.address(str(values.get("address") or "").partition("/")[0])
    for one in known.values():
        net = ip.network(one["cidr"])
        if net is not None and address is not None and address in net:
            return one
    return next((one for one in known.values() if "vlan" in values and one.get("vlan") == values["vlan"]), {})


def _pool(values: Mapping[str, Any], site: Site) -> Any:
    """The network in which NetBox chooses the address."""
    if home := _home(values, site):
        return ip.network(home["cidr"])
    raise Invalid("`netbox` requires a network", "Set network or vlan to one in pve_networks", "address")


def _within(net: Any, home: Mapping[str, Any]) -> bool:
    return bool(home) and net.ip in ip.network(home["cidr"])


def _image(site: Site, name: str, option: str, content: str) -> str:
    try:
        return site.image(str(name), content)
    except Invalid as error:
        raise error.inside(option) from None
