# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The record of the members that tasks list when they call modules directly. All such tasks share one record."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

from ...api.connection import Api
from ...core.errors import ProxmoxError
from ...definitions.running_module import RunningModule
from .memory import Memory
from .record import TASKS, Record, Shelf, find_directory


def run_task(runner: Any, module: RunningModule, api: Api, wanted: Any) -> Any:
    """Return the result of one resource module. C(runner): its C(ResourceModule)."""
    if not runner.needs_record(wanted):
        return runner.result(module, api, wanted)
    with remembering_members(module) as api.memory:
        return runner.result(module, api, wanted)


@contextmanager
def remembering_members(module: RunningModule) -> Iterator[Memory | None]:
    """Yield None where no record can be kept. A failure to read or write it is only a warning."""
    if module.params.get("api_host"):
        yield None
        return
    try:
        shelf = _open_shelf(module.warn)
    except (ProxmoxError, OSError) as error:
        module.warn(f"Cannot read which members earlier runs have listed: {error}")
        yield Memory(Record())
        return
    if shelf is None:
        yield None
        return
    memory = Memory(shelf.own)
    try:
        yield memory
    finally:
        if memory.applied and not module.check_mode:
            _save_members(shelf, memory, module.warn)


def _open_shelf(warn: Callable[[str], None]) -> Shelf | None:
    directory = find_directory(TASKS)
    if directory is None:
        return None
    shelf = Shelf(directory, warn)
    shelf.select(TASKS, (), {}, {})
    return shelf


def _save_members(shelf: Shelf, memory: Memory, warn: Callable[[str], None]) -> None:
    shelf.own.add_members(memory.applied)
    try:
        shelf.save()
    except (ProxmoxError, OSError) as error:
        warn(f"Cannot record the listed members: {error}")
