# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Keeps the ZIP files of this collection's modules from one run to the next.

Ansible builds them in every run, from the syntax trees of all that they import. They hold code only, no arguments. If a release
of Ansible keeps them elsewhere, nothing is found here, and it builds them as usual.
"""

from __future__ import annotations

import contextlib
import hashlib
import os
import shutil
import stat
import time
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

from ansible import constants, release
from ansible.plugins.action import ActionBase

_PLUGINS, _ANSIBLE = Path(__file__).parents[2], Path(release.__file__).parent
_SOURCES = (_PLUGINS / "modules", _PLUGINS / "module_utils", _ANSIBLE / "module_utils")
# Another checkout may still use a younger set
KEEP_SECONDS = 86400


class KeepsPayloads(ActionBase):
    def _configure_module(self, module_name: str, *args: Any, **kwargs: Any) -> Any:
        module = module_name.rpartition(".")[2]
        store = Path(constants.ANSIBLE_HOME, "baremetal-proxmox-payloads")
        with kept(module, Path(constants.DEFAULT_LOCAL_TMP, "ansiballz_cache"), store, _SOURCES):
            return super()._configure_module(module_name, *args, **kwargs)


@contextlib.contextmanager
def kept(module: str, of_run: Path, store: Path, sources: Iterable[Path]) -> Iterator[None]:
    """Provides the stored files of a module to this run, or stores those that Ansible builds meanwhile."""
    if _files(of_run, module) or not _private(store):
        yield
        return
    current = store / _fingerprint(sources)
    _link(stored := _files(current, module), of_run)
    yield
    if not stored and current.name == _fingerprint(sources):
        _link(_files(of_run, module), current)
        for other in store.iterdir():
            with contextlib.suppress(OSError):
                if time.time() - other.stat().st_mtime > KEEP_SECONDS:
                    shutil.rmtree(other)


def _private(directory: Path) -> bool:
    """Creates it, and tells whether nobody else can put code there."""
    try:
        os.makedirs(directory, 0o700, exist_ok=True)
        found = directory.lstat()
    except OSError:
        return False
    return stat.S_ISDIR(found.st_mode) and found.st_uid == os.geteuid() and not found.st_mode & 0o077


def _files(directory: Path, module: str) -> list[Path]:
    """Complete ones, without the debugger or other extensions."""
    name = f"ansible_collections.baremetal.proxmox.plugins.modules.{module}-{constants.DEFAULT_MODULE_COMPRESSION}"
    return [file for file in (directory / name, directory / f"{name}-none") if file.is_file()]


def _link(files: Iterable[Path], directory: Path) -> None:
    """After a power failure, a file is whole or missing."""
    for file in files:
        with contextlib.suppress(OSError), file.open("rb") as content:
            os.fsync(content)
            directory.mkdir(exist_ok=True)
            os.link(file, directory / file.name)


def _fingerprint(sources: Iterable[Path]) -> str:
    found = hashlib.sha256(release.__version__.encode())
    for directory, _below, names in (one for top in sources for one in os.walk(top)):
        for path in (f"{directory}/{name}" for name in names if name.endswith(".py")):
            with contextlib.suppress(OSError), open(path, "rb", buffering=0) as file:
                found.update(os.fsencode(path) + b"\0" + file.read())
    return found.hexdigest()[:32]
