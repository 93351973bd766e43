# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Makes apt choose given versions, and refuses any other outcome.

Pins do that (apt_preferences(5)). With NAME=VERSION on its command line, apt would override holds, and would mark new
dependencies as manually installed.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from ...apt.debian_versions import is_newer
from ...apt.packages import UPGRADE, Apt
from ...core.errors import ProxmoxError
from ...core.findings import first_of
from ...machine.commands import Command
from .simulation import EXACT_NAMES, SIMULATE, Base, PackageChanges, simulate, with_options
from .versions import Versions

# Below 1000, apt never downgrades
_CHOSEN, _NEVER = 990, -1
_POLICY_NAME = re.compile(r"(\S+):")
_POLICY_VERSION = re.compile(r" (?:\*\*\*|   ) (\S+) (-?\d+).*")
_UNMET = re.compile(r"^ +(?:\S+ : )?(?:PreDepends|Depends|Conflicts|Breaks): .*$", re.MULTILINE)
_MOST = 10
_UNLISTED = "To upgrade or remove packages that the plan does not list, set pve_upgrade_unlisted: upgrade."


class Unsatisfiable(ProxmoxError):
    """The package lists do not lead to the given versions."""


@dataclass(frozen=True)
class Selection:
    """The C(installation) makes the C(changes), and has the C(options). C(warnings) name packages with other versions."""

    changes: PackageChanges
    installation: Command
    options: tuple[str, ...]
    warnings: Sequence[str] = ()


@dataclass(frozen=True)
class Request:
    """C(unlisted): whether other packages than those of C(wanted) may change. C(only): what to upgrade, if not everything."""

    wanted: Versions
    base: Base
    unlisted: bool = False
    only: Sequence[str] = ()

    @property
    def simulation(self) -> Command:
        return Command(("apt-get", "--simulate", "install", *self.only)) if self.only else SIMULATE

    @property
    def installation(self) -> Command:
        return Command((*UPGRADE.words[:-1], "install", *self.only)) if self.only else UPGRADE

    def list_outdated(self) -> list[str]:
        """Return the packages that have to be upgraded, unless the machine keeps them back."""
        names = []
        for name in self.only or self.base.packages:
            package, version = self.base.packages.get(name), self.wanted.packages.get(name)
            if version and (package is None or is_newer(version, package.version)):
                names.append(name)
        return names

    def list_removable(self) -> list[str]:
        installed = self.base.packages
        return [name for name in self.wanted.removed if name in installed and not installed[name].held]


def select(apt: Apt, request: Request, lists: Sequence[str], preferences: Path) -> Selection:
    """Write the pins to C(preferences). C(lists): the options for other package lists than the machine's own."""
    view = (*lists, *request.base.options, *EXACT_NAMES)
    chosen, pinned, held = _choose(apt, request, view)
    own = apt.machine.read("/etc/apt/preferences") or ""
    # the first record that matches a version counts, and apt reads preferences.d after this file
    preferences.write_text("".join(_pins(request, chosen)) + own)
    options = (*view, "-o", f"Dir::Etc::Preferences={preferences}")
    due = [name for name in request.list_outdated() if name not in (*pinned, *held)]
    removals: list[str] = []
    try:
        changes = _simulate_exactly(apt, request, due, options)
    except Unsatisfiable:
        # apt weighs a removal against keeping a package back, and may decide otherwise than it did for the plan
        removals = [f"{name}-" for name in request.list_removable()]
        if not removals:
            raise
        changes = _simulate_exactly(apt, request, due, (*options, *removals))
    installation = with_options(request.installation, *options, *removals)
    return Selection(changes, installation, options, list(_deviations(request, pinned, held)))


def _simulate_exactly(apt: Apt, request: Request, due: Sequence[str], arguments: Sequence[str]) -> PackageChanges:
    try:
        changes = simulate(apt, with_options(request.simulation, *arguments))
    except ProxmoxError as error:
        if "stderr" not in error.fields:
            raise
        reasons = _unmet(error.fields["stderr"])
        raise Unsatisfiable(f"apt cannot install the planned versions{reasons}.", **error.fields) from None
    _require_listed(request, changes)
    _require_complete(apt, request, changes, due, arguments)
    return changes


def list_unlisted_updates(apt: Apt, request: Request, lists: Sequence[str]) -> list[str]:
    """Return the installed packages that apt could upgrade, and that the wanted versions say nothing about."""
    unlisted = request.base.packages.keys() - request.wanted.packages.keys() - request.wanted.previous.keys()
    if request.unlisted or request.only or not unlisted:
        return []
    latest = simulate(apt, with_options(SIMULATE, *lists, *request.base.options))
    return sorted(package["name"] for package in latest.packages if package["name"] in unlisted)


def abridged(texts: Sequence[str]) -> str:
    return first_of(texts, _MOST)


