# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Texts that need quotes in a file that people edit, although YAML would read them as they are."""

from __future__ import annotations

import re

# YAML 1.1 reads 03:30 as a text, but 23:30 as a number in base 60. It is the same with 0000:81:00.0 and 0000:01:00.0.
_NEARLY_A_NUMBER = re.compile(r"\d+(?::\d+)+(?:\.\d+)?")


def choose_quotes(text: str) -> str | None:
    """Return the style for PyYAML, or None to leave it to that."""
    return "'" if _NEARLY_A_NUMBER.fullmatch(text) else None
