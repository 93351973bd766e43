# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The item of the module C(vm) or C(container) for an entry of C(pve_guests)."""

from __future__ import annotations

from typing import Any

from ...module_utils.core.findings import Invalid
from ...module_utils.core.parsers import read_mebibytes
from ...module_utils.definitions.kinds import LIST
from ...module_utils.guests.options.written import DEFAULTS
from ..inventory.guest_keys import TRANSLATED
from . import interfaces, volumes
from .connection import Connection
from .guest import Guest
from .site import Site
from .values import INHERITED, Options, Origin, Value

Item = dict[str, Any]


def plain_options(guest: Guest) -> Options:
    """The keys that are options of the module already, with the memory in MiB. Raises C(Invalid)."""
    options = Options({key: value for key, value in guest.values.items() if key not in TRANSLATED[guest.kind]})
    memory = guest.values["memory"]
    if memory.data is not INHERITED:
        options.put("memory", memory.becomes(_memory(memory.data)))
    if "vmid" not in guest.values:
        # another address makes another VMID
        options.members.setdefault("unique_name", Value(True, Origin.IMPLIED))
    return options


def to_remove(options: Options) -> Item:
    return {key: options.members[key].data for key in ("vmid", "name", "state")}


def add_devices(options: Options, guest: Guest, connection: Connection, site: Site) -> None:
    """Raises C(Invalid)."""
    if guest.kind == "container":
        if "hostname" in guest.values:
            raise Invalid("not valid here, because name is the host name of a container", "Remove it", "hostname")
        volumes.add_to_container(options, guest, site)
        interfaces.add_to_container(options, guest, connection)
    else:
        volumes.add_to_vm(options, guest, site)
        interfaces.add_to_vm(options, guest, connection)
    if "source" in guest.values:
        source = {"volume": guest.get("source"), "storage": guest.get("storage"), "bridge": guest.get("bridge")}
        options.put("source", guest.values["source"].becomes(source, "storage", "bridge"))
    if "clone" in guest.values and guest.in_inventory("storage"):
        options.put("storage", guest.values["storage"])


def as_item(options: Options) -> Item:
    """Return the whole item. Its option C(create_only) follows from the origins of the values."""
    create_only, adapt = set(), set(options.adaptable)
    for path, member in options.walk():
        if not member.enforced:
            create_only.add(path)
        if isinstance(member, Options):
            adapt |= member.adaptable
    item = options.data
    for option, paths in (("create_only", create_only), ("adapt", adapt)):
        if paths:
            item[option] = sorted(paths.union(LIST.read(item.get(option) or []) or ()))
    return item


def written_as(options: Options, guest: Guest) -> dict[str, str]:
    """Return the keys of the inventory by the options that they have become, for the module's option C(written_as)."""
    meant_once = LIST.read(guest.get("create_only") or []) or ()
    found = {}
    for path, value in options.leaves():
        if not value.written or any(f"{path}.".startswith(f"{start}.") for start in meant_once):
            continue
        key = value.keys[0]
        if value.origin is Origin.SITE:
            found[path] = f"{DEFAULTS}{key}"
        elif key != path.partition(".")[0]:
            found[path] = key
    if "source" in guest.values and guest.in_entry("storage"):
        found["source.storage"] = "storage"
    return found


def _memory(value: object) -> int:
    """In MiB, which a number without a unit is."""
    try:
        return read_mebibytes(value)
    except Invalid as error:
        raise error.inside("memory") from None
