"""The package's tests that need a rack. They use the helpers of the collection's long tests."""

from __future__ import annotations

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "tests/acceptance"))

from saved_racks import prefer_memory

prefer_memory()
