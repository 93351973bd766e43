"""The handlers for notification targets, of which both products have the same (proxmox-notify, api/)."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from . import delivery, notifications, schema
from .errors import ApiError
from .registry import Context
from .text import truth

_PAIR = {"name": {"type": "string", "default_key": 1}, "value": {"type": "string", "optional": 1}}


def declare(endpoint: Callable[..., Any], base: str, product: notifications.Product) -> None:
    @endpoint("GET", base)
    def index(ctx: Context, params: dict[str, Any]) -> list[dict[str, str]]:
        return [
            {"name": name} for name in ("endpoints", "matchers", "targets", "matcher-fields", "matcher-field-values")
        ]

    @endpoint("GET", f"{base}/endpoints")
    def kinds(ctx: Context, params: dict[str, Any]) -> list[dict[str, str]]:
        return [{"name": name} for name in notifications.ENDPOINTS]

    @endpoint("GET", f"{base}/targets")
    def targets(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
        config = notifications.Config(product)
        found = sorted(config.of(*notifications.ENDPOINTS).items(), key=lambda pair: pair[1]["type"])
        return [
            {
                "name": name,
                "type": one["type"],
                "origin": config.origin(name),
                **{key: value for key, value in config.row(name).items() if key in ("comment", "disable")},
            }
            for name, one in found
        ]

    @endpoint("POST", f"{base}/targets/{{name}}/test")
    def test(ctx: Context, params: dict[str, Any]) -> None:
        config, name = notifications.Config(product), params["name"]
        section = config.sections.ids.get(name)
        if section is None or section["type"] == "matcher":
            raise ApiError(404, f"endpoint '{name}' does not exist")
        if truth(section.get("disable")):
            raise ApiError(400, f"target '{name}' is disabled")
        try:
            delivery.send(
                config,
                name,
                delivery.Message("Test notification", f"This is a test of the notification target '{name}'."),
            )
        except delivery.Failed as error:
            raise ApiError(500, f"Could not test target: {error}") from error

    for kind in notifications.ENDPOINTS:
        _declare(endpoint, base, product, kind)


def check_digest(config: notifications.Config, expected: Any) -> None:
    if expected and expected != config.digest:
        raise ApiError(400, "detected modified configuration - file changed by other user? Try again.")


def check_new(config: notifications.Config, name: str) -> None:
    if name in config.sections.ids:
        raise ApiError(400, f"Cannot create '{name}', an entity with the same name already exists")


def _pairs(rows: Any) -> dict[str, str | None]:
    found = [schema.parse_property_string(_PAIR, row) for row in rows or ()]
    return {one["name"]: one.get("value") for one in found}


def _secrets(kind: str, given: Any, old: Any) -> Any:
    """Of a webhook's secrets, those without a value stay as they are."""
    if kind != "webhook" or given is None:
        return given
    known = _pairs(old)
    rows = []
    for name, value in _pairs(given).items():
        value = value if value is not None else known.get(name)
        if value is None:
            raise ApiError(400, f"secret '{name}' has no value")
        rows.append(f"name={name},value={value}")
    return rows


def _row(config: notifications.Config, name: str) -> dict[str, Any]:
    row = config.row(name)
    if config.sections.ids[name]["type"] == "webhook":
        names = sorted(_pairs(config.secret(name)))
        row.pop("secret", None)
        row |= {"secret": [f"name={one}" for one in names]} if names else {}
    return row


def _check(section: dict[str, Any]) -> None:
    if section["type"] in ("sendmail", "smtp") and not (section.get("mailto") or section.get("mailto-user")):
        raise ApiError(400, "must at least provide one recipient, either in mailto or in mailto-user")


def _declare(endpoint: Callable[..., Any], base: str, product: notifications.Product, kind: str) -> None:
    path, secret = f"{base}/endpoints/{kind}", notifications.secret(kind)
    one = f"{path}/{{name}}"
    settings = {
        name: {**notifications.TABLE.properties[name], "optional": 1}
        for name in [*notifications.words(kind), secret]
        if name
    }
    needed = {name: {**settings[name], "optional": 0} for name in notifications.required(kind)}
    if kind == "gotify":
        needed["token"] = {**settings["token"], "optional": 0}

    @endpoint("GET", path)
    def listed(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
        config = notifications.Config(product)
        return [{**_row(config, name), "origin": config.origin(name)} for name in config.of(kind)]

    @endpoint("GET", one)
    def read(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
        config = notifications.Config(product)
        config.one(kind, params["name"])
        return {**_row(config, params["name"]), "digest": config.digest}

    @endpoint("POST", path)
    def create(ctx: Context, params: dict[str, Any]) -> None:
        values = dict(params)
        name, hidden = values.pop("name"), values.pop(secret, None)
        with product.lock():
            config = notifications.Config(product)
            check_new(config, name)
            section = notifications.TABLE.check_config(kind, values, create=True)
            _check(section)
            config.sections.ids[name] = section
            config.secrets.ids[name] = {"type": kind}
            config.keep_secret(name, _secrets(kind, hidden, None))
            config.write()

    @endpoint("PUT", one)
    def update(ctx: Context, params: dict[str, Any]) -> None:
        values = dict(params)
        name, hidden = values.pop("name"), values.pop(secret, None)
        delete, expected = values.pop("delete", None) or [], values.pop("digest", None)
        with product.lock():
            config = notifications.Config(product)
            check_digest(config, expected)
            section = config.one(kind, name)
            if unknown := [key for key in delete if key not in settings or key in needed]:
                raise ApiError(400, f"unable to parse key '{unknown[0]}': unknown variant")
            old = config.secret(name)
            for key in delete:
                section.pop(key, None)
            section.update(notifications.TABLE.check_config(kind, values, create=False))
            _check(section)
            if hidden is not None or secret in delete:
                config.keep_secret(name, _secrets(kind, hidden, old))
            config.write()

    @endpoint("DELETE", one)
    def delete(ctx: Context, params: dict[str, Any]) -> None:
        name = params["name"]
        with product.lock():
            config = notifications.Config(product)
            config.one(kind, name)
            users = sorted(key for key, matcher in config.of("matcher").items() if name in matcher.get("target", ()))
            if users and name not in product.built_in:
                raise ApiError(400, f"cannot delete '{name}', referenced by: {', '.join(users)}")
            config.remove(name)
            config.write()
