"""Stands where ansible-test keeps its download of get-pip.py: Python brings a pip of its own, no download is needed."""

from __future__ import annotations

import ensurepip
import sysconfig
from pathlib import Path

ensurepip.bootstrap()
# Without this, pylint spends a quarter of its time on garbage.
Path(sysconfig.get_path("purelib"), "startup.pth").write_text(
    "import atexit, gc; gc.set_threshold(50_000, 20, 100); atexit.register(gc.freeze)\n", encoding="ascii"
)
