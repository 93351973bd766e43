# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What Ansible changes in an INI inventory: it splits the line of a host like a shell, and reads each value as Python."""

from __future__ import annotations

import ast
import re
import shlex
import warnings
from collections.abc import Callable, Collection, Iterator

from ...module_utils.core.findings import Finding
from ..common.findings import looks_secret

_SECTION = re.compile(r"\[([^:\]\s]+)(?::(\w+))?\]\s*(?:#.*)?")


def _lines(text: str) -> Iterator[tuple[int, str, str | None, str]]:
    """(number, group, kind of its section, line), without comments."""
    group, kind = "ungrouped", None
    for number, line in enumerate(map(str.strip, text.splitlines()), 1):
        if section := _SECTION.fullmatch(line):
            group, kind = section.groups()
        elif line and not line.startswith(("#", ";")):
            yield number, group, kind, line


def settings(text: str) -> Iterator[tuple[str, str, str, int]]:
    """(group_vars or host_vars, the group or host, variable, line)."""
    for number, group, kind, line in _lines(text):
        if kind == "vars":
            yield "group_vars", group, line.partition("=")[0].strip(), number
        elif kind is None:
            yield from (("host_vars", line.split()[0], name, number) for name, _written, _kept in _of_host(line))


def comments(text: str, known: Collection[str]) -> Iterator[tuple[int, Finding]]:
    """In a :vars section, a comment stays part of a value that is no Python literal. C(known): the collection's variables."""
    for number, _group, kind, line in _lines(text):
        name, _equals, value = (part.strip() for part in line.partition("="))
        # directly after the equals sign, it begins a password and no comment
        found = re.search(r"\s([#;])(\s|$)?", line.partition("=")[2]) if kind == "vars" else None
        if found and (found[1] == "#" or found[2]) and not _is_literal(value):
            hint = f'Move the comment to a line of its own, or write {name}="VALUE"'
            # 'Rack #3' is probably meant as it is written
            certain = name in known and (looks_secret(name) or (found[1] == "#" and found[2] is not None))
            problem = f"Ansible takes the {found[1]} and the text after it as part of the value"
            yield number, Finding(name, problem, hint, warning=not certain)


def _is_literal(value: str) -> bool:
    try:
        with warnings.catch_warnings():
            # of escapes that Python does not know
            warnings.simplefilter("ignore")
            ast.literal_eval(value)
    except ValueError, SyntaxError, TypeError, MemoryError, RecursionError:
        return False
    return True


def changed_texts(text: str, is_text: Callable[[str], bool]) -> Iterator[tuple[int, Finding]]:
    """With their lines, but without values, which may be passwords. C(is_text): whether a variable's spelling matters."""
    for number, _group, kind, line in _lines(text):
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
    except ValueError, SyntaxError:
        return ""
    if isinstance(value, (int, float, complex)) and str(value) != kept:
        return "Ansible reads this text as a number and changes its spelling"
    return ""
