"""Hooks that write their place and their host into a file."""

from __future__ import annotations

import json
from pathlib import Path

PLACES = [("after", "host"), ("before", "backup_server"), ("before", "access"), ("after", "guest_system")]


def write(log: Path) -> list[dict[str, str]]:
    """Return the value for pve_task_hooks. The tasks report no change, so a run prints nothing for them."""
    hooks = []
    for moment, phase in PLACES:
        line = {"path": str(log), "line": f"{moment} {phase} {{{{ inventory_hostname }}}}", "create": True}
        task = {"ansible.builtin.lineinfile": line, "delegate_to": "localhost", "become": False, "throttle": 1}
        file = log.with_name(f"{moment}-{phase}.yml")
        file.write_text(json.dumps([{**task, "changed_when": False}]))
        hooks.append({moment: phase, "tasks": str(file)})
    return hooks


def list_runs(log: Path) -> list[tuple[tuple[str, str], set[str]]]:
    """Return the places in the order of the run, each with its hosts."""
    found: dict[tuple[str, str], set[str]] = {}
    for line in log.read_text().splitlines():
        moment, phase, host = line.split()
        found.setdefault((moment, phase), set()).add(host)
    return list(found.items())


def list_planned(plan: Path) -> list[tuple[tuple[str, str], set[str]]]:
    """Return the same for a plan file."""
    found: dict[tuple[str, str], set[str]] = {}
    for line in json.loads(plan.read_text()):
        if line["step"] == "hooks":
            moment, phase = line["change"].split()[2:4]
            found.setdefault((moment, phase), set()).add(line["host"])
    return list(found.items())
