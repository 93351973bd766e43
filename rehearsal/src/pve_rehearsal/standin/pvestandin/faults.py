"""Faults on demand, for tests: /run/pve-standin/faults.json, a list of rules that are used up as they strike.

    {"match": "POST /storage", "times": 2, "action": "status", "status": 596, "message": "…"}

`match` is a regular expression over `METHOD /path`. Actions: status (that answer), drop (the connection is closed before
the call is done), drop-after (… after it was done), delay (seconds, then as usual), task-fail (the next task whose type
matches ends with the message). Without `times` a rule stays.
"""

from __future__ import annotations

import fcntl
import json
import re
import time
from collections.abc import Iterable
from typing import Any

from . import paths

Rule = dict[str, Any]


def take(method: str, path: str) -> Rule | None:
    """The first rule for a call, or None; its count goes down."""
    return _take(f"{method} {path}", ("status", "drop", "drop-after", "delay"))


def task_failure(kind: str) -> str | None:
    """The error that a task of this type has to end with, or None."""
    rule = _take(kind, ("task-fail",))
    return rule.get("message", "fault injected by the rack") if rule else None


def pause(kind: str, vmid: str) -> None:
    """In the midst of a backup or restore: a delay that matches `TASK qmrestore 100` gives a test time to kill it."""
    if seconds := duration(f"TASK {kind} {vmid}"):
        wait(seconds)


def wait(seconds: float) -> None:
    """In a task that a fault delays."""
    print("paused by a fault")
    time.sleep(seconds)


def duration(subject: str) -> float:
    """Return the seconds of a delay that matches work in the background, such as `replication 100-0`."""
    rule = _take(subject, ("delay",))
    return float(rule["seconds"]) if rule else 0.0


def _take(subject: str, actions: Iterable[str]) -> Rule | None:
    path = paths.at("/run/pve-standin/faults.json")
    if not path.exists():
        return None
    with path.open("r+") as stream:
        fcntl.flock(stream, fcntl.LOCK_EX)
        rules: list[Rule] = json.loads(stream.read() or "[]")
        for rule in rules:
            if rule["action"] in actions and re.search(rule["match"], subject):
                _count(rules, rule)
                stream.seek(0)
                stream.truncate()
                json.dump(rules, stream)
                return rule
    return None


def _count(rules: list[Rule], rule: Rule) -> None:
    if "times" in rule:
        rule["times"] -= 1
        if rule["times"] <= 0:
            rules.remove(rule)
