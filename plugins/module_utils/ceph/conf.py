# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads and edits the cluster's /etc/pve/ceph.conf.

The format is that of PVE/CephConfig.pm: sections of lines C(key = value), where blanks, hyphens and underscores in a key
are the same. An edit writes the file as Proxmox does: without comments, under its lock.
"""

from __future__ import annotations

import contextlib
import ipaddress
import re
from collections.abc import Callable, Iterator
from pathlib import Path

from ..core.errors import ProxmoxError, Timeout
from ..machine import cfs
from ..machine.files import write
from ..machine.machine import Machine, Unreadable

PATH = "/etc/pve/ceph.conf"
# leads to it on nodes with a daemon of Ceph
LINK = "/etc/ceph/ceph.conf"
# cfs_lock_file in PVE/Cluster.pm
LOCK = f"{cfs.LOCKS}/file-ceph_conf"

Sections = dict[str, dict[str, str]]

# order of the sections in write_ceph_config; others come last
_ORDER = ("global", "client", "mds", "mon", "osd", "mgr")
_COMMENT = re.compile(r"(?<!\\)[;#].*$")
_SECTION = re.compile(r"\[\s*([^\];#]+?)\s*\]")
_LINE = re.compile(r"([^=\[\];#]+?)\s*=\s*(.+)")
_QUOTED = re.compile(r"'([^']*)'|\"([^\"]*)\"")
# an address as in mon_host: IP, IP:PORT/NONCE, or a vector [v2:IP:PORT/NONCE,v1:IP:PORT/NONCE]
_ENTRY = re.compile(r"\[v\d+:[^,\]]*(?:\][^,\]]*)?(?:,v\d+:[^,\]]*(?:\][^,\]]*)?)*\]|[^\s,;]+")


def read(root: str | Path = "/") -> Sections:
    """Sections by name, keys with underscores; empty without a file. Raises NotMounted."""
    machine = Machine(root)
    machine.require_pmxcfs()
    try:
        return parse(machine.read(PATH) or "")
    except Unreadable:
        return {}


def link(root: str | Path) -> None:
    """Give this node the link through which Ceph's programs find the file (setup_pve_symlinks in PVE/Ceph/Tools.pm)."""
    machine = Machine(root)
    if machine.lstat(LINK) is None:
        machine.path(LINK).parent.mkdir(parents=True, exist_ok=True)
        machine.path(LINK).symlink_to(PATH)


def parse(text: str) -> Sections:
    sections: Sections = {}
    current: dict[str, str] | None = None
    for raw in re.sub(r"\\\n\s*", "", text).splitlines():
        line = _COMMENT.sub("", raw).strip()
        if match := _SECTION.fullmatch(line):
            current = sections.setdefault(match[1], {})
        elif (match := _LINE.fullmatch(line)) and current is not None:
            quoted = _QUOTED.fullmatch(match[2])
            value = (quoted[1] or quoted[2] or "") if quoted else match[2]
            current[re.sub(r"[\s-]+", "_", match[1])] = re.sub(r"\\([;#])", r"\1", value)
    return sections


def render(sections: Sections) -> str:
    text = ""
    for name in sorted(sections, key=_place):
        text += f"[{name}]\n" + "".join(f"\t{key} = {value}\n" for key, value in sorted(sections[name].items())) + "\n"
    return re.sub(r"(?<!\\)([;#])", r"\\\1", text)


def _place(name: str) -> tuple[int, int, str]:
    kind, dot, _unused = name.partition(".")
    return (_ORDER.index(kind), int(bool(dot)), name) if kind in _ORDER else (len(_ORDER), 0, name)


def edit(root: str | Path, change: Callable[[Sections], None], *, timeout: float = 150.0) -> bool:
    """Changes the file under Proxmox's lock. Returns whether it differs now.

    Refuses a file without an fsid: it was not read completely, and writing it would lose the rest.
    """
    path = Path(root) / PATH.lstrip("/")
    with locked(root, timeout):
        before = parse(path.read_text(errors="replace")) if path.exists() else {}
        if "fsid" not in before.get("global", {}):
            raise ProxmoxError(
                f"{PATH}: there is no fsid in it, so the file was left unchanged.",
                hint="If this persists, restore the file from a backup.",
            )
        after = {name: dict(values) for name, values in before.items()}
        change(after)
        if after == before:
            return False
        write(path, render(after))
    return True


@contextlib.contextmanager
def locked(root: str | Path, timeout: float = 150.0) -> Iterator[None]:
    """Holds Proxmox's lock of the file. pmxcfs releases the lock of a killed process after two minutes."""
    with contextlib.ExitStack() as stack:
        try:
            stack.enter_context(cfs.locked(root, Path(LOCK).name, timeout))
        except Timeout as error:
            raise ProxmoxError(
                f"{PATH}: could not be locked within {timeout:g} s ({LOCK}: {error.last_seen}).",
                hint="Is the cluster quorate ('pvecm status')? Is a Ceph task running on another node? The lock of a killed"
                " process expires after two minutes.",
            ) from error
        yield


def canonical(address: str) -> str:
    try:
        return str(ipaddress.ip_address(address))
    except ValueError:
        return address


def addresses(text: str) -> list[str]:
    """The addresses in C(mon_host) or in the C(addr) of a monitor, without versions, ports and nonces."""
    return list(dict.fromkeys(one for entry in _ENTRY.findall(text) for one in _addresses(entry)))


def _addresses(entry: str) -> list[str]:
    if entry.startswith("[v"):
        return [one for part in re.split(r",(?=v\d+:)", entry[1:-1]) for one in _addresses(part)]
    entry = re.sub(r"/\d+$", "", re.sub(r"^v\d+:", "", entry))
    match = re.fullmatch(r"\[([0-9A-Fa-f:]+)\](?::\d+)?|([0-9.]+)(?::\d+)?|([0-9A-Fa-f:]+)", entry)
    try:
        return [str(ipaddress.ip_address(match[1] or match[2] or match[3]))] if match else []
    except ValueError:
        return []


def without(mon_host: str, removed: list[str]) -> str:
    """C(mon_host) without these addresses; the rest keeps its notation."""
    gone = {canonical(address) for address in removed}
    entries = _ENTRY.findall(mon_host)
    return " ".join(entry for entry in entries if not (found := _addresses(entry)) or set(found) - gone)


def networks(text: str | None) -> list[str]:
    """The networks in a value such as C(public_network), in canonical notation."""
    found = []
    for entry in re.split(r"[\s,;]+", (text or "").strip()):
        try:
            found.append(str(ipaddress.ip_network(entry, strict=False)))
        except ValueError:
            if entry:
                found.append(entry)
    return found
