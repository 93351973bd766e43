"""/cluster/acme (PVE/API2/ACMEAccount.pm, PVE/API2/ACMEPlugin.pm)."""

from __future__ import annotations

from typing import Any

from .. import acme, paths, pvefiles, schema, tasks
from ..errors import Failure, bad_parameters
from ..registry import Context, endpoint
from ..text import hash_order, split_list

_PATH = "/cluster/acme"


@endpoint("GET", _PATH)
def index(ctx: Context, params: dict[str, Any]) -> list[dict[str, str]]:
    return [{"name": name} for name in ("account", "tos", "meta", "directories", "plugins", "challenge-schema")]


@endpoint("GET", f"{_PATH}/directories")
def directories(ctx: Context, params: dict[str, Any]) -> list[dict[str, str]]:
    return [{"name": name, "url": url} for name, url in acme.DIRECTORIES.items()]


@endpoint("GET", f"{_PATH}/tos")
def terms(ctx: Context, params: dict[str, Any]) -> str:
    return acme.meta(params.get("directory") or acme.DEFAULT)["termsOfService"]


@endpoint("GET", f"{_PATH}/meta")
def meta(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    return acme.meta(params.get("directory") or acme.DEFAULT)


@endpoint("GET", f"{_PATH}/challenge-schema")
def challenge_schema(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    """Without their titles and variables."""
    names = schema.description("POST", f"{_PATH}/plugins")["params"]["api"]["enum"]
    return [{"id": name, "name": name, "type": "dns", "schema": {}} for name in names]


# -- accounts


@endpoint("GET", f"{_PATH}/account")
def accounts(ctx: Context, params: dict[str, Any]) -> list[dict[str, str]]:
    return [{"name": name} for name in hash_order(acme.accounts())]


def _contact(params: dict[str, Any]) -> list[str]:
    return [f"mailto:{address}" for address in split_list(params.get("contact"))]


@endpoint("POST", f"{_PATH}/account")
def register(ctx: Context, params: dict[str, Any]) -> str:
    name = params.get("name") or "default"
    if acme.exists(name):
        raise bad_parameters({"name": f"ACME account config file '{name}' already exists."})
    paths.pve("priv/acme").mkdir(mode=0o700, exist_ok=True)
    return tasks.start(
        ctx,
        "acmeregister",
        "",
        acme.register_work,
        name=name,
        directory=params.get("directory") or acme.DEFAULT,
        contact=_contact(params),
        tos=params.get("tos_url"),
        kid=params.get("eab-kid"),
        hmac=params.get("eab-hmac-key"),
    )


def _known(params: dict[str, Any]) -> str:
    name = params.get("name") or "default"
    if not acme.exists(name):
        raise bad_parameters({"name": f"ACME account config file '{name}' does not exist."})
    return name


@endpoint("GET", f"{_PATH}/account/{{name}}")
def account(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    known = acme.account(_known(params))
    return {
        "account": known["account"],
        "directory": known["directoryUrl"],
        "location": known["location"],
        "tos": known["tos"],
    }


@endpoint("PUT", f"{_PATH}/account/{{name}}")
def update_account(ctx: Context, params: dict[str, Any]) -> str:
    name, contact = _known(params), _contact(params)
    return tasks.start(
        ctx, "acmeupdate" if contact else "acmerefresh", "", acme.update_work, name=name, contact=contact
    )


@endpoint("DELETE", f"{_PATH}/account/{{name}}")
def deactivate(ctx: Context, params: dict[str, Any]) -> str:
    return tasks.start(ctx, "acmedeactivate", "", acme.deactivate_work, name=_known(params))


# -- plugins


@endpoint("GET", f"{_PATH}/plugins")
def plugins(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
    sections = acme.read_plugins()
    found = [{**sections.ids[name], "plugin": name, "digest": sections.digest} for name in hash_order(sections.ids)]
    return [one for one in found if params.get("type") in (None, one["type"])]


@endpoint("GET", f"{_PATH}/plugins/{{id}}")
def plugin(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
    sections, name = acme.read_plugins(), params["id"]
    if name not in sections.ids:
        raise Failure(f"ACME plugin '{name}' not defined")
    return {**sections.ids[name], "plugin": name, "digest": sections.digest}


@endpoint("POST", f"{_PATH}/plugins")
def add_plugin(ctx: Context, params: dict[str, Any]) -> None:
    values = dict(params)
    name, kind = values.pop("id"), values.pop("type")
    with pvefiles.lock_file(acme.PLUGINS):
        sections = acme.read_plugins()
        if name in sections.ids:
            raise Failure(f"ACME plugin ID '{name}' already exists")
        sections.ids[name] = acme.TABLE.check_config(kind, values, create=True)
        acme.write_plugins(sections)


@endpoint("PUT", f"{_PATH}/plugins/{{id}}")
def update_plugin(ctx: Context, params: dict[str, Any]) -> None:
    values = dict(params)
    name, expected = values.pop("id"), values.pop("digest", None)
    delete = split_list(values.pop("delete", None))
    with pvefiles.lock_file(acme.PLUGINS):
        sections = acme.read_plugins()
        sections.assert_unmodified(expected)
        if name not in sections.ids:
            raise Failure(f"ACME plugin ID '{name}' does not exist")
        section = sections.ids[name]
        acme.TABLE.check_delete(section["type"], delete, {})
        for key in delete:
            section.pop(key, None)
        section.update(acme.TABLE.check_config(section["type"], values, create=False))
        acme.write_plugins(sections)


@endpoint("DELETE", f"{_PATH}/plugins/{{id}}")
def delete_plugin(ctx: Context, params: dict[str, Any]) -> None:
    with pvefiles.lock_file(acme.PLUGINS):
        sections = acme.read_plugins()
        sections.ids.pop(params["id"], None)
        acme.write_plugins(sections)
