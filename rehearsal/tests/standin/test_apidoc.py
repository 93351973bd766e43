"""Proxmox's description of its APIs: how extract.py reads an apidoc.js, and what the stored files have."""

from __future__ import annotations

import json

import apidoc
import pytest
from apidoc import extract

POOL = {"type": "string", "format": "pve-poolid", "description": "Text."}
JOB = {"type": "string", "optional": 1, "format": {"keep": {"type": "integer", "minimum": 0, "description": "Text."}}}
CREATE = {
    "method": "POST",
    "description": "Text.",
    "permissions": {"description": "Text.", "check": ["perm", "/pool/{poolid}", ["Pool.Allocate"]]},
    "parameters": {"additionalProperties": 0, "properties": {"poolid": POOL, "job": JOB, "description": POOL}},
    "returns": {"type": "null"},
}


def test_an_apidoc_is_read_without_its_prose() -> None:
    tree = [{"path": "/", "children": [{"path": "/pools", "info": {"POST": CREATE}, "leaf": 1}]}]
    pool = {"type": "string", "format": "pve-poolid"}
    job = {"type": "string", "optional": 1, "format": {"keep": {"type": "integer", "minimum": 0}}}
    assert extract.paths(f"const apiSchema = {json.dumps(tree)}\n;\nlet more = [];") == {
        "/pools": {
            "POST": {
                "params": {"poolid": pool, "job": job, "description": pool},
                "permissions": {"check": ["perm", "/pool/{poolid}", ["Pool.Allocate"]]},
                "returns": {"type": "null"},
            }
        }
    }


@pytest.mark.parametrize(("product", "major", "calls"), [("pve", 8, 600), ("pve", 9, 650), ("pbs", 4, 350)])
def test_every_api_is_there_whole(product: str, major: int, calls: int) -> None:
    paths = apidoc.paths(product, major)
    assert sum(len(methods) for methods in paths.values()) >= calls
    assert '"description":"' not in json.dumps(paths, separators=(",", ":"))
