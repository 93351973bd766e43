# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Fetches the packages of an upgrade into apt's cache, so that a dead mirror or a full disk shows before a node is drained."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any

from ..core.effects import Change, Declared
from ..core.errors import ProxmoxError
from ..core.wait import Deadline
from ..node.commands import Command
from ..node.machine import Machine
from ..node.packages import UPDATE, UPGRADE, Apt
from .release import RELEASES, TRY, Switch, begun

if TYPE_CHECKING:
    from ..core.options import Options

_CLEAN = Command(("apt-get", "clean"))
# 'URL' FILE SIZE CHECKSUM
_NEEDED = re.compile(r"^'[^']+' (\S+)", re.MULTILINE)


def converge(module: Options, machine: Machine) -> dict[str, Any]:
    apt, files = Apt(machine, Deadline(module.params["timeout"])), []
    # an interrupted upgrade has to be finished first
    if not (machine.dpkg_unfinished() or begun(machine)):
        files = _fetch(apt, (), check=module.check_mode)
        if module.params["release"]:
            files += _of_next_release(module, apt)
    result = {
        "changed": bool(files),
        "downloaded": files,
        "diff": {"before": {}, "after": dict.fromkeys(files, "cached")},
    }
    return Declared(result, Change("download", "1 package" if len(files) == 1 else f"{len(files)} packages"))


def _fetch(apt: Apt, options: tuple[str, ...], *, check: bool) -> list[str]:
    """Return the files that the cache was lacking."""
    apt.update(Command((*UPDATE.words, *options)))
    output = apt.run(Command((*UPGRADE.words, "--print-uris", *options)))
    if output.rc:
        raise ProxmoxError("apt cannot plan the download.", stderr=output.stdout[-4000:])
    files: list[str] = _NEEDED.findall(output.stdout)
    if files and not check:
        apt.check("cannot download the packages", Command((*UPGRADE.words, "--download-only", *options)))
    return files


def _of_next_release(module: Options, apt: Apt) -> list[str]:
    """It uses a copy of the sources."""
    switch = Switch(apt.machine, RELEASES[module.params["release"]])
    if not switch.due:
        return []
    try:
        switch.prepare()
        files = _fetch(apt, TRY, check=module.check_mode)
    finally:
        switch.clean()
    if files and not module.check_mode and _lacks_space(switch, module.params["accept"]):
        apt.check("cannot empty its cache", _CLEAN)
        module.warn("The packages will be downloaded again, because Proxmox's check asks for the space that they take.")
    return files


def _lacks_space(switch: Switch, accept: list[str]) -> bool:
    findings = switch.findings([text for text in accept if text.strip()], check_mode=True)
    return any("free space" in one.problem and not one.warning for one in findings)
