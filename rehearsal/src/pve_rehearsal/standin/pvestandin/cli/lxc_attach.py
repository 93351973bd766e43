"""`lxc-attach --clear-env --name VMID -- COMMAND`: runs a command in a container (see containers.py)."""

from __future__ import annotations

import argparse
import os
import sys
from pathlib import Path

from .. import programs


def main() -> int:
    parser = argparse.ArgumentParser(prog="lxc-attach")
    parser.add_argument("--name", required=True)
    parser.add_argument("--clear-env", action="store_true")
    parser.add_argument("command", nargs="+")
    given = parser.parse_args()
    show = ["systemctl", "show", "--property=MainPID", "--value", f"pve-container@{given.name}"]
    nspawn = programs.run(show, capture_output=True, text=True, check=True).stdout.strip()
    # its only child is the container's init
    children = Path(f"/proc/{nspawn}/task/{nspawn}/children")
    init = children.read_text().split() if nspawn != "0" else []
    if not init:
        print(f"lxc-attach: {given.name}: Failed to get init pid", file=sys.stderr)
        return 1
    environment = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin"} if given.clear_env else None
    # A shutdown stops all processes for a moment, and nsenter would stop with a child of its own for good
    enter = ["nsenter", f"--target={init[0]}", "--all", "--no-fork", "/usr/bin/timeout", "--foreground", "0"]
    programs.become([*enter, *given.command], environment or dict(os.environ))
