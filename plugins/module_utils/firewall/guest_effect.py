# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whether the firewall of a guest filters anything.

That takes three switches: the option enable of the cluster, that of the guest, and the flag of each interface
(compile_iptables_filter in PVE/Firewall.pm of pve-firewall).
"""

from __future__ import annotations

from collections.abc import Iterator
from http import HTTPStatus

from ..api.connection import Api
from ..core.errors import ApiError
from ..core.findings import Finding
from ..definitions.changes import Change
from ..definitions.resource import Item
from ..guest_config.config import Section
from ..guest_config.devices import Nic
from ..guest_config.guest import VM, Guest
from ..guest_config.options import GuestOptions, parse_options
from ..guest_config.values import split_keys
from ..view.cluster import ClusterView
from . import rules
from .lockout import CLUSTER

_FILTERING = ("policy_in", "policy_out", "ipfilter")
UNDECIDED = "the firewall of the guest is disabled, so its rules and policies have no effect"
DECIDE = "Set enable: true, or enable: false"
CLUSTER_IS_OFF = "filters nothing, because the firewall of the cluster is disabled"
ENABLE_CLUSTER = "Enable that in pve_firewall_options, or set enable: false there if that is intended"


def asks_to_filter(item: Item) -> bool:
    """Return whether an item without C(enable) has settings that only an enabled firewall applies."""
    has_rules = any(rule.get("state") != "absent" for rule in item.get("rules") or ())
    return "enable" not in item and (has_rules or any(item.get(name) for name in _FILTERING))


def tightens(change: Change, before: Item, after: Item) -> bool:
    """Return whether a change adds to what a firewall is meant to do. Taking something away is always possible."""
    known = set(map(rules.key, before.get("rules") or ()))
    has_new_rule = not known.issuperset(map(rules.key, after.get("rules") or ()))
    return has_new_rule or any(change.to_set.get(name) for name in ("enable", *_FILTERING))


def check_cluster(api: Api, required: bool | None) -> Iterator[Finding]:
    """C(required): the option C(require_cluster_firewall)."""
    if required is False:
        return
    for part in api.forecast.parts if api.forecast else ():
        if part.name == "firewall_options" and any("enable" in item.values for item in part.wanted):
            return
    try:
        is_enabled = int(api.get(f"{CLUSTER}/options").get("enable") or 0) > 0
    except ApiError as error:
        # a token for guests may lack Sys.Audit
        if required or error.status != HTTPStatus.FORBIDDEN:
            raise
        return
    if not is_enabled:
        yield Finding("enable", CLUSTER_IS_OFF, ENABLE_CLUSTER, warning=not required)


def list_undecided(config: Section) -> list[str]:
    """Return the interfaces whose flag is not set either way."""
    return sorted(slot for slot, nic in config.nics.items() if nic.firewall is None)


def is_filtered(config: Section) -> bool:
    return any(nic.firewall for nic in config.nics.values())


def flag_interfaces(api: Api, guest: Guest) -> None:
    config = ClusterView(api).guests.read_config(guest)
    if texts := {slot: f"{config.settings[slot]},firewall=1" for slot in list_undecided(config)}:
        api.put(f"{guest.path}/config", **texts, digest=config.settings.get("digest"))


def has_address(api: Api, guest: Guest, address: str) -> bool:
    """Return whether a guest may still use an address. A VM keeps that of its last start, whatever cloud-init says now."""
    view = ClusterView(api)
    if view.nodes.is_offline(guest.node):
        return True
    if api.forecast and guest.vmid in api.forecast.guests:
        settings: GuestOptions | Section = parse_options(api.forecast.guests[guest.vmid])
    else:
        settings = view.guests.read_config(guest)
    interfaces = [*settings.nics.values(), *settings.ipconfig.values()]
    if guest.kind is VM and view.guests.read_status(guest).is_running:
        try:
            rows = api.get(f"{guest.path}/cloudinit")
        except ApiError:
            return True
        for row in rows:
            if row["key"].startswith("ipconfig") and row.get("value"):
                interfaces.append(Nic.from_keys(row["key"], split_keys(row["value"])))
    return any(text.partition("/")[0].lower() == address for nic in interfaces for text in (nic.ip, nic.ip6))
