# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The options of the datacenter and of each node: PVE/DataCenterConfig.pm and PVE/NodeConfig.pm.

Left out: migration_unsecure and the console applet, which Proxmox itself turns into migration and html5. The web interface
keeps the text of consent as Base64 in consent-text (www/manager6/window/LoginWindow.js), so that is how it is written. The
description of a node is the comment at the head of its file.
"""

from __future__ import annotations

import base64
import binascii
import contextlib
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Any

from ..access import token_policy
from ..core.findings import Finding, expected
from ..definitions.kinds import BWLIMIT, INT, NOTES, SET, STR, TAGS, Kind, one_of, properties, read_bool, within
from ..definitions.resource import Field, Item, Settings
from ..resources import recovery_holds
from ..resources.versions import on_all_nodes
from ..view.cluster import ClusterView

_KEYBOARDS = "de de-ch da en-gb en-us es fi fr fr-be fr-ca fr-ch hu is it ja lt mk nl no pl pt pt-br sv sl tr"
_LANGUAGES = "ar ca da de en es eu fa fr hr he it ja ka kr nb nl nn pl pt_BR ru sl sv tr ukr zh_CN zh_TW"
_COUNT = within(0, 10**9)
_PERCENT = within(0, 100, whole=False)

_TRAFFIC = properties("type and network", {"type": one_of("secure", "insecure"), "network": STR.read}, short="type")
LOCATION = properties(
    "place",
    {
        "latitude": within(-90, 90, whole=False),
        "longitude": within(-180, 180, whole=False),
        "name": STR.read,
    },
)
_CRS = properties(
    "scheduling",
    {
        "ha": one_of("basic", "static", "dynamic"),
        "ha-rebalance-on-start": read_bool,
        "ha-auto-rebalance": read_bool,
        "ha-auto-rebalance-hold-duration": within(0, 10**6, whole=False),
        "ha-auto-rebalance-margin": _PERCENT,
        "ha-auto-rebalance-method": one_of("bruteforce", "topsis"),
        "ha-auto-rebalance-threshold": _PERCENT,
    },
)
_NOTIFY = properties(
    "notifications",
    {
        "fencing": one_of("always", "never"),
        "package-updates": one_of("auto", "always", "never"),
        "replication": one_of("always", "never"),
        **dict.fromkeys(("target-fencing", "target-package-updates", "target-replication"), STR.read),
    },
)
_TAG_STYLE = properties(
    "style of tags",
    {
        "shape": one_of("full", "circle", "dense", "none"),
        "color-map": SET.read,
        "ordering": one_of("config", "alphabetical"),
        "case-sensitive": read_bool,
    },
)
_TAG_ACCESS = properties(
    "rights on tags",
    {"user-allow": one_of("none", "list", "existing", "free"), "user-allow-list": SET.read},
)
_WEBAUTHN = properties("WebAuthn", {**dict.fromkeys(("rp", "origin", "id"), STR.read), "allow-subdomains": read_bool})
_MAC_PREFIX = Kind("MAC prefix", lambda value: STR.read(value).upper(), str)
_CONSENT = Kind("text", NOTES.read, lambda text: base64.b64encode(text.encode()).decode())
ACME_DOMAINS = tuple(f"acmedomain{number}" for number in range(6))
_DOMAIN = properties("domain", dict.fromkeys(("domain", "plugin", "alias"), STR.read), short="domain")


def domain_findings(entry: Mapping[str, Any]) -> Iterable[Finding]:
    """The formats pve-acme-domain and pve-acme-alias."""
    for key, first in (("domain", "[a-z0-9]"), ("alias", "[a-z0-9_]")):
        name, label = str(entry.get(key) or ""), f"{first}[a-z0-9_-]*"
        if name.startswith("*."):
            yield Finding(
                key, "Proxmox VE does not order wildcard certificates", "Name each domain, or upload the certificate"
            )
        elif name and not re.fullmatch(rf"{label}(?:\.{label})+", name, re.IGNORECASE | re.ASCII):
            yield expected("a domain name such as pve1.example.org", name).finding.inside(key)


def with_consent(row: dict[str, Any]) -> dict[str, Any]:
    """With that text decoded."""
    if text := row.get("consent-text"):
        # written by other means than the web interface, which then shows nothing sensible either
        with contextlib.suppress(binascii.Error, UnicodeDecodeError):
            row["consent-text"] = base64.b64decode(text, validate=True).decode()
    return row


def _without_place(item: Item) -> Iterable[Finding]:
    if item.get("location") and not {"latitude", "longitude"} <= set(item["location"]):
        yield Finding("location", "latitude and longitude are required")


class DatacenterOptions(Settings):
    name = "datacenter options"
    plural = "datacenter options"
    module = "datacenter_options"
    variable = "pve_datacenter_options"
    state_variable = "pve_datacenter_state"
    peers = ("pve_datacenter_cfg",)
    description = (
        "Manages the options under Datacenter, Options in the web interface (C(/etc/pve/datacenter.cfg)).",
        "Options that are dicts are given as a whole, as a dict or as Proxmox writes them (C(type=secure,network=10.0.0.0/24)).",
    )
    examples = """
