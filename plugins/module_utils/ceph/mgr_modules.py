# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Enables and disables modules of the managers with C(mgr module ls | enable | disable) (src/mon/MgrMonitor.cc)."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from ..core import variables
from ..core.errors import InputError
from .connection import Ceph
from .health import CephWait
from .options import ManagerModule


@dataclass(frozen=True)
class ManagerModules:
    """C(disabled): why each cannot run, by name; empty if it can. Without a manager, nothing is known."""

    enabled: list[str]
    always_on: frozenset[str]
    disabled: Mapping[str, str]


@dataclass(frozen=True)
class ModuleChanges:
    enable: list[str]
    disable: list[str]
    force: frozenset[str]


def read(ceph: Ceph | None) -> ManagerModules:
    if ceph is None:
        return ManagerModules([], frozenset(), {})
    found = ceph.command("mgr module ls")
    always_on = frozenset(found.get("always_on_modules", []))
    disabled = {one["name"]: "" if one["can_run"] else one["error_string"] for one in found["disabled_modules"]}
    return ManagerModules(sorted(set(found["enabled_modules"]) - always_on), always_on, disabled)


def plan(now: ManagerModules, config: Sequence[ManagerModule], *, only: bool) -> ModuleChanges:
    """C(only): disable all modules that are not in C(config). Raises InputError with all problems."""
    names = [item.name for item in config]
    problems = [f"{name}: listed twice" for name in sorted({name for name in names if names.count(name) > 1})]
    wanted = {item.name: item for item in config}
    for name, item in wanted.items():
        if name in now.always_on and not item.enabled:
            problems.append(f"{name}: always on, cannot be disabled")
        elif now.disabled and item.enabled and name not in {*now.enabled, *now.always_on, *now.disabled}:
            problems.append(f"{name}: no such module")
        elif item.enabled and now.disabled.get(name) and not item.force:
            problems.append(f"{name}: cannot run: {now.disabled[name]}")
    if problems:
        raise InputError(
            f"{variables.name('config')}: {'; '.join(problems)}.",
            hint="Is a package missing, such as ceph-mgr-dashboard?",
        )
    running = {*now.enabled, *now.always_on}
    enable = [name for name, item in wanted.items() if item.enabled and name not in running]
    disable = [name for name in now.enabled if (not wanted[name].enabled if name in wanted else only)]
    return ModuleChanges(enable, disable, frozenset(name for name in enable if wanted[name].force))


def apply(ceph: Ceph, changes: ModuleChanges, timeout: float) -> ManagerModules:
    """Runs all commands, then waits once: each change restarts the active manager."""
    for name in changes.disable:
        ceph.command("mgr module disable", module=name)
    for name in changes.enable:
        force = {"force": "--force"} if name in changes.force else {}
        ceph.command("mgr module enable", module=name, **force)
    CephWait(ceph, timeout).manager()
    return read(ceph)
