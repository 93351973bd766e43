# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""IPAM and DNS plugins of SDN (PVE/API2/Network/SDN/{Ipams,Dns}.pm and PVE/Network/SDN/{Ipams,Dns}/*.pm of pve-network).

They have no running configuration: a change counts at once, and a rollback leaves it. The API returns tokens and keys. It
removes a plugin that a zone still names.
"""

from __future__ import annotations

from collections.abc import Iterable

from ..api.connection import Api
from ..core.findings import Invalid
from ..definitions.changes import Change
from ..definitions.kinds import INT, STR, Kind
from ..definitions.resource import Field, Item, Resource, Variant
from .common import PATH, Row, SdnObject

_NAME = r"[a-zA-Z][a-zA-Z0-9]+"
_NAME_MEANING = "at least two letters and digits, starting with a letter"
_BUILT_IN = "pve"
# Proxmox drops blanks around a value when it reads the file
_SECRET = Kind("secret", lambda value: STR.read(value).strip(), str)
_FINGERPRINT = Field(
    "fingerprint",
    "SHA-256 fingerprint of a certificate that the nodes would not otherwise trust. Proxmox compares it in upper case.",
    Kind("fingerprint", lambda value: STR.read(value).strip().upper(), str),
    pattern=r"([A-F0-9]{2}:){31}[A-F0-9]{2}",
    meaning="a SHA-256 fingerprint",
)


def _url(example: str) -> Field:
    meaning = "a URL that begins with http:// or https://"
    return Field("url", f"URL of the API, such as V({example}).", pattern=r"(?i)https?://\S+", meaning=meaning)


class _Service(SdnObject):
    essentials = {"url": "at {}"}
    immediate = True
    recreatable = False

    def pending(self, api: Api) -> Iterable[Row]:
        rows: list[Row] = api.get(self.path)
        return rows

    def effects(self, change: Change) -> Iterable[str]:
        """The network is not reloaded."""
        return Resource.effects(self, change)

    def explain(self, item: Item, reason: str) -> str | None:
        if "Can't connect to" in reason or "dns api error" in reason:
            return "This node connects to the server before it saves the plugin. Check url, fingerprint and the secret."
        return None


class Ipam(_Service):
    name = "IPAM plugin"
    plural = "SDN IPAM plugins"
    option = "ipams"
    variable = "pve_sdn_ipams"
    path = f"{PATH}/ipams"
    key = Field("ipam", f"Name of the plugin. V({_BUILT_IN}) always exists.", pattern=_NAME, meaning=_NAME_MEANING)
    discriminator = Field(
        "type", "Type of the plugin. Required to create a plugin.", choices=["netbox", "phpipam", _BUILT_IN]
    )
    variants = {
        "netbox": Variant(required="url token", optional="fingerprint"),
        "phpipam": Variant(required="url token section", optional="fingerprint"),
        _BUILT_IN: Variant(),
    }
    fields = (
        _url("https://netbox.example.org/api"),
        Field("token", "API token.", _SECRET, secret=True, readable=True),
        Field("section", "ID of the section in phpIPAM.", INT),
        _FINGERPRINT,
    )
    protected = frozenset({_BUILT_IN})
    fresh = ({"ipam": _BUILT_IN, "type": _BUILT_IN},)

    def built_in(self, row: Row) -> bool:
        return row.get("ipam") == _BUILT_IN

    def prepare(self, values: Item, present: Item | None) -> Item:
        return _with_secret(values, "token")


class DnsPlugin(_Service):
    name = "DNS plugin"
    plural = "SDN DNS plugins"
    option = "dns"
    variable = "pve_sdn_dns"
    path = f"{PATH}/dns"
    harmless = ("reversev6mask",)
    key = Field("dns", "Name of the plugin.", pattern=_NAME, meaning=_NAME_MEANING)
    discriminator = Field("type", "Type of the plugin. Required to create a plugin.", choices=["powerdns"])
    variants = {"powerdns": Variant(required="url key", optional="ttl reversemaskv6 fingerprint")}
    fields = (
        _url("https://ns.example.org:8081/api/v1/servers/localhost"),
        Field("key", "API key.", _SECRET, secret=True, readable=True),
        Field("ttl", "Time to live of the records, in seconds.", INT, limits=(0, 2**31 - 1)),
        Field(
            "reversemaskv6", "Prefix length of the IPv6 reverse zones, instead of the subnet's.", INT, limits=(0, 128)
        ),
        _FINGERPRINT,
    )

    def prepare(self, values: Item, present: Item | None) -> Item:
        return _with_secret(values, "key")


def _with_secret(values: Item, option: str) -> Item:
    if option in values and values[option] is None:
        raise Invalid("required, so it cannot be unset", path=option)
    return values
