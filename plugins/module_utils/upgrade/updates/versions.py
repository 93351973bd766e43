# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The option and the result C(versions) of C(node_upgrade): the packages of a machine after its upgrade."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from ...apt import debian_versions
from ...core.errors import InputError
from .installed import Package
from .simulation import PackageChanges

_RELEASE = re.compile(r"[a-z]+")


@dataclass(frozen=True)
class Versions:
    """C(packages): all packages after the upgrade to, or within, a release of Debian.

    C(previous): the versions before it, of those that it changes or removes. That of a new package is None.
    """

    release: str
    packages: Mapping[str, str] = field(default_factory=dict)
    previous: Mapping[str, str | None] = field(default_factory=dict)

    @classmethod
    def parse(cls, given: Mapping[str, Any], source: str = "versions") -> Versions:
        """Raise InputError for text that apt could take for a pattern, an option or another line of its preferences."""
        release, packages, previous = given["release"], given["packages"], given["previous"] or {}
        if not _matches(_RELEASE, release):
            raise InputError(f"{source}: expected the code name of a Debian release, found {release!r}.")
        for name in (*packages, *previous):
            if not _matches(debian_versions.NAME, name):
                raise InputError(f"{source}: expected a package name, found {name!r}.")
        replaced = [(name, version) for name, version in previous.items() if version is not None]
        for name, version in (*packages.items(), *replaced):
            if not _matches(debian_versions.VERSION, version):
                raise InputError(f"{source}: {name}: expected a version in quotes, found {version!r}.")
        return cls(release, packages, previous)

    @classmethod
    def after(cls, release: str, installed: Mapping[str, Package], changes: PackageChanges) -> Versions:
        packages = {name: package.version for name, package in installed.items()}
        previous: dict[str, str | None] = {name: packages.pop(name) for name in changes.removed if name in packages}
        for package in changes.packages:
            packages[package["name"]] = package["to"]
            previous[package["name"]] = package["from"]
        return cls(release, packages, previous)

    @property
    def added(self) -> list[str]:
        return [name for name, version in self.previous.items() if version is None and name in self.packages]

    @property
    def removed(self) -> list[str]:
        return [name for name in self.previous if name not in self.packages]

    def as_dict(self) -> dict[str, object]:
        return {"release": self.release, "packages": dict(self.packages), "previous": dict(self.previous)}


def _matches(pattern: re.Pattern[str], value: object) -> bool:
    return isinstance(value, str) and bool(pattern.fullmatch(value))
