"""vzdump: backs up guests (PVE/CLI/vzdump.pm)."""

from __future__ import annotations

import sys
from itertools import takewhile

from .. import paths, registry
from ..commandline import Command, execute, exit_with_task


def main() -> int:
    registry.load()
    vmids = list(takewhile(str.isdigit, sys.argv[1:]))
    words = [*(["--vmid", ",".join(vmids)] if vmids else []), *sys.argv[1 + len(vmids) :]]
    return execute(
        "vzdump", Command("POST", "/nodes/{node}/vzdump", (), {"node": paths.node_name()}, exit_with_task), words
    )
