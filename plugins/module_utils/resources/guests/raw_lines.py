# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The environment of a container and its C(lxc.*) lines (parse_pct_config in PVE/LXC/Config.pm).

The API writes the environment as C(env). The other lines it only shows, and only in GET config.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterator, Sequence

from ...api.connection import Api
from ...core.changes import Change
from ...core.errors import InputError, ProxmoxError
from ...core.findings import Finding, Invalid, listed
from ...core.kinds import Kind, each
from ...node import subordinate_ids
from ...node.machine import Machine
from .node_files import NodeFiles

_TEXT = r"[^\x00-\x08\x0a-\x1f\x7f]*"
_LINE = re.compile(rf"(lxc\.[a-z0-9_.-]+)(?:(:|[ \t]*=)({_TEXT}))?")
# Lines that may hold secrets. They are neither shown nor changed.
PRIVATE = "lxc.environment"


def _line(value: object) -> str:
    match = _LINE.fullmatch(str(value).strip())
    if not match:
        raise Invalid("expected a line such as 'lxc.cap.drop: sys_time'", "Put it in quotes")
    if match[1].startswith(PRIVATE):
        raise Invalid(f"{match[1]} would show its value in logs", "Use env")
    return f"{match[1]}: {match[3].strip()}".strip() if match[2] else match[1]


def _variable(value: object) -> str:
    if not re.fullmatch(rf"\w+(={_TEXT})?", str(value)):
        raise Invalid("expected NAME=value")
    return str(value).rstrip()


_LIST = {"type": "list", "elements": "str"}
LINES = Kind("lines", lambda rows: list(each(rows, _line)), "\n".join, _LIST)
VARIABLES = Kind("variables", lambda rows: list(each(rows, _variable)), "\0".join, _LIST)


def merged(given: Sequence[str], present: Sequence[str], separator: str) -> list[str]:
    """The given lines take the places of those with the same keys. A key alone removes its lines."""
    keys = {one.partition(separator)[0] for one in given}
    new = [one for one in given if separator in one]
    result, end = [], len(present)
    for line in present:
        if line.partition(separator)[0] not in keys:
            result.append(line)
        elif new:
            result.append(new.pop(0))
            end = len(result)
    return [*result[:end], *new, *result[end:]]


def environment(given: Sequence[str], present: str | None) -> str:
    """The value of C(env) with the given variables."""
    now = list(filter(None, (present or "").split("\0")))
    for one in given:
        now = merged([one], now, "=")
    return "\0".join(now)


def warn_of_missing_ranges(change: Change) -> Iterator[Finding]:
    """Find the ID maps with which a container would not start on this node."""
    id_maps = subordinate_ids.list_id_maps(change.to_set.get("lxc") or ())
    for kind, path in subordinate_ids.FILES.items():
        if missing := subordinate_ids.find_missing_lines(kind, id_maps, Machine().read(path) or ""):
            problem = f"the container cannot start, because {path} lacks {listed(missing)}"
            yield change.finding("lxc", problem, "Run the module node_id_ranges on all nodes", warning=True)


def read(api: Api, node: str, vmid: str) -> list[str]:
    pairs = api.get(f"/nodes/{node}/lxc/{vmid}/config").get("lxc") or ()
    return [f"{key}: {_decoded(str(value))}".strip() for key, value in pairs]


def _decoded(value: str) -> str:
    """The API returns each byte of the file as a character."""
    try:
        return value.encode("latin-1").decode()
    except UnicodeError:
        return value


def write(api: Api, node: str, vmid: str, before: Sequence[str], lines: Sequence[str]) -> None:
    """Replaces the lines C(before). Snapshots and pending changes, which follow in sections, stay as they are."""
    files, path = NodeFiles(api), f"/etc/pve/nodes/{node}/lxc/{vmid}.conf"
    old = files.read(node, path)
    head, *sections = re.split(r"(?m)^(?=\[)", old, maxsplit=1)
    if lock := re.search(r"(?m)^lock:\s*(\S+)", head):
        raise ProxmoxError(f"the container is locked ({lock[1]}).", hint="Wait until its task has ended.")
    keys = {one.partition(":")[0] for one in (*before, *lines)}
    kept = [one for one in head.rstrip("\n").split("\n") if re.split(r"[:=\s]", one)[0] not in keys]
    new = "\n".join([*kept, *lines, "", *sections])

    def swap(present: str, text: str) -> None:
        digest = hashlib.sha1(present.encode(), usedforsecurity=False).hexdigest()
        files.swap(node, path, text, f"/run/lock/lxc/pve-config-{vmid}.lock", digest)

    swap(old, new)
    accepted = {one.partition(":")[0] for one in read(api, node, vmid)}
    if ignored := sorted({one.partition(":")[0] for one in lines} - accepted):
        swap(new, old)
        raise InputError(f"lxc: Proxmox VE does not accept {', '.join(ignored)}. The previous lines are restored.")
