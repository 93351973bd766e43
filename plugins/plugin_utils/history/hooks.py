# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The events for the tasks of a hook with C(plan: true)."""

from __future__ import annotations

from collections.abc import Sequence

from ...module_utils.core.secrecy.url_secrets import mask_text
from ...module_utils.history.events import DONE, FAILED, Event
from ..hooks import journal
from .actions import now


def events_of(outcomes: Sequence[journal.Outcome]) -> list[Event]:
    """Like other changes, a task is recorded with the names of what it has changed, and without their values."""
    call = now()
    events = []
    for number, outcome in enumerate(outcomes):
        state = FAILED if outcome.state == journal.FAILED else DONE
        subject, details = mask_text(f'"{outcome.task}"'), mask_text(", ".join(outcome.new))
        events.append(Event(call, number, outcome.time, state, outcome.host, "run", subject, outcome.file, details))
    return events
