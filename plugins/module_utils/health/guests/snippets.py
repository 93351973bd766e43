# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The hook scripts and cloud-init snippets that a start reads (PVE/GuestHelpers.pm, PVE/QemuServer/Cloudinit.pm)."""

from __future__ import annotations

import os
import stat
from collections.abc import Iterator

from ...core.timed_calls import TimedCalls
from ...guest_config.needs import Needs
from ...guest_config.values import split_keys
from ...machine import hangs
from ..rows.volumes import LostSnippet
from .survey import Survey
from .volumes import is_being_changed


def read(survey: Survey) -> Iterator[LostSnippet]:
    files = _Files(survey)
    for guest in survey.own:
        needs = Needs.of_config(guest, survey.settings(guest))
        for volume in needs.snippets:
            state = files.describe(volume, is_script=volume == needs.hook_script)
            if state and is_being_changed(survey, guest):
                state = None
            if state != "":
                yield LostSnippet(guest.vmid, survey.title(guest), volume, state)


class _Files:
    """Proxmox reads a snippet from the path of its storage, whichever content that storage allows."""

    def __init__(self, survey: Survey) -> None:
        self._survey = survey
        self._calls = TimedCalls(hangs.MOUNT_SECONDS)
        self._unreadable: set[str] = set()

    def describe(self, volume: str, *, is_script: bool) -> str | None:
        """Return what is wrong with a snippet, or None if that is unknown."""
        survey = self._survey
        storage, _colon, name = volume.partition(":")
        definition = survey.probe.definitions.get(storage)
        if definition is None:
            return "does not exist"
        if "path" not in definition or storage in {*survey.probe.inactive, *survey.unmounted, *self._unreadable}:
            return None
        folder = split_keys(definition.get("content-dirs", "")).get("snippets", "snippets")
        file = survey.machine.path(f"{definition['path']}/{folder}/{name.removeprefix('snippets/')}")
        try:
            mode = self._calls.call(os.stat, file).st_mode
        except (FileNotFoundError, NotADirectoryError):
            return "does not exist"
        except OSError:
            self._unreadable.add(storage)
            return None
        if not stat.S_ISREG(mode):
            return "is not a file"
        return "is not executable" if is_script and not mode & 0o111 else ""
