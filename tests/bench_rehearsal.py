# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Part of `make bench`: rehearsals of three nodes against `make demo`. Prints a table; asserts nothing."""

from __future__ import annotations

import subprocess
import sys
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
DEMO = "RACK_NAME=bench-demo"


def seconds(*words: str) -> float:
    began = time.monotonic()
    subprocess.run(["make", "-C", str(ROOT), *words], stdout=sys.stderr, check=True)
    return time.monotonic() - began


def main() -> None:
    # Images and packages are built once, for all of them
    subprocess.run(
        [sys.executable, "-m", "rack", "up", "tests/rack/specs/demo.yml", "--name=bench-demo"], cwd=ROOT, check=True
    )
    seconds("demo-down", DEMO)
    try:
        demo = seconds("demo", DEMO)
    finally:
        seconds("demo-down", DEMO)
    print(f"make demo: {demo:.0f} s", flush=True)
    for name in ("three_node", "mesh"):
        took = seconds("rehearse", f"INVENTORY={ROOT}/inventories/{name}")
        print(f"make rehearse, {name}: {took:.0f} s, {took / demo:.2f} times the demo", flush=True)


if __name__ == "__main__":
    main()
