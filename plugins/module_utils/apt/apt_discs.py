# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Package sources on a CD or DVD, as Debian's installer leaves them. They are not signed, so C(apt-get update) fails."""

from __future__ import annotations

import os
import re

from ..machine.machine import Machine
from .apt_sources import Sources, stanza_fields

_LINE = re.compile(r"\s*deb(?:-src)?\s+(?:\[(?P<options>[^]]*)\]\s+)?cdrom:")
_YES = ("yes", "true", "on", "1", "with", "enable")
# With these options, apt accepts a source without a signature
_UNSIGNED = ("trusted", "allow-insecure")


def files(machine: Machine) -> list[str]:
    """Return the files that enable such a source."""
    found = []
    for path, parts in Sources(str(machine.path("/etc/apt"))).parts.items():
        has_disc = _stanza_has_disc if path.endswith(".sources") else _line_has_disc
        if any(map(has_disc, parts)):
            found.append("/" + os.path.relpath(path, machine.root))
    return found


def _line_has_disc(line: str) -> bool:
    match = _LINE.match(line)
    if not match:
        return False
    return _needs_signature(dict(re.findall(r"(\S+)=(\S+)", match["options"] or "")))


def _stanza_has_disc(stanza: str) -> bool:
    fields = stanza_fields(stanza)
    enabled = fields.get("enabled", "yes").lower() in _YES
    on_disc = any(uri.startswith("cdrom:") for uri in fields.get("uris", "").split())
    return enabled and on_disc and _needs_signature(fields)


def _needs_signature(options: dict[str, str]) -> bool:
    return not any(options.get(name, "").lower() in _YES for name in _UNSIGNED)
