# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The storages and bind mounts of the inventory that may need a dataset on a node, as options of C(node_datasets)."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from typing import Any

from ....module_utils.core.findings import Invalid
from ....module_utils.core.parsers import read_bool, read_list
from ....module_utils.guests.options.container_devices import MOUNT
from ....module_utils.storage.datasets.declared import is_within
from ....module_utils.storage.datasets.options import BindMount, PlannedStorage
from ....module_utils.storage.resources.storage import Storage
from ...guests.phases import guest
from ...inventory.values import arguments
from ...steps import selection
from ...steps.context import Data, Host


def list_needs(host: Host) -> tuple[list[Any], list[Any]]:
    """Return C(storages) and C(bind_mounts). The node finds out which storages and mounts are new."""
    storages = list(_list_storages(host))
    on_datasets = []
    for storage in storages:
        if storage.get("type") == "zfspool" and storage.get("pool"):
            on_datasets.append(arguments(PlannedStorage, storage=storage["storage"], dataset=storage["pool"]))
    # a storage creates its directories
    directories = [str(storage["path"]) for storage in storages if storage.get("path")]
    mounts = []
    for mount in _list_bind_mounts(host):
        if not any(is_within(mount["path"], one) or is_within(one, mount["path"]) for one in directories):
            mounts.append(mount)
    return on_datasets, mounts


def _list_storages(host: Host) -> Iterator[Data]:
    if host.values["pve_storage_state"] == "deleted":
        return
    name = host.values["pve_host_name"]
    for written in host.values.get(Storage.variable, ()):
        storage = Storage().canonical(written)
        if name in read_list(storage.get("nodes") or name) and not read_bool(storage.get("disable") or False):
            yield storage


def _list_bind_mounts(host: Host) -> Iterator[Data]:
    if host.values["pve_guest_state"] == "deleted" or selection.active(host):
        return
    found, name = guest.items(host), host.values["pve_host_name"]
    for container in (*found.first["container"], *found.late["container"], *guest.listed_as(host, "container")):
        if container.get("state") == "absent" or not container.get("vmid"):
            continue
        is_here = container.get("node") == name or host.run.nodes == [host.name]
        for mount in (container.get("mounts") or {}).values():
            # the module of the containers reports an invalid one
            with contextlib.suppress(Invalid):
                source = str(MOUNT.read(mount).get("source", "")) if mount else ""
                if source.startswith("/") and not is_within(source, "/dev"):
                    yield arguments(BindMount, vmid=container["vmid"], path=source, here=is_here)
