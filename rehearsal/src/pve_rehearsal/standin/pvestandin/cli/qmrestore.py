"""qmrestore: restores a virtual machine (PVE/CLI/qmrestore.pm)."""

from __future__ import annotations

import sys

from .. import paths, registry
from ..commandline import Command, execute, exit_with_task


def main() -> int:
    registry.load()
    command = Command("POST", "/nodes/{node}/qemu", ("archive", "vmid"), {"node": paths.node_name()}, exit_with_task)
    return execute("qmrestore", command, sys.argv[1:])
