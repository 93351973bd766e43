# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The notification targets and the matcher that stand for the variables C(pve_alerts_*). Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ...module_utils.alerts.options import ADDRESS
from ...module_utils.core.findings import Finding, expected
from . import templates

MATCHER, MAIL, TO_ROOT = "alerts", "alerts-mail", "mail-to-root"
COMMENT = "From pve_alerts in the inventory"
# The helper json quotes its value (proxmox-notify, endpoints/webhook.rs)
BODY = '{"title": {{ json title }}, "text": {{ json message }}, "severity": {{ json severity }}, "fields": {{ json fields }}}'
_JSON = {"Content-Type": "application/json"}
Item = dict[str, Any]


@dataclass(frozen=True)
class Routes:
    """False if messages go nowhere."""

    mailto: Sequence[str]
    webhooks: Sequence[Mapping[str, Any]]
    severities: Sequence[str]

    def __bool__(self) -> bool:
        return bool(self.mailto or self.webhooks)

    def names(self) -> list[str]:
        return [*([MAIL] if self.mailto else []), *(f"alerts-{one['name']}" for one in self.webhooks)]

    def targets(self) -> list[Item]:
        mail = [{"name": MAIL, "type": "sendmail", "mailto": list(self.mailto)}] if self.mailto else []
        return [{**one, "comment": COMMENT, "disable": False} for one in (*mail, *map(_webhook, self.webhooks))]

    def matcher(self) -> Item:
        return {
            "name": MATCHER,
            "match_severity": [",".join(self.severities)],
            "target": self.names(),
            "comment": COMMENT,
            "disable": False,
        }

    def problems(self) -> Iterator[Finding]:
        """With the names of the variables. None shows a URL or a header, which are secrets."""
        for address in (one for one in self.mailto if not ADDRESS.fullmatch(one)):
            yield expected("a mail address", address).finding.inside("pve_alerts_mailto")
        if self and not self.severities:
            yield Finding("pve_alerts_severities", "expected at least one")
        names = [one["name"] for one in self.webhooks]
        for index, one in enumerate(self.webhooks):
            taken = one["name"] in ("mail", *names[:index])
            yield from (found.inside(f"pve_alerts_webhooks[{index}]") for found in _of_webhook(one, taken=taken))


def _of_webhook(given: Mapping[str, Any], *, taken: bool) -> Iterator[Finding]:
    if not re.fullmatch(r"[A-Za-z0-9_-]{1,25}", given["name"]):
        yield expected("up to 25 letters, digits, '-' and '_'", given["name"]).finding.inside("name")
    elif taken:
        yield Finding("name", f"`{given['name']}` is taken")
    yield from templates.url_problems(given["url"])
    for name, value in (given.get("header") or {}).items():
        if not (re.fullmatch(r"[A-Za-z0-9-]+", str(name)) and str(value).isprintable() and value is not None):
            yield Finding("header", "expected names of letters, digits and '-', each with one line of text")
        else:
            yield from templates.header_problems(str(name), str(value))
    if re.search(r"\{\{\{?\s*(?:title|message)\s*\}\}", given.get("body") or "") and _is_json(given):
        hint = "Write {{ json title }}, or {{ escape title }} between quotes"
        yield Finding("body", "a quote in a guest's name would break this JSON", hint)


def _is_json(given: Mapping[str, Any]) -> bool:
    return any(name.lower() == "content-type" and "json" in value for name, value in _headers(given).items())


def _headers(given: Mapping[str, Any]) -> dict[str, str]:
    own = {str(name): str(value) for name, value in (given.get("header") or {}).items()}
    return own if "content-type" in map(str.lower, own) else _JSON | own


def _webhook(given: Mapping[str, Any]) -> Item:
    """All users with Sys.Audit can read a target, except for its secrets."""
    secrets = templates.Secrets()
    server, slash, path = re.split(r"(?<=[^/:])([/?]|$)", given["url"], maxsplit=1)
    url = server + slash.replace("?", "/?") + (secrets.hide(path) if path else "")
    header = {
        name: text if name.lower() == "content-type" else secrets.hide(text) for name, text in _headers(given).items()
    }
    options = {"method": "post", "url": url, "header": header, "body": given.get("body") or BODY}
    if secrets.values:
        options["secret"] = secrets.values
    return {"name": f"alerts-{given['name']}", "type": "webhook", **options}
