# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Declaring the changes of a result, and collecting them again. The plan and the output of a run are made of these."""

from __future__ import annotations

import difflib
import re
from collections.abc import Callable, Container, Iterable, Iterator, Mapping
from typing import Any

from .effects import Change, Declared, Values, ordered
from .secrecy.url_secrets import mask_values

Result = Mapping[str, Any]
RUNNING_SYSTEM = "settings to the running system"
# In the URL of a mirror
_LOGIN = re.compile(r"://[^/\s]+@")


class UndeclaredChange(TypeError):
    """A bug in the collection. A guessed line would hide from the plan what the change destroys or interrupts."""

    def __init__(self, what: str) -> None:
        super().__init__(f"{what} declares no change. A copy of a Declared loses its changes: update it in place.")


def entry(values: Values, action: str, subject: str, effects: Iterable[str] = ()) -> Declared:
    """Return an entry of C(changes). Its other values are the details of its change."""
    details = {key: value for key, value in values.items() if key not in ("action", "item")}
    return Declared(values, Change(action, subject, ordered(effects), new=details))


def item(action: str, name: str, effects: Iterable[str] = (), *, kind: str = "") -> Declared:
    """Return an entry that has only C(action) and C(item)."""
    return entry({"action": action, "item": name}, action, f"{kind} {name}".strip(), effects)


def guest(values: Values, action: str, effects: Iterable[str] = (), *, place: str = "") -> Declared:
    """Return the entry for the guest with C(vmid) and C(name) in the values. C(place): where it goes or comes from."""
    words = ["guest", values["vmid"], values.get("name"), place]
    return entry(values, action, " ".join(str(word) for word in words if word), effects)


def settings(
    values: Result,
    kind: str,
    sides: tuple[Values, Values],
    effects: Iterable[str] = (),
    summary: str = "",
    *,
    node: str = "",
) -> Declared:
    """Return the entry for an C(item) with settings. C(sides): these before and after, without secrets."""
    action, name = str(values["action"]), str(values["item"])
    # of some there is only one, which is called like its kind
    subject = name if name.replace(" ", "_") == kind else f"{kind} {name}".strip()
    options = (*values.get("set", ()), *values.get("unset", ())) if action == "update" else ()
    # only the whole item says whether it is a webhook
    sides = mask_values(sides[0]), mask_values(sides[1])
    known = {**sides[1], **sides[0]}
    title = str(known.get("name") or known.get("hostname") or "") if "vmid" in known else ""
    return Declared(
        values, Change(action, subject, ordered(effects), *_differing(*sides), options, title, summary, node)
    )


def whole(
    result: Result, subject: str, effects: Iterable[str] = (), *, action: str = "change", options: Iterable[str] = ()
) -> Change:
    """Return one change for all that the C(diff) of a result shows."""
    return Change(action, subject, ordered(effects), *_of_diff(result), tuple(options))


def files(result: Result, effects: Iterable[str] = (), *, removed: Container[str] = ()) -> list[Change]:
    """Return a change for each path in C(files), with its part of the C(diff)."""
    found = []
    for path in result["files"]:
        action = "remove" if path in removed else "change"
        found.append(Change(action, path, ordered(effects), *_of_diff(result, path)))
    return found


def combined(result: Result, *changes: Change) -> Declared:
    """Declare the changes of several parts. That settings are applied goes without saying if anything else changes."""
    others = [one for one in changes if one.subject != RUNNING_SYSTEM]
    return Declared(result, *(others or changes))


def installed(packages: Iterable[str]) -> list[Change]:
    names = ", ".join(packages)
    return [Change("install", names)] if names else []


def changes_in(result: Result) -> Iterator[Change]:
    """Yield the declared changes of a result, or of all its C(modules). Only the process that has made it knows them."""
    parts = result.get("modules")
    if isinstance(result, Declared):
        yield from result.changes
    elif isinstance(parts, Mapping):
        for name, part in parts.items():
            if part.get("changed"):
                yield from _of_changed_module(name, part)
    else:
        for one in result.get("changes") or ():
            if not isinstance(one, Declared):
                raise UndeclaredChange("An entry of 'changes'")
            yield from one.changes


def _of_changed_module(name: str, result: Result) -> list[Change]:
    """Return at least one change. Only a C(Declared) result may leave its words to the name of the module."""
    if found := list(changes_in(result)):
        return found
    if not isinstance(result, Declared):
        raise UndeclaredChange(f"The changed result of {name}")
    return [whole(result, name.replace("_", " "))]


def with_done(result: Result, describe: Callable[[Change], str] = str) -> dict[str, Any]:
    """Return the result for the controller, with its changes in words as C(done)."""
    changes = changes_in(result) if result.get("changed") else ()
    lines = [describe(one) for change in changes for one in change.split()]
    return {**result, **({"done": lines} if lines else {})}


def done(result: Result) -> list[str]:
    """Return these words from the answer of a host."""
    lines = result.get("done")
    return list(map(str, lines)) if isinstance(lines, list) else []


def compare_lines(before: str, after: str) -> tuple[list[str], list[str]]:
    """Return the lines that go and those that come, without indentation and logins."""
    lines = list(difflib.unified_diff(before.splitlines(), after.splitlines(), n=0))[2:]
    lines = [_LOGIN.sub("://********@", line) for line in lines]
    gone, come = ([line[1:].strip() for line in lines if line[0] == sign] for sign in "-+")
    return gone, come


def _differing(before: Values, after: Values) -> tuple[Values, Values]:
    old, new = ({key: one[key] for key in one if before.get(key) != after.get(key)} for one in (before, after))
    return old, new


def _of_diff(result: Result, header: str | None = None) -> tuple[Values, Values]:
    """Of files, the lines that go and come."""
    diff = result.get("diff") or []
    old: dict[str, object] = {}
    new: dict[str, object] = {}
    for one in diff if isinstance(diff, list) else [diff]:
        before, after, name = one.get("before"), one.get("after"), one.get("after_header")
        if header not in (None, name):
            continue
        if isinstance(before, str) and isinstance(after, str):
            gone, come = compare_lines(before, after)
            before, after = {name: gone} if before else {}, {name: come}
        if isinstance(before, Mapping) and isinstance(after, Mapping):
            for side, values in zip((old, new), _differing(before, after), strict=True):
                side.update(values)
    return old, new
