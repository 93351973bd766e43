# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Keeps the headers in step with Proxmox's kernels. No dependency does that (debian/control.in of pve-kernel).

Without headers, DKMS builds no modules for a new kernel, and the machine boots without them.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import replace

from ...apt.debian_versions import is_newer
from ...core.findings import Finding
from .installed import Package
from .simulation import PackageChanges
from .versions import Versions

# A kernel or its headers, or the meta package that depends on the latest one of a series such as 6.17
PACKAGE = re.compile(
    r"(?:proxmox|pve)-(?P<kind>kernel|headers)-(?P<version>(?P<series>\d+\.\d+)(?P<build>\.\d[\w.-]*-pve)?)(?:-signed)?"
)
_DEFAULT_KERNEL, _DEFAULT_HEADERS = "proxmox-default-kernel", "proxmox-default-headers"


def _headers_of(name: str) -> str:
    """Return the package that is built together with a kernel package, and so has its version. Nothing for other packages."""
    found = PACKAGE.fullmatch(name)
    if name == _DEFAULT_KERNEL or (found and found["kind"] == "kernel"):
        return name.replace("-kernel", "-headers").removesuffix("-signed")
    return ""


def with_headers(wanted: Versions, installed: Mapping[str, Package]) -> Versions:
    """Give the headers the version of their kernel. As with any listed package, missing ones are only installed if needed."""
    packages = dict(wanted.packages)
    for kernel, version in wanted.packages.items():
        headers, package = _headers_of(kernel), installed.get(kernel)
        if not headers or headers in wanted.removed or (package and package.held):
            continue
        is_changing = package is None or is_newer(version, package.version)
        if headers not in packages or (is_changing and is_newer(version, packages[headers])):
            packages[headers] = version
    return replace(wanted, packages=packages)


def check_new_kernels(installed: Mapping[str, Package], changes: PackageChanges, *, refuse: bool) -> Iterator[Finding]:
    """Yield a finding for each new kernel without headers. It is an error if DKMS needs them, and a meta package lags."""
    changed = {package["name"] for package in changes.packages}
    present = (installed.keys() | changed) - set(changes.removed)
    is_default_behind = _DEFAULT_KERNEL in changed and _DEFAULT_HEADERS in present - changed
    for kernel in sorted(changed - installed.keys()):
        found, headers = PACKAGE.fullmatch(kernel), _headers_of(kernel)
        if not (found and found["build"] and headers) or headers in present:
            continue
        problem = f"the upgrade installs {kernel} without its headers, so DKMS cannot build modules for it"
        meta = headers.removesuffix(found["build"])
        if is_default_behind and kernel.partition(found["build"])[0] not in installed:
            meta = _DEFAULT_HEADERS
        if meta in present:
            hint = f"Check the holds and pins of {meta}, or install {headers}"
            yield Finding("", problem, hint, warning=not (refuse and "dkms" in present))
        elif "dkms" in present:
            yield Finding("", problem, f"Install {meta} first", warning=True)
