# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Secrets in HTTP headers and URLs. HTTP libraries quote what they refuse, in a spelling that no mask finds."""

from __future__ import annotations

import re

from ..errors import InputError

MALFORMED_URL = "this URL or that of the proxy is malformed"


def fits_header(text: str) -> bool:
    return text.isascii() and text.isprintable()


def header_value(text: str, name: str) -> str:
    """Return a token without the line end that a file or a vault leaves on it. Raises InputError if no header can carry it."""
    if not fits_header(text.strip()):
        raise InputError(f"{name}: contains a line break, a control character or a character outside of ASCII.")
    return text.strip()


def shown_url(url: str) -> str:
    """Return the URL without its login and its query."""
    return re.sub(r"(?s)^(\w+://)?.*@", r"\1", url).partition("?")[0]
