# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""An entry of C(pve_guests), merged with C(pve_guest_defaults), its preset and the built-in defaults."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from ...module_utils.core.findings import Invalid, expected, listed
from ...module_utils.resources.guests.vm import VirtualMachine
from .keys import KINDS, TRANSLATED, VALID
from .presets import DEFAULTS, PRESETS
from .site import Site

_TABLES = {
    "disks": "volumes by slot, such as {scsi1: 100G}",
    "mounts": "volumes by slot, such as {mp0: {mp: /srv, size: 50G}}",
    "efidisk": "a dictionary",
    "tpmstate": "a dictionary",
}


@dataclass(frozen=True)
class Settings:
    """C(values): the entry with all defaults. C(written): the entry alone.

    C(stated): the keys that the entry or C(pve_guest_defaults) sets. C(implied): the keys that nobody has asked for, which only
    apply to a new guest. C(chosen_storage): the storage that the inventory names for the guest, if any.
    """

    name: str
    kind: str
    preset: str
    values: Mapping[str, Any]
    written: Mapping[str, Any]
    stated: frozenset[str]
    implied: frozenset[str]
    chosen_storage: str | None


def merge(written: Mapping[str, Any], site: Site) -> Settings:
    """Raises C(Invalid)."""
    kind = _kind(written)
    if not written.get("name"):
        raise Invalid("required", path="name")
    preset = _preset(written, kind)
    # an imported VM or a clone brings its own settings
    copied = "source" in written or "clone" in written
    as_it_is = copied and "preset" not in written
    of_preset = {} if as_it_is else PRESETS[kind][preset]
    common = _common(site.defaults, kind, linux=preset == "linux" and not as_it_is)
    template = bool(written.get("template", common.get("template")))
    idle = {"onboot": False, "running": False} if template else {}

    values = {**of_preset, **DEFAULTS, **common, **idle, **written}
    storage = written.get("storage") or site.storage(values.get("tags")) or common.get("storage")
    values["storage"] = storage or DEFAULTS["storage"]
    _check_tables(values, kind)
    if copied:
        for name in {"memory", "disk"} - written.keys():
            values.pop(name, None)

    stated = frozenset({*common, *written})
    implied = _built_in(kind, of_preset, asked_for_preset="preset" in written, template=template) - stated
    return Settings(str(written["name"]), kind, preset, values, written, stated, implied, storage)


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


def _built_in(kind: str, of_preset: Mapping[str, Any], *, asked_for_preset: bool, template: bool) -> frozenset[str]:
    """The keys that leave an existing guest alone, unless the inventory sets them."""
    keys = {*DEFAULTS, *of_preset}
    if kind == "vm":
        # a VM does not boot with another firmware than it was installed with
        keys.add("bios")
    if asked_for_preset:
        keys -= of_preset.keys()
    if template:
        keys.remove("running")
    return frozenset(keys)
