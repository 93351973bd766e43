# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Where notifications go, and which: PVE/API2/Cluster/Notifications.pm; proxmox-notify answers for it.

The API shows of a webhook's secrets only the names, of other secrets nothing. Bodies, headers and secrets are Base64
there and plain text here. What Proxmox brings (mail-to-root, default-matcher) can be changed; to remove it resets it.
"""

from __future__ import annotations

import base64
import binascii
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any, ClassVar

from ..core.findings import Finding, Invalid, expected, listed
from ..core.repeated import Repeated
from ..definitions.kinds import BOOL, INT, TEXT, Kind, parse_property_string, texts
from ..definitions.resource import Field, Item, Resource, Variant
from ..resources import versions
from ..resources.secrets.places import Place, in_section
from .match_expression import EXPRESSION
from .match_expression import SEVERITIES as _SEVERITIES

_ID: dict[str, Any] = {
    "pattern": r"[A-Za-z][A-Za-z0-9_-]+",
    "meaning": "at least two letters, digits, '-' and '_', beginning with a letter",
}
_CONDITIONS = ("match_field", "match_severity", "match_calendar")
# What an expression replaces
_FLAT = (*_CONDITIONS, "mode", "invert_match")
_NESTED_SINCE = (9, 2, 26)


def _encode(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def _decode(text: str) -> str:
    try:
        return base64.b64decode(text, validate=True).decode()
    except (binascii.Error, UnicodeDecodeError):
        return text


def _read_pairs(value: Any) -> dict[str, str] | None:
    if not isinstance(value, Mapping):
        raise expected("a dictionary", value)
    return {str(name): str(text) for name, text in sorted(value.items())} or None


def _write_pairs(pairs: Mapping[str, str]) -> Repeated:
    return Repeated(f"name={name},value={_encode(text)}" for name, text in pairs.items())


def _read_severities(value: Any) -> str:
    words = sorted({word.strip() for word in str(value).split(",") if word.strip()})
    if not words or set(words) - set(_SEVERITIES):
        raise expected(f"severities separated by commas ({listed(_SEVERITIES)})", value)
    return ",".join(words)


def names_of(marker: Any) -> set[str]:
    """The names of the secrets that the API shows: C(name=token), perhaps with an empty value."""
    rows = [marker] if isinstance(marker, str) else list(marker or ())
    return {parse_property_string(row, "name").get("name", "") if isinstance(row, str) else row["name"] for row in rows}


# Ansible makes text of what looks like a dictionary, such as the JSON of a body
BODY = Kind("text", TEXT.read, _encode, {"type": "jsonarg"})
PAIRS = Kind("names and texts", _read_pairs, _write_pairs, {"type": "dict"})
SEVERITIES = texts("severities", _read_severities)
_KEEP = {"type": "list", "elements": "str", "default": []}


def stored_in(path: str, fields: Iterable[Field]) -> tuple[Field, ...]:
    """Return the fields with their secrets in this file (the private configurations of proxmox-notify)."""
    found = []
    for one in fields:
        encode = _list_pairs if one.kind is PAIRS else str
        found.append(replace(one, stored=Place(in_section(path, one.name), encode)) if one.secret else one)
    return tuple(found)


def _list_pairs(pairs: Mapping[str, str]) -> str:
    return "\n".join(sorted(_write_pairs(pairs)))


class NotificationTarget(Resource):
    name = "notification target"
    plural = "notification targets"
    module = "notification_target"
    only_settings = True
    variable = "pve_datacenter_notification_targets"
    essentials = {
        "mailto": "mails to {}",
        "mailto_user": "mails to the users {}",
        "server": "server {}",
        "url": "calls {}",
        "disable": ("disabled", ""),
    }
    state_variable = "pve_datacenter_state"
    description = (
        "Creates, changes and removes the notification targets of a Proxmox VE cluster. The module"
        " M(baremetal.proxmox.notification_matcher) routes notifications to them.",
    )
    notes = (
        "Proxmox creates the target C(mail-to-root). It can be changed, but not removed.",
        "Put credentials of a webhook in O(config[].secret) and refer to them in the URL, headers and body as"
        " C({{ secrets.NAME }}), because other users can read these. In a playbook, such a text needs C({% raw %}) or"
        " C(!unsafe).",
        "A target cannot be removed while a matcher uses it.",
    )
    examples = """
