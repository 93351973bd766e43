"""`PYTHONPATH=tests python3 -m rack`: the command pve-rack of this clone, with its state in .rack."""

from __future__ import annotations

import os
import runpy
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]

os.environ["RACK_STATE"] = os.environ.get("RACK_STATE") or str(ROOT / ".rack")
sys.path.insert(0, str(ROOT / "rehearsal/src"))
runpy.run_module("pve_rehearsal.rack", run_name="__main__")
