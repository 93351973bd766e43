"""Runs contracts whose programs only the rack of a long test has."""

from __future__ import annotations

import os
import subprocess
import sys

from site_under_test import ROOT, Rack


def assert_contracts(rack: Rack, *programs: str) -> None:
    files = [f"tests/contracts/test_{program}.py" for program in programs]
    options = ["--real", *(["--record"] if os.environ.get("RECORD") else [])]
    words = ["nsenter", f"--net={rack.check_network()}", sys.executable, "-m", "pytest", *options, *files]
    assert subprocess.run(words, cwd=ROOT, env={**os.environ, "RACK_NAME": rack.name}, check=False).returncode == 0
