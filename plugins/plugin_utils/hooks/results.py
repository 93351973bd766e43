# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Makes an outcome of what a callback sees of a task."""

from __future__ import annotations

import contextlib
import hashlib
import json
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from . import diffs, secrets
from .journal import Outcome
from .vaults import texts_in

Data = Mapping[str, Any]
_PATHS = ("dest", "path", "name")
_LONGEST_LABEL = 60
# How script and unarchive say that their work is done
_DONE = re.compile(r"^skipped, since |, matching (creates|removes) option$")


@dataclass(frozen=True)
class Item:
    """One round of a task: its templated arguments, its result, and the host that it is delegated to.

    C(keywords): its user and its environment, if it sets any.
    """

    arguments: Data
    result: Data
    delegate: str = ""
    keywords: Sequence[object] = ()


def checksum(value: object, files: Sequence[str] = ()) -> str:
    digest = hashlib.sha256(json.dumps(value, sort_keys=True, default=_constant).encode())
    for path in files:
        with contextlib.suppress(OSError), open(path, "rb") as file:
            while block := file.read(1 << 20):
                digest.update(block)
    return digest.hexdigest()[:16]


def _constant(value: object) -> object:
    """An encrypted value must not be opened."""
    return type(value).__name__


def lacks_check_mode(result: Data) -> bool:
    """Return whether the module has skipped the task, and not a condition, C(creates) or an empty loop."""
    if _DONE.search(str(result.get("msg", ""))):
        return False
    return bool(result.get("skipped")) and not result.keys() & {"skip_reason", "skipped_reason", "results"}


def add_details(outcome: Outcome, items: Sequence[Item], *, looped: bool, has_sources: bool) -> None:
    """Add the diffs, and checksums of the arguments. An item keeps its number when others are done."""
    for number, item in enumerate(items, 1):
        result = item.result
        if not (result.get("changed") or result.get("failed") or lacks_check_mode(result)):
            continue
        suffix = f" (item {number})" if looped else ""
        arguments = _comparable(item.arguments, has_sources=has_sources)
        outcome.checksums[f"checksum of the arguments{suffix}"] = checksum([arguments, item.delegate, *item.keywords])
        if result.get("changed"):
            title = _title(item) + (f" on {item.delegate}" if item.delegate else "") + suffix
            diff = None if outcome.private else result.get("diff")
            outcome.old[title], outcome.new[title] = diffs.changed_lines(diff)
        outcome.public_keys = secrets.list_ssh_keys([*outcome.public_keys, *texts_in(arguments)])
        if result.get("failed") and not outcome.reason:
            outcome.reason = " ".join(str(result.get("msg", "")).split())


def _comparable(arguments: Data, *, has_sources: bool) -> dict[str, object]:
    """Of a file on the controller, only the name counts, because the directory of the project may differ in each job."""
    # Ansible adds its own to those of a module, such as the verbosity and a random temporary directory
    kept = {}
    for name, value in arguments.items():
        is_secret = secrets.is_secret_name(name) and not secrets.is_public("\n".join(texts_in(value)))
        if not (name.startswith("_ansible_") or is_secret):
            kept[name] = value
    for name in kept.keys() & {"src"} if has_sources else ():
        kept[name] = re.sub(r"^.*/(?=.)", "", str(kept[name]))
    for name in kept.keys() & {"cmd", "_raw_params"} if has_sources else ():
        kept[name] = re.sub(r"^\S*/", "", str(kept[name]))
    return kept


def _title(item: Item) -> str:
    """Return the path or name of what the task changes."""
    for value in (*(item.arguments.get(name) for name in _PATHS), item.result.get("_ansible_item_label")):
        if isinstance(value, str) and (value.startswith("/") or len(value) <= _LONGEST_LABEL):
            return value
    return "changes"
