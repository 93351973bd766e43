# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module C(old_kernels): removes the kernels of Proxmox that a machine no longer needs.

What proxmox-boot-tool keeps bootable stays (proxmox-kernel-helper, kernel_keep_versions in src/proxmox-boot/functions).
"""

from __future__ import annotations

import contextlib
import itertools
from collections.abc import Collection, Iterable, Mapping
from typing import TYPE_CHECKING, Any

from ...apt import debian_versions
from ...apt.packages import UPGRADE, Apt
from ...core.effects import Change, Declared
from ...core.errors import InputError, ProxmoxError
from ...core.findings import listed
from ...core.reader import require_reader
from ...core.wait import Deadline
from ...definitions.option import as_arguments
from ...history import recording
from ...host import kernel_pin
from ...lease.lock import held
from ...machine.commands import Command
from ...machine.machine import Machine, require_root
from ..options import KernelOptions
from .headers import PACKAGE
from .installed import Package, read_installed
from .simulation import EXACT_NAMES, simulate
from .versions import Versions

if TYPE_CHECKING:
    from ...definitions.running_module import RunningModule

_CHOICES = (kernel_pin.PIN, "/etc/kernel/next-boot-pin", "/etc/kernel/proxmox-boot-manual-kernels")
_SIMULATE = ("apt-get", "--simulate", *EXACT_NAMES, "purge")
_PURGE = (*UPGRADE.words[:-1], *EXACT_NAMES, "purge")


def remove_old_kernels(module: RunningModule, options: KernelOptions) -> dict[str, Any]:
    require_root()
    machine = Machine()
    is_forecast = bool(options.versions or options.rebooted)
    if is_forecast and not module.check_mode:
        raise InputError("versions and rebooted are only valid in check mode.")
    with contextlib.nullcontext() if module.check_mode else held(machine, f"removal of kernels on {machine.hostname}"):
        packages = read_installed(machine)
        for entry in options.versions:
            packages = _after(packages, Versions.parse(as_arguments(entry)))
        needed = _list_chosen(machine)
        if not options.rebooted:
            needed.append(kernel_pin.running(machine))
        names = list_removable(packages, needed, options.only)
        if names and not is_forecast:
            _purge(Apt(machine, Deadline(options.timeout)), names, check=module.check_mode)
    removed = {name: packages[name].version for name in names}
    result = {"changed": bool(names), "removed": removed, "diff": {"before": removed, "after": {}}}
    return Declared(result, Change("remove", listed(names), old=removed))


def _after(packages: Mapping[str, Package], versions: Versions) -> dict[str, Package]:
    """What a new version depends on is not known yet."""
    result = {}
    for name, version in versions.packages.items():
        is_unchanged = name in packages and packages[name].version == version
        result[name] = packages[name] if is_unchanged else Package(version, False, frozenset(), "")
    return result


def _list_chosen(machine: Machine) -> list[str]:
    """Return the kernels that were pinned, pinned for the next boot, or added with proxmox-boot-tool."""
    return [version for path in _CHOICES for version in (machine.read(path) or "").split()]


def list_removable(packages: Mapping[str, Package], needed: Collection[str], only: Collection[str] | None) -> list[str]:
    """Return the packages of all kernels but the C(needed) and the latest ones. C(only) limits them."""
    version_of: dict[str, str] = {}
    by_series: dict[str, list[str]] = {}
    metas = set()
    for name in packages:
        if not (match := PACKAGE.fullmatch(name)):
            continue
        version_of[name] = match["version"]
        if match["kind"] == "kernel" and match["build"]:
            by_series.setdefault(match["series"], []).append(match["version"])
        elif match["kind"] == "kernel":
            metas.add(match["series"])
    kernels = _newest_first(itertools.chain(*by_series.values()))
    # headers only go together with their kernel
    old = {*kernels[2:], *_newest_first(metas)[2:]} - set(needed)
    for series in _newest_first(metas)[:2]:
        old -= set(_newest_first(by_series.get(series, ()))[:1])
    for name, version in version_of.items():
        if packages[name].held or (only is not None and name not in only):
            old.discard(version)
    while True:
        for series, versions in by_series.items():
            # a meta package stays with its kernel, which then continues to get updates
            if _newest_first(versions)[0] not in old:
                old.discard(series)
        removable = {name for name, version in version_of.items() if version in old}
        required = removable & _list_dependencies(packages, removable)
        if not required:
            return sorted(removable)
        old -= {version_of[name] for name in required}


def _list_dependencies(packages: Mapping[str, Package], without: Collection[str]) -> set[str]:
    names: set[str] = set()
    for name, package in packages.items():
        if name not in without:
            names |= package.depends
    return names


def _newest_first(versions: Iterable[str]) -> list[str]:
    return sorted(set(versions), key=debian_versions.sort_key, reverse=True)


def _purge(apt: Apt, names: list[str], *, check: bool) -> None:
    if apt.machine.dpkg_unfinished():
        raise ProxmoxError("An installation is unfinished, so the newest kernel may not boot.", hint="Run upgrade.yml.")
    changes = simulate(apt, Command((*_SIMULATE, *names)))
    others = [package["name"] for package in changes.packages] + [name for name in changes.removed if name not in names]
    if others:
        raise ProxmoxError(
            f"To remove {listed(names)}, apt would also change {listed(others)}.",
            hint="Keep the kernel that they need with 'apt-mark hold'.",
        )
    if not check:
        require_reader()
        recording.announce("remove old kernels")
        apt.check("cannot remove the old kernels", Command((*_PURGE, *names)))
