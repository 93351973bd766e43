"""SDN fabrics in /etc/pve/sdn/fabrics.cfg, and what makes them valid (sdn/fabric of proxmox-ve-config).

A fabric is the section `PROTOCOL_fabric: ID`, a node `PROTOCOL_node: FABRIC_NODE`. No interface and no route comes of them.
"""

from __future__ import annotations

import contextlib
import ipaddress
import itertools
from collections.abc import Iterable

from . import paths, pvefiles
from .errors import Failure
from .section import Section
from .text import digest

FILE = "sdn/fabrics.cfg"
ARRAYS = ("interfaces", "peers", "allowed_ips", "redistribute")
NUMBERS = ("hello_interval", "csnp_interval", "persistent_keepalive", "asn", "bfd")
_FAMILIES = (("ip", "ip_prefix"), ("ip6", "ip6_prefix"))

Config = dict[str, Section]


def read() -> Config:
    config: Config = {}
    section: Section = {}
    for line in filter(str.strip, pvefiles.read(FILE).splitlines()):
        key, _blank, value = line.strip().partition(" ")
        if not line[0].isspace():
            section = config[value] = {"type": key.rstrip(":"), "id": value}
        elif key in ARRAYS:
            section.setdefault(key, []).append(value)
        else:
            section[key] = int(value) if key in NUMBERS else value
    return config


def stamp() -> str:
    return digest(pvefiles.read(FILE))


def write(config: Config) -> None:
    """Raises what is wrong with any fabric."""
    _validate(config)
    lines = []
    for name, section in sorted(config.items()):
        lines.append(f"{section['type']}: {name}")
        for key in sorted(section.keys() - {"type", "id"}):
            lines += [f"\t{key} {value}" for value in (section[key] if key in ARRAYS else [section[key]])]
        lines.append("")
    with contextlib.suppress(FileExistsError):
        paths.pve("sdn").mkdir()
    pvefiles.write(FILE, "".join(f"{line}\n" for line in lines))


def protocol(section: Section) -> str:
    return str(section["type"]).partition("_")[0]


def nodes_of(config: Config, fabric: str) -> Config:
    return {name.partition("_")[2]: one for name, one in config.items() if name.startswith(f"{fabric}_")}


def pairs(section: Section, key: str) -> list[dict[str, str]]:
    """The property strings of an array."""
    return [dict(part.split("=", 1) for part in text.split(",")) for text in section.get(key, ())]


def _unique(values: Iterable[object], complaint: str) -> None:
    listed = [one for one in values if one is not None]
    if len(set(listed)) < len(listed):
        raise Failure(complaint)


def _validate(config: Config) -> None:
    found = {name: one for name, one in config.items() if "_" not in name}
    for (first, one), (second, other) in itertools.combinations(sorted(found.items()), 2):
        for key in {"ip_prefix", "ip6_prefix"} & one.keys() & other.keys():
            if ipaddress.ip_network(one[key], strict=False).overlaps(ipaddress.ip_network(other[key], strict=False)):
                raise Failure(f"prefix {other[key]} in fabric '{second}' overlaps with {one[key]} in fabric '{first}'")
    areas = [str(one["area"]) for one in found.values() if "area" in one]
    _unique((ipaddress.IPv4Address(int(one) if one.isdigit() else one) for one in areas), "duplicate OSPF area")
    ports = [
        (name.partition("_")[2], protocol(one), port)
        for name, one in config.items()
        for port in pairs(one, "interfaces")
    ]
    _unique(((node, kind == "wireguard", port["name"]) for node, kind, port in ports), "interface is already in use")
    _unique(
        ((node, port["listen_port"]) for node, kind, port in ports if kind == "wireguard"), "listen port duplicated"
    )
    for name, fabric in found.items():
        _validate_fabric(fabric, nodes_of(config, name))


def _validate_fabric(fabric: Section, nodes: Config) -> None:
    name, kind = fabric["id"], protocol(fabric)
    if kind != "wireguard" and not fabric.keys() & {"ip_prefix", "ip6_prefix"}:
        raise Failure(f"fabric '{name}' does not have an IP prefix configured")
    if kind == "ospf" and "ip6_prefix" in fabric:
        raise Failure("IPv6 is currently not supported for protocol ospf")
    for key, prefix in _FAMILIES:
        _unique((one.get(key) for one in nodes.values()), f"fabric {name} contains nodes with duplicated IPs")
        for one in nodes.values():
            if (key in one) != (prefix in fabric):
                raise Failure(f"node '{one['id']}' and its fabric do not both have an IP of this family")
            if key in one and ipaddress.ip_address(one[key]) not in ipaddress.ip_network(fabric[prefix], strict=False):
                raise Failure(f"node IP {one[key]} is outside the IP prefix {fabric[prefix]} of the fabric")
    interfaces = {(node, port["name"]) for node, one in nodes.items() for port in pairs(one, "interfaces")}
    for node, one in nodes.items():
        for peer in pairs(one, "peers"):
            if (node, peer["iface"]) not in interfaces:
                raise Failure(f"peer references non-existing local interface '{peer['iface']}'")
            if peer["type"] == "external" and nodes.get(peer["node"], {}).get("role") != "external":
                raise Failure(f"peer references non-existing external node '{peer['node']}'")
            if peer["type"] == "internal" and (peer["node"], peer.get("node_iface")) not in interfaces:
                raise Failure(f"peer references non-existing interface on node '{peer['node']}'")