- name: Use a dedicated migration network and move guests away before a node shuts down
  baremetal.proxmox.datacenter_options:
    config:
      migration: {type: secure, network: 10.10.20.0/24}
      ha: {shutdown_policy: migrate}
      crs: {ha: static, ha_rebalance_on_start: true}
      next_id: {lower: 1000, upper: 9999}
      keyboard: de
  run_once: true
"""

    path = "/cluster/options"
    reported = ("allowed-tags", "migration_unsecure")
    fields = (
        Field("bwlimit", "Bandwidth limits in KiB/s.", BWLIMIT),
        Field("consent-text", "Text that users have to accept before they log in.", _CONSENT),
        Field("console", "Default console viewer.", choices=["html5", "vv", "xtermjs"]),
        Field("crs", "Cluster resource scheduling: how HA chooses nodes for its resources.", _CRS),
        Field("description", "Notes for the datacenter summary, in Markdown.", NOTES),
        Field(
            "email_from", "Sender address for email notifications.", pattern=r"[^\s@]+@\S+", meaning="an e-mail address"
        ),
        Field(
            "fencing",
            "Fencing mode. Proxmox considers everything but V(watchdog) experimental.",
            default="watchdog",
            choices=["watchdog", "hardware", "both"],
        ),
        Field(
            "ha",
            "HA settings. C(shutdown_policy) is V(freeze), V(failover), V(conditional) or V(migrate).",
            properties("HA", {"shutdown_policy": one_of("freeze", "failover", "conditional", "migrate")}),
        ),
        Field(
            "http_proxy",
            "Proxy for downloads. Treated as a secret, because the URL may contain a password.",
            secret=True,
            readable=True,
            pattern=r"http://.*",
            meaning="a URL that begins with http://",
        ),
        Field("keyboard", "Default keyboard layout for VNC.", choices=_KEYBOARDS.split()),
        Field("language", "Default language of the web interface.", choices=_LANGUAGES.split()),
        Field("location", "Geographical location.", LOCATION, narrow=True, since=(9, 2)),
        Field(
            "mac_prefix",
            "Prefix for the MAC addresses of guests.",
            _MAC_PREFIX,
            default="BC:24:11",
            pattern=r"[A-F0-9][02468ACE](?::[A-F0-9]{2}){0,2}(?::[A-F0-9]?)?",
            meaning="the prefix of a unicast MAC address",
        ),
        Field("max_workers", "Maximum number of parallel workers for bulk actions on a node.", INT, limits=(1, 2**31)),
        Field("migration", "Type (V(secure) or V(insecure)) and network of migrations.", _TRAFFIC),
        Field(
            "next-id",
            "Range from which new guests get their VMID. In Proxmox VE 9.3, C(unique) skips VMIDs that were used before, and"
            " C(enforce) rejects VMIDs that Proxmox would not suggest.",
            properties("range of VMIDs", {"lower": _COUNT, "upper": _COUNT, "unique": read_bool, "enforce": read_bool}),
        ),
        Field(
            "notify",
            "Legacy notification settings, superseded by M(baremetal.proxmox.notification_matcher).",
            _NOTIFY,
        ),
        Field("registered-tags", "Tags that only administrators may set or remove.", TAGS),
        Field(
            "replication", "Type (V(secure) or V(insecure)) and network of storage replication.", _TRAFFIC, since=(9, 0)
        ),
        Field(
            "tag-style",
            "Appearance of tags. C(color_map) is a list of C(TAG:RRGGBB) or C(TAG:RRGGBB:RRGGBB).",
            _TAG_STYLE,
        ),
        Field(
            "token-policy",
            "Limits for new and changed API tokens. C(max_lifetime) is in seconds. The boolean keys are C(require_expiry),"
            " C(default_to_max_lifetime), C(disallow_expiry_extension), C(allow_extension_on_regenerate) and"
            " C(require_privilege_separation).",
            token_policy.KIND,
            since=token_policy.SINCE,
        ),
        Field("u2f", "U2F settings.", properties("U2F", dict.fromkeys(("appid", "origin"), STR.read))),
        Field(
            "user-tag-access",
            "Tags that users may set. C(user_allow) is V(none), V(list), V(existing) or V(free).",
            _TAG_ACCESS,
        ),
        Field("webauthn", "WebAuthn settings.", _WEBAUTHN, narrow=True),
    )

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        row = dict(api.get(self.path))
        return [with_consent(row)]

    def check(self, item: Item) -> Iterable[Finding]:
        crs = item.get("crs") or {}
        for name in sorted(name for name in crs if name.startswith("ha_auto_rebalance_")):
            if "ha_auto_rebalance" not in crs:
                yield Finding(f"crs.{name}", "only valid with ha_auto_rebalance")
        for name in ("migration", "replication"):
            if (item.get(name) or {"type": ""}).get("type") is None:
                yield Finding(f"{name}.type", "required (secure or insecure)")
        yield from _without_place(item)
        numbers = item.get("next_id") or {}
        lower, upper = numbers.get("lower", 100), numbers.get("upper", 1000000)
        if lower > upper:
            yield Finding("next_id", f"lower ({lower}) is greater than upper ({upper})")

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        for change in changes:
            prefix = str(change.to_set.get("mac_prefix") or "")
            if api.client.version < (9, 1) and len(prefix) % 3 == 1:
                yield change.finding("mac_prefix", f"half an octet ('{prefix}') requires Proxmox VE 9.1 or later")
            if {"unique", "enforce"} & set(change.to_set.get("next-id") or ()):
                yield from on_all_nodes(api, change, "next_id", "unique or enforce", (9, 2, 30))
            if change.to_set.get("token-policy"):
                yield from on_all_nodes(api, change, "token_policy", "a token policy", token_policy.SINCE)
            if _starts_balancing(change):
                yield from recovery_holds.check_ha_change(api, change, partial(_is_managed, api))


def _starts_balancing(change: Any) -> bool:
    before = (change.present.values.get("crs") if change.present else None) or {}
    return bool((change.to_set.get("crs") or {}).get("ha_auto_rebalance") and not before.get("ha_auto_rebalance"))


def _is_managed(api: Any, sid: str, _node: str) -> bool:
    return sid in ClusterView(api).ha.resources


class NodeOptions(Settings):
    name = "node options"
    plural = "node options"
    module = "node_options"
    variable = "pve_datacenter_node_options"
    state_variable = "pve_datacenter_state"
    part = "node"
    description = ("Manages the options of the node that the module runs on (C(/etc/pve/nodes/NODE/config)).",)
    notes = ("The ACME plugins that domains refer to have to exist.",)
    examples = """
