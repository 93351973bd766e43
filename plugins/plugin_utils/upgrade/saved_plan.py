# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The plan that C(upgrade.yml --check) has saved, and the versions that it means for a host.

The file has the format of a plan of site.yml. Its lines also have the keys C(role) and, if they list versions, C(release).
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ...module_utils.apt.debian_versions import is_newer
from ...module_utils.core.errors import InputError
from ...module_utils.core.formats import Format
from ...module_utils.upgrade.updates.versions import Versions

VARIABLE = "pve_upgrade_plan_approved"
# Not proxmox_plan: a workflow may have both a deployment and an upgrade. One text, so that 1.10 does not arrive as 1.1.
ARTIFACT = "proxmox_upgrade_plan"
ARTIFACT_PREFIX = "json:"
# Of each line
FORMAT = Format()
NODE, SERVER, GATEWAY = "node", "backup server", "object gateway"
PACKAGES, UNCHANGED, KERNELS = "upgrade.packages", "upgrade.unchanged", "upgrade.kernels"
_WRITE_ONE = "Write one with upgrade.yml --check -e pve_upgrade_plan_file=FILE."


@dataclass(frozen=True)
class HostPlan:
    """C(versions): one entry for each release of Debian. C(kernels): the packages of old kernels that may be removed."""

    versions: Sequence[Versions]
    kernels: Sequence[str]


@dataclass(frozen=True)
class SavedPlan:
    """C(source) names it in messages. C(hosts): by role, and then by name."""

    source: str
    hosts: Mapping[str, Mapping[str, HostPlan]]

    @classmethod
    def from_file(cls, path: str, variable: str) -> SavedPlan:
        source = f"{variable}: '{path}'"
        try:
            content = Path(path).expanduser().read_bytes()
        except OSError as error:
            raise InputError(f"{source} cannot be read: {error.strerror}.") from None
        return cls.from_text(content, source)

    @classmethod
    def from_text(cls, text: str | bytes, source: str) -> SavedPlan:
        try:
            lines = FORMAT.migrate_each(json.loads(text), source)
        except ValueError:
            lines = None
        if not lines or not all(map(_is_line, lines)):
            raise InputError(f"{source} is not a plan of upgrade.yml.", hint=_WRITE_ONE)
        by_host: dict[tuple[str, str], list[Mapping[str, Any]]] = {}
        for line in lines:
            for name in line.get("hosts", [line["host"]]):
                by_host.setdefault((line["role"], name), []).append(line)
        hosts: dict[str, dict[str, HostPlan]] = {}
        for (role, name), own in by_host.items():
            hosts.setdefault(role, {})[name] = _parse_host(own, source)
        return cls(source, hosts)

    def for_host(self, name: str, role: str) -> HostPlan:
        """A host that the plan does not name gets the newest version that any host of its role has."""
        known = self.hosts.get(role)
        if not known:
            raise InputError(
                f"{name}: {self.source} has no {role}.",
                hint=f"Leave {name} out with --limit, or preview the upgrade again.",
            )
        if name in known:
            return known[name]
        by_release: dict[str, list[Versions]] = {}
        kernels: set[str] = set()
        for plan in known.values():
            kernels.update(plan.kernels)
            for entry in plan.versions:
                by_release.setdefault(entry.release, []).append(entry)
        return HostPlan([_merge(release, entries) for release, entries in by_release.items()], sorted(kernels))


def is_plan_of_site(path: str) -> bool:
    """Return whether plan.yml has written the file. Its plan may be empty, which that of an upgrade never is."""
    file = Path(path).expanduser()
    try:
        lines = json.loads(file.read_bytes()) if file.is_file() else None
    except OSError, ValueError:
        return False
    if not isinstance(lines, list):
        return False
    return all(isinstance(line, dict) and "change" in line and "role" not in line for line in lines)


def _is_line(line: object) -> bool:
    if not isinstance(line, dict) or line.get("role") not in (NODE, SERVER, GATEWAY):
        return False
    kinds: dict[str, type] = {"id": str, "host": str, "old": dict, "new": dict}
    if line.get("id") in (PACKAGES, UNCHANGED):
        kinds["release"] = str
    hosts = line.get("hosts", [])
    has_hosts = isinstance(hosts, list) and all(isinstance(name, str) for name in hosts)
    return has_hosts and all(isinstance(line.get(key), kind) for key, kind in kinds.items())


def _parse_host(lines: Iterable[Mapping[str, Any]], source: str) -> HostPlan:
    by_release: dict[str, dict[str, Any]] = {}
    kernels: list[str] = []
    for line in lines:
        if line["id"] == KERNELS:
            kernels += line["old"]
        elif line["id"] in (PACKAGES, UNCHANGED):
            entry = by_release.setdefault(line["release"], {"release": line["release"], "packages": {}, "previous": {}})
            entry["packages"].update(line["new"])
            if line["id"] == PACKAGES:
                entry["previous"].update({**dict.fromkeys(line["new"]), **line["old"]})
    return HostPlan([Versions.parse(entry, source) for entry in by_release.values()], kernels)


def _merge(release: str, entries: Sequence[Versions]) -> Versions:
    """No new package is required, because the other host may not need it."""
    packages: dict[str, str] = {}
    removed: dict[str, str | None] = {}
    for entry in entries:
        removed.update({name: entry.previous[name] for name in entry.removed})
        for name, version in entry.packages.items():
            if name not in packages or is_newer(version, packages[name]):
                packages[name] = version
    return Versions(release, packages, removed)
