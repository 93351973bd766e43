# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Shortens the start of the controller, which imports most of the collection in every run."""

from __future__ import annotations

import atexit
import gc
import sys
from collections.abc import Sequence
from importlib.machinery import FileFinder, ModuleSpec, SourceFileLoader

_PRIVATE = tuple(f"{__name__.rpartition('.')[0]}.{name}." for name in ("module_utils", "plugin_utils"))


class _WithBytecode:
    """Ansible's loader for collections compiles each file anew. Python's own uses __pycache__."""

    @staticmethod
    def find_spec(name: str, path: Sequence[str] | None, _target: object = None) -> ModuleSpec | None:
        if not (path and name.startswith(_PRIVATE)):
            return None
        return FileFinder(path[0], (SourceFileLoader, [".py"])).find_spec(name)


if "ansible.executor.task_queue_manager" in sys.modules:
    sys.meta_path.insert(0, _WithBytecode())
    # Imports allocate much and free little. In a worker, a collection also copies all that it has inherited.
    gc.set_threshold(50_000)
    atexit.register(gc.freeze)
