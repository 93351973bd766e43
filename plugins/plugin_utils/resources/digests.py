# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Digests of the items and variables of an inventory, for module_utils/resources/tracking/edits.py.

A digest covers the secrets of its item. It is too short to confirm a guess, and only root on a host can read it.
"""

from __future__ import annotations

import hashlib
import json
import re
from pathlib import Path

from ...module_utils.definitions.resource import Resource
from ...module_utils.resources.tracking.edits import ABSENT, UNKNOWN
from ...module_utils.resources.tracking.record import name_member
from ..inventory.values import SPECS
from ..steps import provenance
from ..steps.context import Data, Host, cached
from . import declarations

# The roles whose variables site.yml applies
_ROLES = {
    *(
        "guest_system",
        "pbs_server",
        "pve_access",
        "pve_alerts",
        "pve_backup",
        "pve_base",
        "pve_ceph",
        "pve_certificate",
    ),
    *("pve_cluster", "pve_datacenter", "pve_firewall", "pve_guest", "pve_ha", "pve_host", "pve_mapping", "pve_network"),
    *("pve_sdn", "pve_security", "pve_storage"),
}
# Consents and settings of a run, which say nothing about the cluster
_OF_RUN = re.compile(r"_(remove|rebuild|limit|workers|timeout|confirm|members)$|_allow_")


@cached
def _place(host: Host) -> str:
    """Paths below the project are the same in every checkout."""
    directory = host.run.variables.get("inventory_dir")
    return str(Path(directory).parent) if directory else "\0"


def _digest(host: Host, value: object) -> str:
    text = json.dumps(value, sort_keys=True, default=str).replace(_place(host), "")
    return hashlib.sha256(text.encode(errors="replace")).hexdigest()[:4]


def of_items(host: Host, kind: str) -> dict[str, str] | None:
    """Return None if the list is that of this run, and not of the inventory."""
    variables = [declarations.variable_of(kind), *(["pve_guests"] if kind in declarations.OF_GUESTS else [])]
    if provenance.find_external(host, provenance.trace(host, variables, only_grants=True)):
        return None
    digests = dict.fromkeys(declarations.list_removed(host, kind), ABSENT)
    for identity, item in declarations.list_items(host, kind):
        digests |= _of_item(host, declarations.KINDS[kind](), identity, item)
    return digests


def _of_item(host: Host, resource: Resource, identity: str, item: Data) -> dict[str, str]:
    """Each member counts as an item, so that a new one changes nothing for a checkout that lacks it."""
    settings = resource.canonical(item) if resource.member_lists else item
    digests = {}
    for members in resource.member_lists:
        written = settings.get(members.option)
        for member in resource.field(members.option).read(written) if written else ():
            digests[name_member(identity, members.option, members.name_member(member))] = _digest(host, member)
        settings = {key: value for key, value in settings.items() if key != members.option}
    return {identity: _digest(host, settings), **digests}


def of_variables(host: Host) -> dict[str, str]:
    """Return those of the variables that the inventory sets for a host, apart from the tracked lists."""
    lists = {"pve_guests", *map(declarations.variable_of, declarations.KINDS)}
    digests = {}
    for name in provenance.list_set(host):
        if SPECS.roles.get(name) not in _ROLES or name in lists or _OF_RUN.search(name):
            continue
        names = provenance.trace(host, [name])
        reading = host.values.read(name)
        if reading.findings or provenance.calls_lookup(names) or provenance.find_external(host, names):
            digests[name] = UNKNOWN
        else:
            digests[name] = _digest(host, reading.source)
    return digests
