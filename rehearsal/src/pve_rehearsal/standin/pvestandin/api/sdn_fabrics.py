"""/cluster/sdn/fabrics (PVE/API2/Network/SDN/Fabrics.pm and Fabrics/*.pm of pve-network, sdn/fabric of proxmox-ve-config).

WireGuard interfaces get a public key that belongs to no private one.
"""

from __future__ import annotations

import base64
import contextlib
import hashlib
import ipaddress
from collections.abc import Iterator
from typing import Any

from .. import fabrics, sdn
from ..errors import Failure
from ..fabrics import Config
from ..permissions import Permissions
from ..registry import Context, endpoint
from ..section import Section, Sections
from ..text import truth
from .sdn_zones import may_see

Params = dict[str, Any]

_PATH = "/cluster/sdn/fabrics"
_FABRIC, _NODE = f"{_PATH}/fabric/{{id}}", f"{_PATH}/node/{{fabric_id}}/{{node_id}}"
# Required and optional properties by section type and role. Others are ignored.
_PROPERTIES = {
    "openfabric_fabric": ("", "ip_prefix ip6_prefix hello_interval csnp_interval route_filter"),
    "ospf_fabric": ("area", "ip_prefix ip6_prefix redistribute route_filter"),
    "bgp_fabric": ("", "ip_prefix ip6_prefix bfd redistribute route_filter route_map_in route_map_out"),
    "wireguard_fabric": ("", "ip_prefix ip6_prefix persistent_keepalive"),
    "openfabric_node": ("", "ip ip6 interfaces"),
    "ospf_node": ("", "ip ip6 interfaces"),
    "bgp_node internal": ("role asn", "ip ip6 interfaces"),
    "wireguard_node internal": ("role", "ip ip6 interfaces peers endpoint allowed_ips"),
    "wireguard_node external": ("role endpoint public_key", "ip ip6 allowed_ips"),
}
_MISMATCH = "node has a different protocol than the referenced fabric"


def _shown(section: Section) -> Section:
    row = {key: value for key, value in section.items() if key != "type"} | {"protocol": fabrics.protocol(section)}
    if "_" in row["id"]:
        row["fabric_id"], row["node_id"] = row.pop("id").split("_")
        if row["protocol"] != "wireguard":
            row.setdefault("interfaces", [])
    return row


def _differences(old: Section | None, new: Section | None) -> Section:
    """pending_config of SDN.pm. It compares most arrays by their address, so that they always differ."""
    if old is None or new is None:
        return {**(old or {}), "state": "new" if new else "deleted", "pending": new or {}}
    changes = dict.fromkeys(old.keys() - new.keys(), "deleted")
    for key, value in new.items():
        if old.get(key) != value or (isinstance(value, list) and key != "interfaces"):
            changes[key] = value
    return {**old, "state": "changed", "pending": changes} if changes else old


def _rows(ctx: Context, params: Params) -> Config:
    old, new = ({name: _shown(one) for name, one in some.items()} for some in (sdn.running("fabrics"), fabrics.read()))
    if truth(params.get("pending")):
        new = {name: _differences(old.get(name), new.get(name)) for name in {*old, *new}}
    elif truth(params.get("running")):
        new = old
    stamp = {} if new is old else {"digest": fabrics.stamp()}
    return {name: {**new[name], **stamp} for name in sorted(new) if _visible(ctx, name)}


def _visible(ctx: Context, name: str) -> bool:
    fabric, _mark, node = name.partition("_")
    audits = not node or Permissions().allowed(ctx.user, f"/nodes/{name}", ["Sys.Audit", "Sys.Modify"], any_of=True)
    return audits and may_see(ctx, f"/sdn/fabrics/{fabric}")


@endpoint("GET", f"{_PATH}/all")
def everything(ctx: Context, params: Params) -> dict[str, list[Section]]:
    rows = _rows(ctx, params)
    return {
        "fabrics": [row for name, row in rows.items() if "_" not in name],
        "nodes": [row for name, row in rows.items() if "_" in name],
    }


def _find(config: Config, params: Params) -> Section:
    fabric = params.get("id") or params["fabric_id"]
    if fabric not in config:
        raise Failure(f"fabric '{fabric}' does not exist in configuration")
    if "node_id" not in params:
        return config[fabric]
    if f"{fabric}_{params['node_id']}" not in config:
        raise Failure(f"node '{params['node_id']}' does not exist in fabric '{fabric}'")
    return config[f"{fabric}_{params['node_id']}"]


