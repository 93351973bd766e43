"""Saves what a report needs: consoles, screens, journals and versions. It reaches into a machine only by SSH."""

from __future__ import annotations

import contextlib
import shutil
import subprocess
from pathlib import Path

from pve_rehearsal.rack.errors import RackError
from pve_rehearsal.rack.machine import node_dir
from pve_rehearsal.rack.metal import qemu, qmp
from pve_rehearsal.rack.rack import Rack

_SECONDS = 180
_OF_CONTROLLER = "ansible --version; qemu-system-x86_64 --version; uname -srm; grep -m1 'model name' /proc/cpuinfo"
_OF_NODE = {
    "versions.txt": "uname -a; pveversion --verbose; dpkg-query --show; grep -r . /etc/apt/sources.list*",
    "status.txt": "ip -brief address; lsblk; free -m; pvecm status; ha-manager status; timeout 60 ceph status",
    "journal.log": "journalctl --no-pager --lines=20000",
}


def collect(rack: Rack, output: Path) -> None:
    """Save as much as there is: after a failure, a machine may be off or may not answer."""
    _save_output(["sh", "-c", _OF_CONTROLLER], output / "versions.txt")
    for node in rack.spec.nodes:
        directory = output / node.name
        directory.mkdir(exist_ok=True)
        console = node_dir(rack.directory, node.name) / qemu.CONSOLE_LOG
        if console.exists():
            shutil.copyfile(console, directory / qemu.CONSOLE_LOG)
        if rack.leader(node.name) is None:
            continue
        _save_screen(rack, node.name, directory / "screen.png")
        if rack.trusted_key(node.name) and rack.ssh_answers(node.name, seconds=60):
            for name, script in _OF_NODE.items():
                _save_output(rack.ssh_command(node.name, [script]), directory / name)


def _save_screen(rack: Rack, node: str, target: Path) -> None:
    control_socket = node_dir(rack.directory, node) / qemu.CONTROL
    with contextlib.suppress(OSError, RackError), qmp.Monitor(control_socket) as monitor:
        monitor.command("screendump", filename=str(target), format="png")


def _save_output(command: list[str], target: Path) -> None:
    with target.open("w") as file, contextlib.suppress(subprocess.TimeoutExpired):
        subprocess.run(command, stdin=subprocess.DEVNULL, stdout=file, stderr=file, timeout=_SECONDS, check=False)
