"""/cluster/sdn/ipams and /cluster/sdn/dns (PVE/API2/Network/SDN/{Ipams,Dns}.pm of pve-network).

Proxmox asks the server before it saves a plugin. None is contacted here: all answer, except those in the domain `invalid`.
"""

from __future__ import annotations

from typing import Any
from urllib.parse import urlsplit

from .. import sdn, sdn_ipam
from ..errors import Failure
from ..registry import Context, endpoint
from ..section import Section, Sections
from .sdn_zones import may_see

Params = dict[str, Any]

_IPAMS, _DNS = "/cluster/sdn/ipams", "/cluster/sdn/dns"


def _read(kind: str) -> Sections:
    sections = sdn.read(kind)
    if kind == "ipams":
        sections.ids.setdefault("pve", {"type": "pve"})
    return sections


def _which(params: Params) -> tuple[str, str]:
    """The list, and the parameter with the name."""
    return ("ipams", "ipam") if "ipam" in params else ("dns", "dns")


def _index(ctx: Context, kind: str, key: str, params: Params) -> list[Section]:
    sections = _read(kind)
    return [
        {**one, key: name, "digest": sections.digest}
        for name, one in sorted(sections.ids.items())
        if may_see(ctx, f"/sdn/{kind}/{name}") and params.get("type") in (None, one["type"])
    ]


@endpoint("GET", _IPAMS)
def ipams(ctx: Context, params: Params) -> list[Section]:
    return _index(ctx, "ipams", "ipam", params)


@endpoint("GET", _DNS)
def dns(ctx: Context, params: Params) -> list[Section]:
    return _index(ctx, "dns", "dns", params)


def _existing(sections: Sections, name: str) -> str:
    if name not in sections.ids:
        raise Failure(f"sdn '{name}' does not exist")
    return name


@endpoint("GET", f"{_IPAMS}/{{ipam}}")
@endpoint("GET", f"{_DNS}/{{dns}}")
def read(ctx: Context, params: Params) -> Section:
    kind, key = _which(params)
    sections = _read(kind)
    return {**sections.ids[_existing(sections, params[key])], key: params[key], "digest": sections.digest}


def _ask(section: Section) -> None:
    host = urlsplit(section.get("url", "")).hostname or ""
    if host.endswith(".invalid"):
        what = "dns api error" if section["type"] == "powerdns" else f"Can't connect to {section['type']} api"
        raise Failure(f"{what}: Invalid response from server: 500 Can't connect to {host}")


@endpoint("POST", _IPAMS)
@endpoint("POST", _DNS)
def create(ctx: Context, params: Params) -> None:
    (kind, key), values = _which(params), dict(params)
    label, name, token = values.pop("type"), values.pop(key), values.pop("lock-token", None)
    section = sdn.table(kind).check_config(label, values, create=True)
    with sdn.changing(f"create sdn {key} object failed", token):
        sections = _read(kind)
        if name in sections.ids:
            raise Failure(f"sdn {key} object ID '{name}' already defined")
        _ask(section)
        sections.ids[name] = section
        sdn.write(kind, sections)


@endpoint("PUT", f"{_IPAMS}/{{ipam}}")
@endpoint("PUT", f"{_DNS}/{{dns}}")
def update(ctx: Context, params: Params) -> None:
    (kind, key), values = _which(params), dict(params)
    name, token = values.pop(key), values.pop("lock-token", None)
    with sdn.changing(f"update sdn {key} object failed", token):
        sections = _read(kind)
        _ask(sdn.change(kind, sections, _existing(sections, name), values))
        sdn.write(kind, sections)


@endpoint("DELETE", f"{_IPAMS}/{{ipam}}")
@endpoint("DELETE", f"{_DNS}/{{dns}}")
def delete(ctx: Context, params: Params) -> None:
    """Even if a zone names it."""
    kind, key = _which(params)
    with sdn.changing(f"delete sdn {key} object failed", params.get("lock-token")):
        sections = _read(kind)
        del sections.ids[_existing(sections, params[key])]
        sdn.write(kind, sections)


@endpoint("GET", f"{_IPAMS}/{{ipam}}/status")
def status(ctx: Context, params: Params) -> list[Section]:
    if params["ipam"] != "pve":
        raise Failure("Currently only PVE IPAM is supported!")
    zones, rows = sdn.running("zones"), []
    for name, subnet in sdn.running("subnets").items():
        zone, network, mask = name.split("-")
        is_listed = zones[zone].get("ipam") == "pve" and zones[zone].get("dhcp")
        if not is_listed or not may_see(ctx, f"/sdn/zones/{zone}/{subnet['vnet']}"):
            continue
        entries = sdn_ipam.addresses(name)
        if subnet.get("gateway"):
            entries[subnet["gateway"]] = {"gateway": 1}
        for address, entry in entries.items():
            row = {**entry, "ip": address, "subnet": f"{network}/{mask}", "vnet": subnet["vnet"], "zone": zone}
            if "vmid" in row:
                row["vmid"] = int(row["vmid"])
            rows.append(row)
    return rows
