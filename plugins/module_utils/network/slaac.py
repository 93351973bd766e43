# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Hooks that make C(inet6 auto) work.

Debian's ifupdown2 does not know that method. Proxmox's ignores it after a stanza for IPv4 (ifupdown/iface.py, squash).
Both turn on forwarding for a bridge with an address, and the kernel then ignores routers unless accept_ra is 2.
"""

from __future__ import annotations

import re
import shlex

from ..interfaces import ifupdown
from ..machine.machine import Machine

_STANZA = re.compile(r"^[ \t]*iface[ \t]+([\w.-]+)[ \t]+inet6[ \t]+auto\b", re.MULTILINE)
_PROXMOX_ADDON = "/usr/share/ifupdown2/addons/auto.py"
_SCRIPT = r"""#!/bin/sh
# Written by baremetal.proxmox: accept router advertisements as long as {name} has "inet6 auto".
[ "$IFACE" = {name} ] || exit 0
grep -Eqs "^\s*iface\s+$IFACE\s+inet6\s+auto" {file} || exit 0
settings="/proc/sys/net/ipv6/conf/$IFACE"
[ -w "$settings/accept_ra" ] || exit 0
echo "${{IF_AUTOCONF:-1}}" > "$settings/autoconf"
echo "${{IF_ACCEPT_RA:-2}}" > "$settings/accept_ra"
"""


def hooks(machine: Machine, text: str) -> dict[str, str]:
    """Return the missing scripts by path, for the new main file C(text)."""
    # a host that already runs such a stanza with Proxmox's ifupdown2 must not get a new address or route from it
    running = _interfaces(machine) if machine.path(_PROXMOX_ADDON).exists() else {}
    found = {}
    for name, file in _interfaces(machine, text).items():
        path = f"/etc/network/if-pre-up.d/baremetal-slaac-{name}"
        script = _SCRIPT.format(name=name, file=shlex.quote(file))
        if name not in running and machine.read(path) != script:
            found[path] = script
    return found


def _interfaces(machine: Machine, text: str | None = None) -> dict[str, str]:
    """Return the file of each interface with C(inet6 auto)."""
    found: dict[str, str] = {}
    for file, content in ifupdown.files(machine, text).items():
        found |= dict.fromkeys(_STANZA.findall(content), file)
    return found