def _choose(apt: Apt, request: Request, view: Sequence[str]) -> tuple[dict[str, str], list[str], list[str]]:
    """Return the version for each package, and the outdated packages that the machine's own pins and holds keep back."""
    installed, wanted = request.base.packages, request.wanted.packages
    chosen = {name: package.version for name, package in installed.items() if name in wanted or not request.unlisted}
    newer = [name for name in wanted if name not in installed or is_newer(wanted[name], installed[name].version)]
    outdated = request.list_outdated()
    required = {*outdated, *request.wanted.added} if outdated else set()
    priorities = _read_priorities(apt, newer, view)
    pinned, held, missing = [], [], []
    for name in newer:
        table = priorities.get(name, {})
        if name in installed and installed[name].held:
            held.append(name)
        elif wanted[name] not in table:
            if name in required:
                missing.append(f"{name} {wanted[name]}")
        elif _is_pinned_back(table, wanted[name], chosen.get(name)):
            pinned.append(name)
        else:
            chosen[name] = wanted[name]
    if missing:
        raise Unsatisfiable(
            f"The repositories of {apt.machine.hostname} do not offer these planned versions: {abridged(missing)}.",
            hint="Use a mirror that has them, or preview the upgrade again.",
        )
    return chosen, [name for name in pinned if name in outdated], [name for name in held if name in outdated]


def _read_priorities(apt: Apt, names: Sequence[str], view: Sequence[str]) -> dict[str, dict[str, int]]:
    """Return the priority of each version of each package."""
    if not names:
        return {}
    policy = Command(("apt-cache", *view, "policy"), rest="packages")
    priorities: dict[str, dict[str, int]] = {}
    table: dict[str, int] = {}
    for line in apt.cli.run(policy, packages=sorted(names), timeout=300).stdout.splitlines():
        if heading := _POLICY_NAME.fullmatch(line):
            table = priorities.setdefault(heading[1], {})
        elif row := _POLICY_VERSION.fullmatch(line):
            table[row[1]] = int(row[2])
    return priorities


def _is_pinned_back(priorities: Mapping[str, int], wanted: str, installed: str | None) -> bool:
    """Whether apt would pass over the wanted version even if no newer one existed."""
    if priorities[wanted] < 0:
        return True
    if installed is None:
        # a new package may need it, although its repository is not the preferred one
        return False
    for version, priority in priorities.items():
        if priority > priorities[wanted] and is_newer(wanted, version) and not is_newer(installed, version):
            return True
    return False


def _pins(request: Request, chosen: Mapping[str, str]) -> Iterator[str]:
    for name, version in chosen.items():
        yield _pin(name, version, _CHOSEN)
    for name in request.wanted.packages if request.unlisted else ["/./:any"]:
        yield _pin(name, "*", _NEVER)


def _pin(name: str, version: str, priority: int) -> str:
    return f"Package: {name}\nPin: version {version}\nPin-Priority: {priority}\n\n"


def _require_listed(request: Request, changes: PackageChanges) -> None:
    wanted = request.wanted
    extra = []
    for package in changes.packages:
        name, version = package["name"], package["to"]
        # apt installs a half-installed package again
        is_allowed = version in (wanted.packages.get(name), package["from"])
        if not (is_allowed or (request.unlisted and name not in wanted.packages)):
            extra.append(f"install {name} {version}")
    for name in changes.removed:
        if not (name in wanted.removed or (request.unlisted and name not in wanted.packages)):
            extra.append(f"remove {name}")
    if extra:
        raise Unsatisfiable(
            f"To reach the planned versions, apt would also {abridged(extra)}.",
            hint="Preview the upgrade again." if request.unlisted else _UNLISTED,
        )


def _require_complete(
    apt: Apt, request: Request, changes: PackageChanges, due: Sequence[str], options: Sequence[str]
) -> None:
    """apt keeps a package back without an error if its dependencies cannot be met."""
    changed = {package["name"] for package in changes.packages}
    kept_back = [name for name in due if name not in changed and name not in changes.removed]
    if not kept_back:
        return
    output = apt.run(Command(("apt-get", "--simulate", "install", *kept_back, *options))).stdout
    names = abridged([f"{name} {request.wanted.packages[name]}" for name in kept_back])
    raise Unsatisfiable(
        f"apt keeps back {names}{_unmet(output)}.",
        hint=f"Check the holds and pins of this host. {'' if request.unlisted else _UNLISTED}".strip(),
        stderr=output[-4000:],
    )


def _unmet(output: str) -> str:
    reasons = [" ".join(line.split()) for line in _UNMET.findall(output)]
    return f" ({abridged(reasons)})" if reasons else ""


def _deviations(request: Request, pinned: Sequence[str], held: Sequence[str]) -> Iterator[str]:
    installed, wanted = request.base.packages, request.wanted.packages
    ahead = []
    for name in request.only or installed:
        if name in wanted and name in installed and is_newer(installed[name].version, wanted[name]):
            ahead.append(name)
    for reason, names in (("Held", held), ("Pinned", pinned), ("Newer", ahead)):
        texts = [f"{name} {installed[name].version} (planned: {wanted[name]})" for name in names if name in installed]
        if texts:
            yield f"{reason} packages keep their versions: {abridged(texts)}."
