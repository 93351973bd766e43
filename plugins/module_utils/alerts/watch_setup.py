# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Installs the watch on a machine: its code, which is that of the modules, its settings, templates and timer."""

from __future__ import annotations

import ast
import hashlib
import importlib.util
import json
import shutil
from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING, Any

from ..core.effects import Change
from ..machine.commands import Command
from ..machine.configuration import DAEMON_RELOAD, HEADER, Refresh, Setting
from ..machine.files import write
from ..machine.machine import Machine
from .options import WATCH_CONFIG
from .sending import TEMPLATE
from .watch_settings import render_settings

if TYPE_CHECKING:
    # Ansible ships only files that an import statement names
    from . import watch  # noqa: F401  # pylint: disable=unused-import

HOME = "/usr/local/lib/baremetal-proxmox-watch"
UNIT = "baremetal-proxmox-watch"
_UNITS = "/etc/systemd/system"
_TEMPLATES = "/usr/share/pve-manager/templates/default"
_SERVER_TEMPLATES = "/usr/share/proxmox-backup/templates/default"
_PACKAGE = __name__.rsplit(".", 2)[0]
_MAIN = "import sys\n\nfrom collection.{entry} import main\n\nsys.exit(main())\n"
_SERVICE = f"""
[Unit]
Description=Watch the health of the cluster
After=pve-cluster.service

[Service]
Type=oneshot
ExecStart=/usr/bin/python3 -I {HOME}
TimeoutStartSec=10min
# A reading that hangs in the kernel must not hold up the next round
TimeoutStopSec=5
SyslogIdentifier={UNIT}
SyslogLevel=notice
# Without two lines of systemd for each round
LogLevelMax=notice
"""
_TIMER = """
[Unit]
Description=Watch the health of the cluster

[Timer]
OnActiveSec={seconds}
OnUnitActiveSec={seconds}
AccuracySec=1

[Install]
WantedBy=timers.target
"""
# pve-docs, notifications.adoc. Only HTML is escaped.
_TEXTS = {"subject.txt": "{{title}}\n", "body.txt": "{{text}}\n", "body.html": "<pre>{{text}}</pre>\n"}
_STATE = Command(("systemctl", "show", "--property=ActiveState,UnitFileState", f"{UNIT}.timer"))
_ENABLE = Refresh("watch-enable", Command(("systemctl", "enable", f"{UNIT}.timer")))
_RESTART = Refresh("watch-restart", Command(("systemctl", "restart", f"{UNIT}.timer")))
STOP = Command(("systemctl", "disable", "--now", f"{UNIT}.timer"))


def is_installed(machine: Machine) -> bool:
    return machine.lstat(f"{_UNITS}/{UNIT}.timer") is not None


def settings(machine: Machine, options: Mapping[str, Any]) -> Iterator[Setting]:
    config = {name: value for name, value in options.items() if name != "enabled"}
    is_only_server = options.get("backup_server") and not machine.has_proxmox
    templates = _SERVER_TEMPLATES if is_only_server else _TEMPLATES
    files = {
        WATCH_CONFIG: render_settings(machine, config),
        **{f"{templates}/{TEMPLATE}-{part}.hbs": text for part, text in _TEXTS.items()},
    }
    units = {
        f"{_UNITS}/{UNIT}.service": HEADER + _SERVICE,
        f"{_UNITS}/{UNIT}.timer": HEADER + _TIMER.format(seconds=options["interval"]),
    }
    if not options["enabled"]:
        yield Setting("watch", dict.fromkeys([*files, *units]), refresh=[DAEMON_RELOAD], private=[WATCH_CONFIG])
        return
    state = set(machine.cli.run(_STATE).stdout.split())
    yield Setting("watch", files, private=[WATCH_CONFIG])
    stale = not state >= {"ActiveState=active", "UnitFileState=enabled"}
    yield Setting("watch", units, refresh=[DAEMON_RELOAD, _ENABLE, _RESTART], stale=stale)


def sources(entry: str = "alerts.watch") -> dict[str, str]:
    """The files of the program by their path in it: C(entry), and all that it imports."""
    found: dict[str, str] = {}
    left = [entry]
    while left:
        name = left.pop()
        path = f"collection/{name.replace('.', '/')}.py"
        if path not in found and (text := _source(name)) is not None:
            found[path] = text
            left += _imported(name, text)
    return {"__main__.py": _MAIN.format(entry=entry), **dict(sorted(found.items()))}


def _source(name: str) -> str | None:
    """It may be in Ansible's archive of the module. None for a package."""
    spec: Any = importlib.util.find_spec(f"{_PACKAGE}.{name}")
    return None if spec.submodule_search_locations is not None else str(spec.loader.get_source(spec.name))


def _statements(body: list[ast.stmt]) -> Iterator[ast.stmt]:
    """Also those of functions, which import what few rounds need."""
    for node in body:
        if isinstance(node, (ast.ClassDef, ast.FunctionDef)):
            yield from _statements(node.body)
        else:
            yield node


def _imported(name: str, text: str) -> Iterator[str]:
    for node in _statements(ast.parse(text).body):
        if isinstance(node, ast.ImportFrom) and node.level:
            place = ".".join(filter(None, [*name.split(".")[: -node.level], node.module]))
            if place and _source(place) is not None:
                yield place
            else:
                yield from (".".join(filter(None, [place, one.name])) for one in node.names)


def program(machine: Machine, *, wanted: bool, check: bool) -> list[Change]:
    """Replaces the code as a whole. The file with its checksum comes last, so that a killed run is repeated."""
    home = machine.path(HOME)
    files = sources() if wanted else {}
    checksum = hashlib.sha256(json.dumps(files).encode()).hexdigest() if wanted else None
    if machine.read(f"{HOME}/checksum") == checksum and home.exists() == wanted:
        return []
    change = Change("remove" if not wanted else "update" if home.exists() else "install", "the program of the watch")
    if not check:
        shutil.rmtree(home, ignore_errors=True)
        for path, text in {**files, "checksum": checksum}.items() if checksum else ():
            (home / path).parent.mkdir(parents=True, exist_ok=True)
            write(home / path, str(text), 0o644)
    return [change]