- name: Set notes, Wake-on-LAN and a delay that gives the storage time to come up
  baremetal.proxmox.node_options:
    config:
      description: Rack 4, unit 12
      wakeonlan: {mac: '52:54:00:12:34:56'}
      startall_onboot_delay: 60
"""

    path = "/nodes/{node}/config"
    fields = (
        Field(
            "acme",
            "ACME account and domains of the node's certificate.",
            properties("ACME", {"account": STR.read, "domains": SET.read}, short="account"),
        ),
        *(Field(slot, "Certificate domain that needs a plugin or an alias.", _DOMAIN) for slot in ACME_DOMAINS),
        Field(
            "ballooning-target",
            "Target memory usage of the node in percent. Ballooning gives guests more memory until the node reaches it.",
            INT,
            default=80,
            limits=(0, 100),
        ),
        Field("description", "Notes for the node summary, in Markdown.", NOTES),
        Field("location", "Geographical location.", LOCATION, since=(9, 2), narrow=True),
        Field(
            "startall-onboot-delay",
            "Delay in seconds before the guests with C(onboot) start.",
            INT,
            default=0,
            limits=(0, 300),
        ),
        Field(
            "wakeonlan",
            "How other nodes wake this node.",
            properties(
                "wake-on-LAN", dict.fromkeys(("mac", "bind-interface", "broadcast-address"), STR.read), short="mac"
            ),
        ),
    )

    def check(self, item: Item) -> Iterable[Finding]:
        if item.get("wakeonlan") and "mac" not in item["wakeonlan"]:
            yield Finding("wakeonlan.mac", "required")
        yield from _without_place(item)
        seen: dict[str, str] = dict.fromkeys(map(str.lower, (item.get("acme") or {}).get("domains") or ()), "acme")
        for name in seen:
            yield from (replace(one, path="acme.domains") for one in domain_findings({"domain": name}))
        for slot in ACME_DOMAINS:
            entry: Mapping[str, Any] = item.get(slot) or {}
            yield from (one.inside(slot) for one in domain_findings(entry))
            if entry and "domain" not in entry:
                yield Finding(f"{slot}.domain", "required")
            name = str(entry.get("domain", "")).lower()
            if name and name in seen:
                yield Finding(f"{slot}.domain", f"'{name}' is already in {seen[name]}")
            seen[name] = slot
