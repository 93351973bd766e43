# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""An entry of C(pve_guests), merged with C(pve_guest_defaults), its preset and the built-in defaults."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from ...module_utils.core.findings import Invalid, expected, listed
from ...module_utils.guests.vm import VirtualMachine
from ..inventory.guest_keys import KINDS, TRANSLATED, VALID
from ..inventory.presets import DEFAULTS, PRESETS
from .site import Site
from .values import INHERITED, Origin, Value

_COPYING = ("clone", "source")
_TABLES = {
    "disks": "volumes by slot, such as {scsi1: 100G}",
    "mounts": "volumes by slot, such as {mp0: {mp: /srv, size: 50G}}",
    "efidisk": "a dictionary",
    "tpmstate": "a dictionary",
}


@dataclass(frozen=True)
class Guest:
    """C(values): for each key, the value that has won."""

    name: str
    kind: str
    preset: str
    values: Mapping[str, Value]

    def get(self, key: str) -> Any:
        return self.values[key].data if key in self.values else None

    @property
    def data(self) -> dict[str, Any]:
        return {key: value.data for key, value in self.values.items()}

    def in_entry(self, *keys: str) -> bool:
        """Return whether the entry itself sets one of these keys."""
        return any(self.values[key].origin is Origin.ENTRY for key in keys if key in self.values)

    def in_inventory(self, *keys: str) -> bool:
        """Return whether the entry or the defaults of the site set one of these keys."""
        return any(self.values[key].written for key in keys if key in self.values)

    @property
    def copied(self) -> bool:
        return any(key in self.values for key in _COPYING)

    @property
    def from_image(self) -> bool:
        return self.get("image") is not None and not self.copied


def merge(entry: Mapping[str, Any], site: Site) -> Guest:
    """Raises C(Invalid)."""
    kind = _kind(entry)
    if not entry.get("name"):
        raise Invalid("required", path="name")
    preset = _preset(entry, kind)
    # an imported VM or a clone brings its own settings
    copied = any(entry.get(key) is not None for key in _COPYING)
    has_preset = "preset" in entry or not copied

    values = _layer(_built_in(kind, copied=copied), Origin.BUILT_IN)
    if has_preset:
        values |= _layer(PRESETS[kind][preset], Origin.IMPLIED if "preset" in entry else Origin.BUILT_IN)
    defaults = _common(site.defaults, kind, linux=has_preset and preset == "linux")
    values |= _layer(defaults, Origin.SITE)
    if copied:
        _size_only_when_new(values)
    if entry.get("template", defaults.get("template")):
        values["running"] = Value(False, Origin.IMPLIED)
        values["onboot"] = values["onboot"].becomes(False)
    values |= _layer(entry, Origin.ENTRY)

    values["storage"] = _storage(entry, defaults, site)
    for key in _COPYING:
        if key in values and values[key].data is None:
            del values[key]
    guest = Guest(str(entry["name"]), kind, preset, values)
    _check_tables(guest.data, kind)
    if isinstance(guest.get("clone"), (list, Mapping)):
        raise expected("a VMID or a name", guest.get("clone")).inside("clone")
    return guest


def _layer(values: Mapping[str, Any], origin: Origin) -> dict[str, Value]:
    return {key: Value(data, origin, (key,)) for key, data in values.items()}


def _size_only_when_new(values: dict[str, Value]) -> None:
    """An existing clone or imported VM may rely on the size that it has from its source."""
    for key in values.keys() & {"memory", "disk"}:
        values[key] = values[key].at_creation()


def _storage(entry: Mapping[str, Any], defaults: Mapping[str, Any], site: Site) -> Value:
    if entry.get("storage"):
        return Value(entry["storage"], Origin.ENTRY, ("storage",))
    tags = entry.get("tags", defaults.get("tags"))
    if name := site.storage(tags) or defaults.get("storage"):
        return Value(name, Origin.SITE, ("storage",))
    return Value(DEFAULTS["storage"])


def _kind(written: Mapping[str, Any]) -> str:
    kind = written.get("kind")
    if not isinstance(kind, str) or kind not in KINDS:
        raise expected(" or ".join(KINDS), kind).inside("kind")
    return kind


def _preset(written: Mapping[str, Any], kind: str) -> str:
    preset = str(written.get("preset", "linux"))
    if preset not in PRESETS[kind]:
        raise Invalid(f"no preset `{preset}` for kind {kind}", f"There are {listed(PRESETS[kind])}", "preset")
    return preset


def _common(defaults: Mapping[str, Any], kind: str, *, linux: bool) -> dict[str, Any]:
    """The part of C(pve_guest_defaults) that concerns a guest. C(linux): whether it is known to run Linux."""
    foreign = set()
    if kind == "vm" and not linux:
        foreign |= {"packages", "locale"}
    # VMs and containers have different names for an architecture
    if (defaults.get("arch") in VirtualMachine.field("arch").choices) != (kind == "vm"):
        foreign.add("arch")
    return {key: value for key, value in defaults.items() if key in VALID[kind] and key not in foreign}


def _check_tables(values: Mapping[str, Any], kind: str) -> None:
    for name, meaning in _TABLES.items():
        if name in TRANSLATED[kind] and name in values and not isinstance(values[name], Mapping):
            raise expected(meaning, values[name]).inside(name)


def _built_in(kind: str, *, copied: bool) -> dict[str, Any]:
    values = dict(DEFAULTS)
    if kind == "vm":
        # a VM does not boot with another firmware than it was installed with
        values["bios"] = INHERITED
    if copied:
        values["memory"] = INHERITED
    return values
