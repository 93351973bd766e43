# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Selects the files that a module needs on a host. Names are relative to C(plugins), as in C(module_utils.core.errors).

Each worker does that for its call, so it reads the import statements as text. Syntax trees would take a second.
"""

from __future__ import annotations

import os
import re
from collections.abc import Container, Iterable, Iterator
from pathlib import Path

_PLUGINS = Path(__file__).parents[2]
# Only imported under TYPE_CHECKING
TYPES = "module_utils.machine.answer"
_OWN_IMPORT = re.compile(r"from (\.+)([\w.]*) import (\([^)]*\)|.*)")
_TOP_IMPORT = re.compile(f"\n{_OWN_IMPORT.pattern}")
_DOCUMENTATION = re.compile(
    r'(\n(?:DOCUMENTATION|EXAMPLES|RETURN|    (?:documentation|examples|returns)) = )r?"""(.*?)"""', re.DOTALL
)


def collect(roots: Iterable[str], registries: Container[str] = (), unused: Container[str] = ()) -> dict[str, str]:
    """Return the texts of C(roots) and of all that they import, by name. The imports of C(registries) are not followed.

    C(unused): files for which this call reaches no function that imports them. An import at the top of a file still counts.
    """
    found: dict[str, str] = {}
    left = [name for name in roots if name not in unused]
    while left:
        name = left.pop()
        if name in found or name == TYPES:
            continue
        with open(_path(name), encoding="utf-8") as file:
            found[name] = without_documentation(file.read())
        if name not in registries:
            left += [one for one in imports(name, found[name]) if one not in unused]
            left += imports(name, found[name], _TOP_IMPORT) if unused else ()
    return dict(sorted(found.items()))


def imports(name: str, text: str, pattern: re.Pattern[str] = _OWN_IMPORT) -> Iterator[str]:
    """Yield the files of this collection that a file imports, also inside of functions."""
    for dots, below, members in pattern.findall(text):
        package = ".".join(name.split(".")[: -len(dots)])
        place = f"{package}.{below}".strip(".")
        if os.path.isfile(_path(place)):
            yield place
            continue
        for member in re.findall(r"\w+", re.sub(r"#.*| as \w+", "", members)):
            yield f"{place}.{member}"


def without_documentation(text: str) -> str:
    """Empty the texts for ansible-doc. All lines keep their numbers, for tracebacks."""

    def emptied(found: re.Match[str]) -> str:
        lines = "\n" * found[2].count("\n")
        return f'{found[1]}"""{lines}"""'

    return _DOCUMENTATION.sub(emptied, text)


def _path(name: str) -> str:
    return f"{_PLUGINS}/{name.replace('.', '/')}.py"
