"""Encryption keys of sync jobs (src/api2/config/encryption_keys.rs). Only their fingerprints are kept."""

from __future__ import annotations

import json
import time
from typing import Any

from .. import files, kinds
from ..errors import refused
from ..table import Context, endpoint

_PATH, _FILE = "/config/encryption-keys", "encryption-keys.json"


def _key(known: dict[str, Any], name: str) -> dict[str, Any]:
    if name not in known:
        raise refused(f"no such sync-key '{name}'")
    return known[name]


@endpoint("GET", _PATH)
def listed(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    rows = [{"id": name, **one} for name, one in files.read_json(_FILE).items()]
    return [one for one in rows if params.get("include-archived") or "archived-at" not in one]


@endpoint("POST", _PATH)
def create(ctx: Context, params: dict[str, Any]) -> None:
    known, now = files.read_json(_FILE), int(time.time())
    if params["id"] in known:
        raise refused(f"key with id '{params['id']}' already exists")
    fingerprint = json.loads(params["key"])["fingerprint"]
    known[params["id"]] = {"kdf": "none", "created": now, "modified": now, "fingerprint": fingerprint}
    files.write(_FILE, json.dumps(known))


@endpoint("POST", f"{_PATH}/{{id}}")
def toggle_archived(ctx: Context, params: dict[str, Any]) -> None:
    known = files.read_json(_FILE)
    key = _key(known, params["id"])
    if key.pop("archived-at", None) is None:
        _require_unused(params["id"], "active-encryption-key")
        key["archived-at"] = int(time.time())
    files.write(_FILE, json.dumps(known))


@endpoint("DELETE", f"{_PATH}/{{id}}")
def delete(ctx: Context, params: dict[str, Any]) -> None:
    known = files.read_json(_FILE)
    _require_unused(params["id"], "active-encryption-key", "associated-key")
    if "archived-at" not in _key(known, params["id"]):
        raise refused("key still active, deleting is only possible for archived keys")
    del known[params["id"]]
    files.write(_FILE, json.dumps(known))


def _require_unused(name: str, *properties: str) -> None:
    for job, data in kinds.SYNC.read().all("sync").items():
        values = [data.get(one) for one in properties]
        if any(name == one or (isinstance(one, list) and name in one) for one in values):
            raise refused(f"encryption key in use by sync job(s): '{job}'")