@endpoint("GET", _FABRIC)
@endpoint("GET", _NODE)
def read(ctx: Context, params: Params) -> Section:
    return {**_shown(_find(fabrics.read(), params)), "digest": fabrics.stamp()}


@contextlib.contextmanager
def _changing(what: str, params: Params) -> Iterator[Config]:
    with sdn.changing(f"{what} failed", params.get("lock-token")):
        Sections(digest=fabrics.stamp()).assert_unmodified(params.get("digest"))
        config = fabrics.read()
        yield config
        fabrics.write(config)


def _take(section: Section, params: Params) -> None:
    """Sets and deletes what the parameters say."""
    if params["protocol"] != fabrics.protocol(section):
        raise Failure(_MISMATCH)
    kind = section["type"]
    if kind in ("bgp_node", "wireguard_node"):
        if "role" not in params:
            raise Failure("missing field `role`")
        if section.get("role", params["role"]) != params["role"]:
            raise Failure(_MISMATCH)
        kind += f" {params['role']}"
    required, optional = (names.split() for names in _PROPERTIES[kind])
    for key in params.keys() & {*required, *optional}:
        section[key] = int(params[key]) if key in fabrics.NUMBERS else params[key]
    for key in params.get("delete", ()):
        section.pop(key, None)
    for key in (key for key in required if key not in section):
        raise Failure(f"missing field `{key}`")
    if kind == "bgp_fabric":
        section.setdefault("bfd", 0)
    if section.get("persistent_keepalive") == 0:
        del section["persistent_keepalive"]
    if kind == "wireguard_node internal" and "interfaces" in params:
        section["interfaces"] = [_with_key(section["id"], one) for one in fabrics.pairs(section, "interfaces")]


def _with_key(node: str, interface: dict[str, str]) -> str:
    if "listen_port" not in interface:
        raise Failure("missing field `listen_port`")
    key = base64.b64encode(hashlib.sha256(f"{node} {interface['name']}".encode()).digest()).decode()
    return ",".join(f"{name}={value}" for name, value in {"public_key": key, **interface}.items())


@endpoint("POST", f"{_PATH}/fabric")
def create(ctx: Context, params: Params) -> None:
    with _changing("adding fabric", params) as config:
        name = params["id"]
        if name in config:
            raise Failure(f"fabric '{name}' already exists in config")
        section = config[name] = {"type": f"{params['protocol']}_fabric", "id": name}
        _take(section, params)
        for key in section.keys() & {"ip_prefix", "ip6_prefix"}:
            section[key] = str(ipaddress.ip_network(section[key], strict=False))


@endpoint("POST", f"{_PATH}/node/{{fabric_id}}")
def add_node(ctx: Context, params: Params) -> None:
    with _changing("adding node", params) as config:
        fabric = _find(config, {"id": params["fabric_id"]})
        name = f"{fabric['id']}_{params['node_id']}"
        if name in config:
            raise Failure(f"node '{params['node_id']}' already exists in config for fabric {fabric['id']}")
        config[name] = {"type": f"{fabrics.protocol(fabric)}_node", "id": name}
        _take(config[name], params)


@endpoint("PUT", _FABRIC)
@endpoint("PUT", _NODE)
def update(ctx: Context, params: Params) -> None:
    with _changing(f"updating {'node' if 'node_id' in params else 'fabric'}", params) as config:
        _take(_find(config, params), params)


@endpoint("DELETE", _NODE)
def remove_node(ctx: Context, params: Params) -> None:
    with _changing("deleting node", params) as config:
        del config[_find(config, params)["id"]]


@endpoint("DELETE", _FABRIC)
def delete(ctx: Context, params: Params) -> None:
    """With its nodes."""
    with _changing("deleting fabric", params) as config:
        name = _find(config, params)["id"]
        for kind, what in (("controllers", "EVPN controller"), ("zones", "VXLAN zone")):
            for user in (key for key, one in sdn.read(kind).ids.items() if one.get("fabric") == name):
                raise Failure(f'this fabric is still used in the {what} "{user}"')
        for key in (name, *(f"{name}_{node}" for node in fabrics.nodes_of(config, name))):
            del config[key]
