# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Findings in an inventory: where they are, how they show values, and how they are printed for many hosts."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import lru_cache
from typing import Any

from ...module_utils.core.findings import Finding, did_you_mean
from ...module_utils.core.secrecy.url_secrets import is_header_key, is_url_key, mask_refused, mask_url

HIDDEN = "a hidden value"
# If all hosts have a finding, they are listed up to this number
_NAMED = 8
_LONGEST = 80
_SECRET = re.compile(r"^vault_|(passw(or)?d|passphrase|secret|token|credential|keyring|_key|^key)s?$", re.IGNORECASE)


@dataclass(frozen=True)
class Place:
    """A variable of a host, or a value inside it."""

    host: str
    path: str
    secret: bool = False

    def inside(self, key: Any, option: Mapping[str, Any] | None = None) -> Place:
        secret = bool(option.get("no_log")) if option and "no_log" in option else looks_secret(str(key))
        return Place(self.host, f"{self.path}.{key}" if self.path else str(key), secret=self.secret or secret)

    def item(self, index: int) -> Place:
        return Place(self.host, f"{self.path}[{index}]", self.secret)

    def finding(self, problem: str, hint: str = "", *, warning: bool = False) -> Finding:
        return Finding(self.path, problem, hint, self.host, warning)

    def wrong(self, expected: str, value: Any, hint: str = "") -> Finding:
        """For a value that is not what the variable takes."""
        key = self.path.rpartition(".")[2]
        if is_url_key(key) and isinstance(value, str):
            value = mask_url(value, with_path=key == "url")
        secret = self.secret or is_header_key(key)
        return self.finding(f"expected {expected}, found {show(value, secret=secret)}", hint)


def missing_reference(
    place: Place, kind: str, name: Any, known: Iterable[str], *, scope: str = "", unlisted: str = ""
) -> Finding:
    """C(no group `operatros` (did you mean `operators`?)).

    C(scope): where there is none, if not in the whole cluster. C(unlisted): the variable that lacks the name, if the cluster
    or the server may have it all the same; that is a warning.
    """
    hint = f"{unlisted} does not list it, so it must exist already" if unlisted else ""
    within = f" {scope}" if scope else ""
    found = place.finding(f"no {kind} `{name}`{within}{did_you_mean(name, known)}", hint, warning=bool(unlisted))
    return replace(found, absent=f"{kind} {name}")


def sentences(findings: Iterable[Finding], everyone: Sequence[str], pattern: str) -> list[str]:
    """Each problem once, with all hosts that have it. C(everyone): the hosts that C(pattern) selects."""
    hosts: dict[Finding, list[str]] = {}
    for finding in findings:
        named = hosts.setdefault(replace(finding, host=""), [])
        if finding.host not in named:
            named.append(finding.host)
    return [str(replace(finding, host=_named(names, everyone, pattern))) for finding, names in hosts.items()]


def _named(names: Sequence[str], everyone: Sequence[str], pattern: str) -> str:
    if len(names) > _NAMED and set(names) == set(everyone):
        return f"all {len(names)} hosts of {pattern}"
    return ", ".join(names)


@lru_cache(maxsize=4096)
def looks_secret(name: str) -> bool:
    """Whether the name of a variable or key suggests a secret."""
    return name != "update_password" and bool(_SECRET.search(name))


def show(value: Any, *, secret: bool = False) -> str:
    """A value in a sentence."""
    if value is None:
        return "null"
    if isinstance(value, (list, tuple)):
        return "a list"
    if isinstance(value, dict):
        return "a dictionary"
    if secret:
        return HIDDEN
    if isinstance(value, bool):
        return str(value).lower()
    if isinstance(value, str):
        value = mask_refused(value)
        text = value if len(value) <= _LONGEST else value[:_LONGEST] + "…"
        return "'" + text.replace("\n", " ") + "'"
    return str(value)


def listed(values: Iterable[Any]) -> str:
    return ", ".join(str(value) for value in values)
