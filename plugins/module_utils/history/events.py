# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The lines of the history (docs/history.md). Every text is cut to one short line, when it is written and when it is read."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import asdict, dataclass, fields

from ..core.findings import one_line
from ..core.formats import Format

FORMAT = Format()
BEGUN, DONE, FAILED = "begun", "done", "failed"
# Work that was announced as begun is over, and other events say what it has changed
REPLACED = "replaced"
OF_CHANGES = (BEGUN, DONE, FAILED, REPLACED)
RUN_SUCCEEDED, RUN_FAILED = "run succeeded", "run failed"
# Even with every byte escaped, an origin and an event fit into one file
_TEXT_BYTES = 240
_LAST_SECOND = 2**35


def short(value: object) -> str:
    raw = one_line(str(value)).encode()
    if len(raw) <= _TEXT_BYTES:
        return raw.decode()
    return raw[: _TEXT_BYTES - 3].decode(errors="ignore") + "..."


def _line(values: Mapping[str, object]) -> str:
    kept = {}
    for name, value in values.items():
        if value != "":
            kept[name] = short(value) if isinstance(value, str) else value
    return json.dumps(kept, ensure_ascii=False, separators=(",", ":")) + "\n"


@dataclass(frozen=True)
class Origin:
    """What a controller claims about its run. C(tree): V(clean), V(dirty), or empty if that is unknown."""

    run: str
    user: str = ""
    controller: str = ""
    playbook: str = ""
    commit: str = ""
    tree: str = ""
    job: str = ""

    @classmethod
    def of(cls, values: Mapping[str, object]) -> Origin:
        return cls(**{one.name: short(values.get(one.name, "")) for one in fields(cls)})

    def line(self) -> str:
        return _line(FORMAT.stamp(asdict(self)))

    def __str__(self) -> str:
        parts = [f"{self.user}@{self.controller}", self.playbook]
        if self.job:
            parts.append(f"AWX job {self.job}")
        if self.commit:
            parts.append(f"commit {self.commit[:12]}" + (" with uncommitted changes" if self.tree == "dirty" else ""))
        return ", ".join(filter(None, parts))


@dataclass(frozen=True)
class Event:
    """The events of one change have the same C(call) and C(number).

    C(call) is a reading of the controller's clock, so the order within a run does not depend on the clocks of the nodes.
    """

    call: int
    number: int
    time: int
    state: str
    host: str = ""
    action: str = ""
    subject: str = ""
    name: str = ""
    details: str = ""

    @classmethod
    def parse(cls, line: str | bytes) -> Event:
        """Raises ValueError."""
        try:
            values = json.loads(line)
            texts = [short(values.get(name, "")) for name in ("state", "host", "action", "subject", "name", "details")]
            event = cls(int(values["call"]), int(values["number"]), int(values["time"]), *texts)
        except (AttributeError, KeyError, TypeError, OverflowError, RecursionError) as error:
            raise ValueError("not an event") from error
        in_range = 0 <= event.time < _LAST_SECOND and max(abs(event.call), abs(event.number)) < 2**64
        if not in_range or event.state not in (*OF_CHANGES, RUN_SUCCEEDED, RUN_FAILED):
            raise ValueError("not an event")
        return event

    def line(self) -> str:
        return _line(vars(self))

    def __str__(self) -> str:
        what = " ".join(filter(None, (self.action, self.subject, self.name and f"({self.name})")))
        return f"{what}: {self.details}" if self.details else what
