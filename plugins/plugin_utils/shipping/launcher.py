# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs on a host in the place of a module, whose files it gets as an option. It imports nothing of this collection.

It unpacks the files into a temporary directory: Python compiles a file there once, and one in a ZIP file twice.
"""

from __future__ import annotations

import atexit
import base64
import contextlib
import importlib.util
import json
import marshal
import os
import runpy
import shutil
import sys
import tempfile
import zlib
from collections.abc import Iterable, Mapping

from ansible.module_utils.basic import _load_params

# As in core/prepared.py
BUNDLE = "_baremetal_proxmox_bundle"
# The key in the result of a host that has no space for the files. Nothing has run then.
NOT_UNPACKED = "not_unpacked"
# Only root can write to /run, and a reboot empties it
BYTECODE = "/run/baremetal-proxmox-bytecode"
_PACKAGE = "baremetal_proxmox"
# The size of the header of a .pyc file (PEP 552)
_HEADER = 16


def shipped_by_ansible() -> None:
    """Ansible sends what a module imports anywhere, and the files of a bundle need these."""
    import ansible.module_utils.common.arg_spec
    import ansible.module_utils.common.respawn
    import ansible.module_utils.common.validation
    import ansible.module_utils.urls  # noqa: F401  pylint: disable=unused-import


def unpack(files: Mapping[str, str], directory: str) -> list[str]:
    """Return their paths."""
    paths = []
    for name, text in {"__init__": "", **files}.items():
        path, content = os.path.join(directory, _PACKAGE, *name.split(".")) + ".py", text.encode()
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "wb") as file:
            file.write(content)
        # Python uses bytecode only for a file with the same time and size
        os.utime(path, (0, zlib.crc32(content) >> 1))
        paths.append(path)
    return paths


def list_places(paths: Iterable[str], directory: str) -> dict[str, str]:
    """Return where the host keeps the bytecode of each file, by the path at which Python looks for it."""
    if os.geteuid() or sys.pycache_prefix:
        return {}
    compiled = map(importlib.util.cache_from_source, paths)
    return {path: os.path.join(BYTECODE, os.path.relpath(path, directory).replace("/", ".")) for path in compiled}


def link_bytecode(places: Mapping[str, str]) -> None:
    """Python replaces a link whose bytecode is outdated, and leaves its target alone."""
    for path, kept in places.items():
        if os.path.exists(kept):
            os.makedirs(os.path.dirname(path), exist_ok=True)
            os.symlink(kept, path)


def keep_bytecode(places: Mapping[str, str]) -> None:
    """A failure only costs time. On a full disk, Python writes incomplete files, which would break all later runs."""
    for path, kept in places.items():
        if os.path.isfile(path) and not os.path.islink(path):
            with contextlib.suppress(OSError, EOFError, ValueError), open(path, "rb") as file:
                content = file.read()
                marshal.loads(content[_HEADER:])
                _replace(kept, content)


def _replace(path: str, content: bytes) -> None:
    os.makedirs(BYTECODE, mode=0o700, exist_ok=True)
    number, draft = tempfile.mkstemp(dir=BYTECODE)
    try:
        with open(number, "wb") as file:
            file.write(content)
        os.replace(draft, path)
    except OSError:
        os.unlink(draft)
        raise


def main() -> None:
    bundle = _load_params()[BUNDLE]
    try:
        directory = tempfile.mkdtemp(prefix="ansible_baremetal_proxmox_")
        atexit.register(shutil.rmtree, directory, ignore_errors=True)
        paths = unpack(json.loads(zlib.decompress(base64.b64decode(bundle["files"]))), directory)
        places = list_places(paths, directory)
        link_bytecode(places)
    except OSError as error:
        sys.stdout.write(json.dumps({"failed": True, "msg": str(error), NOT_UNPACKED: True}))
        raise SystemExit(1) from None
    if places and bundle["keep_bytecode"]:
        atexit.register(keep_bytecode, places)
    else:
        sys.dont_write_bytecode = True
    sys.path.insert(0, directory)
    runpy.run_module(f"{_PACKAGE}.modules.{bundle['module']}", run_name="__main__")


if __name__ == "__main__":
    main()
