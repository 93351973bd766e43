# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Packs a module with the files that it needs as an option for C(launcher.py), which Ansible runs like a module of a C(library).

Ansible parses all that a module imports, once for each name of a module. With one launcher, it does that once in a run.
"""

from __future__ import annotations

import base64
import json
import os
import zlib
from collections.abc import Mapping
from pathlib import Path

LAUNCHER = "baremetal_proxmox_launcher"
# Ansible names a module's ZIP file after this part of its path
_LIBRARY = "ansible_collections/baremetal/proxmox/plugins/modules"
# Faster than the default, because each call packs its own bundle
_COMPRESSION = 3


def pack(module: str, files: Mapping[str, str], *, keep_bytecode: bool) -> dict[str, object]:
    """It holds code only, no arguments."""
    packed = zlib.compress(json.dumps(files).encode(), _COMPRESSION)
    return {"module": module, "files": base64.b64encode(packed).decode(), "keep_bytecode": keep_bytecode}


def write_launcher(directory: Path) -> Path:
    """Return the file. Several workers may write it at once."""
    file = directory / _LIBRARY / f"{LAUNCHER}.py"
    if not file.exists():
        file.parent.mkdir(parents=True, exist_ok=True)
        partial = directory / f"{os.getpid()}.part"
        partial.write_bytes(b"#!/usr/bin/python\n" + Path(__file__).with_name("launcher.py").read_bytes())
        partial.replace(file)
    return file
