# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Hands the items with C(state: absent), which C(host.values) leaves out, to the modules that remove them."""

from __future__ import annotations

from collections.abc import Collection
from typing import Any

from ...module_utils.storage.resources.storage import Storage
from ..inventory.presence import LISTS
from .consents import REMOVALS
from .context import Data, Host


def added(host: Host, config: Data, modules: Collection[str] | None = None) -> dict[str, Any]:
    """Return the options by module, with the absent items of C(modules). By default, those are all of C(config)."""
    found = dict(config)
    wanted = config.keys() if modules is None else modules
    for variable, resource in LISTS.items():
        if resource.module not in wanted or not (absent := host.values.absent(variable)):
            continue
        options = dict(found.get(resource.module, {}))
        # SDN has an option for each of its lists
        option = getattr(resource, "option", "config")
        options[option] = [*options.get(option, ()), *absent]
        if resource.guarded:
            options |= host.values.pick(allow_remove=REMOVALS[resource.module])
        found[resource.module] = options
    return found


def with_storages(host: Host, config: Data) -> dict[str, Any]:
    """Let pools and file systems take their absent storages along, because the phase of the storages comes later."""
    found = dict(config)
    if names := [Storage().canonical(one).get("storage") for one in host.values.absent(Storage.variable)]:
        for module in found.keys() & {"ceph_pool", "ceph_fs"}:
            found[module] = {**found[module], "remove_storages": names}
    return found
