# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Turns the changes of one module into events, and stores them."""

from __future__ import annotations

import contextlib
import itertools
import os
import threading
import time
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from dataclasses import asdict, dataclass, replace
from typing import TYPE_CHECKING
from urllib.parse import parse_qsl, urlencode

from ..core import errors
from ..core.effects import Change, Declared
from ..core.secrecy.masking import masked
from ..core.wording import Result, changes_in
from ..core.words.details import describe_change, describe_options, split_change
from . import store
from .events import BEGUN, DONE, FAILED, REPLACED, Event, Origin
from .recording import Active

if TYPE_CHECKING:
    from ansible.module_utils.basic import AnsibleModule

VARIABLE = "BAREMETAL_PROXMOX_HISTORY"
# In a result, for the action plugin, which removes it
RECEIPT = "history_receipt"


@dataclass(frozen=True)
class Request:
    """C(intent): what the step knows that this call will change."""

    origin: Origin
    call: int
    host: str
    module: str
    intent: str = ""

    def encode(self) -> str:
        own = {"call": self.call, "host": self.host, "module": self.module, "intent": self.intent}
        return urlencode({**asdict(self.origin), **own})

    @classmethod
    def current(cls) -> Request | None:
        given = dict(parse_qsl(os.environ.get(VARIABLE, ""), keep_blank_values=True))
        if not given:
            return None
        return cls(Origin.of(given), int(given["call"]), given["host"], given["module"], given["intent"])


class Recorder:
    """The events of one module. Its threads may use it at the same time."""

    def __init__(self, request: Request, secrets: Collection[str]) -> None:
        self._request, self._secrets = request, secrets
        self._store = store.Store(request.origin)
        self._lock = threading.RLock()
        self._numbers = itertools.count()
        self._announced: list[Event] = []
        self._seen: set[tuple[str, str]] = set()
        self._unsafe: dict[int, Event] = {}
        self.thread = threading.local()

    def add(self, changes: Iterable[Change], state: str) -> list[Event]:
        events: list[Event] = []
        with self._lock:
            for change in changes:
                self._seen.add((change.action, change.subject))
                events += map(self._event, split_change(change))
            self.write(events, state)
        return events

    @contextlib.contextmanager
    def making(self, changes: Iterable[Change]) -> Iterator[None]:
        if getattr(self.thread, "busy", False):
            yield
            return
        events = self.add(changes, BEGUN)
        self.thread.busy = True
        try:
            yield
        except Exception:
            self.write(events, FAILED)
            raise
        finally:
            self.thread.busy = False
        self.write(events, DONE)

    def announce(self, text: str) -> None:
        with self._lock:
            if not self._announced:
                self._announced = [self._event(Change("", text))]
                self.write(self._announced, BEGUN)

    def _event(self, change: Change) -> Event:
        details = describe_options(change)
        texts = [masked(text, self._secrets, "********") for text in (change.subject, change.name, details)]
        return Event(self._request.call, next(self._numbers), 0, BEGUN, self._request.host, change.action, *texts)

    def write(self, events: Sequence[Event], state: str) -> None:
        if not events:
            return
        events = [replace(one, state=state, time=int(time.time())) for one in events]
        with self._lock:
            store.log(self._request.origin, events)
            if not self._store.write(events):
                self._unsafe.update({one.number: one for one in events})

    def finish(self, result: Result, *, failed: bool) -> dict[str, object]:
        """Record the changes that only the result names, and return the keys for the controller."""
        state = FAILED if failed else DONE
        if result.get("changed"):
            self.add([one for one in changes_in(result) if (one.action, one.subject) not in self._seen], DONE)
        unnamed = result.get("changed") and not self._seen
        if unnamed and not self._announced:
            self.add([Change("change", self._request.module.replace("_", " "))], state)
        self.write(self._announced, state if failed or unnamed else REPLACED)
        if not (self._seen or self._announced):
            return {}
        return {RECEIPT: {"unsafe": [one.line() for one in self._unsafe.values()], "problem": self._store.problem}}


def run(module: AnsibleModule, main: Callable[[AnsibleModule], Result]) -> None:
    """C(errors.run) for a module that can change something."""
    errors.run(module, lambda module: recorded(module, main), describe_change)


def recorded(module: AnsibleModule, main: Callable[[AnsibleModule], Result]) -> Result:
    request = Request.current()
    if request is None or module.check_mode:
        return main(module)
    recorder = Active.recorder = Recorder(request, module.no_log_values)
    try:
        if request.intent:
            recorder.announce(request.intent)
        result = main(module)
    except errors.ProxmoxError as error:
        error.fields.update(recorder.finish(error.fields, failed=True))
        raise
    finally:
        Active.recorder = None
    values = {**result, **recorder.finish(result, failed=bool(result.get("failed")))}
    return Declared(values, *result.changes) if isinstance(result, Declared) else values
