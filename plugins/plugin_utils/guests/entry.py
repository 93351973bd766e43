# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""An entry of C(pve_guests), read once with all its defaults."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from ...module_utils.core.findings import Finding, Invalid, expected
from ..common.switches import read_switch
from ..inventory.guest_keys import absent, with_booleans
from . import interfaces, module_options
from .connection import Connection, read_connection
from .guest import merge
from .site import Site
from .software import Software, read_software
from .unused import unused
from .vmids import read_vmid


@dataclass(frozen=True)
class Entry:
    """C(kind): the name of its module. C(item): the options for that module, as far as they depend on no other guest.

    C(firewall): the options for the module C(guest_firewall), or None if the firewall is not managed.
    C(written_as): for the module's option of that name. C(unused): warnings about the keys that have not reached the item.
    """

    name: str
    kind: str
    vmid: int
    item: Mapping[str, Any]
    connection: Connection
    absent: bool = False
    firewall: Mapping[str, Any] | None = None
    software: Software = field(default_factory=Software)
    written_as: Mapping[str, str] = field(default_factory=dict)
    unused: tuple[Finding, ...] = ()

    @property
    def key(self) -> str:
        """The VMID as the item has it, by which findings and firewalls refer to the guest."""
        return str(self.item["vmid"])


def read_entry(written: Mapping[str, Any], site: Site, index: int) -> Entry:
    """C(index): its position in the list. Raises C(Invalid) for the first wrong value."""
    guest = merge(with_booleans(written), site)
    connection = read_connection(guest, site)
    options = module_options.plain_options(guest)
    vmid = read_vmid(guest, connection, site.numbers, index)
    options.put("vmid", vmid)
    if absent(guest.data):
        return Entry(guest.name, guest.kind, int(vmid.data), module_options.to_remove(options), connection, absent=True)
    module_options.add_devices(options, guest, connection, site)
    firewall = _firewall(written, site.defaults)
    if firewall and read_switch(firewall.get("enable")):
        interfaces.use_firewall(options)
    return Entry(
        guest.name,
        guest.kind,
        int(vmid.data),
        module_options.as_item(options),
        connection,
        firewall=firewall,
        software=read_software(guest),
        written_as=module_options.written_as(options, guest),
        unused=tuple(unused(guest, options, connection)),
    )


def read_defaults(written: Mapping[str, Any]) -> dict[str, Any]:
    """C(pve_guest_defaults), as C(read_entry) expects them in its C(site). Raises C(Invalid)."""
    defaults = with_booleans(written)
    if absent(defaults):
        raise Invalid("absent is only valid for a single guest", path="state")
    _firewall(defaults, {})
    return defaults


def _firewall(guest: Mapping[str, Any], defaults: Mapping[str, Any]) -> dict[str, Any] | None:
    """The keys of the entry over those of the defaults. None if its firewall is not managed. Raises C(Invalid)."""
    own = guest.get("firewall", defaults.get("firewall"))
    if own is None:
        return None
    if not isinstance(own, Mapping):
        raise expected("a dictionary such as {enable: true}", own).inside("firewall")
    if "vmid" in own:
        raise Invalid("not valid here, because the firewall belongs to this guest", path="firewall.vmid")
    return {**(defaults.get("firewall") or {}), **own}
