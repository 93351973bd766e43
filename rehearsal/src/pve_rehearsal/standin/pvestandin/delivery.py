"""Sends notifications by mail and to webhooks, as far as proxmox-notify's matchers let them. Only on a machine of a rack.

Targets of the types smtp and gotify get nothing. Conditions on the time, and nested ones, always match.
"""

from __future__ import annotations

import base64
import email
import email.policy
import html
import json
import re
import sys
import urllib.parse
import urllib.request
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from email.message import EmailMessage
from typing import Any

from . import paths, programs
from .notifications import Config
from .text import truth

_EXPRESSION = re.compile(r"\{\{\s*(?:([\w-]+)\s+)?([\w.-]+)\s*\}\}")
_HELPERS: dict[str, Callable[[Any], str]] = {
    "json": json.dumps,
    "escape": lambda value: json.dumps(str(value))[1:-1],
    "url-encode": lambda value: urllib.parse.quote(str(value), safe=""),
}


class Failed(Exception):
    pass


@dataclass(frozen=True)
class Message:
    """`original`: the mail to root that it forwards."""

    title: str
    text: str
    severity: str = "info"
    fields: Mapping[str, str] = field(default_factory=dict)
    markup: str = ""
    original: bytes = b""

    @classmethod
    def of_mail(cls, raw: bytes) -> Message:
        raw = re.sub(rb"\AFrom .*\n", b"", raw)
        mail = email.message_from_bytes(raw, policy=email.policy.default)
        body = mail.get_body(("plain",))
        fields = {"type": "system-mail", "hostname": paths.node_name()}
        return cls(str(mail["Subject"]), body.get_content() if body else "", "unknown", fields, original=raw)


def render(template: str, data: Mapping[str, Any], *, markup: bool = False) -> str:
    """The part of Handlebars that has no blocks."""

    def value(found: re.Match[str]) -> str:
        result: Any = data
        for name in found[2].split("."):
            result = result.get(name, "") if isinstance(result, Mapping) else ""
        text = _HELPERS[found[1]](result) if found[1] else str(result)
        return html.escape(text) if markup else text

    return _EXPRESSION.sub(value, template)


def notify(config: Config, message: Message) -> None:
    """A target that fails is only logged."""
    matchers = [
        one for one in config.of("matcher").values() if not truth(one.get("disable")) and _matches(one, message)
    ]
    for name in sorted({name for one in matchers for name in one.get("target", ())}):
        if truth(config.sections.ids[name].get("disable")):
            continue
        try:
            send(config, name, message)
        except Failed as error:
            print(f"ERROR: {error}", file=sys.stderr)
        else:
            print(f"INFO: notified via target `{name}`", file=sys.stderr)


def _matches(matcher: Mapping[str, Any], message: Message) -> bool:
    results = [message.severity in text.replace(" ", "").split(",") for text in matcher.get("match-severity", ())]
    for text in matcher.get("match-field", ()):
        kind, name, wanted = re.split("[:=]", text, maxsplit=2)
        found = message.fields.get(name)
        results.append(
            found is not None and bool(found in wanted.split(",") if kind == "exact" else re.search(wanted, found))
        )
    matched = not results or (any(results) if matcher.get("mode") == "any" else all(results))
    return matched != bool(truth(matcher.get("invert-match")))


def send(config: Config, name: str, message: Message) -> None:
    target = config.sections.ids[name]
    sender = {"sendmail": _mail, "webhook": _webhook}.get(target["type"])
    try:
        if sender and paths.is_machine():
            sender(config, name, message)
    except OSError as error:
        raise Failed(f"could not notify via target `{name}`: {error}") from error


def _mail(config: Config, name: str, message: Message) -> None:
    target = config.sections.ids[name]
    recipients = [*target.get("mailto", ()), *filter(None, map(config.product.email_of, target.get("mailto-user", ())))]
    if not recipients:
        raise OSError("At least one recipient has to be specified!")
    sender = target.get("from-address", "root")
    mail = EmailMessage()
    mail["Subject"], mail["From"], mail["To"] = " ".join(message.title.split()), sender, ", ".join(recipients)
    mail.set_content(message.text)
    mail.add_alternative(message.markup or f"<pre>{html.escape(message.text)}</pre>", subtype="html")
    command = ["/usr/sbin/sendmail", "-i", "-N", "never", "-f", sender, "--", *recipients]
    if programs.run(command, input=message.original or mail.as_bytes(), check=False).returncode:
        raise OSError("sendmail has failed")


def _decoded(rows: Any) -> dict[str, str]:
    pairs = (dict(part.split("=", 1) for part in row.split(",")) for row in rows or ())
    return {one["name"]: base64.b64decode(one.get("value", "")).decode() for one in pairs}


def _webhook(config: Config, name: str, message: Message) -> None:
    target, proxy = config.sections.ids[name], config.product.proxy()
    data = {
        "title": message.title,
        "message": message.text,
        "severity": message.severity,
        "fields": dict(message.fields),
        "secrets": _decoded(config.secret(name)),
    }
    headers = {key: render(text, data) for key, text in _decoded(target.get("header")).items()}
    body = render(base64.b64decode(target.get("body", "")).decode(), data)
    request = urllib.request.Request(
        render(target["url"], data), body.encode(), headers, method=target["method"].upper()
    )
    proxies = dict.fromkeys(("http", "https"), proxy) if proxy else {}
    urllib.request.build_opener(urllib.request.ProxyHandler(proxies)).open(request, timeout=10).close()
