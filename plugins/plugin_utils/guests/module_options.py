# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The item of the module C(vm) or C(container) for an entry of C(pve_guests)."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ...module_utils.core.findings import Invalid
from ...module_utils.core.kinds import LIST
from ...module_utils.core.parsers import read_mebibytes
from .devices import Devices
from .keys import TRANSLATED
from .settings import Settings

Item = dict[str, Any]


def plain_options(settings: Settings) -> Item:
    """The keys that are options of the module already, with the memory in MiB. Raises C(Invalid)."""
    options = {key: value for key, value in settings.values.items() if key not in TRANSLATED[settings.kind]}
    if "memory" in options:
        options["memory"] = _memory(options["memory"])
    if "vmid" not in options:
        # another address makes another VMID
        options.setdefault("unique_name", True)
    return options


def to_remove(options: Mapping[str, Any]) -> Item:
    return {key: options[key] for key in ("vmid", "name", "state")}


def with_devices(options: Mapping[str, Any], settings: Settings, devices: Devices) -> Item:
    """The whole item. Its options C(create_only) and C(adapt) name what nobody has asked for."""
    item = {**options, **devices.item}
    if "clone" in item and settings.chosen_storage:
        item["storage"] = settings.chosen_storage
    create_only = devices.create_only | (settings.implied - TRANSLATED[settings.kind])
    for option, paths in (("create_only", create_only), ("adapt", devices.adapt)):
        if paths:
            item[option] = sorted(paths.union(LIST.read(item.get(option) or []) or ()))
    return item


def _memory(value: object) -> int:
    """In MiB, which a number without a unit is."""
    try:
        return read_mebibytes(value)
    except Invalid as error:
        raise error.inside("memory") from None
