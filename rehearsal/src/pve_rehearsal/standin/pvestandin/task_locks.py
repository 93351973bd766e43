"""The locks that tasks put on guests (PVE/AbstractConfig.pm, PVE/API2/Qemu.pm, PVE/API2/LXC.pm, and the migrations).

The work of these tasks takes no time here, so they only have their locks while a fault delays them. A task that is killed then
leaves its locks behind.
"""

from __future__ import annotations

from typing import Any

from . import configs, faults, guests, paths, pvefiles
from .tasks import Task

_OWN = {
    **dict.fromkeys(("qmigrate", "vzmigrate"), "migrate"),
    **dict.fromkeys(("qmsnapshot", "vzsnapshot"), "snapshot"),
    **dict.fromkeys(("qmdelsnapshot", "vzdelsnapshot"), "snapshot-delete"),
    **dict.fromkeys(("qmrollback", "vzrollback"), "rollback"),
    **dict.fromkeys(("vzclone", "move_volume"), "disk"),
}
_OF_CLONE = {"qmclone": "# qmclone temporary file\nlock: clone\n", "vzclone": "lock: create\n"}
_WITHOUT = ("qmcreate", "vzcreate", "qmmove")
"""A new guest already has its lock, and a VM whose disk moves gets none."""


def hold(task: Task, arguments: dict[str, Any]) -> None:
    """Before the work of a task."""
    if task.type not in (*_OWN, *_OF_CLONE, *_WITHOUT):
        return
    if not (seconds := faults.duration(f"TASK {task.type} {task.id}")):
        return
    of, lock = arguments.get("of", ""), _OWN.get(task.type)
    clone = guests.file(task.node, arguments["new"], of) if task.type in _OF_CLONE else None
    if lock:
        configs.set_lock(of, task.node, task.id, lock)
    if clone:
        pvefiles.write(clone, _OF_CLONE[task.type])
    faults.wait(seconds)
    if clone:
        paths.pve(clone).unlink()
    if lock:
        configs.remove_lock(of, task.node, task.id, lock)
