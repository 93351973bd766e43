"""pct: containers (PVE/CLI/pct.pm)."""

from __future__ import annotations

import sys
from typing import Any

from .. import paths, programs, registry
from ..commandline import Command, exit_with_task, run
from .qm import commands, unlock


def _show_list(data: list[dict[str, Any]]) -> None:
    rows = [{"vmid": "VMID", "status": "Status", "lock": "Lock", "name": "Name"}] if data else []
    for row in rows + sorted(data, key=lambda one: int(one["vmid"])):
        print(f"{row['vmid']:<10} {row['status']:<10} {row.get('lock', ''):<12} {row['name']:<20}")


def main() -> int:
    registry.load()
    words = sys.argv[1:]
    if words[:1] == ["unlock"] and len(words) == 2:
        return unlock("lxc", words[1])
    if words[:1] == ["enter"] and len(words) == 2:
        words = ["exec", words[1], "--", "bash", "--login"]
    if words[:1] == ["exec"] and len(words) > 2:
        command = words[3:] if words[2] == "--" else words[2:]
        programs.become(["lxc-attach", "--name", words[1], "--", *command])
    create = Command("POST", "/nodes/{node}/lxc", ("vmid", "ostemplate"), {"node": paths.node_name()})
    restore = Command("POST", create.path, create.positional, {**create.fixed, "restore": 1}, exit_with_task)
    return run("pct", {**commands("lxc", _show_list), "create": create, "restore": restore}, words)
