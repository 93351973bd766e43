# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Writes a module with the files that it needs as one file, which Ansible runs like any module of a C(library).

On the host, it unpacks them into a temporary directory: Python compiles a file there once, and one in a ZIP file twice.
"""

from __future__ import annotations

import hashlib
import os
from collections.abc import Mapping
from pathlib import Path

from . import sources

# The key in the result of a host that has no space for the files. Nothing has run then.
NOT_UNPACKED = "not_unpacked"
# Ansible names a module's ZIP file after this part of its path
_LIBRARY = "ansible_collections/baremetal/proxmox/plugins/modules"
_TEMPLATE = """#!/usr/bin/python
import atexit
import json
import os
import runpy
import shutil
import sys
import tempfile

SOURCES = {files}


def shipped_by_ansible():
    {imports}


def unpack():
    directory = tempfile.mkdtemp(prefix="ansible_baremetal_proxmox_")
    atexit.register(shutil.rmtree, directory, ignore_errors=True)
    for name, text in SOURCES.items():
        path = os.path.join(directory, "baremetal_proxmox", *name.split(".")) + ".py"
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "w", encoding="utf-8") as file:
            file.write(text)
    return directory


try:
    sys.path.insert(0, unpack())
except OSError as error:
    print(json.dumps(dict(failed=True, msg=str(error), {not_unpacked}=True)))
    sys.exit(1)
sys.dont_write_bytecode = True
runpy.run_module("baremetal_proxmox.modules.{module}", run_name="__main__")
"""


def text(module: str, files: Mapping[str, str]) -> str:
    """Return the source of the bundle. It holds code only, no arguments."""
    imports = "\n    ".join(sources.ansible_imports(files.values()))
    packed = {"__init__": "", **files}
    return _TEMPLATE.format(module=module, files=ascii(packed), imports=imports, not_unpacked=NOT_UNPACKED)


def write(directory: Path, module: str, files: Mapping[str, str]) -> Path:
    """Return the file, whose name follows from its content. Several workers may write the same one."""
    content = "\0".join([_TEMPLATE, *files, *files.values()]).encode()
    name = f"{module}_{hashlib.sha256(content).hexdigest()[:16]}"
    # a directory for each, because Ansible lists a library only once
    file = directory / name / _LIBRARY / f"{name}.py"
    if not file.exists():
        file.parent.mkdir(parents=True, exist_ok=True)
        partial = directory / f"{os.getpid()}.part"
        partial.write_text(text(module, files), encoding="ascii")
        partial.replace(file)
    return file
