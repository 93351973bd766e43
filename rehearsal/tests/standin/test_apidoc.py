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


@pytest.mark.parametrize(
    ("product", "major", "calls"), [("pve", 8, 600), ("pve", 9, 650), ("pve", "9.3", 710), ("pbs", 4, 350)]
)
def test_every_api_is_there_whole(product: str, major: int | str, calls: int) -> None:
    paths = apidoc.paths(product, major)
    assert sum(len(methods) for methods in paths.values()) >= calls
    assert '"description":"' not in json.dumps(paths, separators=(",", ":"))


def test_parameters_below_all_of_and_one_of_are_flattened() -> None:
    text, optional = {"type": "string"}, {"type": "string", "optional": 1}
    variants = {
        "type-property": "type",
        "type-property-schema": {"type": "string", "enum": ["nfs", "dir"], "description": "Text."},
        "oneOf": [
            {"instance-type": "nfs", "properties": {"server": text, "path": optional}},
            {"instance-type": "dir", "properties": {"path": text}},
        ],
    }
    parameters = {"allOf": [{"properties": {"storage": text}}, variants]}
    tree = [{"path": "/storage", "info": {"POST": {"parameters": parameters}}}]
    each = [{**optional, "instance-types": ["nfs"]}, {**text, "instance-types": ["dir"]}]
    assert extract.paths(json.dumps(tree))["/storage"]["POST"]["params"] == {
        "storage": text,
        "type": {"type": "string", "enum": ["nfs", "dir"]},
        "server": {**text, "type-property": "type", "instance-types": ["nfs"]},
        "path": {**text, "type-property": "type", "instance-types": ["nfs", "dir"], "oneOf": each},
    }
