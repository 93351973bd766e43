# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""With an ICMP protocol, C(dport) is the ICMP type. Proxmox VE 9.3 only takes one type there, and does not apply other rules."""

from __future__ import annotations

import re
import socket
from collections.abc import Iterator, Mapping, Sequence

from ..api.connection import Api
from ..core.findings import Finding
from ..definitions.changes import Change
from .rules import ICMP


def _is_type(text: str) -> bool:
    if re.fullmatch(r"\d+", text):
        return str(int(text)) == text and int(text) < 256
    if re.search("[,:]", text):
        return False
    try:
        socket.getservbyname(text)
    except OSError:
        return True
    return False


def problems(api: Api, change: Change, option: str, rules: Sequence[Mapping[str, object]]) -> Iterator[Finding]:
    """C(rules): those that the change adds, in their positions."""
    for index, rule in enumerate(rules):
        if rule.get("proto") in ICMP and not _is_type(text := str(rule.get("dport") or "any")):
            problem = (
                f"Proxmox VE 9.3 only takes one ICMP type, as its name or a number without leading zeros, not '{text}'"
            )
            older = api.client.version < (9, 3)
            yield change.finding(f"{option}[{index}].dport", problem, "Write one rule for each type", warning=older)
