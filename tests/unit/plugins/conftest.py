# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from collections.abc import Callable

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import reader
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.timed_calls import TimedCalls
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine import machine


class DirectCalls(TimedCalls):
    def call(self, function, path):
        return function(path)


@pytest.fixture(autouse=True)
def pmxcfs_calls(monkeypatch: pytest.MonkeyPatch) -> None:
    """A directory cannot hang, and a fork of pytest takes longer than most tests. test_machine.py keeps the fork."""
    monkeypatch.setattr(machine, "SharedCalls", DirectCalls)


@pytest.fixture
def lose_controller(monkeypatch: pytest.MonkeyPatch) -> Callable[[], None]:
    """Once it is called, nobody reads the result of a module any more."""
    return lambda: monkeypatch.setattr(reader, "abandoned", lambda: True)


@pytest.fixture
def lose_controller_after(monkeypatch: pytest.MonkeyPatch, lose_controller: Callable[[], None]) -> Callable[..., None]:
    """The same, when a function has returned. The wait for a lock would notice an earlier loss."""

    def arrange(owner: object, name: str) -> None:
        function = getattr(owner, name)
        monkeypatch.setattr(owner, name, lambda *given, **named: (function(*given, **named), lose_controller())[0])

    return arrange
