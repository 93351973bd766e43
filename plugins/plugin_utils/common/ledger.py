# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the workers of a run tell each other about its history and its hooks, in Ansible's temporary directory.

A full disk on the controller costs a part of the history, but does not fail a task.
"""

from __future__ import annotations

import contextlib
import json
import multiprocessing
import os
import uuid
from collections.abc import Mapping, Sequence
from pathlib import Path

from ansible import constants

from ...module_utils.history.events import Event

# A module that can change something was started. One has changed something.
STARTED, CHANGED = "started", "changed"
# The step from which the run cannot recover. A failure that no node has been told.
FAILURE, UNTOLD = "failure", "untold"
ORIGIN, WARNED = "origin", "warned"


def _directory() -> Path:
    parent = multiprocessing.parent_process()
    return Path(constants.DEFAULT_LOCAL_TMP, f"history-{parent.pid if parent else os.getpid()}")


def get(name: str) -> str:
    try:
        return (_directory() / name).read_text(encoding="utf-8")
    except OSError:
        return ""


def put(name: str, text: str = "yes") -> None:
    directory = _directory()
    with contextlib.suppress(OSError):
        directory.mkdir(exist_ok=True)
        draft = directory / f"draft-{os.getpid()}"
        draft.write_text(text, encoding="utf-8")
        draft.replace(directory / name)


def put_predicted(counts: Mapping[str, int]) -> None:
    """Note how many changes of each host the preview of hooks has only predicted."""
    put("predicted", json.dumps(counts))


def get_predicted() -> dict[str, int]:
    return dict(json.loads(get("predicted") or "{}"))


def keep(events: Sequence[Event]) -> None:
    """Keep events that the cluster may lack."""
    if events:
        put(f"{uuid.uuid4().hex}.jsonl", "".join(one.line() for one in events))


def kept() -> dict[str, list[str]]:
    """Return their lines, by the name under which they are kept."""
    return {file.name: get(file.name).splitlines() for file in _directory().glob("*.jsonl")}
