# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Storages of the cluster, and those on the disks of each node."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, Literal

from ....module_utils.storage.datasets.options import DatasetOptions
from ....module_utils.storage.iscsi.options import IscsiOptions
from ....module_utils.storage.options import LocalStorageOptions, SharedStorageOptions
from ....module_utils.storage.resources.storage import Storage
from ...steps import mismatches, rejoining
from ...steps.context import Data, Host
from ...steps.model import Call, Phase, Problem, Work
from . import dataset_needs

PHASE = Phase("storage", title="resources")
_DISKS = "__pve_storage_disks"


def modules(host: Host) -> Data:
    options = host.values.pick(config="pve_storage_definitions", state="pve_storage_state")
    return {
        "multipath_lun": host.values.pick(config="pve_storage_multipath", state="pve_storage_state"),
        "storage": {**options, "keep": list(elsewhere(host)) if options["state"] == "overridden" else []},
    }


def elsewhere(host: Host) -> Iterator[str]:
    """Storages that other variables define or use."""
    yield from defined_elsewhere(host)
    yield from (one["storage"] for one in host.values.get("pve_backup_jobs", ()) if one.get("storage"))


def defined_elsewhere(host: Host) -> Iterator[str]:
    values = host.values
    local = [one for name in {host.name, *host.run.nodes} for one in host.run.host(name).values["pve_storage_local"]]
    on_ceph = [*values.get("pve_ceph_pools", ()), *values.get("pve_ceph_filesystems", ())]
    yield from sorted(one["name"] for one in (*on_ceph, *local))
    yield from (one["name"] for one in values["pve_storage_shared"])
    for variable in ("pve_ceph_external", "pve_backup_storages"):
        yield from (one["storage"] for one in values.get(variable, ()) if one.get("storage"))


def take_back(host: Host) -> str | None:
    """Return C(take_back_from) of node_storage and ceph_osd."""
    return host.values["pve_host_name"] if rejoining.is_rejoining(host) else None


def _with_state(host: Host, variable: str, *, absent: bool) -> list[Any]:
    return [one for one in host.values[variable] if (one.get("state") == "absent") == absent]


def _pools_to_take_back(host: Host) -> list[str]:
    """A reinstalled node needs the pools of its datasets, even if no storage uses them."""
    if not rejoining.is_rejoining(host):
        return []
    return sorted({one["name"].partition("/")[0] for one in _with_state(host, "pve_storage_datasets", absent=False)})


@PHASE.step("node_iscsi")
def logins(host: Host) -> Work:
    if config := _with_state(host, "pve_storage_iscsi_logins", absent=False):
        yield Call(host.values.fill("pve_storage", IscsiOptions, config=config), comparison={"reboots": False})


@PHASE.step("node_storage", reads=True)
def survey(host: Host) -> Work:
    """In check mode."""
    return _ask_for_disks(host, "warn")


def _ask_for_disks(host: Host, on_mismatch: Literal["fail", "warn"]) -> Work:
    config, reinstalled = host.values["pve_storage_local"], take_back(host)
    # a reinstalled node may have pools that only the cluster knows
    if config or reinstalled:
        options = host.values.fill(
            "pve_storage",
            LocalStorageOptions,
            config=config,
            take_back_from=reinstalled,
            take_back_pools=_pools_to_take_back(host),
            on_mismatch=on_mismatch,
        )
        yield Call(options)


@PHASE.step(reads=True)
def luns(host: Host) -> Work:
    own = set(host.result(_DISKS).get("wwns", ()))
    for name in host.run.variables["ansible_play_hosts_all"] if own else ():
        if name != host.name and (shared := own & set(host.run.host(name).result(_DISKS).get("wwns", ()))):
            yield Problem(
                f"{host.name}: pve_storage_local: {name} claims the same LUN (WWN {', '.join(sorted(shared))}). Only one host"
                " can use a disk. For a LUN that nodes share, see SAN in the README of the role pve_storage."
            )


@PHASE.step("node_storage")
def disks(host: Host) -> Work:
    surveyed, on_mismatch = host.result(_DISKS), mismatches.choose(host)
    has_to_fail = surveyed.get("mismatches") and on_mismatch == "fail"
    if host.run.planning or surveyed.get("changes") or has_to_fail:
        yield from _ask_for_disks(host, on_mismatch)


