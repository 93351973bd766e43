"""Proxmox's own description of its APIs: every path with its parameters, permissions and answers, without the prose.

    apidoc.paths("pve", 9)["/pools"]["POST"]["params"]["poolid"]  # {"type": "string", "format": "pve-poolid"}

There is one file for each major release, and one for 9.3 (extract.py). A method has these keys, all but the first optional:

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
def paths(product: str, release: int | str) -> dict[str, dict[str, Method]]:
    """Path → HTTP method → description, for `pve` 8, 9 and "9.3", and `pbs` 4."""
    return json.loads(gzip.decompress((HERE / f"{product}-{release}.json.gz").read_bytes()))