- name: Send notifications by mail and to a chat
  baremetal.proxmox.notification_target:
    config:
      - name: mail
        type: smtp
        server: smtp.example.org
        mode: starttls
        username: pve
        password: "{{ vault_smtp_password }}"
        from_address: pve@example.org
        mailto: [ops@example.org]
      - name: chat
        type: webhook
        method: post
        url: "{% raw %}https://discord.example.org/api/webhooks/{{ secrets.channel }}/{{ secrets.token }}{% endraw %}"
        header: {Content-Type: application/json}
        body: '{% raw %}{"content": "{{ escape title }}: {{ escape message }}"}{% endraw %}'
        secret:
          channel: "{{ vault_chat_channel }}"
          token: "{{ vault_chat_token }}"
  run_once: true
"""
    options = {"keep": {"description": "Targets that V(overridden) does not remove, each as V(TYPE:NAME).", **_KEEP}}

    path = "/cluster/notifications/endpoints/{type}"
    listing = "/cluster/notifications/targets"
    reported = ("origin",)
    key = Field("name", "Name of the target.", **_ID)
    discriminator = Field("type", "Type of the target.", choices=["gotify", "sendmail", "smtp", "webhook"])
    fields: ClassVar[Sequence[Field]] = (
        Field("comment", "Comment."),
        Field("disable", "Disable the target.", BOOL, default=False),
        Field("mailto", "Email addresses of the recipients.", texts("addresses")),
        Field("mailto-user", "Proxmox users who receive mail at the address of their account.", texts("users")),
        Field("from-address", "Sender address."),
        Field("author", "Sender name."),
        Field("server", "Address of the SMTP server, or URL of the Gotify server."),
        Field("port", "SMTP port. The default depends on O(config[].mode).", INT, limits=(1, 65535)),
        Field("mode", "SMTP encryption.", default="tls", choices=["insecure", "starttls", "tls"], resets=True),
        Field("username", "SMTP user name."),
        Field("password", "SMTP password.", secret=True),
        Field("token", "Gotify token.", secret=True),
        Field(
            "url", "URL of the webhook.", pattern=r"https?://.+", meaning="a URL that begins with http:// or https://"
        ),
        Field("method", "HTTP method.", choices=["post", "put", "get"]),
        Field("header", "HTTP headers.", PAIRS),
        Field("body", "HTTP body.", BODY),
        Field("secret", "Secrets for the URL, headers and body, by name.", PAIRS, secret=True, marker=True),
    )
    fields = stored_in("/etc/pve/priv/notifications.cfg", fields)
    variants = {
        "gotify": Variant(required="server", optional="token comment disable", at_creation="token"),
        "sendmail": Variant(optional="mailto mailto-user from-address author comment disable"),
        "smtp": Variant(
            required="server from-address",
            optional="port mode username password mailto mailto-user author comment disable",
        ),
        "webhook": Variant(required="url method", optional="header body secret comment disable"),
    }
    protected = frozenset({"sendmail:mail-to-root"})
    fresh = (
        {
            "name": "mail-to-root",
            "type": "sendmail",
            "comment": "Send mails to root@pam's email address",
            "mailto-user": ["root@pam"],
        },
    )

    def names(self, api: Any) -> set[str]:
        return {str(row["name"]) for row in api.get(self.listing)}

    def unreadable(self, api: Any) -> Iterable[str]:
        for row in api.get(self.listing):
            if row["type"] not in self.variants:
                yield f"{self.name} '{row['name']}' has type {row['type']}, which this collection does not support"

    def always(self, name: str) -> bool:
        return name == "mail-to-root"

    def has_secret(self, secret: Field, item: Item, row: Mapping[str, Any]) -> bool:
        return bool(item.get("username")) if secret.name == "password" else super().has_secret(secret, item, row)

    def same_secret(self, one: Field, secret: Any, marker: Any) -> bool | None:
        """Only the names of a webhook's secrets are known."""
        return None if set(secret) == names_of(marker) else False

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        """A webhook's row with its body and headers as texts."""
        for row in map(dict, super().rows(api, identity)):
            if isinstance(row.get("body"), str):
                row["body"] = _decode(row["body"])
            if row.get("header"):
                pairs = [parse_property_string(one) if isinstance(one, str) else one for one in row["header"]]
                row["header"] = {pair["name"]: _decode(pair.get("value", "")) for pair in pairs}
            yield row

    def check(self, item: Item) -> Iterable[Finding]:
        if item["type"] in ("sendmail", "smtp") and not (item.get("mailto") or item.get("mailto_user")):
            yield Finding("", "no recipients", "Set mailto or mailto_user")

    def explain(self, item: Item, reason: str) -> str | None:
        if "referenced by" in reason or "cannot delete" in reason:
            return "Change or remove the matcher that uses it first (module notification_matcher)."
        return None

    def unset(self, names: Sequence[str]) -> dict[str, Any]:
        return {"delete": Repeated(sorted(names))} if names else {}


