"""The handlers for notification matchers, of which both products have the same (proxmox-notify, api/matcher.rs)."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from . import notifications
from .errors import ApiError
from .notification_targets import check_digest, check_new
from .registry import Context

_SETTINGS = {name: notifications.TABLE.properties[name] for name in notifications.words("matcher")}
_SEVERITIES = {"info", "notice", "warning", "error", "unknown"}


def _check(config: notifications.Config, section: dict[str, Any]) -> None:
    flat = {"match-field", "match-severity", "match-calendar", "mode", "invert-match"} & section.keys()
    if "expression" in section and flat:
        raise ApiError(400, f"expression excludes {', '.join(sorted(flat))}")
    for target in section.get("target", ()):
        found = config.sections.ids.get(target)
        if found is None or found["type"] == "matcher":
            raise ApiError(404, f"endpoint '{target}' does not exist")
    for text in section.get("match-severity", ()):
        for word in text.split(","):
            if word.strip() not in _SEVERITIES:
                raise ApiError(400, f"invalid severity '{word}'")
    for text in section.get("match-field", ()):
        kind, colon, rest = text.partition(":")
        if not colon or kind not in ("exact", "regex") or "=" not in rest:
            raise ApiError(400, f"match-field statement: '{text}' has wrong format")
    for text in section.get("match-calendar", ()):
        if not text.strip() or not any(sign.isdigit() for sign in text):
            raise ApiError(400, f"could not parse calendar event: {text}")


def declare(endpoint: Callable[..., Any], base: str, product: notifications.Product) -> None:
    @endpoint("GET", base)
    def index(ctx: Context, params: dict[str, Any]) -> list[dict[str, Any]]:
        config = notifications.Config(product)
        return [{**config.row(name), "origin": config.origin(name)} for name in config.of("matcher")]

    @endpoint("GET", f"{base}/{{name}}")
    def read(ctx: Context, params: dict[str, Any]) -> dict[str, Any]:
        config = notifications.Config(product)
        config.one("matcher", params["name"])
        return {**config.row(params["name"]), "digest": config.digest}

    @endpoint("POST", base)
    def create(ctx: Context, params: dict[str, Any]) -> None:
        values = dict(params)
        name = values.pop("name")
        with product.lock():
            config = notifications.Config(product)
            check_new(config, name)
            section = notifications.TABLE.check_config("matcher", values, create=True)
            _check(config, section)
            config.sections.ids[name] = section
            config.write()

    @endpoint("PUT", f"{base}/{{name}}")
    def update(ctx: Context, params: dict[str, Any]) -> None:
        values = dict(params)
        name, expected, delete = values.pop("name"), values.pop("digest", None), values.pop("delete", None) or []
        with product.lock():
            config = notifications.Config(product)
            check_digest(config, expected)
            section = config.one("matcher", name)
            if unknown := [key for key in delete if key not in _SETTINGS]:
                raise ApiError(400, f"unable to parse key '{unknown[0]}': unknown variant")
            for key in delete:
                section.pop(key, None)
            section.update(notifications.TABLE.check_config("matcher", values, create=False))
            _check(config, section)
            config.write()

    @endpoint("DELETE", f"{base}/{{name}}")
    def delete(ctx: Context, params: dict[str, Any]) -> None:
        with product.lock():
            config = notifications.Config(product)
            config.one("matcher", params["name"])
            config.remove(params["name"])
            config.write()
