# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Rewords the messages of a module for a run from an inventory, whose user sets variables and not options."""

from __future__ import annotations

import re

from .context import Data

# A list of the inventory may have other consents, which "set" would overwrite
_CONSENT = re.compile(r"\bset (?=(?:pve|pbs)_\w+: \[(?!\]))")
# Of an answer, and of a line of the plan
_TEXTS = ("msg", "problems", "warnings", "warned", "change", "subject")


def with_variables(module: str, _arguments: Data, answer: Data) -> Data:
    """Return the answer to a call with reworded messages. Changes keep their words, which approved plans rely on."""
    if module != "planned_changes" or "planned" not in answer:
        return _with_texts(answer)
    lines = []
    for line in answer["planned"]:
        is_finding = line.get("kind") == "problem" or line.get("action") == "pending"
        lines.append(_with_texts(line) if is_finding else line)
    return {**_with_texts(answer), "planned": lines}


def _with_texts(values: Data) -> Data:
    found = dict(values)
    for key in found.keys() & _TEXTS:
        if isinstance(found[key], list):
            found[key] = [_reworded(one) for one in found[key]]
        else:
            found[key] = _reworded(found[key])
    if found.get("msg") != values.get("msg"):
        # it has a copy of the message, which is printed as well
        found.pop("exception", None)
    return found


def _reworded(message: object) -> object:
    if not isinstance(message, str):
        # A warning is an object. An action may still return a string in its place.
        original = getattr(getattr(message, "event", None), "msg", "")
        reworded = _reworded(original)
        return message if reworded == original else reworded
    return _CONSENT.sub("add to ", message)
