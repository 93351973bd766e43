# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reduces a call of C(resources) or C(planned_changes), which can run many other modules, to those that have work."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from typing import Any

from ...module_utils.catalog import batch, planned
from ...module_utils.catalog.tracking.existing import module_of
from . import sources

# They import every subject, so that Ansible ships them all for a direct call
_REGISTRIES = ("module_utils.catalog.planned", "module_utils.catalog.shipped")
_HA = ("ha_group", "ha_resource", "ha_rule")
_BATCHES = ("resources", "resources_info")
_ONLY_FOR_CHANGES = (
    "ceph.osd.apply",
    "history.recorder",
    "network.connectivity",
    "network.transaction",
    "resources.tracking.tasks",
)


def reduced(module: str, arguments: Mapping[str, Any]) -> dict[str, Any]:
    """Return the arguments without the resource modules that the host would only import and skip."""
    found = dict(arguments)
    # only the host knows whether they have anything to withdraw
    kept = {kind for request in arguments.get("tracking", ()) for kind in request.get("inputs", ())}
    if module in _BATCHES:
        found["config"] = _with_work(arguments["config"], kept)
    elif module == "planned_changes":
        found["steps"] = [{**step, "modules": _with_work(step["modules"], kept)} for step in arguments["steps"]]
    return found


def code(module: str, arguments: Mapping[str, Any]) -> dict[str, str]:
    """Return the files that a call needs, by name."""
    roots = [f"modules.{module}"]
    if module in _BATCHES:
        roots += _files(arguments["config"])
    elif module == "planned_changes":
        roots.append("module_utils.definitions.operation")
        for step in arguments["steps"]:
            roots += _files(step["modules"])
    else:
        return sources.collect(roots)
    for request in arguments.get("tracking", ()):
        roots += _files(dict.fromkeys(map(module_of, request["kinds"])))
    return sources.collect(roots, _REGISTRIES, _unused(module, arguments))


def _unused(module: str, arguments: Mapping[str, Any]) -> list[str]:
    """A comparison writes no history, and needs some files only for one of its options."""
    if module != "planned_changes":
        return []
    names: set[str] = set()
    osd_states = set()
    takes_back = False
    for step in arguments["steps"]:
        names.update(step["modules"])
        osd_states.add((step["modules"].get("ceph_osd") or {}).get("state"))
        takes_back |= any("take_back_from" in (options or {}) for options in step["modules"].values())
    tracking = arguments.get("tracking", ())
    resources = batch.runners(names)
    of_cluster = "ha" in names or any(not name.startswith("pbs_") for name in resources)
    needs = {
        ("resources.run", "resources.relations.prediction"): of_cluster or resources or tracking,
        ("resources.relations.cluster_state",): of_cluster,
        ("resources.exclusion",): batch.EXCLUDED in names or any(request.get("excluded") for request in tracking),
        ("catalog.tracking.run",): tracking,
        ("lease.turn",): arguments.get("wait"),
        ("ceph.osd.removal", "ceph.osd.neighbors"): "absent" in osd_states,
        ("ceph.osd.gathering",): "gathered" in osd_states,
        ("storage.take_back", "ceph.osd.take_back"): takes_back,
    }
    unused = list(_ONLY_FOR_CHANGES)
    for files, is_needed in needs.items():
        if not is_needed:
            unused += files
    return [f"module_utils.{file}" for file in unused]


def _with_work(modules: Mapping[str, Any], kept: Collection[str]) -> dict[str, Any]:
    found = dict(modules)
    for name, runner in batch.runners(modules).items():
        if name not in kept and batch.is_idle(runner, modules[name] or {}):
            del found[name]
    return found


def _files(modules: Mapping[str, Any]) -> Iterator[str]:
    """Yield the files that the host imports by the names of these modules."""
    names = set(modules)
    if "ha" in names:
        names.update(_HA)
        yield _file_of(batch.HA_EXPANSION)
    for name in names & planned.PLACES.keys():
        yield f"module_utils.{planned.PLACES[name][0]}"
    for name, runner in batch.runners(names).items():
        yield _file_of(batch.DEFINITIONS[name])
        yield type(runner).__module__.partition(".plugins.")[2]


def _file_of(definition: str) -> str:
    return f"module_utils.{definition.rpartition('.')[0]}"
