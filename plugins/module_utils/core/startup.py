# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Shortens the start of modules that import most of the collection. They import this first.

Ansible ships sources in a ZIP file, and zipimport compiles each of them twice: once only to learn its file name.
"""

from __future__ import annotations

import functools
import gc
import zipimport

if isinstance(globals().get("__loader__"), zipimport.zipimporter):
    # imports allocate much and free little
    gc.set_threshold(50_000)
    if compile_source := vars(zipimport).get("_compile_source"):
        vars(zipimport)["_compile_source"] = functools.lru_cache(maxsize=1)(compile_source)
