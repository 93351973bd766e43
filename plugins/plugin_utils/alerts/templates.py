# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Templates in the URL and the headers of a webhook. Pure.

Proxmox renders both once with Handlebars (proxmox-notify, endpoints/webhook.rs), so it does not see a template inside a secret.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterator
from dataclasses import dataclass, field

from ...module_utils.alerts.options import NO_URL, url_problem
from ...module_utils.core.findings import Finding

_BRACES = re.compile(r"\{\{\{[^{}]*\}\}\}|\{\{[^{}]*\}\}")
_QUOTED = re.compile(r"""(['"]).*?\1""")
_VALUE = re.compile(
    r"(?:@root\.|\.\./)?(?:title|message|severity|timestamp|fields(?:\.\S+)?)|this|@(?:key|index|first|last)"
)
_BLOCK = re.compile(r"[#/]?(?:if|unless|each|with)|else")
_HELPER = re.compile(r"url-encode|escape|json|lookup|len|eq|ne|gte?|lte?|and|or|not|\d+|true|false")
_UNENCODED = re.compile(r"(?:escape |json )?(?:title|message)")
# Ansible masks a secret wherever it occurs in a result, so a separator or a digit between templates must not become one
_TRIVIAL = re.compile(r"[^{}\\]{0,3}")
_KNOWN = "A template can use title, message, severity, timestamp and fields, with url-encode, escape or json"


@dataclass(frozen=True)
class Piece:
    """Literal text, or a template with the C(words) between its braces."""

    text: str
    words: tuple[str, ...] = ()


def pieces(text: str) -> Iterator[Piece]:
    """Braces around anything that Proxmox does not offer are literal text, because they may be part of a password."""
    position = 0
    for found in _BRACES.finditer(text):
        words = tuple(re.findall(r"[^\s(){}~]+", _QUOTED.sub("", found[0])))
        names = [word for word in words if not _HELPER.fullmatch(word)]
        if names and all(_VALUE.fullmatch(name) or _BLOCK.fullmatch(name) for name in names):
            yield Piece(text[position : found.start()])
            yield Piece(found[0], words)
            position = found.end()
    yield Piece(text[position:])


@dataclass
class Secrets:
    """The secrets of one target, by name."""

    values: dict[str, str] = field(default_factory=dict)

    def hide(self, text: str) -> str:
        """Return a template that renders like C(text), and refers to secrets for its literal parts."""
        parts = list(pieces(text))
        has_templates = len(parts) > 1
        result, scope = "", "secrets"
        for piece in parts:
            if "#each" in piece.words or "#with" in piece.words:
                # names inside these blocks are relative
                scope = "@root.secrets"
            if piece.words or (has_templates and _TRIVIAL.fullmatch(piece.text)):
                result += piece.text
            else:
                result += f"{{{{ {scope}.{self._add(piece.text)} }}}}"
        return result

    def _add(self, value: str) -> str:
        # The API tells only the name of a secret, so a new value needs a new name. Too short to confirm a guess.
        name = f"s{len(self.values)}_{hashlib.sha256(value.encode()).hexdigest()[:5]}"
        self.values[name] = value
        return name


def url_problems(url: str) -> Iterator[Finding]:
    if re.match(r"https?://[^/?]*\{\{", url):
        yield Finding("url", "Proxmox takes no template in the host or the port")
        return
    literal = ""
    for piece in pieces(url):
        if not (piece.words and piece.text.isprintable()):
            literal += piece.text
        elif _UNENCODED.fullmatch(" ".join(piece.words)):
            yield Finding("url", "a space in a message would break this URL", "Use the helper url-encode")
    problem = url_problem(url if url.startswith("{") else literal)
    if "{{" in literal:
        yield Finding("url", "has a template that Proxmox cannot fill in", _KNOWN, warning=not problem)
    elif problem:
        yield Finding("url", problem, "A login belongs in header" if problem == NO_URL else "")


def header_problems(name: str, value: str) -> Iterator[Finding]:
    for piece in pieces(value):
        if piece.words == ("message",):
            yield Finding(
                f"header.{name}", "a message has several lines, which breaks a header", "Use the helper escape"
            )
        elif not piece.words and "{{" in piece.text:
            yield Finding(f"header.{name}", "has braces that are sent as they are", _KNOWN, warning=True)