class NotificationMatcher(Resource):
    name = "notification matcher"
    plural = "notification matchers"
    module = "notification_matcher"
    only_settings = True
    variable = "pve_datacenter_notification_matchers"
    essentials = {
        "target": ("notifies {}", "notifies nobody"),
        "match_severity": "severity {}",
        "match_field": "if {}",
        "disable": ("disabled", ""),
    }
    state_variable = "pve_datacenter_state"
    description = ("Creates, changes and removes the matchers that route notifications to targets.",)
    notes = ("Proxmox creates the matcher C(default-matcher). It can be changed, but not removed.",)
    examples = """
- name: Send warnings and errors to the chat too
  baremetal.proxmox.notification_matcher:
    config:
      - name: trouble
        match_severity: ['error,warning']
        target: [chat]
  run_once: true

- name: Call at night for errors, except for those of backups
  baremetal.proxmox.notification_matcher:
    config:
      - name: night
        expression:
          all_of:
            - match: {type: severity, severities: [error]}
            - not: {match: {type: calendar, schedule: 8-18}}
            - not: {match: {type: field, field: type, values: [vzdump]}}
        target: [phone]
  run_once: true
"""
    options = {"keep": {"description": "Matchers that V(overridden) does not remove.", **_KEEP}}

    path = "/cluster/notifications/matchers"
    reported = ("origin",)
    key = Field("name", "Name of the matcher.", **_ID)
    fields: ClassVar[Sequence[Field]] = (
        Field(
            "match-field",
            "Metadata fields to match, such as V(exact:type=vzdump) or V(regex:hostname=^pve).",
            texts("fields"),
            pattern=r"(?:exact|regex):[^=]+=.+",
            meaning="a field such as exact:type=vzdump or regex:hostname=^pve",
        ),
        Field("match-severity", f"Severities to match, separated by commas ({listed(_SEVERITIES)}).", SEVERITIES),
        Field("match-calendar", "Times to match, such as V(mon..fri 8-17).", texts("times")),
        Field("target", "Targets to notify.", texts("targets"), NotificationTarget),
        Field("mode", "Whether all or any of the conditions have to match.", default="all", choices=["all", "any"]),
        Field("invert-match", "Invert the result.", BOOL, default=False),
        Field(
            "expression",
            [
                "Nested conditions, in place of the C(match_) options, O(config[].mode) and O(config[].invert_match).",
                "An expression has one key: C(all_of), C(any_of) or C(one_of) with a list of expressions, C(not) with one,"
                " C(constant) with a boolean, or C(match) with a condition.",
                "A condition has a C(type): V(severity) with C(severities), V(calendar) with a C(schedule), or V(field) with a"
                " C(field) and either C(values) or a C(regex).",
            ],
            EXPRESSION,
            since=_NESTED_SINCE,
        ),
        Field("comment", "Comment."),
        Field("disable", "Disable the matcher.", BOOL, default=False),
    )
    protected = frozenset({"default-matcher"})
    fresh = (
        {
            "name": "default-matcher",
            "mode": "all",
            "comment": "Route all notifications to mail-to-root",
            "target": ["mail-to-root"],
        },
    )
    unset = NotificationTarget.unset

    def prepare(self, values: Item, present: Item | None) -> Item:
        """Flat and nested conditions replace each other."""
        if values.get("expression"):
            if flat := [name for name in _FLAT if values.get(name) not in (None, self.field(name).default)]:
                raise Invalid(f"cannot be combined with {listed(flat)}", path="expression")
            return {**values, **dict.fromkeys(_FLAT)}
        if "expression" not in (present or {}) or "expression" in values:
            return values
        if any(values.get(name) for name in _CONDITIONS):
            return {**values, "expression": None}
        if any(values.get(name) not in (None, self.field(name).default) for name in _FLAT):
            raise Invalid("has an expression, to which mode and invert_match do not apply", "Change the expression")
        return values

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        yield from super().problems(api, changes)
        for change in (one for one in changes if "expression" in one.to_set):
            yield from self._check_other_nodes(api, change)

    def _check_other_nodes(self, api: Any, change: Any) -> Iterable[Finding]:
        return versions.on_all_nodes(api, change, "expression", "a nested matcher", _NESTED_SINCE)

    def update(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        """An expression excludes the flat settings even if they have their defaults."""
        if "expression" in form:
            flat = {self.field(name).name for name in _FLAT} & change.present.raw.keys()
            change = replace(change, to_unset=tuple(flat.union(change.to_unset)))
        super().update(api, change, form)
