# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The environment of a container and its C(lxc.*) lines (parse_pct_config in PVE/LXC/Config.pm).

The API writes the environment as C(env). The other lines it only shows, and only in GET config.
"""

from __future__ import annotations

import re
from collections.abc import Sequence

from ...api.connection import Api
from ...core.findings import Invalid
from ...definitions.kinds import Kind, each
from ...guest_config.guest import Guest

_TEXT = r"[^\x00-\x08\x0a-\x1f\x7f]*"
_LINE = re.compile(rf"(lxc\.[a-z0-9_.-]+)(?:(:|[ \t]*=)({_TEXT}))?")
# Lines that may hold secrets. They are neither shown nor changed.
PRIVATE = "lxc.environment"


def _read_line(value: object) -> str:
    match = _LINE.fullmatch(str(value).strip())
    if not match:
        raise Invalid("expected a line such as 'lxc.cap.drop: sys_time'", "Put it in quotes")
    key, separator, text = match.groups()
    if key.startswith(PRIVATE):
        raise Invalid(f"{key} would show its value in logs", "Use env")
    if not separator:
        return key
    return f"{key}: {text.strip()}".strip()


def _read_variable(value: object) -> str:
    if not re.fullmatch(rf"\w+(={_TEXT})?", str(value)):
        raise Invalid("expected NAME=value")
    return str(value).rstrip()


_LIST = {"type": "list", "elements": "str"}
LINES = Kind("lines", lambda rows: list(each(rows, _read_line)), "\n".join, _LIST)
VARIABLES = Kind("variables", lambda rows: list(each(rows, _read_variable)), "\0".join, _LIST)


def merge_lines(given: Sequence[str], present: Sequence[str], separator: str) -> list[str]:
    """The given lines take the places of those with the same keys. A key alone removes its lines."""
    keys, new_lines = set(), []
    for line in given:
        keys.add(line.partition(separator)[0])
        if separator in line:
            new_lines.append(line)
    lines, end = [], len(present)
    for line in present:
        if line.partition(separator)[0] not in keys:
            lines.append(line)
        elif new_lines:
            lines.append(new_lines.pop(0))
            end = len(lines)
    return [*lines[:end], *new_lines, *lines[end:]]


def merge_environment(given: Sequence[str], present: str | None) -> str:
    """Return the value of C(env) with the given variables."""
    variables = list(filter(None, (present or "").split("\0")))
    for variable in given:
        variables = merge_lines([variable], variables, "=")
    return "\0".join(variables)


def read_lines(api: Api, container: Guest) -> list[str]:
    lines = []
    for key, value in api.get(f"{container.path}/config").get("lxc") or ():
        lines.append(f"{key}: {_decode(str(value))}".strip())
    return lines


def _decode(value: str) -> str:
    """The API returns each byte of the file as a character."""
    try:
        return value.encode("latin-1").decode()
    except UnicodeError:
        return value
