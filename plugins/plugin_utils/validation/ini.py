# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What Ansible changes in an INI inventory: it splits the line of a host like a shell, and reads each value as Python."""

from __future__ import annotations

import ast
import re
import shlex
from collections.abc import Callable, Iterator

from ...module_utils.core.findings import Finding

_SECTION = re.compile(r"\[[^:\]\s]+(?::(\w+))?\]\s*(?:#.*)?")


def changed_texts(text: str, is_text: Callable[[str], bool]) -> Iterator[tuple[int, Finding]]:
    """With their lines, but without values, which may be passwords. C(is_text): whether a variable's spelling matters."""
    kind = ""
    for number, line in enumerate(map(str.strip, text.splitlines()), 1):
        if section := _SECTION.fullmatch(line):
            kind = section[1]
        elif not line.startswith(("#", ";")):
            for name, written, kept in _of_group(line) if kind == "vars" else _of_host(line):
                if is_text(name) and (problem := _problem(written, kept)):
                    quoted = '"VALUE"' if kind == "vars" else "'\"VALUE\"'"
                    yield number, Finding(name, problem, f"Write {name}={quoted}")


def _of_group(line: str) -> Iterator[tuple[str, str, str]]:
    name, _equals, value = (part.strip() for part in re.split(r"\s#", line)[0].partition("="))
    yield name, value, value


def _of_host(line: str) -> Iterator[tuple[str, str, str]]:
    """(variable, its value as written, what is left of it before a comment)."""
    words = shlex.shlex(line, posix=True)
    words.whitespace_split, words.commenters = True, ""
    try:
        for kept, written in zip(shlex.split(line, comments=True), words, strict=False):
            name, _equals, value = written.partition("=")
            yield name, value, kept.partition("=")[2]
    except ValueError:
        # an open quote, which Ansible reports
        return


def _problem(written: str, kept: str) -> str:
    if written != kept:
        return "Ansible cuts this text off at the #"
    try:
        value = ast.literal_eval(kept) if re.fullmatch(r"[-+]?[\d.][\da-fA-FjJoOxX_.+-]*(#.*)?", kept) else kept
    except (ValueError, SyntaxError):
        return ""
    if isinstance(value, (int, float, complex)) and str(value) != kept:
        return "Ansible reads this text as a number and changes its spelling"
    return ""
