"""Proxmox's own description of its APIs: every path with its parameters, permissions and answers, without the prose.

    apidoc.paths("pve", 9)["/pools"]["POST"]["params"]["poolid"]  # {"type": "string", "format": "pve-poolid"}

There is one file for each major release (extract.py). A method has these keys, all but the first optional:

    params       name → schema, in the dialect of JSON Schema of PVE/JSONSchema.pm or proxmox-schema
    additional   true where other parameters are allowed
    permissions  {"user": "all" | "world"} or {"check": […]}; without it, only root@pam may call
    proxyto      the parameter that names the node that answers
    returns      the schema of the answer
"""

from __future__ import annotations

import gzip
import json
from functools import cache
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent

Method = dict[str, Any]


@cache
def paths(product: str, major: int) -> dict[str, dict[str, Method]]:
    """Path → HTTP method → description, for `pve` 8 and 9 and `pbs` 4."""
    return json.loads(gzip.decompress((HERE / f"{product}-{major}.json.gz").read_bytes()))


@cache
def added(release: str) -> dict[str, dict[str, Any]]:
    """Call → parameters that a later release adds. They were read in Proxmox's source, not taken from a running node."""
    return json.loads((HERE / f"{release}.json").read_text())
