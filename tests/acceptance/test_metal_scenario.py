"""The Molecule scenario metal, which takes too long for CI."""

import os
import subprocess
from pathlib import Path

import pytest

pytestmark = pytest.mark.qemu
ROOT = Path(__file__).resolve().parents[2]


def test_scenario_passes():
    environment = {**os.environ, "ANSIBLE_CALLBACK_RESULT_FORMAT": "yaml"}
    assert subprocess.run(["molecule", "test", "-s", "metal"], cwd=ROOT, env=environment, check=False).returncode == 0