def _with_compression(host: Host, datasets: list[Data]) -> list[Any]:
    """The API only sets that of a new pool. An item for the pool's own dataset decides if it has the property."""
    found = list(datasets)
    for pool in host.values["pve_storage_local"]:
        if pool["type"] != "zfs" or not pool.get("compression"):
            continue
        own = next((one for one in found if one["name"] == pool["name"]), None)
        properties = {"compression": pool["compression"], **((own or {}).get("properties") or {})}
        if own is None:
            found.append({"name": pool["name"], "properties": properties})
        else:
            found[found.index(own)] = {**own, "properties": properties}
    return found


@PHASE.step("node_datasets")
def datasets(host: Host) -> Work:
    """For plan.yml, it also looks for the datasets of new storages and bind mounts."""
    config = _with_compression(host, _with_state(host, "pve_storage_datasets", absent=False))
    storages, mounts = dataset_needs.list_needs(host) if host.run.variables.get("__pve_planning") else ([], [])
    if config or storages or mounts:
        options = host.values.fill(
            "pve_storage",
            DatasetOptions,
            config=config,
            new_pools=_new_pools(host),
            imported_pools=_imported_pools(host),
            storages=storages,
            bind_mounts=mounts,
        )
        yield Call(options)


def _new_pools(host: Host) -> list[str]:
    """In check mode, the step for the disks has neither created nor imported its pools."""
    local = host.values["pve_storage_local"] if host.run.check_mode else ()
    return [one["name"] for one in local if one["type"] == "zfs"]


def _imported_pools(host: Host) -> list[str]:
    taken_back = _pools_to_take_back(host)
    if not host.run.check_mode:
        # a lost pool must not keep the guests on other storages from coming back
        return taken_back if _is_before_guests(host) else []
    return sorted({*host.values["pve_storage_allow_import"], *host.values["pve_storage_force_import"], *taken_back})


@PHASE.step("resources", once=True, part_of="storage.shared", checkable=False)
def targets(host: Host) -> Work:
    """Ahead of the other storages, whose lines in the plan they share: the node logs in when it defines them."""
    definitions = host.values.get("pve_storage_definitions") or ()
    lists = {
        "multipath_lun": host.values.get("pve_storage_multipath"),
        "storage": [one for one in definitions if one.get("type") in ("iscsi", "nvmeof")],
    }
    config = {module: {"config": items} for module, items in lists.items() if items}
    if config and host.values["pve_storage_state"] != "deleted":
        yield Call({"config": config})


@PHASE.step("storage_shared_lvm", once=True)
def shared(host: Host) -> Work:
    if config := host.values["pve_storage_shared"]:
        yield Call(host.values.fill("pve_storage", SharedStorageOptions, config=config))


def _removed_storages(host: Host) -> list[str]:
    """In check mode, they still exist."""
    if not host.run.check_mode:
        return []
    removed = host.values.absent(Storage.variable)
    if host.values["pve_storage_state"] == "deleted":
        removed += host.values.get(Storage.variable, ())
    return [Storage().canonical(one).get("storage", "") for one in removed]


def _is_before_guests(host: Host) -> bool:
    """Ahead of a restore, no storage is removed, and the guests that may need a dataset are not back yet."""
    return bool(host.run.variables.get("__pve_before_guests"))


@PHASE.step("node_datasets", leaf=True)
def absent_datasets(host: Host) -> Work:
    """After the storages and guests that the same run removes."""
    config = _with_state(host, "pve_storage_datasets", absent=True)
    if config and not _is_before_guests(host):
        yield Call(
            host.values.fill("pve_storage", DatasetOptions, config=config, removed_storages=_removed_storages(host))
        )


@PHASE.step("node_iscsi", leaf=True)
def absent_logins(host: Host) -> Work:
    """After the storages, because Proxmox VE logs in again as long as one uses the target."""
    config = _with_state(host, "pve_storage_iscsi_logins", absent=True)
    if config and not _is_before_guests(host):
        yield Call(
            host.values.fill("pve_storage", IscsiOptions, config=config, removed_storages=_removed_storages(host))
        )
