# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""New storages and bind mounts whose dataset neither exists nor is declared.

Proxmox accepts such a storage if its pool exists, but it never becomes active (activate_storage in ZFSPoolPlugin.pm). A container
with such a bind mount can neither be created nor started (mountpoint_mount in PVE/LXC.pm).
"""

from __future__ import annotations

import os
import re
from collections.abc import Collection, Iterator

from ...core import awaited
from ...core.errors import CliError, NotInstalled, Timeout
from ...core.findings import Finding, missing
from ...machine import storage_file
from ...machine.commands import Command
from ...machine.machine import Machine
from .declared import is_within, pool_of
from .mounting import locate_now
from .options import BindMount, PlannedStorage
from .planning import Plan
from .users import GUESTS, list_host_paths

# Without a pool it only lists them. 1: there is none.
_SCAN = Command(("zpool", "import", "-d", "/dev/disk/by-id"), ok=(0, 1))
_HINT = "Declare the dataset in pve_storage_datasets"


def check_storages(
    machine: Machine, plan: Plan, storages: Collection[PlannedStorage], imported_pools: Collection[str]
) -> Iterator[Finding]:
    """A storage that exists is left to the health checks."""
    unknown_pools = {*imported_pools} - plan.future.datasets.keys()
    defined = {one.name for one in storage_file.read_sections(machine, storage_file.STORAGES)} if storages else set()
    for storage in storages:
        name = storage.dataset
        if storage.storage in defined or name in plan.future.datasets or pool_of(name) in unknown_pools:
            continue
        if pool_of(name) not in plan.future.datasets and _may_be_importable(machine, pool_of(name)):
            continue
        problem = f"{missing('dataset', name, plan.future.datasets)} on this node"
        hint = f"{_HINT}, or restrict the storage with nodes"
        yield Finding(
            f"storage[{storage.storage}].pool",
            problem,
            hint,
            pending=True,
            absent=f"dataset {name}",
            awaits=awaited.HOOKS,
        )


def _may_be_importable(machine: Machine, pool: str) -> bool:
    """Proxmox VE imports the pool of a storage by itself. Until then, its datasets are unknown."""
    try:
        return pool in re.findall(r"(?m)^\s*pool: (.+)$", machine.cli.run(_SCAN).stdout)
    except NotInstalled:
        return False
    except (CliError, Timeout):
        return True


def check_bind_mounts(machine: Machine, plan: Plan, mounts: Collection[BindMount]) -> Iterator[Finding]:
    for mount in mounts:
        path = os.path.normpath(mount.path)
        holder = plan.future.holder_of(path)
        if holder is None or holder.place == "/" or not _is_new_here(machine, mount.vmid, path, here=mount.here):
            continue
        # mounting a dataset creates the directories that lead to it
        if any(one.is_mounted and is_within(one.place, path) for one in plan.future.datasets.values()):
            continue
        now = locate_now(plan.present, plan.future, path)
        if any(is_within(path, other) for other in plan.future.other_mounts if is_within(other, holder.place)):
            continue
        if not (now and machine.path(now).exists()):
            name = holder.name + path.removeprefix(holder.place)
            problem = f"{path} is neither a dataset nor a directory in {holder.name}"
            yield Finding(
                f"container[{mount.vmid}].mounts",
                problem,
                _HINT,
                pending=True,
                absent=f"dataset {name}",
                awaits=awaited.HOOKS,
            )


def _is_new_here(machine: Machine, vmid: int, path: str, *, here: bool) -> bool:
    """Return whether the run gives this mount to a container of this node. C(here): a new container would be created here."""
    config = machine.read(f"{GUESTS['container']}/{vmid}.conf")
    if config is not None:
        return path not in list_host_paths(config)
    nodes = machine.listdir("/etc/pve/nodes")
    return here and not any(machine.lstat(f"/etc/pve/nodes/{node}/lxc/{vmid}.conf") for node in nodes)
