# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Finds and masks the passwords and tokens in URLs and HTTP headers, although their options are no secrets as a whole.

Secret are the login and the query of any URL, the path of a webhook's URL, and the values of all but a few headers.
They are recognized by the form of a value and the name of its key, so a new option needs no declaration.

In messages, a mask is C(********). In values, it ends in four digits of a checksum, so that a plan shows a change of the
secret, and an approval covers only that secret. The digits are too few to confirm a guess.
"""

from __future__ import annotations

import hashlib
import json
import re
from collections.abc import Callable, Iterator, Mapping
from typing import Any

Mask = Callable[[str], str]

STARS = "********"
_MASK = r"\*{8}|\(secret:[0-9a-f]{4}\)"
_MASKED = re.compile(rf"{_MASK}|\((?:secret|set|unknown)\)|VALUE_SPECIFIED_IN_NO_LOG_PARAMETER")
BODY_KEY = "body"
_URL_KEY = re.compile(r"(?:^|[_-])(?:ur[il]|proxy)$|^(?:server|directory)$")
_HEADER_KEY = re.compile(r"^(?!before_|after_)(?:[a-z]+_)?headers?$")
_PUBLIC_HEADERS = ("accept", "content-type", "markdown", "priority", "tags", "title", "user-agent")

# A password may have a slash, unless it looks like a port: the path of an API has names such as root@pam
_LOGIN_IN_TEXT = re.compile(r"(?<=://)(?:[^/\s:\[]+:(?!\d+(?:[/\s]|$))\S*|[^/\s]+)(?=@)")
_QUERY_IN_TEXT = re.compile(rf"""(://[^\s?]*\?)(?!{_MASK}|\{{\{{)(\S*[^\s'"`.,:;)])""")
_URL = re.compile(
    r"(?s)(?P<scheme>[^/@?]*:/+)?"
    r"(?:(?P<login>[^/:\[]+:(?!\d+/).*|[^/?]*)@)?"
    r"(?P<host>[^/?]*)(?:/(?P<path>[^?]*))?(?:\?(?P<query>.*))?"
)
_TEMPLATE = re.compile(r"\{\{.*?\}\}+")
# In JSON, and in a form
_FIELD_NAME = re.compile(r'"[A-Za-z_]{1,24}"\s*:|(?:^|&)[A-Za-z_]{1,24}=')
_PLAIN_WORD = re.compile(r"[A-Za-z][a-z]{0,11}")


def stars(_secret: str) -> str:
    return STARS


def fingerprint(secret: str) -> str:
    return f"(secret:{hashlib.sha256(secret.encode(errors='replace')).hexdigest()[:4]})"


def is_url_key(key: object) -> bool:
    return bool(_URL_KEY.search(str(key)))


def is_header_key(key: object) -> bool:
    return bool(_HEADER_KEY.search(str(key)))


def mask_text(text: str, mask: Mask = stars) -> str:
    """Return a text without the logins and queries of the URLs in it."""
    if "://" not in text:
        return text
    text = _LOGIN_IN_TEXT.sub(lambda login: _mask_part(login[0], mask), text)
    return _QUERY_IN_TEXT.sub(lambda query: query[1] + mask(query[2]), text)


def mask_url(url: str, mask: Mask = stars, *, with_path: bool = False) -> str:
    """Return a URL without its login and its query. It may be malformed, for example by a space or a missing scheme."""
    parts = _URL.fullmatch(url)
    if parts is None:
        return mask(url)
    shown = parts["scheme"] or ""
    if parts["login"] is not None:
        shown += _mask_part(parts["login"], mask) + "@"
    shown += parts["host"]
    if parts["path"] is not None:
        shown += "/" + (_mask_part(parts["path"], mask, url) if with_path else parts["path"])
    if parts["query"] is not None:
        shown += "?" + _mask_part(parts["query"], mask, url)
    return shown


def mask_paths(text: str) -> str:
    """Return a text with only the schemes and hosts of its URLs, because any of them may be that of a webhook."""
    return re.sub(r"""\w+://\S*[^\s'"`.,:;)]""", lambda url: mask_url(url[0], with_path=True), mask_text(text))


def mask_refused(text: str) -> str:
    """Return a refused value for a message. It may be a URL in the wrong place, or one with a space in its password."""
    if re.match(r"\s*['\"]?\w+://", text):
        return mask_url(text, with_path=True)
    if re.match(r"sha\d+:", text):
        # the URL of a checksum is not that of a webhook
        return mask_text(text)
    return mask_paths(text)


def mask_values(value: Any, mask: Mask = fingerprint, *, webhook: bool = False) -> Any:
    """Return a copy of lists and dictionaries with masks. C(webhook): a dictionary is one, even if it does not say so."""
    if isinstance(value, str):
        return mask_text(value, mask)
    if isinstance(value, (list, tuple)):
        return [mask_values(item, mask) for item in value]
    if not isinstance(value, Mapping):
        return value
    webhook = webhook or is_webhook(value)
    return {key: _mask_option(key, item, mask, webhook=webhook) for key, item in value.items()}


def is_webhook(item: Mapping[Any, Any]) -> bool:
    return item.get("type") == "webhook" or ("url" in item and bool(item.get("method") or item.get("header")))


def webhook_secrets(value: object) -> Iterator[str]:
    """Yield the secret paths and headers of all webhooks in the options of a module, which an error may quote."""
    if isinstance(value, (list, tuple)):
        for item in value:
            yield from webhook_secrets(item)
    if not isinstance(value, Mapping):
        return
    if not is_webhook(value):
        yield from webhook_secrets(list(value.values()))
        return
    found: list[str] = []

    def collect(secret: str) -> str:
        found.append(secret)
        return STARS

    mask_values(value, collect)
    yield from found


def _mask_option(key: object, value: object, mask: Mask, *, webhook: bool) -> object:
    if value is None or isinstance(value, bool):
        return value
    if is_header_key(key):
        return _mask_headers(value, mask)
    if is_url_key(key) and isinstance(value, str):
        return mask_url(value, mask, with_path=webhook)
    if key == BODY_KEY:
        return _mask_body(value, mask)
    if key == "url" and webhook:
        return mask(str(value))
    return mask_values(value, mask)


def _mask_headers(headers: object, mask: Mask) -> object:
    if not isinstance(headers, Mapping):
        return _mask_part(str(headers), mask) if headers else headers
    shown = {}
    for name, value in headers.items():
        if not re.fullmatch(r"[\w.-]+", str(name)):
            # a whole header in place of its name
            shown[_mask_part(str(name), mask)] = value and _mask_part(str(value), mask)
        elif str(name).lower() in _PUBLIC_HEADERS or value is None:
            shown[name] = mask_values(value, mask)
        else:
            shown[name] = _mask_part(str(value), mask)
    return shown


def _mask_body(body: object, mask: Mask) -> object:
    """The names of its fields are no secrets, but any literal value may be one."""
    text = body if isinstance(body, str) else json.dumps(body, default=str)
    if _MASKED.fullmatch(text):
        return body
    has_literal_template = any(re.search(r"""['"]""", template) for template in _TEMPLATE.findall(text))
    values = _FIELD_NAME.sub(" ", text)
    return body if _is_public(values, text) and not has_literal_template else mask(text)


def _mask_part(part: str, mask: Mask, whole: str = "") -> str:
    if _MASKED.fullmatch(part):
        return part
    return part if _is_public(part, whole or part) else mask(part)


def _is_public(part: str, whole: str) -> bool:
    """Proxmox fills in templates such as C({{ secrets.token }}). Beside these, plain words are no secrets."""
    words = re.findall(r"[^\W_]+", _TEMPLATE.sub(" ", part))
    templates = "".join(_TEMPLATE.findall(whole))
    if not templates:
        return not part.strip("/ ")
    for word in words:
        is_separator = len(word) <= 3
        if not (is_separator or ("secrets." in templates and _PLAIN_WORD.fullmatch(word))):
            return False
    return True
