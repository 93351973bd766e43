# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the lists of an inventory grant, for module_utils/resources/tracking/withdrawal.py."""

from __future__ import annotations

from collections.abc import Iterator

from ...module_utils.definitions.resource import Resource
from ...module_utils.resources.tracking.grants import ADDRESS, FEATURE, GUEST_FIREWALL, PEER, USERS, Grant
from ...module_utils.resources.tracking.in_force import list_grants
from ..backups.phases import backup
from ..backups.storages import WRITES, WRITES_AND_PRUNES
from ..firewall import features
from ..steps import provenance
from ..steps.context import Data, Host
from . import declarations
from .declarations import KINDS

# Other variables that add to a list
_CONTRIBUTING = {
    "firewall_rule": (*features.OF_CLUSTER, *features.OF_NODE, features.ADD_RULES),
    GUEST_FIREWALL: ("pve_guests", "pve_guest_defaults"),
}


def list_granted(host: Host, kind: str) -> Iterator[Grant]:
    resource = KINDS[kind]()
    if kind == "firewall_rule":
        listed = {identity for identity, _item in declarations.list_items(host, kind)}
        derived = {identity for identity, _item in declarations.list_items(host, kind, with_derived=True)} - listed
        yield from (Grant(kind, identity, FEATURE) for identity in sorted(derived))
    for identity, item in declarations.list_items(host, kind):
        if kind == GUEST_FIREWALL:
            yield from _list_of_guest(resource, identity, item)
            continue
        yield Grant(kind, identity)
        if kind in USERS and item.get("groups"):
            yield from (Grant(kind, identity, group) for group in resource.field("groups").read(item["groups"]) or ())


def _list_of_guest(resource: Resource, vmid: str, item: Data) -> Iterator[Grant]:
    rules = [rule for rule in resource.field("rules").read(item.get("rules") or []) or () if "state" not in rule]
    yield from (grant for grant, _head in list_grants(resource, vmid, {"rules": rules}))
    for option, part in (("addresses", ADDRESS), ("vrrp_peers", PEER)):
        for address in resource.field(option).read(item.get(option) or []) or ():
            yield Grant(GUEST_FIREWALL, vmid, f"{part}{address}")


def trace_inputs(host: Host, kind: str) -> set[str]:
    variables = [declarations.variable_of(kind), *_CONTRIBUTING.get(kind, ())]
    return provenance.trace(host, variables, only_grants=True)


def list_needed_by_storages(server: Host, kind: str) -> Iterator[str]:
    """Yield the accounts and permissions that C(pve_backup_storages) has on a backup server."""
    for node in server.run.nodes[:1] if kind.startswith("pbs_") else ():
        for storage in backup.storages_of(server.run.host(node)):
            if storage.server.name != server.name:
                continue
            if kind == "pbs_acl":
                entries = [*storage.grants(WRITES), *storage.grants(WRITES_AND_PRUNES)]
                yield from (f"{entry['path']} {entry['ugid']} {entry['roleid']}" for entry in entries)
            else:
                yield storage.token if kind == "pbs_token" else storage.token.partition("!")[0]
