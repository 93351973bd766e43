# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Fetches the packages of an upgrade into apt's cache, so that a dead mirror or a full disk shows before a node is drained."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from ..apt.packages import UPDATE, UPGRADE, Apt
from ..core.effects import Change, Declared
from ..machine.commands import Command
from .release import TRY, Switch, begun
from .updates import stock
from .updates.installation import Installation
from .updates.offers import list_needed

if TYPE_CHECKING:
    from ..definitions.running_module import RunningModule

_CLEAN = Command(("apt-get", "clean"))


def download(module: RunningModule, installation: Installation) -> dict[str, Any]:
    apt, kept = installation.apt, False
    files: list[str] = []
    # an interrupted upgrade has to be finished first
    if not (apt.machine.dpkg_unfinished() or begun(apt.machine)):
        switch = installation.find_switch()
        files, of_next_release = installation.download(switch) or _fetch_latest(apt, switch, check=module.check_mode)
        files += of_next_release
        kept = True
        if switch and of_next_release and not module.check_mode and _lacks_space(switch, installation.options.accept):
            apt.check("cannot empty its cache", _CLEAN)
            stock.discard(apt.machine)
            kept = False
            module.warn(
                "The packages will be downloaded again, because Proxmox's check asks for the space that they take."
            )
    result = {
        "changed": bool(files),
        "downloaded": files,
        "cached": kept,
        "diff": {"before": {}, "after": dict.fromkeys(files, "cached")},
    }
    return Declared(result, Change("download", "1 package" if len(files) == 1 else f"{len(files)} packages"))


def _fetch_latest(apt: Apt, switch: Switch | None, *, check: bool) -> tuple[list[str], list[str]]:
    """The next release uses a copy of the sources."""
    files = _fetch(apt, (), check=check)
    if switch is None:
        return files, []
    with switch.trial():
        return files, _fetch(apt, TRY, check=check)


def _fetch(apt: Apt, options: tuple[str, ...], *, check: bool) -> list[str]:
    """Return the files that the cache was lacking."""
    apt.update(Command((*UPDATE.words, *options)))
    files = list_needed(apt, Command((*UPGRADE.words, "--print-uris", *options)))
    if files and not check:
        apt.check("cannot download the packages", Command((*UPGRADE.words, "--download-only", *options)))
    return files


def _lacks_space(switch: Switch, accept: list[str]) -> bool:
    findings = switch.findings([text for text in accept if text.strip()], check_mode=True)
    return any("free space" in one.problem and not one.warning for one in findings)
