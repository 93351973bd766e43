# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The identities of the objects that an inventory declares, removes, or derives from other variables."""

from __future__ import annotations

from collections.abc import Iterator

from ...module_utils.catalog.all import RESOURCES
from ...module_utils.catalog.tracking.existing import GUESTS, kind_of
from ...module_utils.definitions.resource import OrderedList, Resource
from ...module_utils.resources.tracking.record import mark
from ..alerts.phases import alerts
from ..firewall.phases import firewall
from ..guests.phases import guest
from ..inventory.presence import LISTS, PLACEMENT
from ..steps.consents import REMOVALS
from ..steps.context import Data, Host
from ..storage.phases import storage

_PLACEMENTS = ("ha_group", "ha_rule")
KINDS = {kind_of(one): one for one in RESOURCES if one.variable in LISTS or one.module in _PLACEMENTS}
# its variable is a dictionary of switches
del KINDS["ceph_flags"]
# The kinds to which pve_guests adds
OF_GUESTS = (*GUESTS, "guest_firewall")


def variable_of(kind: str) -> str:
    return KINDS[kind].variable or PLACEMENT


def is_set(host: Host, kind: str) -> bool:
    """Return whether the inventory sets a list that can declare such objects, if only an empty one."""
    if kind in OF_GUESTS and "pve_guests" in host.values:
        return True
    return variable_of(kind) in host.values


def _state_variable(kind: str) -> str | None:
    return "pve_ha_state" if kind in _PLACEMENTS else KINDS[kind].state_variable


def sweeping_state(host: Host, kind: str) -> str | None:
    """Return the setting that would remove all unlisted objects as soon as their list is set."""
    variable = _state_variable(kind)
    if not variable or is_set(host, kind):
        return None
    state = host.values.get(variable)
    sweeps = state == "overridden" or (state == "replaced" and issubclass(KINDS[kind], OrderedList))
    return f"{variable}: {state}" if sweeps else None


def state_of(host: Host, kind: str) -> str:
    """A list that is not set is not managed, whatever its state."""
    variable = _state_variable(kind)
    if variable and is_set(host, kind):
        return str(host.values.get(variable, "merged"))
    return "merged"


def list_items(host: Host, kind: str, *, with_derived: bool = False) -> Iterator[tuple[str, Data]]:
    """Yield the declared items with their identities."""
    if state_of(host, kind) == "deleted":
        return
    resource = KINDS[kind]()
    for item in (*_items(host, kind), *(_derived(host, kind) if with_derived else ())):
        if item.get("state") != "absent":
            yield from ((identity, item) for identity in _identities(resource, item))


def declared(host: Host, kind: str) -> dict[str, str]:
    """Return the identities with their marks."""
    found = {}
    for identity, item in list_items(host, kind):
        found[identity] = mark(item.get("hostname", item.get("name")) if kind in GUESTS else "")
    return found


def list_removed(host: Host, kind: str) -> list[str]:
    resource = KINDS[kind]()
    items = host.values.absent(variable_of(kind))
    deletes_all = state_of(host, kind) == "deleted"
    items += [dict(item) for item in _items(host, kind) if deletes_all or item.get("state") == "absent"]
    return [identity for item in items for identity in _identities(resource, item)]


def accounted(host: Host, kind: str) -> list[str]:
    """Return what the list does not declare, although the inventory says what becomes of it."""
    resource = KINDS[kind]()
    derived = [identity for item in _derived(host, kind) for identity in _identities(resource, item)]
    return [*list_removed(host, kind), *derived]


def _items(host: Host, kind: str) -> list[Data]:
    if kind == "guest_image":
        return guest.images(host)
    items = list(host.values.get(variable_of(kind), ()))
    if kind in OF_GUESTS:
        stages = guest.unlimited(host)
        items += [*stages.first.get(kind, ()), *stages.late.get(kind, ())]
    return items


def _derived(host: Host, kind: str) -> list[Data]:
    if kind == "storage":
        return [{"storage": name} for name in storage.defined_elsewhere(host)]
    if kind == "firewall_rule":
        return list(firewall.modules(host)[kind].get("config", ()))
    if kind in ("ceph_pool", "ceph_fs"):
        return [{"name": name} for name in host.values.get(REMOVALS[kind], ())]
    if "notification" in kind and (routes := alerts.routes(host)):
        return list(routes.targets()) if kind.endswith("target") else [routes.matcher()]
    return []


def _identities(resource: Resource, written: Data) -> Iterator[str]:
    if isinstance(resource, OrderedList):
        given = {key: value for key, value in written.items() if key != "state"}
        yield resource.entry(resource.fields[0].read([given])[0])[0]
        return
    item = resource.canonical(written)
    *scopes, key = (one.read(str(item.get(one.option))) for one in (*resource.scope, resource.key))
    yield resource.identity(item.get("type"), str(key), scopes)
    if resource.module == "ha_rule":
        # the name that an upgrade gives to a group
        yield f"ha-group-{key}"
