# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tells secrets from other values by their names, and public keys from secrets by their form."""

from __future__ import annotations

import re
from collections.abc import Iterable

from ..common.findings import looks_secret

# Only for hooks, because the validation refuses some values under a secret's name
_ABBREVIATION = re.compile(r"(?:^|_)(?:pass|pw|pwd|psk)$", re.IGNORECASE)
_PUBLIC_NAME = re.compile(r"pub(?:lic)?_keys?$", re.IGNORECASE)
_KEY_NAME = re.compile(r"keys?$", re.IGNORECASE)
_SSH_KEY = re.compile(r"\b(?:ssh|ecdsa|sk)-[\w.@-]+ AAAA[A-Za-z0-9+/]{20,}={0,2}(?: [\w.+-]+(?:@[\w.-]+)?)?")
# As the module authorized_key takes it
_URL_OF_KEYS = re.compile(r"https://[^\s@?]+[./]keys")
_PUBLIC_BLOCK = re.compile(
    r"-----BEGIN ([A-Z ]*(?:PUBLIC KEY|CERTIFICATE)(?: BLOCK)?)-----.*?-----END \1-----", re.DOTALL
)


def is_secret_name(name: str) -> bool:
    if _PUBLIC_NAME.search(name):
        return False
    return looks_secret(name) or bool(_ABBREVIATION.search(name))


def may_name_public_keys(name: str) -> bool:
    return bool(_KEY_NAME.search(name))


def is_public(text: str) -> bool:
    """Return whether a text consists of public keys, with their options and comments."""
    rest, blocks = _PUBLIC_BLOCK.subn("", text)
    lines = [line.strip() for line in rest.splitlines() if line.strip() and not line.lstrip().startswith("#")]
    return bool(blocks or lines) and all(_SSH_KEY.search(line) or _URL_OF_KEYS.fullmatch(line) for line in lines)


def has_private_key(text: str) -> bool:
    return bool(re.search(r"-----BEGIN [A-Z ]*PRIVATE KEY", text))


def list_ssh_keys(texts: Iterable[str]) -> list[str]:
    return sorted({key for text in texts for key in _SSH_KEY.findall(text)})
