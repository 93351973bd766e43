# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The keys of an entry of C(pve_guests): which exist for each kind, and the form of their values."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ...module_utils.core.findings import Finding, did_you_mean, expected, listed
from ...module_utils.core.parsers import tidied
from ...module_utils.definitions.kinds import BOOL, option_name
from ...module_utils.guests.common import ManagedGuest
from ...module_utils.guests.container import Container
from ...module_utils.guests.fields import ADDRESSING
from ...module_utils.guests.vm import VirtualMachine
from ..common.switches import read_switch
from .presets import PRESETS

VARIABLE = "pve_guests"
KINDS: dict[str, type[ManagedGuest]] = {"container": Container, "vm": VirtualMachine}

# The keys that describe the first network interface
NETWORK = {"network", "vlan", "address", "gateway", "address6", "gateway6", "bridge"}
_COMMON = {"kind", "preset", "ssh_keys", "image", "disk", "storage", "firewall"} | NETWORK
_VOLUMES = {"container": {"mounts"}, "vm": {"iso", "disks", "efidisk", "tpmstate", "source"}}
# What the role guest_system configures inside the guest. Proxmox VE sets the time zone of containers itself.
_SYSTEM = {"container": {"packages", "locale"}, "vm": {"packages", "locale", "timezone"}}
# By kind, the keys that this package translates. All others are options of the module, and reach it as they are.
TRANSLATED = {kind: frozenset(_COMMON | _VOLUMES[kind] | _SYSTEM[kind]) for kind in KINDS}
_OPTIONS = {name: set(kind().spec()) for name, kind in KINDS.items()}
VALID = {kind: TRANSLATED[kind] | _OPTIONS[kind] for kind in KINDS}

# Of an entry, for C(parsers.tidied)
FORM = {
    "kind": {"choices": list(KINDS)},
    "state": {"choices": ["present", "absent"]},
    "preset": {"choices": sorted({name for presets in PRESETS.values() for name in presets})},
    "vmid": {"type": "int"},
    "vlan": {"type": "int"},
    "packages": {"type": "list", "elements": "str"},
    "address": {"read": ADDRESSING["ip"]},
}
_BOOLEANS = {one.option for kind in KINDS.values() for one in kind.fields if one.kind is BOOL}


def absent(guest: Mapping[str, Any]) -> bool:
    """Raises C(Invalid) for a state that does not exist."""
    if guest.get("state", "present") not in ("present", "absent"):
        raise expected("present or absent", guest["state"]).inside("state")
    return guest.get("state") == "absent"


def with_booleans(values: Mapping[str, Any]) -> dict[str, Any]:
    """INI inventories, -e and quotes make texts of them. Raises C(Invalid)."""
    result: dict[str, Any] = tidied({"options": FORM}, dict(values))
    for name in (one for one in values if one in _BOOLEANS and values[one] is not None):
        result[name] = read_switch(values[name])
        if result[name] is None:
            raise expected("true or false", values[name]).inside(name)
    return result


def unknown(guest: Mapping[str, Any]) -> Iterator[Finding]:
    """Keys that neither this package nor the module of the guest's kind knows."""
    kind = str(guest.get("kind"))
    if kind not in KINDS:
        return
    own, options = TRANSLATED[kind] | {"name"}, _OPTIONS[kind]
    for key in guest:
        if key not in own and option_name(str(key)) not in options:
            near = did_you_mean(key, sorted(own)) or did_you_mean(key, sorted(options))
            hint = "" if near else f"Valid keys: {listed(sorted(own))}, and the options of the module {kind}"
            yield Finding(str(key), f"unknown key{near}", hint)


def ignored_defaults(defaults: Mapping[str, Any]) -> Iterator[Finding]:
    """Errors for the keys of C(pve_guest_defaults) that reach no guest."""
    known = {key for keys in VALID.values() for key in keys}
    for key in defaults:
        path = f"pve_guest_defaults.{key}"
        if key in ("kind", "preset"):
            yield Finding(path, "ignored", "Set it for each guest in pve_guests")
        elif key not in known:
            yield Finding(path, f"ignored, because the key is unknown{did_you_mean(key, sorted(known))}")
