"""node.cfg, a flat file of `key: value` (src/config/node.rs)."""

from __future__ import annotations

import re
from typing import Any

from . import files

FILE = "node.cfg"


def read() -> dict[str, Any]:
    found: dict[str, Any] = {}
    for line in files.read(FILE).splitlines():
        match = re.fullmatch(r"([^:#]+):\s*(.*)", line)
        if match:
            found[match[1]] = int(match[2]) if match[1] == "task-log-max-days" else match[2].replace("\\n", "\n")
    return found


def write(config: dict[str, Any]) -> None:
    lines = (f"{name}: {value}".replace("\n", "\\n") for name, value in sorted(config.items()))
    files.write(FILE, "".join(f"{line}\n" for line in lines))
