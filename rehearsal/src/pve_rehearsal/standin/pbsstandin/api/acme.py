"""ACME accounts and plugins (src/api2/config/acme.rs), at the simulated CA of Proxmox VE. It orders no certificate."""

from __future__ import annotations

import base64
import json
from typing import Any

import apidoc
from pvestandin import acme

from .. import files, tasks
from ..errors import bad_parameter, refused
from ..table import Context, endpoint

_ACCOUNT, _PLUGINS = "/config/acme/account", "/config/acme/plugins"
_ACCOUNTS_FILE, _PLUGINS_FILE = "acme-accounts.json", "acme-plugins.json"
_DEFAULT = "https://acme-v02.api.letsencrypt.org/directory"


def _change(file: str, name: str, value: dict[str, Any] | None) -> None:
    known = {**files.read_json(file), name: value}
    files.write_secret(file, json.dumps({key: one for key, one in known.items() if one is not None}))


def _one(file: str, name: str) -> dict[str, Any]:
    known = files.read_json(file)
    if name not in known:
        raise refused(f"'{name}' does not exist")
    return known[name]


def _contact(params: dict[str, Any]) -> dict[str, Any]:
    return {"account": {"status": "valid", "contact": [f"mailto:{one}" for one in params["contact"].split(",")]}}


@endpoint("GET", "/config/acme/challenge-schema")
def challenge_schema(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    """Both products have them from the same package."""
    names = apidoc.paths("pve", 9)["/cluster/acme/plugins"]["POST"]["params"]["api"]["enum"]
    return [{"id": name, "name": name, "type": "dns", "schema": {}} for name in names]


@endpoint("GET", "/config/acme/tos")
def terms(ctx: Context, params: dict[str, Any]) -> str:
    return acme.meta(params.get("directory", _DEFAULT))["termsOfService"]


@endpoint("GET", _ACCOUNT)
def accounts(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    return [{"name": name} for name in files.read_json(_ACCOUNTS_FILE)]


@endpoint("POST", _ACCOUNT)
def register(ctx: Context, params: dict[str, Any]) -> str:
    name, directory = params.get("name", "default"), params.get("directory", _DEFAULT)
    account = {**_contact(params), "directory": directory, "location": f"{directory}/1", "tos": params.get("tos_url")}
    return tasks.start(ctx, "acme-register", name, lambda _worker: _change(_ACCOUNTS_FILE, name, account))


@endpoint("GET", f"{_ACCOUNT}/{{name}}")
def account(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    return _one(_ACCOUNTS_FILE, params["name"])


@endpoint("PUT", f"{_ACCOUNT}/{{name}}")
def update_account(ctx: Context, params: dict[str, Any]) -> str:
    name, changed = params["name"], _one(_ACCOUNTS_FILE, params["name"]) | _contact(params)
    return tasks.start(ctx, "acme-update", name, lambda _worker: _change(_ACCOUNTS_FILE, name, changed))


@endpoint("DELETE", f"{_ACCOUNT}/{{name}}")
def deactivate(ctx: Context, params: dict[str, Any]) -> str:
    name = params["name"]
    return tasks.start(ctx, "acme-deactivate", name, lambda _worker: _change(_ACCOUNTS_FILE, name, None))


def _settings(params: dict[str, Any]) -> dict[str, Any]:
    data = {"data": base64.b64decode(params["data"]).decode()} if "data" in params else {}
    return {name: value for name, value in params.items() if name not in ("id", "delete", "digest")} | data


@endpoint("GET", _PLUGINS)
def plugins(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    known = {"standalone": {"type": "standalone"}, **files.read_json(_PLUGINS_FILE)}
    return [{"plugin": name, **one} for name, one in known.items()]


@endpoint("POST", _PLUGINS)
def create_plugin(ctx: Context, params: dict[str, Any]) -> None:
    if params["type"] != "dns":
        raise bad_parameter("type", f'invalid ACME plugin type: "{params["type"]}"')
    _change(_PLUGINS_FILE, params["id"], _settings(params))


@endpoint("PUT", f"{_PLUGINS}/{{id}}")
def update_plugin(ctx: Context, params: dict[str, Any]) -> None:
    kept = {
        name: one for name, one in _one(_PLUGINS_FILE, params["id"]).items() if name not in params.get("delete", ())
    }
    _change(_PLUGINS_FILE, params["id"], kept | _settings(params))


@endpoint("DELETE", f"{_PLUGINS}/{{id}}")
def delete_plugin(ctx: Context, params: dict[str, Any]) -> None:
    _one(_PLUGINS_FILE, params["id"])
    _change(_PLUGINS_FILE, params["id"], None)
