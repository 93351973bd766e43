# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Shortens the start of modules.

Ansible ships sources in a ZIP file, and zipimport compiles each of them twice in every task. Root keeps the bytecode until the
next boot, with one file for each source file. The largest modules import this first. With pipelining, it runs ahead of every
module (plugin_utils/common/payloads.py), so it imports nothing but the standard library.
"""

from __future__ import annotations

import atexit
import contextlib
import functools
import gc
import hashlib
import marshal
import os
import stat
import sys
import zipimport
from collections.abc import Callable
from types import CodeType

CACHE = "/run/baremetal-proxmox-bytecode"


def private(directory: str) -> bool:
    """Creates it, and tells whether nobody else can put code there."""
    try:
        os.makedirs(directory, 0o700, exist_ok=True)
        found = os.lstat(directory)
    except OSError:
        return False
    return stat.S_ISDIR(found.st_mode) and found.st_uid == os.geteuid() and not found.st_mode & 0o077


def cached(directory: str, build: Callable[..., CodeType], path: str, source: bytes, *more: object) -> CodeType:
    """The checksum covers source, Python and bytecode, so an outdated or half-written file is never used."""
    name = path.rpartition(".zip/")[2]
    file = f"{directory}/{name.replace('/', '.')}c"
    origin = f"{sys.version} {sys.flags.optimize}".encode() + source
    with contextlib.suppress(OSError), open(file, "rb") as stored:
        checksum, content = stored.read(32), stored.read()
        if checksum == hashlib.sha256(origin + content).digest():
            code: CodeType = marshal.loads(content)
            return code
    code = build(f"payload.zip/{name}", source, *more)
    content = marshal.dumps(code)
    with contextlib.suppress(OSError), open(file, "wb") as new:
        new.write(hashlib.sha256(origin + content).digest() + content)
    return code


def install() -> None:
    build = vars(zipimport).get("_compile_source")
    if build and not hasattr(build, "cache_info"):
        build = functools.partial(cached, CACHE, build) if private(CACHE) else build
        vars(zipimport)["_compile_source"] = functools.lru_cache(maxsize=1)(build)
        if load := vars(zipimport).get("_get_module_code"):
            vars(zipimport)["_get_module_code"] = functools.lru_cache(maxsize=1)(load)
        # imports allocate much and free little
        gc.set_threshold(50_000)
        atexit.register(gc.freeze)


if __name__ == "__main__" or isinstance(globals().get("__loader__"), zipimport.zipimporter):
    install()
