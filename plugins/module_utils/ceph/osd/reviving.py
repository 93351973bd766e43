# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Starting OSDs that are down, in a run that has other work to do. One that stays down is only a warning."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Sequence
from typing import TYPE_CHECKING

from ...core.errors import TaskError, Timeout
from ..health import CephWait
from .steps import OsdStep, Start

if TYPE_CHECKING:
    from .apply import Applier

# Seconds for the OSDs to come up, and for their placement groups to be clean. A longer recovery goes on by itself.
UP_SECONDS, CLEAN_SECONDS = 60, 20


def is_revival(step: OsdStep) -> bool:
    """Whether it starts an OSD that has worked on this machine."""
    return isinstance(step, Start) and not (step.activate or step.osd.new)


def revive(applier: Applier, planned: Sequence[OsdStep], warn: Callable[[str], None]) -> list[Start]:
    """Take these steps. Return those that systemd has accepted."""
    started = []
    for step in (one for one in planned if isinstance(one, Start) and is_revival(one)):
        try:
            applier.apply([step])
        except TaskError as error:
            warn(f"{step.where}: {step.osd.name} cannot be started: {error.exitstatus}. {_advice(step)}")
        else:
            started.append(step)
    if not started:
        return []

    def down() -> list[Start]:
        dump = applier.ceph.command("osd dump")
        up = {one["osd"] for one in dump["osds"] if one["up"]}
        return [step for step in started if step.osd.number not in up]

    def starting() -> str | None:
        return next((step.osd.name for step in down() if not applier.safety.failed(step.osd)), None)

    with contextlib.suppress(Timeout):
        CephWait(applier.ceph, min(applier.timeout, UP_SECONDS)).until("the OSDs to start", starting)
    lost = down()
    for step in lost:
        warn(f"{step.where}: {step.osd.name} was started, but is still down. {_advice(step)}")
    if not lost:
        with contextlib.suppress(Timeout):
            CephWait(applier.ceph, min(applier.timeout, CLEAN_SECONDS)).pgs()
    return started


def _advice(step: Start) -> str:
    return f"See 'journalctl -u ceph-osd@{step.osd.number}'."
